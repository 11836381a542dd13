package raft.harness.cluster;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** What a run must ask and tell clients that are programs of their own. */
public interface ClientSide {
    /** For clients in the lab's own process, which need none of this. */
    ClientSide NONE = new ClientSide() {};

    /** Returns what the client can do, or null if that was checked before the cluster started. */
    default @Nullable Offer offer() {
        return null;
    }

    /** Starts the programs for this many logical clients, and waits until they are ready. */
    default void startFor(int concurrency) throws InterruptedException {}

    /** Says that a node's process has been started again. It returns at once. */
    default void restarted(String node) {}

    /**
     * Says that the next write for this node must go to it, although it has refused earlier ones.
     */
    default void leads(String node) {}

    /** Returns sentences about work of the client that has not succeeded. */
    default List<String> warnings() {
        return List.of();
    }

    /**
     * Returns the store's own answer to the operation that a process has just completed, or null if
     * it is unknown. A second call returns null.
     */
    default @Nullable String takeRawAnswer(long process) {
        return null;
    }

    /** Returns whether the clients are set up, and wait for the cluster's first answers. */
    default boolean isProbing() {
        return false;
    }
}
