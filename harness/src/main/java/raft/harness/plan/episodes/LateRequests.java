package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** Old requests of a leader arrive after newer ones. */
final class LateRequests extends Episode {

    LateRequests() {
        super(
                CoverageGoal.OLD_MESSAGE,
                EpisodeRequirements.LEADER.with(FaultKind.PACKETS_LATE_OUT));
    }

    @Override
    void write(PlanBuilder plan) {
        FaultKind kind =
                plan.onceIn(3) && !plan.cluster.isPaced()
                        ? FaultKind.PACKETS_HOLD_LEADER
                        : FaultKind.PACKETS_LATE_OUT;
        int late = plan.begin(kind, Target.LEADER);
        plan.idle(plan.between(0.5, 1.5));
        SharedFaultSequences.chase(plan, plan.oneOf(0, 1));
        plan.end(late);
        plan.idle(plan.between(0, 0.2));
        SharedFaultSequences.chase(plan, plan.oneOf(0, 1));
    }
}
