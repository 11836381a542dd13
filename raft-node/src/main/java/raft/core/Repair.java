package raft.core;

import org.jspecify.annotations.Nullable;

/**
 * Tracks the repair of a node that lost entries that it had acknowledged.
 *
 * <p>A leader may have counted on those entries. So until the node has them back, it does not vote,
 * does not start an election, and its log does not count towards a commit. It tells the leader with
 * {@link Message.RepairNeeded}, and the leader sends the missing entries or a snapshot.
 *
 * <p>The node is repaired as soon as its log is at least as up-to-date as the one that it lost
 * (§5.4.1). If the last term is the same, the log holds the same entries again, by log matching
 * (§5.3). If it is a later one, the leader of that term was elected without this node's vote, by a
 * majority that holds every committed entry (§5.4).
 */
final class Repair {
    private @Nullable LogEnd target;

    Repair(Recovered recovered) {
        this.target = recovered.lostEntries() ? recovered.acknowledged() : null;
    }

    boolean isRunning() {
        return target != null;
    }

    /** How far the log must reach again; null if nothing is missing. */
    @Nullable LogEnd target() {
        return target;
    }

    /** Ends the repair if the durable log has reached the target. */
    void logIsDurable(LogEnd durable) {
        if (target != null && durable.compareTo(target) >= 0) {
            target = null;
        }
    }
}
