package raft.core;

import raft.base.Refusal;

import java.util.List;

/**
 * Membership changes, one server at a time (thesis §4). Checks whether a change is allowed, and
 * lets a learner catch up in rounds before it votes (thesis §4.2.1). {@link Membership} knows who
 * the members are.
 */
final class Reconfiguration {
    private static final int CATCH_UP_ROUNDS_MAX = 10;

    /** The leader gives up if one catch-up round takes this many election timeouts. */
    private static final int CATCH_UP_TIMEOUTS = 20;

    private final State state;
    private final Handover handover;
    private final RaftConfig config;
    private final RaftLog log;
    private final Membership membership;

    Reconfiguration(State state, Handover handover) {
        this.state = state;
        this.handover = handover;
        this.config = state.config;
        this.log = state.log;
        this.membership = state.membership;
    }

    void changeMembership(long requestId, Change change) {
        if (!(state.role() instanceof Role.Leader leader)) {
            state.emit(new Effect.Refuse(requestId, Refusal.NOT_LEADER, state.leader()));
        } else if (leader.transfer != null) {
            state.refuse(requestId, Refusal.CHANGE_IN_PROGRESS, "Leadership is being handed over.");
        } else if (state.commitIndex() < leader.termStartIndex) {
            // Erratum to thesis §4.1: a leader might not know of a change that an earlier leader
            // left uncommitted. If it made its own change now, majorities of the two new
            // configurations might not overlap.
            state.refuse(
                    requestId,
                    Refusal.NOT_POSSIBLE_NOW,
                    "The leader has not committed an entry of its term yet.");
        } else if (membership.latestIndex() > state.commitIndex()
                || (leader.catchUp != null && !endsCatchUp(leader, leader.catchUp, change))) {
            state.refuse(
                    requestId,
                    Refusal.CHANGE_IN_PROGRESS,
                    "Another change of membership is under way.");
        } else {
            if (!(change instanceof Change.AddLearner)
                    && !membership.latest().contains(change.id())) {
                state.refuse(requestId, Refusal.NO_SUCH_MEMBER, change.id() + " is not a member.");
                return;
            }
            String objection = membership.objection(change);
            if (objection == null && !keepsQuorum(leader, after(change))) {
                objection = "After this change, no majority of the voters would be reachable.";
            }
            if (objection != null) {
                state.refuse(requestId, Refusal.NOT_POSSIBLE_NOW, objection);
            } else if (change instanceof Change.Promote(NodeId learner)) {
                leader.catchUp =
                        new Role.CatchUp(requestId, learner, 1, log.lastIndex(), state.nowNanos());
            } else {
                appendConfiguration(leader, requestId, after(change));
            }
        }
    }

    /**
     * If the change removes the learner that is catching up, cancels its promotion and returns
     * true. This lets an operator remove a dead learner without waiting for the promotion to time
     * out.
     */
    private boolean endsCatchUp(Role.Leader leader, Role.CatchUp catchUp, Change change) {
        boolean ends = change.equals(new Change.Remove(catchUp.learner()));
        if (ends) {
            giveUpCatchUp(leader, catchUp);
        }
        return ends;
    }

    /** Returns whether a majority of the voters in {@code after} has answered recently. */
    private boolean keepsQuorum(Role.Leader leader, Configuration after) {
        List<NodeId> voters = after.voters();
        long answering =
                voters.stream()
                        .filter(id -> {
                            Progress peer = leader.progress.get(id);
                            return id.equals(config.self())
                                    || (peer != null
                                            && state.nowNanos() - peer.lastAckNanos()
                                                    < 2 * config.electionTimeoutNanos());
                        })
                        .count();
        return answering >= Quorum.size(voters.size());
    }

    private Configuration after(Change change) {
        return membership.after(change, log.lastIndex() + 1);
    }

    private void appendConfiguration(Role.Leader leader, long requestId, Configuration next) {
        Entry entry = state.append(leader, Entry.Kind.CONFIGURATION, next.encode());
        leader.commands.put(entry.index(), new Role.PendingCommand(entry.term(), requestId));
    }

    /**
     * Makes the learner a voter once a catch-up round took less than an election timeout (thesis
     * §4.2.1).
     */
    void continueCatchUp(Role.Leader leader) {
        Role.CatchUp catchUp = leader.catchUp;
        Progress progress = catchUp == null ? null : leader.progress.get(catchUp.learner());
        if (catchUp == null || progress == null || progress.matchIndex() < catchUp.targetIndex()) {
            return;
        }
        if (state.nowNanos() - catchUp.roundStartNanos() < config.electionTimeoutNanos()) {
            leader.catchUp = null;
            Change promotion = new Change.Promote(catchUp.learner());
            appendConfiguration(leader, catchUp.requestId(), after(promotion));
        } else if (catchUp.round() == CATCH_UP_ROUNDS_MAX) {
            giveUpCatchUp(leader, catchUp);
        } else {
            leader.catchUp =
                    new Role.CatchUp(
                            catchUp.requestId(),
                            catchUp.learner(),
                            catchUp.round() + 1,
                            log.lastIndex(),
                            state.nowNanos());
        }
    }

    private void giveUpCatchUp(Role.Leader leader, Role.CatchUp catchUp) {
        leader.catchUp = null;
        state.refuse(
                catchUp.requestId(),
                Refusal.NOT_POSSIBLE_NOW,
                catchUp.learner() + " did not catch up, so it was not promoted.");
    }

    /** Gives up on a learner whose catch-up round takes too long. */
    void endOverdue(Role.Leader leader) {
        Role.CatchUp catchUp = leader.catchUp;
        long patience = CATCH_UP_TIMEOUTS * config.electionTimeoutNanos();
        if (catchUp != null && state.nowNanos() - catchUp.roundStartNanos() >= patience) {
            giveUpCatchUp(leader, catchUp);
        }
    }

    /**
     * Tells a node that it was removed. A leader stops replicating to removed nodes, so most of
     * them do not learn of their removal and keep asking for votes. The leader answers such a
     * request with the entries up to the removal. Then the node stops asking and can report that it
     * was removed.
     */
    void tellRemoved(NodeId from, Message.PreVoteRequest request) {
        long known = request.lastLogIndex();
        if (state.role() instanceof Role.Leader
                && !membership.latest().contains(from)
                && membership.latestIndex() <= state.commitIndex()
                && request.term() <= state.term()
                && known >= log.baseIndex()
                && known <= membership.latestIndex()
                && log.matches(known, request.lastLogTerm())) {
            List<Entry> missing =
                    log.slice(known + 1, config.limits().appendBytesMax()).stream()
                            .filter(entry -> entry.index() <= membership.latestIndex())
                            .toList();
            state.emit(
                    new Effect.Send(
                            from,
                            new Message.AppendEntries(
                                    state.term(),
                                    known,
                                    request.lastLogTerm(),
                                    missing,
                                    state.commitIndex())));
        }
    }

    /** Steps down once this leader's own removal is committed (thesis §4.2.2). */
    void leaveIfRemoved(Role.Leader leader) {
        if (!membership.isVoter(config.self()) && membership.latestIndex() <= state.commitIndex()) {
            state.tally.count(Tally.Kind.STEP_DOWN_REMOVED);
            handover.handOver(leader, "it is not a voter any more", Effect.Cause.REMOVED);
        }
    }
}
