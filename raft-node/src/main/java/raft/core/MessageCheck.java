package raft.core;

import org.jspecify.annotations.Nullable;

/**
 * Checks each message from a peer before this node acts on it.
 *
 * <p>Correct nodes never send a message that breaks a rule of Raft. Such a message comes from a bug
 * or an attacker, so this node ignores it and disconnects its sender. This node does not stop:
 * otherwise one faulty node could stop all others. It does stop if its own state breaks an
 * invariant, which is checked elsewhere.
 *
 * <p>The report of a broken rule is one sentence that begins with the rule's name and a colon, as
 * in {@link Invariants}.
 */
final class MessageCheck {
    /**
     * How far a message's term may be ahead of this node's. Each election raises the term by one,
     * so a node that is away misses this many terms only if the others hold ten elections a second
     * for 13 years. An attacker who wants to use up all terms needs two billion messages, and this
     * node syncs its disk for each.
     */
    static final long TERM_STEP_MAX = 1L << 32;

    /** Far beyond any real log, and small enough that sums of indexes cannot overflow. */
    private static final long INDEX_MAX = Long.MAX_VALUE / 2;

    private final State state;
    private final RaftLog log;
    private final Membership membership;
    private final Following following;

    MessageCheck(State state, Following following) {
        this.state = state;
        this.following = following;
        this.log = state.log;
        this.membership = state.membership;
    }

    /** Returns which rule the message breaks, or null if a correct node may have sent it. */
    @Nullable String brokenRule(NodeId from, Message message) {
        long term = message.term();
        if (term < 0 || term - state.term() > TERM_STEP_MAX) {
            return "terms rise one by one (§5.1): term "
                    + term
                    + " is implausible while this node is in term "
                    + state.term();
        }
        if (term < state.term()) {
            // A stale message needs no checks: at most, this node replies with its current term.
            return null;
        }
        NodeId leader = term == state.term() ? state.leader() : null;
        if (leader != null && !leader.equals(from) && message.isOfLeader()) {
            return "election safety (§5.2): " + leader + " and " + from + " both lead term " + term;
        }
        return switch (message) {
            case Message.PreVoteRequest(long _, long next, long lastIndex, long lastTerm) ->
                    next == term + 1
                            ? ofPosition(lastIndex, lastTerm, term)
                            : "terms rise one by one (§5.1): got a pre-vote request for term "
                                    + next
                                    + " from a node in term "
                                    + term;
            case Message.VoteRequest(long _, long lastIndex, long lastTerm, boolean _) ->
                    ofPosition(lastIndex, lastTerm, term);
            case Message.AppendEntries append -> ofAppend(append);
            case Message.AppendAccepted(long _, long matchIndex) -> ofMatch(term, matchIndex);
            case Message.AppendRejected(long _, long _, long hintIndex, long hintTerm) ->
                    ofPosition(hintIndex, hintTerm, term);
            case Message.Heartbeat(long _, long commitIndex, long _) -> ofCommit(term, commitIndex);
            case Message.HeartbeatReply(long _, long round, boolean _) -> ofRound(term, round);
            case Message.InstallSnapshot piece -> ofPiece(piece);
            case Message.ReadIndexReply reply -> ofReadIndex(from, reply);
            case Message.RepairNeeded(long _, long lastIndex, long lastTerm) ->
                    ofPosition(lastIndex, lastTerm, term);
            case Message.PreVoteReply _,
                    Message.VoteReply _,
                    Message.SnapshotReply _,
                    Message.TimeoutNow _,
                    Message.ReadIndexRequest _ ->
                    null;
        };
    }

    /**
     * Checks an entry's index and term. The message that names the entry was sent in {@code
     * messageTerm}.
     */
    private static @Nullable String ofPosition(long index, long term, long messageTerm) {
        boolean possible =
                index == 0
                        ? term == 0
                        : index > 0 && index <= INDEX_MAX && term > 0 && term <= messageTerm;
        return possible
                ? null
                : "entries have a valid index and term (§5.3): got index "
                        + index
                        + " and term "
                        + term
                        + " from a node in term "
                        + messageTerm;
    }

    /** Checks all entries in one pass, without copying any. */
    private @Nullable String ofAppend(Message.AppendEntries append) {
        long index = append.prevLogIndex();
        long term = append.prevLogTerm();
        String broken = ofPosition(index, term, append.term());
        if (broken == null) {
            broken = ofEntry(index, term, append.term());
        }
        // If the logs do not match at prevLogIndex, nothing is appended. Then this node does not
        // know which configuration precedes the entries, so it cannot check membership changes.
        boolean meets = index < log.baseIndex() || log.matches(index, term);
        long firstNewIndex = 0;
        Configuration members = null;
        for (Entry entry : append.entries()) {
            if (broken != null) {
                return broken;
            }
            if (entry.index() != index + 1 || entry.term() < term || entry.term() > append.term()) {
                return "a log is contiguous and its terms never fall (§5.3): got index "
                        + entry.index()
                        + " of term "
                        + entry.term()
                        + " after index "
                        + index
                        + " of term "
                        + term
                        + ", sent in term "
                        + append.term();
            }
            index = entry.index();
            term = entry.term();
            broken = ofEntry(index, term, append.term());
            if (firstNewIndex == 0 && index > log.baseIndex() && !log.matches(index, term)) {
                firstNewIndex = index;
            }
            if (meets && firstNewIndex != 0 && broken == null && entry.kind().isConfiguration()) {
                broken =
                        Membership.brokenRule(
                                members == null ? membership.before(firstNewIndex) : members,
                                entry);
                members = broken == null ? Configuration.decode(entry.payload()) : null;
            }
        }
        return broken;
    }

    /**
     * Checks an entry of the leader's log against this log. Every leader has all committed entries,
     * and a leader only appends to its log. So committed entries must match, and so must entries
     * that have already matched in this term.
     */
    private @Nullable String ofEntry(long index, long term, long messageTerm) {
        long agreedIndex = messageTerm == state.term() ? following.agreedIndex() : 0;
        long fixedIndex = Math.min(Math.max(state.commitIndex(), agreedIndex), log.lastIndex());
        return index < log.baseIndex() || index > fixedIndex || log.termAt(index) == term
                ? null
                : (index <= state.commitIndex()
                                ? "leader completeness (§5.4)"
                                : "leaders only append (§5.3)")
                        + ": the leader has term "
                        + term
                        + " at index "
                        + index
                        + ", where this node has term "
                        + log.termAt(index);
    }

    /**
     * Checks a heartbeat's commit index. If this node may have lost entries, the index may be
     * beyond the end of the log: the leader does not know of the loss yet.
     */
    private @Nullable String ofCommit(long term, long commitIndex) {
        return commitIndex <= log.lastIndex()
                        || state.repair.isRunning()
                        || state.repair.mayHaveLostEntriesIn(term)
                ? null
                : "leader completeness (§5.4): this node was told that index "
                        + commitIndex
                        + " is committed, but its log ends at "
                        + log.lastIndex()
                        + ": were this node's data lost or replaced?";
    }

    private @Nullable String ofMatch(long term, long matchIndex) {
        return matchIndex <= log.lastIndex() || !leads(term)
                ? null
                : "match index is in the leader's log (§5.3): a follower acknowledged index "
                        + matchIndex
                        + ", but this leader's log ends at "
                        + log.lastIndex();
    }

    private @Nullable String ofRound(long term, long round) {
        return state.role() instanceof Role.Leader leader && leads(term) && round > leader.round
                ? "heartbeats are answered after they were sent (thesis §6.4): round "
                        + round
                        + " was answered, but the newest round is "
                        + leader.round
                : null;
    }

    private static @Nullable String ofPiece(Message.InstallSnapshot piece) {
        long leftBytes = piece.sizeBytes() - piece.offsetBytes();
        boolean fits =
                piece.offsetBytes() >= 0
                        && piece.sizeBytes() >= 0
                        && leftBytes >= piece.data().sizeBytes();
        return !fits || piece.index() == 0
                ? "pieces lie within their snapshot (§7): got "
                        + piece.data().sizeBytes()
                        + " bytes at offset "
                        + piece.offsetBytes()
                        + ", in a snapshot of "
                        + piece.sizeBytes()
                        + " bytes for index "
                        + piece.index()
                : ofPosition(piece.index(), piece.snapshotTerm(), piece.term());
    }

    private @Nullable String ofReadIndex(NodeId from, Message.ReadIndexReply reply) {
        return state.role() instanceof Role.Follower follower && from.equals(follower.leader)
                ? follower.reads.brokenRule(reply.token(), reply.readIndex())
                : null;
    }

    private boolean leads(long term) {
        return term == state.term() && state.role() instanceof Role.Leader;
    }
}
