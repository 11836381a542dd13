package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** The followers store many entries, but their leader never hears of that. */
final class DeafLeader extends Episode {

    DeafLeader() {
        super(
                CoverageGoal.LONG_BACKLOG,
                EpisodeRequirements.LEADER
                        .with(FaultKind.PARTITION_LEADER_DEAF)
                        .busy(EpisodeRequirements.FEW_WRITES_PER_KEY));
    }

    @Override
    void write(PlanBuilder plan) {
        plan.fault(FaultKind.PARTITION_LEADER_DEAF, Target.LEADER, plan.between(0.7, 5.5));
        SharedFaultSequences.chase(plan, plan.oneOf(0, 0, 1));
    }
}
