package raft.node;

import raft.core.Event;
import raft.core.Snapshot;
import raft.kv.KeyValueStore;

import java.util.concurrent.CompletableFuture;

/** An input of {@link NodeCore}. */
public sealed interface Input
        permits Input.Core,
                Input.SnapshotLoaded,
                Input.StatusQuery,
                Input.LogQuery,
                Input.Stop,
                ClientCall {
    /** An event for the Raft algorithm, from a peer or the disk. */
    record Core(Event event) implements Input {}

    /**
     * A snapshot has arrived from the leader and is durable. The algorithm decides whether to use
     * it.
     *
     * @param state the state in the snapshot, ready to replace the node's current store
     */
    record SnapshotLoaded(Snapshot snapshot, KeyValueStore state) implements Input {
        @Override
        public String toString() {
            return "SnapshotLoaded[" + snapshot + "]";
        }
    }

    /** Asks for a consistent status, taken between two steps of the algorithm. */
    record StatusQuery(CompletableFuture<Status> answer) implements Input {}

    /** Asks for at most {@code countMax} entries, starting at {@code fromIndex}. */
    record LogQuery(long fromIndex, int countMax, CompletableFuture<LogView> answer)
            implements Input {}

    /** Tells the event loop to answer all waiting requests and end. */
    record Stop() implements Input {}
}
