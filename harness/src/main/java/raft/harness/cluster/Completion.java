package raft.harness.cluster;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultOutcome;

import java.util.List;

/** The result of a request to a cluster. */
public sealed interface Completion {
    /**
     * A client operation ended.
     *
     * @param type OK, FAIL or INFO as {@link Outcomes} decides, never INVOKE
     * @param value the value that the client learned, otherwise the invocation's value
     * @param node the node that answered, or null if none did
     * @param term 0 if unknown
     * @param logIndex 0 if unknown
     */
    record Operation(
            Invocation invocation,
            HistoryEvent.Type type,
            Value value,
            @Nullable String node,
            @Nullable String error,
            long term,
            long logIndex)
            implements Completion {
        /**
         * Creates the completion; {@link Outcomes} decides its type.
         *
         * @param learnt the value that the client learned, or null
         * @param detail details of an error, or ""
         */
        public static Operation of(
                Invocation invocation,
                Outcomes.Ending ending,
                @Nullable Value learnt,
                String detail,
                @Nullable String node,
                long term,
                long logIndex) {
            HistoryEvent.Type type =
                    Outcomes.type(invocation.isRead() ? "read" : invocation.f(), ending);
            return new Operation(
                    invocation,
                    type,
                    learnt == null ? invocation.value() : learnt,
                    node,
                    type == HistoryEvent.Type.OK ? null : ending.error(detail),
                    term,
                    logIndex);
        }
    }

    /** A fault was injected or healed, and the effect was checked. */
    record FaultChange(long faultId, boolean injected, FaultOutcome outcome)
            implements Completion {}

    /**
     * A node has sent a message that {@link Cluster#await} asked for.
     *
     * @param term the term of a new leader
     */
    record Heard(Cue cue, String from, String to, long term) implements Completion {}

    /** A new status of all nodes, requested by {@link Cluster#observe}. */
    record Observation(List<NodeStatus> nodes) implements Completion {
        public Observation {
            nodes = List.copyOf(nodes);
        }
    }
}
