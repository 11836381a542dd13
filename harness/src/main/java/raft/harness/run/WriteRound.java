package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.judge.RunRecord;
import raft.harness.workload.FinalWrites;
import raft.harness.workload.Operation;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes every key once more, and reads it back.
 *
 * <p>A correct store must be able to finish this round. Many writes at once could all time out in a
 * slow store, so the round begins with one, allows one more after each success, and begins again
 * after a failure. Some stores take writes only at one node, so a failure also moves the round to
 * the next node.
 */
final class WriteRound implements FinalRound {
    /**
     * @param readBack null while the key is not written yet
     */
    private record Task(Value key, @Nullable Operation readBack) {}

    private record Attempt(Task task, int node) {}

    private final FinalWrites writes;
    private final List<String> nodes;
    private final ArrayDeque<Task> todo = new ArrayDeque<>();
    private final Map<Long, Attempt> underWay = new HashMap<>();
    private final int wantedCount;
    private int doneCount;
    private int underWayMax = 1;
    private int node;
    private long pauseUntilNanos;

    WriteRound(FinalWrites writes, List<String> nodes) {
        this.writes = writes;
        this.nodes = List.copyOf(nodes);
        String last = writes.lastWriter();
        this.node = last == null ? 0 : Math.max(0, nodes.indexOf(last));
        writes.keys().forEach(key -> todo.add(new Task(key, null)));
        wantedCount = todo.size();
    }

    @Override
    public @Nullable Request next(long process, long nowNanos) {
        if (todo.isEmpty() || nowNanos < pauseUntilNanos || underWay.size() >= underWayMax) {
            return null;
        }
        Task task = todo.removeFirst();
        Operation operation = task.readBack == null ? writes.write(task.key) : task.readBack;
        underWay.put(process, new Attempt(task, node));
        return new Request(operation, nodes.get(node));
    }

    @Override
    public boolean ended(HistoryEvent completion) {
        Attempt tried = underWay.remove(completion.process());
        if (tried == null) {
            return false;
        }
        // A comparison fails only if the key has changed since the final reads, or if a lock is
        // still held. No later attempt could succeed then.
        if (!RunRecord.isDecided(completion) || writes.isOld(completion)) {
            todo.addLast(tried.task);
            underWayMax = 1;
            node = tried.node == node ? (node + 1) % nodes.size() : node;
            pauseUntilNanos = completion.timeNanos() + PAUSE_NANOS;
            return false;
        }
        underWayMax++;
        Operation readBack = tried.task.readBack == null ? writes.readBack(tried.task.key) : null;
        if (readBack == null) {
            doneCount++;
        } else {
            todo.addFirst(new Task(tried.task.key, readBack));
        }
        return true;
    }

    @Override
    public RunRecord.Tally tally() {
        return new RunRecord.Tally(doneCount, wantedCount);
    }
}
