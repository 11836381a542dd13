package raft.core;

import raft.base.Bytes;

import java.util.List;

/**
 * A message between nodes. Every message carries its sender's current term (§5.1).
 *
 * <p>Heartbeats are separate from AppendEntries. So they can overtake bulk data on the network, and
 * followers answer them without waiting for entries to become durable.
 */
public sealed interface Message {
    long term();

    /** Returns whether this message tells the receiver that its sender leads the term. */
    default boolean isOfLeader() {
        return this instanceof AppendEntries
                || this instanceof Heartbeat
                || this instanceof InstallSnapshot;
    }

    /**
     * Asks whether the receiver would vote for the sender in {@code prospectiveTerm}. The answer is
     * not a promise and changes neither term nor vote (thesis §9.6).
     */
    record PreVoteRequest(long term, long prospectiveTerm, long lastLogIndex, long lastLogTerm)
            implements Message {}

    record PreVoteReply(long term, long prospectiveTerm, boolean granted) implements Message {}

    /**
     * RequestVote (§5.2).
     *
     * @param handedOver whether the leader or an operator asked for this election. Nodes then vote
     *     even if they hear from a live leader (thesis §4.2.3)
     */
    record VoteRequest(long term, long lastLogIndex, long lastLogTerm, boolean handedOver)
            implements Message {
        public VoteRequest(long term, long lastLogIndex, long lastLogTerm) {
            this(term, lastLogIndex, lastLogTerm, false);
        }
    }

    record VoteReply(long term, boolean granted) implements Message {}

    /**
     * AppendEntries (§5.3). Without entries it is a probe for where the logs agree.
     *
     * @param prevLogIndex index of the entry before the first of {@code entries}, ≥ 0
     * @param prevLogTerm term of that entry; 0 for index 0
     * @param leaderCommit the leader's commit index, which may be beyond the entries of this
     *     message
     */
    record AppendEntries(
            long term, long prevLogIndex, long prevLogTerm, List<Entry> entries, long leaderCommit)
            implements Message {
        public AppendEntries {
            entries = List.copyOf(entries);
        }
    }

    /** The follower's log equals the leader's up to {@code matchIndex} and is durable that far. */
    record AppendAccepted(long term, long matchIndex) implements Message {}

    /**
     * The entry at {@code prevLogIndex} did not match.
     *
     * @param prevLogIndex index from the request, so that the leader recognises a late rejection
     * @param hintIndex greatest index ≤ prevLogIndex whose term in the follower's log is ≤ the
     *     request's prevLogTerm
     * @param hintTerm term of that entry; 0 for index 0
     */
    record AppendRejected(long term, long prevLogIndex, long hintIndex, long hintTerm)
            implements Message {}

    /**
     * Tells a follower that the sender leads this term.
     *
     * @param commit the leader's commit index, but at most the index that the follower is known to
     *     hold
     * @param round number of the heartbeat round in this term. The leader uses the answers to a
     *     round to confirm reads (thesis §6.4)
     */
    record Heartbeat(long term, long commit, long round) implements Message {}

    /**
     * Answers a heartbeat with the sender's term, which may be newer than the heartbeat's.
     *
     * @param round round of the heartbeat, or {@link #NO_ROUND} if the heartbeat was of an earlier
     *     term
     * @param diskFull whether the sender's disk has no space for more data
     */
    record HeartbeatReply(long term, long round, boolean diskFull) implements Message {
        /** Rounds count from 1 in each term. */
        public static final long NO_ROUND = 0;

        public HeartbeatReply(long term, long round) {
            this(term, round, false);
        }
    }

    /**
     * One chunk of a snapshot (§7, thesis §5.3). The leader sends each chunk after the follower has
     * answered the one before.
     *
     * @param index last entry that the snapshot covers
     * @param snapshotTerm term of that entry
     * @param sizeBytes size of the whole snapshot file
     * @param offsetBytes position of {@code data} in the file
     */
    record InstallSnapshot(
            long term, long index, long snapshotTerm, long sizeBytes, long offsetBytes, Bytes data)
            implements Message {}

    /**
     * Asks for the snapshot's chunk at {@code wantedOffsetBytes}. Once the snapshot is installed,
     * the follower sends {@link AppendAccepted} instead.
     */
    record SnapshotReply(long term, long index, long wantedOffsetBytes) implements Message {}

    /**
     * The sender's log lost entries that it had acknowledged (see {@link Repair}). The leader must
     * forget those acknowledgements and send the entries after {@code lastIndex}.
     *
     * @param lastIndex last index at which the sender's log may agree with the leader's
     * @param lastTerm term of that entry
     */
    record RepairNeeded(long term, long lastIndex, long lastTerm) implements Message {}

    /**
     * Tells the receiver to start an election at once, because the leader hands over (thesis
     * §3.10).
     */
    record TimeoutNow(long term) implements Message {}

    /**
     * A follower asks for the index that it must apply before it serves its reads (thesis §6.4).
     *
     * @param token identifies the request; the follower never reuses it, not even after a restart
     */
    record ReadIndexRequest(long term, long token) implements Message {}

    /**
     * Answers {@link ReadIndexRequest}. The sender was still the leader after the request arrived,
     * and {@code readIndex} covers everything that was committed at that time.
     */
    record ReadIndexReply(long term, long token, long readIndex) implements Message {}
}
