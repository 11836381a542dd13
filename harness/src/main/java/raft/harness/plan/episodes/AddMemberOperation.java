package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** A membership change that adds a removed follower again. */
final class AddMemberOperation extends RaftOperation {
    AddMemberOperation() {
        super(
                CoverageGoal.MEMBER_REMOVED,
                EpisodeRequirements.LEADER.with(FaultKind.MEMBERSHIP_ASK_ADD),
                OperationPhase.FIRST_ROUND,
                OperationPhase.SECOND_ROUND,
                OperationPhase.DONE);
    }

    @Override
    void begin(InterruptedOperationFaultIds faults) {
        faults.peer = faults.ask(FaultKind.MEMBERSHIP_SHRINK, Target.NOT_LEADER);
        faults.changingFollower = faults.peer;
        faults.plan.await(PlanBuilder.WRITTEN);
        faults.plan.like(faults.ask(FaultKind.MEMBERSHIP_ASK_ADD, Target.AWAY_LAST), faults.peer);
        if (faults.interruptedOperation.phase.isRound()) {
            faults.slowLinks();
        }
    }
}
