package raft.core;

import org.jspecify.annotations.Nullable;

/**
 * Tracks the repair of a node that has lost acknowledged entries.
 *
 * <p>A leader may have committed those entries because this node acknowledged them. So until the
 * node has them back, it neither votes nor starts an election, and its log does not count towards a
 * commit. The node tells the leader with {@link Message.RepairNeeded}, and the leader sends the
 * missing entries or a snapshot.
 *
 * <p>The node is repaired as soon as its log is at least as up-to-date as it was before the loss
 * (§5.4.1). If the log ends in the same term as before, it holds the same entries again, by log
 * matching (§5.3). If the log ends in a later term, it matches the log of that term's leader. That
 * leader holds every entry committed in earlier terms (§5.4), because no node votes while it is
 * missing entries that it had acknowledged.
 */
final class Repair {
    private @Nullable LogEnd target;

    Repair(Recovered recovered) {
        this.target = recovered.lostEntries() ? recovered.acknowledged() : null;
    }

    boolean isRunning() {
        return target != null;
    }

    /** The position that the log must reach; null if nothing is missing. */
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
