package raft.harness.workload;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.TxnStep;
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
    /** A write whose answer depends on the key's state comes before one that does not. */
    private static final List<String> PREFERRED =
            List.of(
                    TxnStep.FUNCTION,
                    "cas",
                    "write",
                    "append",
                    "add",
                    "increment",
                    "enqueue",
                    "acquire");

    private final boolean hasVersions;
    private final Set<Value> writtenKeys = new LinkedHashSet<>();
    private final Set<String> succeeded = new HashSet<>();
    private final Map<Value, Value> lastRead = new HashMap<>();

    /** The elements that this class has chosen for transactions. */
    private final Set<Value> marks = new HashSet<>();

    private @Nullable String lastWriter;

    /** No number in any request is higher, so each higher number is a new value. */
    private long highestNumber;

    /**
     * @param model the name of the workload's model
     */
    public FinalWrites(String model) {
        this.hasVersions = model.equals("versioned-register");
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
        if (event.f().equals(TxnStep.FUNCTION)) {
            TxnStep.of(event.value()).stream()
                    .filter(step -> !step.isRead())
                    .forEach(step -> written(step.key(), event));
        } else if (event.f().equals("read")) {
            lastRead.put(event.key(), event.value());
        } else if (PREFERRED.contains(event.f())) {
            written(event.key(), event);
        }
    }

    private void written(Value key, HistoryEvent answer) {
        writtenKeys.add(key);
        lastWriter = answer.node();
    }

    /** Returns the node that acknowledged the last write, or null if it is unknown. */
    public @Nullable String lastWriter() {
        return lastWriter;
    }

    /** Returns the keys to write. Call it after the final reads. */
    public List<Value> keys() {
        return writtenKeys.stream().filter(key -> !function(key).isEmpty()).toList();
    }

    /** Returns the kind of write for a key, or "" if none fits. */
    private String function(Value key) {
        // Not every protocol can compare with a missing key.
        boolean canCompare =
                !hasVersions && !(lastRead.getOrDefault(key, Value.NIL) instanceof Value.Nil);
        return PREFERRED.stream()
                .filter(f -> succeeded.contains(f) && (canCompare || !f.equals("cas")))
                .findFirst()
                .orElse("");
    }

    /** Returns the next attempt to write a key. Each attempt has a value of its own. */
    public Operation write(Value key) {
        String f = function(key);
        Value fresh = Value.of(++highestNumber);
        return switch (f) {
            case TxnStep.FUNCTION -> {
                marks.add(fresh);
                yield Operation.transaction(List.of(TxnStep.append(key, fresh), TxnStep.read(key)));
            }
            case "cas" ->
                    new Operation(f, key, Value.of(lastRead.getOrDefault(key, Value.NIL), fresh));
            case "increment" -> new Operation(f, key, Value.of(1));
            case "acquire" -> new Operation(f, key, Value.NIL);
            default -> new Operation(f, key, hasVersions ? Value.of(Value.NIL, fresh) : fresh);
        };
    }

    /**
     * Returns whether an answer is too old to show the key's state. At read committed, a
     * transaction need not see its own append, but a later attempt will see it.
     */
    public boolean isOld(HistoryEvent answer) {
        return answer.f().equals(TxnStep.FUNCTION)
                && TxnStep.of(answer.value()).getLast().elements().stream()
                        .noneMatch(marks::contains);
    }

    /** Returns the operation that shows whether a write took effect, or null if it needs none. */
    public @Nullable Operation readBack(Operation write) {
        return switch (write.f()) {
            case TxnStep.FUNCTION, "acquire" -> null;
            case "enqueue" -> new Operation("dequeue", write.key(), Value.NIL);
            default ->
                    new Operation(
                            "read",
                            write.key(),
                            hasVersions ? Value.of(Value.NIL, Value.NIL) : Value.NIL);
        };
    }
}
