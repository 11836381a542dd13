package raft.harness.plan.episodes;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/**
 * A fault sequence in which three nodes with logs of different lengths must elect a leader.
 *
 * <p>Origin: in jgroups-raft 1.0.12, that leader lacked committed entries (docs/track-record.md).
 */
final class UnequalLogsElection extends Episode {
    UnequalLogsElection() {
        super(
                CoverageGoal.STALE_CANDIDATE,
                EpisodeRequirements.LEADER
                        .nodes(5)
                        .with(FaultKind.PARTITION_ONE, FaultKind.PARTITION_HALVES));
    }

    @Override
    boolean isDirected() {
        return true;
    }

    @Override
    void write(PlanBuilder plan) {
        int first = SharedFaultSequences.missWrites(plan, true);
        int second = SharedFaultSequences.missWrites(plan, true);
        plan.unlike(second, first);
        SharedFaultSequences.settle(plan);
        int halves = plan.begin(FaultKind.PARTITION_HALVES, Target.LEADER);
        plan.unlike(halves, first, second);
        plan.setClients(halves, ClientPattern.PROBE);
        plan.end(first);
        plan.end(second);
        SharedFaultSequences.awaitSuccessor(plan);
        plan.end(halves);
    }
}
