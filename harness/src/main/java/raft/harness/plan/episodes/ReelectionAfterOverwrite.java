package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;

/**
 * A fault sequence in which a leader's entries reach only a minority and are overwritten. That node
 * may then be elected again.
 */
final class ReelectionAfterOverwrite extends Episode {

    ReelectionAfterOverwrite() {
        super(CoverageGoal.LEADS_AGAIN, EpisodeRequirements.MESSAGES);
    }

    @Override
    void write(PlanBuilder plan) {
        for (int left = 3; left > 0; left--) {
            SharedFaultSequences.depose(plan, FaultKind.PARTITION_MINORITY);
            plan.hear(Cue.ACKNOWLEDGEMENT, Cue.COMMIT);
            SharedFaultSequences.depose(plan, FaultKind.PARTITION_ONE);
        }
        SharedFaultSequences.depose(plan, FaultKind.PARTITION_MINORITY);
    }
}
