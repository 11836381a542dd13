package raft.harness.plan.episodes;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/**
 * A fault sequence like {@link ReelectionAfterOverwrite}, in which the deposed leader has many open
 * writes, and is certain to be elected again.
 */
final class ReelectionWithOpenWrites extends Episode {
    ReelectionWithOpenWrites() {
        super(
                CoverageGoal.LEADS_AGAIN,
                EpisodeRequirements.LEADER
                        .with(FaultKind.PARTITION_ONE, FaultKind.PARTITION_MINORITY)
                        .paced());
    }

    @Override
    void write(PlanBuilder plan) {
        int cut = plan.begin(FaultKind.PARTITION_MINORITY, Target.LEADER);
        plan.setClients(cut, ClientPattern.BURST);
        plan.await(PlanBuilder.ELECTED);
        plan.end(cut);
        SharedFaultSequences.elect(plan, cut);
    }
}
