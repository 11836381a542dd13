package raft.core;

import org.jspecify.annotations.Nullable;

import java.util.function.LongSupplier;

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
 *
 * <p>The mark can miss a loss, for example of entries that replaced those of a later term (Figure
 * 8). A heartbeat then <em>claims</em> that entries beyond the end of the log are committed. The
 * claim restricts elections as the mark does. But it may be false, and then no log ever reaches it.
 * So the node asks the leader for a read index, and lowers the target to the answer. That never
 * weakens a true claim: the leader answers after it has made the claim, and its commit index never
 * falls. No other message can refute a claim, because any other may be a delayed one.
 */
final class Repair {
    private final boolean knowsLoss;
    private final long termAtStart;
    private @Nullable LogEnd target;

    /** Whether the target comes from a heartbeat instead of the mark. */
    private boolean isClaimed;

    /** Token of the request for a read index; null if none was sent since the last claim. */
    private @Nullable Long token;

    private long nextRequestNanos = Long.MIN_VALUE;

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
     * Notes a heartbeat's claim that this node has lost committed entries up to {@code missing}.
     * While the mark shows a loss, claims are ignored.
     */
    void claimed(LogEnd missing) {
        if (!followsMark()) {
            target = target == null ? missing : target.max(missing);
            isClaimed = true;
            // The leader may have answered an earlier request before it made this claim.
            token = null;
        }
    }

    /** Returns whether it is time to ask the leader for a read index that checks its claim. */
    boolean isRequestDue(long nowNanos) {
        return isRunning() && isClaimed && nowNanos >= nextRequestNanos;
    }

    /**
     * Notes that a request is sent, and returns its token. A repeated request keeps its token, so
     * that a slow answer still counts.
     *
     * @param nextNanos earliest time for the next request
     */
    long requested(LongSupplier newToken, long nextNanos) {
        nextRequestNanos = nextNanos;
        if (token == null) {
            token = newToken.getAsLong();
        }
        return token;
    }

    /** Lowers a claimed target to the leader's last committed entry. */
    void answered(long answeredToken, LogEnd committed) {
        if (target != null && token != null && token == answeredToken) {
            target = target.min(committed);
        }
    }

    /**
     * Returns whether the node is repairing a loss that its mark shows. Only then must it
     * acknowledge nothing. During a claim it does acknowledge what it holds, because the leader may
     * need a commit before it can answer with a read index.
     */
    boolean followsMark() {
        return isRunning() && !isClaimed;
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
