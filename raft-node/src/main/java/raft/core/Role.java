package raft.core;

import org.jspecify.annotations.Nullable;

import raft.core.Effect.RoleName;

import java.util.ArrayDeque;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * The role of a node (Figure 4 of the Raft paper), with the state that exists only while the node
 * has this role. {@link Transitions} changes the role.
 */
abstract sealed class Role {
    /** Stored in a field for speed: the node reads it several times per event. */
    private final RoleName name;

    private Role(RoleName name) {
        this.name = name;
    }

    RoleName name() {
        return name;
    }

    /** Follows a leader, or waits for one. */
    static final class Follower extends Role {
        final @Nullable NodeId leader;

        final ForwardedReads reads = new ForwardedReads();

        Follower(@Nullable NodeId leader) {
            super(RoleName.FOLLOWER);
            this.leader = leader;
        }
    }

    /** Asks the other voters whether it could win, before it raises the term (thesis §9.6). */
    static final class PreCandidate extends Role {
        final TreeSet<NodeId> granted = new TreeSet<>();

        PreCandidate() {
            super(RoleName.PRE_CANDIDATE);
        }
    }

    /** Has voted for itself and asks for votes (§5.2). Its own vote counts once it is durable. */
    static final class Candidate extends Role {
        final TreeSet<NodeId> granted = new TreeSet<>();

        Candidate() {
            super(RoleName.CANDIDATE);
        }
    }

    static final class Leader extends Role {
        /** Replication state of all members except this node. */
        final TreeMap<NodeId, Progress> progress = new TreeMap<>();

        /** Index of the no-op that began the term. Reads wait until it is committed (§8). */
        final long termStartIndex;

        /** Client requests by log index, to be answered when their entry is applied. */
        final TreeMap<Long, PendingCommand> commands = new TreeMap<>();

        /** Waiting reads, oldest first. */
        final ArrayDeque<PendingRead> reads = new ArrayDeque<>();

        /** Commit index and heartbeat round when the newest read arrived. */
        Arrival lastArrival = new Arrival(0, 0);

        long uncommittedBytes;
        long nextHeartbeatNanos;

        /** Number of the newest heartbeat round. A round sends one heartbeat to every follower. */
        long round;

        /** Heartbeat rounds that will extend the lease once a majority has answered them. */
        final ArrayDeque<Round> unconfirmedRounds = new ArrayDeque<>();

        /** End of the leader's lease (thesis §6.4.1). */
        long leaseEndNanos;

        /**
         * Set once another node was told to start an election: the others may then vote for it
         * before the lease ends.
         */
        boolean leaseRevoked;

        @Nullable CatchUp catchUp;
        @Nullable Transfer transfer;

        Leader(long termStartIndex, long nowNanos) {
            super(RoleName.LEADER);
            this.termStartIndex = termStartIndex;
            this.leaseEndNanos = nowNanos;
        }

        /**
         * Returns one value per voter: {@code own} for the leader itself, {@code ofPeer} for the
         * others. A leader that is not a voter is not counted (thesis §4.2.2).
         */
        long[] perVoter(List<NodeId> voters, long own, ToLongFunction<Progress> ofPeer) {
            long[] values = new long[voters.size()];
            for (int i = 0; i < values.length; i++) {
                NodeId voter = voters.get(i);
                Progress peer = progress.get(voter);
                values[i] = peer == null ? own : ofPeer.applyAsLong(peer);
            }
            return values;
        }
    }

    /**
     * A client's command that waits to be applied. The term is needed because the same index may
     * later hold another leader's entry.
     */
    record PendingCommand(long term, long requestId) {}

    /**
     * A read that waits for its heartbeat round to be confirmed and for the log to be applied up to
     * {@code readIndex}.
     *
     * @param from follower that will serve the read; null if this node will
     * @param requestId id of the client's request, or the token of the follower's {@link
     *     Message.ReadIndexRequest}
     * @param round heartbeat round that confirms the read; 0 until that round starts
     * @param arrival commit index and heartbeat round when the read arrived, for {@link Invariants}
     */
    record PendingRead(
            @Nullable NodeId from, long requestId, long readIndex, long round, Arrival arrival) {
        PendingRead inRound(long newRound) {
            return new PendingRead(from, requestId, readIndex, newRound, arrival);
        }
    }

    /**
     * Commit index and newest heartbeat round when a read arrived. Reads with the same two values
     * share this object.
     */
    record Arrival(long commitIndex, long round) {}

    /** A heartbeat round and when it was sent. */
    record Round(long number, long sentNanos) {}

    /**
     * A learner that catches up before it becomes a voter (thesis §4.2.1). In each round it
     * receives the entries that were in the log when the round began. It has caught up once a round
     * takes less than an election timeout.
     */
    record CatchUp(
            long requestId, NodeId learner, int round, long targetIndex, long roundStartNanos) {}

    /**
     * A leadership transfer in progress (thesis §3.10).
     *
     * @param named whether the request named the target; if not, any new leader counts as success
     * @param asked whether the target has been told to start an election
     */
    record Transfer(
            long requestId, NodeId target, boolean named, long deadlineNanos, boolean asked) {
        Transfer whenAsked() {
            return new Transfer(requestId, target, named, deadlineNanos, true);
        }

        Transfer until(long newDeadlineNanos) {
            return new Transfer(requestId, target, named, newDeadlineNanos, asked);
        }
    }
}
