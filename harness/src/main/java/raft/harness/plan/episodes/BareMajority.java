package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** A bare majority must take a write. */
final class BareMajority extends Episode {

    BareMajority() {
        super(
                CoverageGoal.BARE_MAJORITY,
                EpisodeRequirements.LEADER.with(FaultKind.PARTITION_BARE_MAJORITY));
    }

    @Override
    void write(PlanBuilder plan) {
        SharedFaultSequences.bareMajority(plan, plan.oneOf(Target.LEADER, Target.ANY));
    }
}
