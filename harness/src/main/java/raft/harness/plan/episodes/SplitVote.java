package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** All nodes stand for election at once, while messages misbehave. */
final class SplitVote extends Episode {

    SplitVote() {
        super(CoverageGoal.FAILED_ELECTION, EpisodeRequirements.NONE);
    }

    @Override
    void write(PlanBuilder plan) {
        SharedFaultSequences.weather(plan);
        plan.fault(FaultKind.PARTITION_MAJORITY, Target.ANY, plan.between(0.7, 2));
        SharedFaultSequences.weather(plan);
        plan.fault(FaultKind.PARTITION_LINK, Target.ANY, plan.between(0.5, 2));
    }
}
