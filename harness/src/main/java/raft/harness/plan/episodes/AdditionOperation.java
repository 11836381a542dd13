package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** A membership change that adds a removed follower again. */
final class AdditionOperation extends RaftOperation {
    AdditionOperation() {
        super(
                CoverageGoal.MEMBER_REMOVED,
                Requirements.LEADER.with(FaultKind.MEMBERSHIP_ASK_ADD),
                Phase.FIRST_ROUND,
                Phase.SECOND_ROUND,
                Phase.DONE);
    }

    @Override
    void begin(OutlineFaults faults) {
        faults.peer = faults.ask(FaultKind.MEMBERSHIP_SHRINK, Target.NOT_LEADER);
        faults.changingFollower = faults.peer;
        faults.plan.await(PlanBuilder.WRITTEN);
        faults.plan.like(faults.ask(FaultKind.MEMBERSHIP_ASK_ADD, Target.AWAY_LAST), faults.peer);
        if (faults.outline.phase.isRound()) {
            faults.slowLinks();
        }
    }
}
