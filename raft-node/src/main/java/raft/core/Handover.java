package raft.core;

import org.jspecify.annotations.Nullable;

import raft.base.Refusal;

import java.util.Map;

/**
 * Leadership transfer (thesis §3.10). The leader hands over because an operator asks, or because it
 * can no longer do its work.
 */
final class Handover {
    private final State state;
    private final Transitions transitions;
    private final RaftConfig config;
    private final RaftLog log;
    private final Membership membership;

    Handover(State state, Transitions transitions) {
        this.state = state;
        this.transitions = transitions;
        this.config = state.config;
        this.log = state.log;
        this.membership = state.membership;
    }

    void transferLeadership(long requestId, @Nullable NodeId to) {
        if (!(state.role() instanceof Role.Leader leader)) {
            state.emit(new Effect.Refuse(requestId, Refusal.NOT_LEADER, state.leader()));
            return;
        }
        NodeId target = to == null ? furthestVoter(leader) : to;
        if (leader.transfer != null) {
            state.refuse(
                    requestId,
                    Refusal.CHANGE_IN_PROGRESS,
                    "Leadership is being handed over already.");
        } else if (target == null) {
            state.refuse(
                    requestId, Refusal.NOT_POSSIBLE_NOW, "There is no other voter that answers.");
        } else if (!membership.isVoter(target)) {
            state.refuse(
                    requestId,
                    membership.latest().contains(target)
                            ? Refusal.NOT_POSSIBLE_NOW
                            : Refusal.NO_SUCH_MEMBER,
                    target + " is not a voter.");
        } else if (target.equals(config.self())) {
            state.emit(new Effect.Done(requestId));
        } else {
            long deadline = state.nowNanos() + config.electionTimeoutNanos();
            leader.transfer = new Role.Transfer(requestId, target, to != null, deadline, false);
        }
    }

    /** Tells the target to start an election once it has the leader's whole log. */
    void continueTransfer(Role.Leader leader) {
        Role.Transfer transfer = leader.transfer;
        Progress progress = transfer == null ? null : leader.progress.get(transfer.target());
        if (transfer != null
                && progress != null
                && !transfer.asked()
                && progress.matchIndex() == log.lastIndex()) {
            // A delayed duplicate of this message could start an election much later, so this
            // leader must not use its lease any more.
            leader.leaseRevoked = true;
            leader.transfer = transfer.whenAsked();
            state.emit(new Effect.Send(transfer.target(), new Message.TimeoutNow(state.term())));
        }
    }

    /**
     * Steps down and tells the best successor to start an election at once, so that the cluster
     * need not wait for an election timeout.
     */
    void handOver(Role.Leader leader, String reason, Effect.Cause cause) {
        NodeId successor = furthestVoter(leader);
        if (successor != null) {
            state.emit(new Effect.Send(successor, new Message.TimeoutNow(state.term())));
        }
        transitions.becomeFollower(state.term(), null, reason, cause);
    }

    /**
     * Returns the voter with the longest log among those that answer, if possible one whose disk is
     * not full. Null if no voter answers.
     */
    private @Nullable NodeId furthestVoter(Role.Leader leader) {
        boolean anySpace =
                leader.progress.entrySet().stream()
                        .anyMatch(peer ->
                                membership.isVoter(peer.getKey())
                                        && answers(peer.getValue())
                                        && !peer.getValue().isDiskFull());
        NodeId furthest = null;
        long matchIndex = -1;
        for (Map.Entry<NodeId, Progress> peer : leader.progress.entrySet()) {
            Progress progress = peer.getValue();
            if (answers(progress)
                    && !(anySpace && progress.isDiskFull())
                    && membership.isVoter(peer.getKey())
                    && progress.matchIndex() > matchIndex) {
                furthest = peer.getKey();
                matchIndex = progress.matchIndex();
            }
        }
        return furthest;
    }

    private boolean answers(Progress progress) {
        return state.nowNanos() - progress.lastAckNanos() < 2 * config.electionTimeoutNanos();
    }

    /** Ends a transfer that did not succeed within an election timeout (thesis §3.10). */
    void endOverdue(Role.Leader leader) {
        Role.Transfer transfer = leader.transfer;
        if (transfer != null && state.nowNanos() >= transfer.deadlineNanos()) {
            leader.transfer = null;
            fail(transfer, transfer.target() + " did not take over within an election timeout.");
        }
    }

    /**
     * Answers a transfer request that was still open when this node stepped down. The answer is
     * sent once the next leader is known or the deadline has passed.
     */
    void endOpenTransfer() {
        Role.Transfer transfer = state.openTransfer;
        NodeId leader = state.leader();
        if (transfer == null || (leader == null && state.nowNanos() < transfer.deadlineNanos())) {
            return;
        }
        state.openTransfer = null;
        if (leader == null) {
            fail(transfer, "This node stepped down and has not heard from a new leader.");
        } else if (leader.equals(transfer.target())
                || (!transfer.named() && !leader.equals(config.self()))) {
            state.emit(new Effect.Done(transfer.requestId()));
        } else {
            fail(transfer, leader + " is the leader now, not " + transfer.target() + ".");
        }
    }

    /**
     * Answers a failed transfer. If the target was told to start an election, it may still win, so
     * the result is unknown.
     */
    private void fail(Role.Transfer transfer, String detail) {
        if (transfer.asked()) {
            state.emit(new Effect.GiveUp(transfer.requestId(), detail));
        } else {
            state.refuse(transfer.requestId(), Refusal.NOT_POSSIBLE_NOW, detail);
        }
    }
}
