package raft.core;

/**
 * Heartbeat rounds. If a majority answers a round, this node was still the leader when it sent the
 * round. Three features depend on that: reads (thesis §6.4), leases (thesis §6.4.1), and stepping
 * down after losing the quorum (CheckQuorum, thesis §6.2).
 */
final class Heartbeats {
    private final State state;
    private final RaftConfig config;

    Heartbeats(State state) {
        this.state = state;
        this.config = state.config;
    }

    /** Sends a heartbeat to every follower. All new reads will wait for this round. */
    void startHeartbeatRound(Role.Leader leader) {
        leader.round++;
        leader.nextHeartbeatNanos = state.nowNanos() + config.heartbeatNanos();
        if (config.leaseDriftPercent() != RaftConfig.NO_LEASE) {
            leader.unconfirmedRounds.addLast(new Role.Round(leader.round, state.nowNanos()));
        }
        leader.progress.forEach((peer, progress) ->
                state.emit(
                        new Effect.Send(
                                peer,
                                new Message.Heartbeat(
                                        state.term(),
                                        Math.min(state.commitIndex(), progress.matchIndex()),
                                        leader.round))));
        int readCount = leader.reads.size();
        for (int i = 0; i < readCount; i++) {
            Role.PendingRead read = leader.reads.removeFirst();
            leader.reads.addLast(read.round() == 0 ? read.inRound(leader.round) : read);
        }
        extendLease(leader);
    }

    /**
     * Returns the newest heartbeat round that a majority has answered. A leader that is a voter
     * counts as having answered every round.
     */
    long confirmedRound(Role.Leader leader) {
        return state.reachedByMajority(leader, leader.round, Progress::ackedRound);
    }

    /**
     * Returns whether no majority has answered for two election timeouts (CheckQuorum, thesis
     * §6.2). A follower waits at most that long before it starts an election, so another leader may
     * have been elected.
     */
    boolean quorumContactIsLost(Role.Leader leader) {
        long contact = state.reachedByMajority(leader, state.nowNanos(), Progress::lastAckNanos);
        return state.nowNanos() - contact >= 2 * config.electionTimeoutNanos();
    }

    /**
     * Returns whether the leader may serve reads by its lease (thesis §6.4.1).
     *
     * <p>Such a read need not wait for the state machine, because each {@link Raft#step} applies
     * all committed entries before it returns.
     */
    boolean leaseHolds(Role.Leader leader) {
        return config.leaseDriftPercent() != RaftConfig.NO_LEASE
                && !leader.leaseRevoked
                && leader.transfer == null
                && state.appliedIndex() >= leader.termStartIndex
                && state.nowNanos() < leader.leaseEndNanos;
    }

    /**
     * Extends the lease if a majority has answered a new round.
     *
     * <p>A node that received a heartbeat refuses to elect another leader for one election timeout
     * on its own clock. The lease must end before that timeout does. So the lease counts from when
     * the heartbeat was sent. It is also shorter than the timeout, because the leader's clock may
     * be slow.
     */
    void extendLease(Role.Leader leader) {
        if (leader.unconfirmedRounds.isEmpty()) {
            return;
        }
        long confirmed = confirmedRound(leader);
        long lengthNanos = config.electionTimeoutNanos() / (100 + config.leaseDriftPercent()) * 100;
        while (!leader.unconfirmedRounds.isEmpty()
                && leader.unconfirmedRounds.peekFirst().number() <= confirmed) {
            long sentNanos = leader.unconfirmedRounds.removeFirst().sentNanos();
            leader.leaseEndNanos = Math.max(leader.leaseEndNanos, sentNanos + lengthNanos);
        }
    }
}
