package raft.harness.cluster;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A cluster that can show the user the internal state of its nodes. This state is not part of a
 * history.
 *
 * <p>Only the thread that owns the cluster may call these methods. No method blocks or fails, even
 * if a node does not answer.
 */
public interface Inspection {
    /**
     * Returns the status of all nodes, sorted by name. Nodes that hang are reported as unreachable.
     *
     * @param timeoutMillis time after which a node counts as hanging, > 0
     */
    CompletableFuture<List<NodeStatus>> statuses(long timeoutMillis);

    /**
     * Returns a part of every node's Raft log, sorted by node name.
     *
     * @param fromIndex first log index, ≥ 1
     * @param count maximum number of entries, ≥ 1
     */
    CompletableFuture<List<LogWindow>> logs(long fromIndex, int count, long timeoutMillis);

    /**
     * Returns the new state changes of all nodes. Each node's changes come oldest first. Nodes that
     * do not answer or do not report changes are left out.
     *
     * @param after the last known change of each node; for nodes that are not in the map, all
     *     stored changes are returned
     */
    CompletableFuture<List<Transition>> transitions(
            Map<String, Transition> after, long timeoutMillis);

    /** Returns the timeline on which a thread must wait for the results. */
    default Timeline timeline() {
        return Timeline.real();
    }

    /** Returns whether the transitions are derived from samples of the nodes' status. */
    default boolean isSampled() {
        return false;
    }

    /**
     * Makes the nodes print the stacks of their threads. That ends a Go program, so only {@link
     * Cluster#close} may follow.
     *
     * @return false if no node could be asked
     */
    default boolean askForStacks() {
        return false;
    }
}
