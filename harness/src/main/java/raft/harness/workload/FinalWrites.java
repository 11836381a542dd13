package raft.harness.workload;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Chooses the writes that end a run: one for each key that a client has written. They show whether
 * the store still accepts writes, and whether it still has the old data when it does.
 *
 * <p>This class follows the history, not the workload. So it also serves a shrunk run, and it sends
 * only kinds of write that have succeeded before.
 */
public final class FinalWrites {
    private final DataType data;
    private final Set<Value> writtenKeys = new LinkedHashSet<>();
    private final Set<String> succeeded = new HashSet<>();
    private final Map<Value, Value> lastRead = new HashMap<>();

    /** The values that this class has chosen. */
    private final Set<Value> marks = new HashSet<>();

    private @Nullable String lastWriter;

    /** No number in any request is higher, so each higher number is a new value. */
    private long highestNumber;

    public FinalWrites(DataType data) {
        this.data = data;
    }

    /** Takes note of each request of the run. */
    public void invoked(Operation operation) {
        noteNumbers(operation.value());
    }

    private void noteNumbers(Value value) {
        if (value instanceof Value.Int(long number)) {
            highestNumber = Math.max(highestNumber, number);
        } else if (value instanceof Value.Seq(List<Value> parts)) {
            parts.forEach(this::noteNumbers);
        }
    }

    /** Takes note of each completion of the run. */
    public void completed(HistoryEvent event) {
        if (event.type() != HistoryEvent.Type.OK) {
            return;
        }
        succeeded.add(event.f());
        if (event.f().equals("read")) {
            lastRead.put(event.key(), event.value());
        }
        for (Value key : data.keys(new Operation(event.f(), event.key(), event.value()), true)) {
            writtenKeys.add(key);
            lastWriter = event.node();
        }
    }

    /** Returns the node that acknowledged the last write, or null if it is unknown. */
    public @Nullable String lastWriter() {
        return lastWriter;
    }

    /** Returns the keys to write. Call it after the final reads. */
    public List<Value> keys() {
        return writtenKeys.stream()
                .filter(key -> writes(key, Value.NIL).stream().anyMatch(this::hasSucceeded))
                .toList();
    }

    private List<Operation> writes(Value key, Value fresh) {
        return data.writes(key, lastRead.getOrDefault(key, Value.NIL), fresh);
    }

    private boolean hasSucceeded(Operation kind) {
        return succeeded.contains(kind.f());
    }

    /** Returns the next attempt to write a key. Each attempt has a value of its own. */
    public Operation write(Value key) {
        Value fresh = Value.of(++highestNumber);
        marks.add(fresh);
        List<Operation> writes = writes(key, fresh);
        return writes.stream().filter(this::hasSucceeded).findFirst().orElse(writes.getLast());
    }

    /** Returns whether an answer is too old to show the key's state. */
    public boolean isOld(HistoryEvent answer) {
        return data.isOld(answer.value(), marks);
    }

    /** Returns the operation that shows whether a write took effect, or null if it needs none. */
    public @Nullable Operation readBack(Value key) {
        return data.readBack(key);
    }
}
