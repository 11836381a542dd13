package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** A leader gets old answers when it leads again. */
final class LateAnswers extends Episode {

    LateAnswers() {
        super(
                CoverageGoal.OLD_ACKNOWLEDGEMENT,
                EpisodeRequirements.LEADER.with(FaultKind.PACKETS_LATE_IN));
    }

    @Override
    void write(PlanBuilder plan) {
        int late = plan.begin(FaultKind.PACKETS_LATE_IN, Target.LEADER);
        plan.idle(plan.between(0, 0.5));
        SharedFaultSequences.chase(plan, plan.oneOf(2, 3));
        if (plan.onceIn(2)) {
            int cut = plan.begin(FaultKind.PARTITION_LEADER_MUTE, Target.LEADER);
            plan.idle(plan.between(0.1, 0.6));
            plan.end(late);
            plan.await(PlanBuilder.ELECTED);
            plan.end(cut);
        } else {
            plan.end(late);
        }
    }
}
