package raft.core;

import org.jspecify.annotations.Nullable;

/**
 * Tracks the repair of a node that has lost acknowledged entries.
 *
 * <p>A leader may have committed those entries because this node acknowledged them. So until the
 * node has them back, it starts no election, and its log does not count towards a commit. The node
 * tells the leader with {@link Message.RepairNeeded}, and the leader sends the missing entries or a
 * snapshot.
 *
 * <p>The node votes as if it still had its whole log. That is safe, because a voter never looks at
 * its entries: it compares only the term and index of its last one (§5.4.1). The mark has kept
 * those, with the term and the vote. So the node grants no vote that it would have refused without
 * the damage, and the paper's proof (§5.4.3) holds. If it does not know where its log ended, it
 * does not vote at all.
 *
 * <p>The node is repaired as soon as its log is at least as up-to-date as it was before the loss
 * (§5.4.1). If the log ends in the same term as before, it holds the same entries again, by log
 * matching (§5.3). If the log ends in a later term, it matches the log of that term's leader. That
 * leader holds every entry committed in earlier terms (§5.4), because the loss has changed no vote.
 */
final class Repair {
    private final boolean knowsLoss;
    private final long termAtStart;
    private @Nullable LogEnd target;

    Repair(Recovered recovered) {
        this.knowsLoss = recovered.knowsLoss() || !recovered.lostEntries();
        this.termAtStart = recovered.hardState().term();
        this.target = recovered.lostEntries() ? recovered.acknowledged() : null;
    }

    /** Returns whether this term's leader may have acknowledgements from an earlier process. */
    boolean mayHaveLostEntriesIn(long term) {
        return term > 0 && term == termAtStart;
    }

    /**
     * Begins a repair of a loss that only the leader has revealed. The mark misses entries that
     * replaced those of a later term (Figure 8).
     */
    void begin(LogEnd missing) {
        target = missing;
    }

    boolean isRunning() {
        return target != null;
    }

    /**
     * Returns whether a candidate whose log ends here may lack an entry that this node has lost.
     */
    boolean forbidsVote(long lastIndex, long lastTerm) {
        return target != null
                && (!knowsLoss || new LogEnd(lastTerm, lastIndex).compareTo(target) < 0);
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
