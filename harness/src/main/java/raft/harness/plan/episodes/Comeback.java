package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;

/** A leader's entries reach a minority and are overwritten. Then it may lead again. */
final class Comeback extends Episode {

    Comeback() {
        super(CoverageGoal.LEADS_AGAIN, Requirements.MESSAGES);
    }

    @Override
    void write(PlanBuilder plan) {
        for (int left = 3; left > 0; left--) {
            Moves.depose(plan, FaultKind.PARTITION_MINORITY);
            plan.hear(Cue.ACKNOWLEDGEMENT, Cue.COMMIT);
            Moves.depose(plan, FaultKind.PARTITION_ONE);
        }
        Moves.depose(plan, FaultKind.PARTITION_MINORITY);
    }
}
