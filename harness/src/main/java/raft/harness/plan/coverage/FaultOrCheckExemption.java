package raft.harness.plan.coverage;

import java.util.Locale;

/**
 * A known limit of our node, for which the simulation skips a fault or a check. docs/limitations.md
 * describes each. {@link Coverage} counts how often each was used.
 */
public enum FaultOrCheckExemption {
    /** Without an intact majority, the nodes may wait for an entry that no disk has any more. */
    DAMAGED_MAJORITY,

    /** A request that changes the members is unread, so the majority is unknown. */
    PENDING_CHANGE,

    /** A node refuses to start if both its mark and its log are damaged. */
    UNREADABLE_MARK,

    /**
     * After a power loss, the mark lacks the newest records. If damage erases them, the log looks
     * like a torn write. One flipped bit is never exempt.
     */
    ERASED_RECORDS,

    /** A node that never met a member does not notice that this member's disk is new. */
    EMPTY_DISK,

    /** A node does not notice that its files were replaced by an older copy. No seed plans that. */
    OLDER_COPY,

    /** A lease is safe only while the clocks drift no more than its setting allows. */
    LEASE_DRIFT;

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
