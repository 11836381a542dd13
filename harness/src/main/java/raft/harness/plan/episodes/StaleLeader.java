package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

/** A fault sequence in which a stale leader keeps its clients while its successor takes writes. */
final class StaleLeader extends Episode {

    StaleLeader() {
        super(
                CoverageGoal.TWO_LEADERS,
                EpisodeRequirements.LEADER.busy("register:keys=2,repeat=on"));
    }

    @Override
    void write(PlanBuilder plan) {
        // A late answer must not confirm a read that the old leader gets after its successor's
        // write.
        int late = plan.onceIn(2) ? plan.begin(FaultKind.PACKETS_LATE_IN, Target.LEADER) : 0;
        if (late != 0) {
            plan.idle(0.2);
        }
        FaultKind kind =
                plan.pick(
                        FaultKind.PARTITION_ONE,
                        SharedFaultSequences.cut(plan),
                        SharedFaultSequences.cut(plan),
                        FaultKind.PAUSE_ONE);
        int cut = plan.add(kind, Target.LEADER, plan.between(1.5, 3), Trigger.TIME);
        SharedFaultSequences.hurry(plan);
        plan.await(new Trigger.After(PlanBuilder.WRITTEN, PlanBuilder.ELECTED));
        if (late != 0) {
            plan.end(late);
            plan.idle(1);
        }
        plan.end(cut);
        // The old leader may now hold a wrong state, which only its own clients can see.
        SharedFaultSequences.chase(plan, plan.oneOf(0, 1));
    }
}
