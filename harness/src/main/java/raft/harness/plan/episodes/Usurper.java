package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

/** An old leader keeps its clients while its successor takes writes. */
final class Usurper extends Episode {

    Usurper() {
        super(CoverageGoal.TWO_LEADERS, Requirements.LEADER);
    }

    @Override
    void write(PlanBuilder plan) {
        FaultKind kind =
                plan.pick(
                        FaultKind.PARTITION_ONE,
                        Moves.cut(plan),
                        Moves.cut(plan),
                        FaultKind.PAUSE_ONE);
        int cut = plan.add(kind, Target.LEADER, plan.between(1.5, 3), Trigger.TIME);
        plan.await(new Trigger.After(PlanBuilder.WRITTEN, PlanBuilder.ELECTED));
        plan.end(cut);
        // The old leader may now hold a wrong state, which only its own clients can see.
        Moves.chase(plan, plan.oneOf(0, 1));
    }
}
