package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** Faults that aim at nothing. */
final class RandomFaults extends Episode {

    RandomFaults() {
        super(CoverageGoal.NEW_LEADER, EpisodeRequirements.NONE);
    }

    @Override
    void write(PlanBuilder plan) {
        for (int left = plan.oneOf(1, 2, 3); left > 0; left--) {
            if (plan.onceIn(2)) {
                SharedFaultSequences.weather(plan);
            }
            FaultKind kind = SharedFaultSequences.anyOutage(plan);
            boolean isPossible = plan.cluster.faults().contains(kind);
            if (!isPossible || (!plan.cluster.isPaced() && plan.onceIn(2))) {
                kind = plan.oneOf(plan.cluster.faults().toArray(FaultKind[]::new));
            }
            plan.fault(kind, plan.oneOf(Target.LEADER, kind.target()), plan.between(0.1, 2));
        }
    }
}
