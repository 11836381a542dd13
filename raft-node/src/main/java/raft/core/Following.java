package raft.core;

import java.util.List;

/** Handles AppendEntries and heartbeats on a follower (§5.3). */
final class Following {
    private final State state;
    private final Transitions transitions;
    private final RaftLog log;
    private final Membership membership;
    private final Durability durability;

    private long agreedIndex;
    private long agreedTerm;

    Following(State state, Transitions transitions) {
        this.state = state;
        this.transitions = transitions;
        this.log = state.log;
        this.membership = state.membership;
        this.durability = state.durability;
    }

    void appendEntries(NodeId from, Message.AppendEntries append) {
        transitions.followLeader(from);
        takeEntries(from, withoutCompacted(append));
        boolean isEmpty = append.entries().isEmpty();
        long index = append.prevLogIndex() + append.entries().size();
        long term = isEmpty ? append.prevLogTerm() : append.entries().getLast().term();
        if (log.matches(index, term)) {
            agreedIndex = Math.max(agreedIndex(), index);
            agreedTerm = state.term();
        }
    }

    /**
     * Returns the last index at which this log was found to match the log of the current term's
     * leader. A leader only appends (Figure 3), so the match lasts for the rest of the term.
     */
    long agreedIndex() {
        return agreedTerm == state.term() ? agreedIndex : 0;
    }

    private void takeEntries(NodeId from, Message.AppendEntries append) {
        long prevIndex = append.prevLogIndex();
        if (prevIndex < log.baseIndex()) {
            // All these entries are in the snapshot already.
            long knownIndex = prevIndex + append.entries().size();
            state.acknowledge(from, knownIndex);
            return;
        }
        if (!append.entries().isEmpty() && state.space.isLogFull()) {
            // Treat the message as lost; the leader will send it again.
            return;
        }
        if (!log.matches(prevIndex, append.prevLogTerm())) {
            long hint = log.lastIndexWithTermAtMost(prevIndex, append.prevLogTerm());
            durability.sendAfterHardState(
                    from,
                    state.repair.isRunning()
                            ? state.repairNeeded(Math.min(hint, prevIndex - 1))
                            : new Message.AppendRejected(
                                    state.term(), prevIndex, hint, log.termAt(hint)));
            return;
        }
        List<Entry> missing = withoutKnownPrefix(append.entries());
        if (!missing.isEmpty()) {
            long firstIndex = missing.getFirst().index();
            if (firstIndex <= log.lastIndex()) {
                long goneCount = log.lastIndex() - firstIndex + 1;
                log.truncate(firstIndex, state.commitIndex());
                state.tally.count(Tally.Kind.TRUNCATED_ENTRIES, goneCount);
                durability.writeTruncation(firstIndex);
                state.emit(new Effect.Truncated(firstIndex));
                if (membership.latestIndex() >= firstIndex) {
                    membership.truncated(firstIndex);
                    state.membershipChanged();
                }
            }
            for (Entry entry : missing) {
                state.addToLog(entry);
            }
            durability.writeEntries(missing);
        }
        // This log may extend past the message's last entry. Those later entries may differ from
        // the leader's, so do not acknowledge or commit them.
        long verifiedIndex = prevIndex + append.entries().size();
        state.acknowledge(from, verifiedIndex);
        state.commitUpTo(Math.min(append.leaderCommit(), verifiedIndex));
    }

    /**
     * Returns the message without the entries that this node has compacted. They are committed, so
     * the leader has the same ones (§5.4.3). If the message ends before the last compacted entry,
     * it is returned unchanged.
     */
    private Message.AppendEntries withoutCompacted(Message.AppendEntries append) {
        long baseIndex = log.baseIndex();
        int compactedCount = (int) Math.max(0, baseIndex - append.prevLogIndex());
        if (compactedCount == 0 || compactedCount > append.entries().size()) {
            return append;
        }
        return new Message.AppendEntries(
                append.term(),
                baseIndex,
                log.termAt(baseIndex),
                append.entries().subList(compactedCount, append.entries().size()),
                append.leaderCommit());
    }

    /**
     * Skips the leading entries that this log already holds, and returns the rest. Messages may be
     * duplicated or reordered, so entries that match must not be truncated (§5.3).
     */
    private List<Entry> withoutKnownPrefix(List<Entry> entries) {
        int known = 0;
        while (known < entries.size()
                && log.matches(entries.get(known).index(), entries.get(known).term())) {
            known++;
        }
        return entries.subList(known, entries.size());
    }

    void heartbeat(NodeId from, Message.Heartbeat heartbeat) {
        transitions.followLeader(from);
        boolean diskFull = state.space.isDiskFull();
        durability.sendAfterHardState(
                from, new Message.HeartbeatReply(state.term(), heartbeat.round(), diskFull));
        boolean lacksEntries = heartbeat.commit() > log.lastIndex();
        if (lacksEntries && state.repair.mayHaveLostEntriesIn(state.term())) {
            // The term of the committed entry is unknown, but every later leader's log is at least
            // this up-to-date.
            state.repair.claimed(new LogEnd(log.lastTerm(), heartbeat.commit()));
        }
        if (!lacksEntries && !state.repair.followsMark()) {
            if (matchesLeaderUpTo(heartbeat.commit())) {
                state.commitUpTo(heartbeat.commit());
            }
        } else if (heartbeat.commit() > 0) {
            // The leader believes that this node holds all entries up to the heartbeat's commit
            // index. This node may have lost some of them, so tell the leader.
            durability.sendAfterLog(from, state.repairNeeded(log.lastIndex()));
        }
    }

    /**
     * Returns whether this log is known to match the leader's log up to the index. The leader's
     * word is not enough: a damaged disk may have brought back entries that the leader replaced. An
     * entry of the current term proves the match (§5.3).
     */
    private boolean matchesLeaderUpTo(long index) {
        return index <= agreedIndex() || log.matches(index, state.term());
    }
}
