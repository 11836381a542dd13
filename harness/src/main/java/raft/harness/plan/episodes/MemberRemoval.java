package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/**
 * A member is removed, and keeps running while the others take writes. It then joins again, and may
 * lead.
 */
final class MemberRemoval extends Episode {

    MemberRemoval() {
        super(
                CoverageGoal.MEMBER_REMOVED,
                EpisodeRequirements.LEADER.with(FaultKind.MEMBERSHIP_SHRINK));
    }

    @Override
    void write(PlanBuilder plan) {
        plan.fault(
                FaultKind.MEMBERSHIP_SHRINK,
                plan.oneOf(Target.LEADER, Target.NOT_LEADER),
                plan.between(2, 4));
        plan.await(PlanBuilder.WRITTEN);
        SharedFaultSequences.promoteRejoined(plan);
    }
}
