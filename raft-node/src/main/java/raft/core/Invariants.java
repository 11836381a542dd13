package raft.core;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;

/**
 * Rules that must hold after every step of a node. The checks are cheap enough to run always. A
 * violation stops the node.
 *
 * <p>The message of a violation begins with the rule's name and a colon. Other classes use the same
 * form.
 *
 * <p>{@link #check} runs after each step. Methods such as {@link #committed} run when a leader
 * takes a certain action, and check only that action.
 *
 * <p>The following rules are cheaper to check in other classes: the log is contiguous and its terms
 * never decrease ({@link RaftLog#append}), committed entries are never truncated ({@link
 * RaftLog#truncate}), and a leader never follows another leader of the same term ({@link
 * Transitions#followLeader}).
 */
final class Invariants {
    private long term;
    private @Nullable NodeId votedFor;
    private long commitIndex;
    private long appliedIndex;
    private long lastIndex;
    private long snapshotIndex;
    private final TreeMap<NodeId, Long> matchIndexes = new TreeMap<>();
    private Effect.@Nullable RoleName role;
    private boolean started;

    void check(Raft raft) {
        // A node never goes back to an earlier term (§5.1).
        require(
                raft.term() >= term,
                raft,
                "terms only rise (§5.1): the term fell from %s to %s",
                term,
                raft.term());
        // At most one vote per term, which never changes (§5.2).
        if (started
                && raft.term() == term
                && votedFor != null
                && !votedFor.equals(raft.votedFor())) {
            throw new IllegalStateException(
                    "one vote per term (§5.2): the vote of term "
                            + term
                            + " changed from "
                            + votedFor
                            + " to "
                            + raft.votedFor()
                            + "; "
                            + dump(raft));
        }
        // The commit index and the applied index never decrease (§5.3).
        require(
                raft.commitIndex() >= commitIndex,
                raft,
                "committed entries must stay (§5.3): the commit index fell from %s to %s",
                commitIndex,
                raft.commitIndex());
        require(
                raft.appliedIndex() >= appliedIndex,
                raft,
                "applied entries must stay (§5.3): the applied index fell from %s to %s",
                appliedIndex,
                raft.appliedIndex());
        // applied ≤ commit ≤ last; durable ≤ last.
        require(
                raft.appliedIndex() <= raft.commitIndex(),
                raft,
                "only what is committed is applied (§5.3): applied %s, commit %s",
                raft.appliedIndex(),
                raft.commitIndex());
        require(
                raft.commitIndex() <= raft.lastIndex(),
                raft,
                "only what is in the log is committed (§5.3): commit %s, last %s",
                raft.commitIndex(),
                raft.lastIndex());
        require(
                raft.durableIndex() <= raft.lastIndex(),
                raft,
                "only what is in the log is durable: durable %s, last %s",
                raft.durableIndex(),
                raft.lastIndex());
        // snapshot ≤ applied; all compacted entries are in a snapshot (§7).
        Snapshot snapshot = raft.snapshot();
        long newest = snapshot == null ? 0 : snapshot.index();
        require(
                newest >= snapshotIndex,
                raft,
                "snapshots only get newer (§7): the snapshot index fell from %s to %s",
                snapshotIndex,
                newest);
        require(
                newest <= raft.appliedIndex(),
                raft,
                "snapshots hold what was applied (§7): snapshot %s, applied %s",
                newest,
                raft.appliedIndex());
        require(
                raft.firstIndex() <= newest + 1,
                raft,
                "compacted entries are in a snapshot (§7): log begins at %s, snapshot ends at %s",
                raft.firstIndex(),
                newest);
        // No entry comes from a term that this node has not reached (§5.1).
        require(
                raft.lastTerm() <= raft.term(),
                raft,
                "no entry may have a later term (§5.1): last entry's term %s, current term %s",
                raft.lastTerm(),
                raft.term());
        boolean leads = raft.role() == Effect.RoleName.LEADER;
        // A leader only appends (§5.3, Leader Append-Only).
        if (leads && role == Effect.RoleName.LEADER && raft.term() == term) {
            require(
                    raft.lastIndex() >= lastIndex,
                    raft,
                    "leader append-only (§5.3): the log shrank from %s to %s",
                    lastIndex,
                    raft.lastIndex());
        }
        if (leads) {
            checkFollowers(raft, role == Effect.RoleName.LEADER && raft.term() == term);
            checkMembership(raft.membership(), raft);
        }
        snapshotIndex = newest;
        remember(raft);
    }

    /**
     * Checks the index that a leader has just committed. The entry must be of the leader's own term
     * (§5.4.2) and on the disks of more than half of the voters. The voters are counted one by one,
     * so that a bug in {@link Quorum} is noticed.
     */
    static void committed(State state, Role.Leader leader) {
        long index = state.commitIndex();
        if (state.log.termAt(index) != state.term()) {
            throw new IllegalStateException(
                    "commit rule (§5.4.2): the leader of term "
                            + state.term()
                            + " commits index "
                            + index
                            + " of term "
                            + state.log.termAt(index)
                            + " by counting replicas");
        }
        int durable = 0;
        for (NodeId voter : state.membership.voters()) {
            Progress peer = leader.progress.get(voter);
            long held =
                    voter.equals(state.config.self())
                            ? state.durability.durableIndex()
                            : peer == null ? 0 : peer.matchIndex();
            if (held >= index) {
                durable++;
            }
        }
        if (2 * durable <= state.membership.voters().size()) {
            throw new IllegalStateException(
                    "commit rule (§5.3): index "
                            + index
                            + " is committed, but is durable on only "
                            + durable
                            + " of "
                            + state.membership.voters());
        }
    }

    /**
     * Checks that a leader sends a member no entries from before the member joined; the member gets
     * a snapshot instead. Such entries could make the member use an old configuration. A voter in
     * that configuration may have lost its disk since then, and so might vote twice in one term.
     */
    static void sent(NodeId peer, Progress progress, int entryCount) {
        if (entryCount > 0 && progress.nextIndex() <= progress.addedIndex()) {
            throw new IllegalStateException(
                    "catch-up rule: "
                            + peer
                            + " was added by entry "
                            + progress.addedIndex()
                            + ", but the leader sends it entries from index "
                            + progress.nextIndex()
                            + " on");
        }
    }

    /**
     * Checks a read that a leader is about to serve (thesis §6.4). The leader must have committed
     * an entry of its term. The heartbeat round that confirms the leadership must have begun after
     * the read arrived. The leader must have applied all entries up to the commit index that it had
     * when the read arrived.
     */
    static void served(State state, Role.Leader leader, Role.PendingRead read) {
        if (state.commitIndex() < leader.termStartIndex
                || state.appliedIndex() < read.arrival().commitIndex()
                || read.round() <= read.arrival().round()) {
            throw new IllegalStateException(
                    "read rule (thesis §6.4): "
                            + read
                            + " is served with commit index "
                            + state.commitIndex()
                            + " and applied index "
                            + state.appliedIndex()
                            + "; the term began at index "
                            + leader.termStartIndex);
        }
    }

    /**
     * Checks a read that a leader serves under its lease, with no heartbeat round (thesis §6.4.1).
     */
    static void servedByLease(State state, Role.Leader leader) {
        if (state.commitIndex() < leader.termStartIndex
                || state.appliedIndex() < state.commitIndex()) {
            throw new IllegalStateException(
                    "read rule (thesis §6.4.1): a read is served under a lease with commit index "
                            + state.commitIndex()
                            + " and applied index "
                            + state.appliedIndex()
                            + "; the term began at index "
                            + leader.termStartIndex);
        }
    }

    /**
     * Checks a read index that a leader sent to a follower. Returns an error message if the index
     * is too low, otherwise null.
     *
     * @param knownCommitIndex the follower's commit index when it asked the leader
     */
    static @Nullable String brokenReadIndex(long readIndex, long knownCommitIndex) {
        return readIndex >= knownCommitIndex
                ? null
                : "read rule (thesis §6.4): the leader sent read index "
                        + readIndex
                        + ", but the follower's commit index was already "
                        + knownCommitIndex
                        + " when it asked";
    }

    /**
     * Checks that each follower's match index is in the leader's log and below its next index.
     * Within a term, the match index falls only if the follower lost entries.
     */
    private void checkFollowers(Raft raft, boolean ledBefore) {
        if (!ledBefore) {
            matchIndexes.clear();
        }
        for (Map.Entry<NodeId, Progress> peer : raft.followers().entrySet()) {
            long match = peer.getValue().matchIndex();
            require(
                    match <= raft.lastIndex(),
                    raft,
                    "match index is in the leader's log (§5.3): match %s, last %s",
                    match,
                    raft.lastIndex());
            long next = peer.getValue().nextIndex();
            require(
                    match < next,
                    raft,
                    "match index is below next index (§5.3): match %s, next %s",
                    match,
                    next);
            Long before = matchIndexes.put(peer.getKey(), match);
            boolean mayFall = peer.getValue().hasForgotten();
            require(
                    before == null || before <= match || mayFall,
                    raft,
                    "match index only rises within a term (§5.3): it fell from %s to %s",
                    before == null ? 0 : before,
                    match);
        }
        if (matchIndexes.size() > raft.followers().size()) {
            matchIndexes.keySet().retainAll(raft.followers().keySet());
        }
    }

    /**
     * Checks that at most one membership change of the leader's own term is uncommitted (thesis
     * §4.1). {@link Membership#appended} checks that each change adds or removes at most one voter.
     */
    private static void checkMembership(Membership membership, Raft raft) {
        boolean own = membership.latestIndex() >= raft.termStartIndex();
        // A leader changes the members only after an entry of its term is committed (erratum to
        // thesis §4.1).
        require(
                !own || raft.commitIndex() >= raft.termStartIndex(),
                raft,
                "a leader commits an entry of its term before it changes members (thesis §4.1):"
                        + " commit %s, but its term starts at index %s",
                raft.commitIndex(),
                raft.termStartIndex());
        require(
                !own || membership.uncommittedCount() <= 1,
                raft,
                "one change of members at a time (thesis §4.1): %s configurations are"
                        + " uncommitted, at most %s may be",
                membership.uncommittedCount(),
                1);
    }

    private void remember(Raft raft) {
        term = raft.term();
        votedFor = raft.votedFor();
        commitIndex = raft.commitIndex();
        appliedIndex = raft.appliedIndex();
        lastIndex = raft.lastIndex();
        role = raft.role();
        started = true;
    }

    private static void require(boolean holds, Raft raft, String what, long first, long second) {
        if (!holds) {
            throw new IllegalStateException(what.formatted(first, second) + "; " + dump(raft));
        }
    }

    private static String dump(Raft raft) {
        return "role "
                + raft.role()
                + ", term "
                + raft.term()
                + ", voted for "
                + raft.votedFor()
                + ", leader "
                + raft.leader()
                + ", commit "
                + raft.commitIndex()
                + ", applied "
                + raft.appliedIndex()
                + ", durable "
                + raft.durableIndex()
                + ", last "
                + raft.lastIndex()
                + " of term "
                + raft.lastTerm()
                + ", followers "
                + raft.peerViews();
    }
}
