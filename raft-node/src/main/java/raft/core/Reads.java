package raft.core;

import raft.base.Refusal;

/**
 * Linearizable reads (§8, thesis §6.4): decides when a leader or a follower may serve a read from
 * its state machine. The leader first confirms that it still leads, with one round of {@link
 * Heartbeats} for all waiting reads. A lease read skips this round while the lease holds.
 */
final class Reads {
    private final State state;
    private final Heartbeats heartbeats;
    private final RaftConfig config;
    private final Durability durability;
    private long tokensDrawn;

    Reads(State state, Heartbeats heartbeats) {
        this.state = state;
        this.heartbeats = heartbeats;
        this.config = state.config;
        this.durability = state.durability;
    }

    /**
     * Handles a client's read. If {@code lease} is true and this node holds the lease, the read is
     * served at once. Otherwise the read waits for {@link #serveReads}, or is refused.
     */
    void read(long requestId, boolean lease) {
        int readCountMax = config.limits().readCountMax();
        switch (state.role()) {
            case Role.Leader leader when lease && heartbeats.leaseHolds(leader) -> {
                Invariants.servedByLease(state, leader);
                state.emit(new Effect.ServeRead(requestId, state.appliedIndex()));
            }
            case Role.Leader leader when leader.reads.size() < readCountMax -> {
                long readIndex = readIndex(leader);
                leader.reads.addLast(
                        new Role.PendingRead(null, requestId, readIndex, 0, arrival(leader)));
            }
            case Role.Follower follower
                    when follower.leader != null && follower.reads.count() < readCountMax ->
                    follower.reads.add(requestId);
            case Role.Leader ignored ->
                    state.refuse(requestId, Refusal.BUSY, "Too many reads are waiting.");
            case Role.Follower follower when follower.leader != null ->
                    state.refuse(requestId, Refusal.BUSY, "Too many reads are waiting.");
            case Role.Follower ignored ->
                    state.emit(new Effect.Refuse(requestId, Refusal.NOT_LEADER, null));
            case Role.PreCandidate ignored ->
                    state.emit(new Effect.Refuse(requestId, Refusal.NOT_LEADER, null));
            case Role.Candidate ignored ->
                    state.emit(new Effect.Refuse(requestId, Refusal.NOT_LEADER, null));
        }
    }

    /**
     * Handles a follower's request for a read index. If too many reads wait, the request is
     * dropped; the follower will ask again.
     */
    void readIndexRequest(NodeId from, long token) {
        if (state.role() instanceof Role.Leader leader
                && leader.reads.size() < config.limits().readCountMax()) {
            leader.reads.addLast(
                    new Role.PendingRead(from, token, readIndex(leader), 0, arrival(leader)));
        }
    }

    /**
     * Returns the index that must be applied before a new read is served. A new leader does not
     * know what is committed until its own first entry is committed (§8), so the read waits at
     * least for that entry.
     */
    private long readIndex(Role.Leader leader) {
        return Math.max(state.commitIndex(), leader.termStartIndex);
    }

    private Role.Arrival arrival(Role.Leader leader) {
        Role.Arrival last = leader.lastArrival;
        if (last.commitIndex() != state.commitIndex() || last.round() != leader.round) {
            leader.lastArrival = new Role.Arrival(state.commitIndex(), leader.round);
        }
        return leader.lastArrival;
    }

    void serveReads(Role.Leader leader) {
        if (leader.reads.isEmpty()) {
            return;
        }
        long confirmed = heartbeats.confirmedRound(leader);
        while (!leader.reads.isEmpty()) {
            Role.PendingRead read = leader.reads.getFirst();
            if (read.round() == 0
                    || read.round() > confirmed
                    || read.readIndex() > state.appliedIndex()) {
                return;
            }
            leader.reads.removeFirst();
            Invariants.served(state, leader, read);
            NodeId from = read.from();
            if (from == null) {
                state.emit(new Effect.ServeRead(read.requestId(), read.readIndex()));
            } else {
                state.emit(
                        new Effect.Send(
                                from,
                                new Message.ReadIndexReply(
                                        state.term(), read.requestId(), read.readIndex())));
            }
        }
    }

    /** Returns whether a waiting read arrived after the newest round was sent. */
    static boolean hasReadWithoutRound(Role.Leader leader) {
        return !leader.reads.isEmpty() && leader.reads.getLast().round() == 0;
    }

    /**
     * Asks the leader which index this follower must apply before it serves its waiting reads
     * (thesis §6.4).
     */
    void askForReads(Role.Follower follower) {
        NodeId leader = follower.leader;
        if (leader != null && follower.reads.mayAsk()) {
            long token = newToken();
            follower.reads.asked(token, state.nowNanos(), state.commitIndex());
            durability.sendAfterHardState(
                    leader, new Message.ReadIndexRequest(state.term(), token));
        }
    }

    /**
     * Asks again if the leader's answer is overdue, because request or answer may be lost. Called
     * on every heartbeat.
     */
    void askAgainIfOverdue(NodeId leader) {
        if (state.role() instanceof Role.Follower follower
                && follower.reads.isOverdue(state.nowNanos(), 2 * config.heartbeatNanos())) {
            long token = follower.reads.askedAgain(state.nowNanos());
            durability.sendAfterHardState(
                    leader, new Message.ReadIndexRequest(state.term(), token));
        }
    }

    /**
     * Asks for a read index to check the leader's claim that this node has lost entries (see {@link
     * Repair}). Called on every heartbeat. Each request causes a heartbeat, so requests are paced.
     */
    void checkClaimedLoss(NodeId leader) {
        if (state.repair.isRequestDue(state.nowNanos())) {
            long nextNanos = state.nowNanos() + config.heartbeatNanos();
            long token = state.repair.requested(this::newToken, nextNanos);
            durability.sendAfterHardState(
                    leader, new Message.ReadIndexRequest(state.term(), token));
        }
    }

    private long newToken() {
        return SplitMix.mix(config.seed() ^ SplitMix.mix(--tokensDrawn));
    }

    void readIndexReply(NodeId from, Message.ReadIndexReply reply) {
        if (state.role() instanceof Role.Follower follower && from.equals(follower.leader)) {
            follower.reads.confirmed(reply.token(), reply.readIndex());
            // The entry at a read index is always of the leader's term.
            state.repair.answered(reply.token(), new LogEnd(reply.term(), reply.readIndex()));
        }
    }

    void serveReads(Role.Follower follower) {
        follower.reads.serve(
                state.appliedIndex(),
                (requestId, readIndex) -> state.emit(new Effect.ServeRead(requestId, readIndex)));
    }
}
