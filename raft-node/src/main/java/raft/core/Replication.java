package raft.core;

import raft.base.Bytes;
import raft.base.Refusal;

import java.util.List;

/**
 * Log replication on the leader (§5.3, §5.4.2). The leader finds out which entries each follower
 * lacks, sends them in pipelined messages (thesis §10.2.1), and commits what a majority holds.
 */
final class Replication {
    private final State state;
    private final Heartbeats heartbeats;
    private final Compaction compaction;
    private final RaftConfig config;
    private final RaftLog log;
    private final Durability durability;

    Replication(State state, Heartbeats heartbeats, Compaction compaction) {
        this.state = state;
        this.heartbeats = heartbeats;
        this.compaction = compaction;
        this.config = state.config;
        this.log = state.log;
        this.durability = state.durability;
    }

    /**
     * @param roomBytes see {@link Event.Propose}
     */
    void propose(long requestId, Bytes command, long roomBytes) {
        if (!(state.role() instanceof Role.Leader leader)) {
            state.emit(new Effect.Refuse(requestId, Refusal.NOT_LEADER, state.leader()));
            return;
        }
        String lacking =
                roomBytes == Event.Propose.NEEDS_NO_ROOM
                        ? null
                        : state.space.lacking(state, leader, command, roomBytes);
        if (leader.transfer != null) {
            // New entries would only delay the successor, which must catch up first (thesis §3.10).
            state.refuse(requestId, Refusal.BUSY, "Leadership is being handed over.");
        } else if (lacking != null) {
            state.refuse(requestId, Refusal.NO_SPACE, lacking);
        } else if (state.space.isLogFull()) {
            state.refuse(requestId, Refusal.BUSY, "The log is full until a snapshot is written.");
        } else if (leader.uncommittedBytes > 0
                && leader.uncommittedBytes + command.sizeBytes()
                        > config.limits().uncommittedBytesMax()) {
            state.emit(new Effect.Refuse(requestId, Refusal.BUSY, config.self()));
        } else {
            Entry entry = state.append(leader, Entry.Kind.COMMAND, command);
            leader.commands.put(entry.index(), new Role.PendingCommand(entry.term(), requestId));
        }
    }

    /**
     * Commits up to the greatest index that a majority has on disk, but only if that entry is of
     * the current term (§5.4.2). Entries of earlier terms are committed along with a later one
     * (Figure 8). Even the leader's own copy does not count until it is on disk.
     */
    void advanceCommit(Role.Leader leader) {
        if (state.commitIndex() == log.lastIndex()) {
            return;
        }
        long index =
                state.reachedByMajority(leader, durability.durableIndex(), Progress::matchIndex);
        if (index > state.commitIndex() && log.termAt(index) == state.term()) {
            state.commitIndex(index);
            Invariants.committed(state, leader);
        }
    }

    void replicate(NodeId peer, Progress progress) {
        if (mustWait(peer)) {
            return;
        }
        var limits = config.limits();
        while (progress.maySend(limits.inflightAppendsMax(), limits.inflightBytesMax())) {
            Snapshot pinned = progress.snapshot();
            if (pinned != null) {
                compaction.sendChunk(peer, progress, pinned);
                return;
            }
            // The leader does not know the log of a new member. To find out where the logs match,
            // it sends an AppendEntries even if there are no new entries. Otherwise the member
            // would not catch up until a client sends a command.
            boolean unknown =
                    progress.state() == Progress.State.PROBE
                            && progress.matchIndex() < log.lastIndex();
            if (progress.nextIndex() > log.lastIndex() && !unknown) {
                return;
            }
            if (progress.isBehindLog(log.baseIndex())) {
                if (!compaction.beginSnapshot(progress)) {
                    return;
                }
            } else {
                sendAppend(
                        peer, progress, log.slice(progress.nextIndex(), limits.appendBytesMax()));
                if (progress.state() == Progress.State.PROBE) {
                    return;
                }
            }
        }
    }

    /**
     * Returns whether this member must get no entries yet. A learner gets none until the leader has
     * committed an entry of its term.
     *
     * <p>Otherwise the learner could have the newest log of all live nodes. A voter that holds an
     * uncommitted promotion of that learner would need its vote, and never get it. The learner
     * starts no election, so nobody would win.
     */
    private boolean mustWait(NodeId peer) {
        return log.termAt(state.commitIndex()) != state.term() && !state.membership.isVoter(peer);
    }

    /** Sends entries immediately, in parallel with this node's own fsync (thesis §10.2.1). */
    private void sendAppend(NodeId peer, Progress progress, List<Entry> entries) {
        long prevIndex = progress.nextIndex() - 1;
        Invariants.sent(peer, progress, entries.size());
        state.emit(
                new Effect.Send(
                        peer,
                        new Message.AppendEntries(
                                state.term(),
                                prevIndex,
                                log.termAt(prevIndex),
                                entries,
                                state.commitIndex())));
        long sizeBytes = 0;
        for (Entry entry : entries) {
            sizeBytes += entry.sizeBytes();
        }
        progress.sent(prevIndex + entries.size(), sizeBytes, state.nowNanos());
    }

    void appendAccepted(NodeId from, Message.AppendAccepted accepted) {
        Progress progress = state.progressOf(from);
        if (progress == null) {
            return;
        }
        progress.heard(state.nowNanos());
        boolean wasSnapshot = progress.snapshot() != null;
        progress.accepted(accepted.matchIndex());
        if (wasSnapshot && progress.snapshot() == null) {
            compaction.deleteUnneededSnapshots();
        }
    }

    void appendRejected(NodeId from, Message.AppendRejected rejected) {
        Progress progress = state.progressOf(from);
        if (progress == null) {
            return;
        }
        progress.heard(state.nowNanos());
        progress.doubtMatch(rejected.prevLogIndex());
        if (!progress.isStaleRejection(rejected.prevLogIndex())) {
            // Backtrack by whole terms (§5.3). The follower's hint is its last entry that may
            // match. From there, the leader goes back past its own entries whose term is newer than
            // the hint's term.
            long hint = Math.min(rejected.hintIndex(), rejected.prevLogIndex() - 1);
            progress.probeFrom(log.lastIndexWithTermAtMost(hint, rejected.hintTerm()) + 1);
        }
    }

    void repairNeeded(NodeId from, Message.RepairNeeded needed) {
        Progress progress = state.progressOf(from);
        if (progress != null) {
            progress.heard(state.nowNanos());
            progress.repairFrom(log.lastIndexWithTermAtMost(needed.lastIndex(), needed.lastTerm()));
        }
    }

    void heartbeatReply(NodeId from, Message.HeartbeatReply reply) {
        Progress progress = state.progressOf(from);
        if (progress == null || !(state.role() instanceof Role.Leader leader)) {
            return;
        }
        progress.heard(state.nowNanos());
        progress.roundAcked(reply.round());
        progress.diskFull(reply.diskFull());
        heartbeats.extendLease(leader);
        boolean sending = progress.snapshot() != null;
        // A snapshot chunk is large and needs more time on the network and on the disk.
        long patience = sending ? config.electionTimeoutNanos() : config.heartbeatNanos();
        boolean silent = state.nowNanos() - progress.lastAppendNanos() >= patience;
        if (progress.matchIndex() < log.lastIndex() && silent) {
            progress.retryProbe();
            if (progress.state() == Progress.State.REPLICATE) {
                if (progress.isBehindLog(log.baseIndex())) {
                    compaction.beginSnapshot(progress);
                    return;
                }
                // Either the newest messages were lost or the follower is slow. An empty
                // AppendEntries tells which: the follower rejects it if entries are missing, and
                // accepts it otherwise.
                sendAppend(from, progress, List.of());
            }
        }
    }
}
