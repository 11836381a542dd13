package raft.harness.plan.episodes;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

/**
 * Two followers miss writes. One returns early enough to lead, and must pass on to the other what
 * it has only just received.
 *
 * <p>Origin: in ZooKeeper 3.9.3, that leader passed on a gap (ZOOKEEPER-4925).
 */
final class RelayedCatchUp extends Episode {
    private final boolean crashes;

    /**
     * @param crashes whether the nodes crash; otherwise they are cut off
     */
    RelayedCatchUp(boolean crashes) {
        super(
                CoverageGoal.BARE_MAJORITY,
                EpisodeRequirements.LEADER.nodes(5).with(FaultKind.PARTITION_ONE));
        this.crashes = crashes;
    }

    private FaultKind deposing(ClusterCapabilities cluster) {
        return crashes ? SharedFaultSequences.worstCrash(cluster) : FaultKind.PARTITION_ONE;
    }

    @Override
    public boolean isPossibleOn(ClusterCapabilities cluster) {
        return super.isPossibleOn(cluster) && cluster.faults().contains(deposing(cluster));
    }

    @Override
    boolean isDirected() {
        return true;
    }

    @Override
    boolean prefersPowerLoss() {
        return crashes;
    }

    @Override
    void write(PlanBuilder plan) {
        int late = SharedFaultSequences.missWrites(plan, crashes);
        int early = SharedFaultSequences.missWrites(plan, crashes);
        plan.unlike(early, late);
        plan.end(early);
        plan.awaitAll(plan.lapse(1), new Trigger.Writes(SharedFaultSequences.MISSED_WRITES / 2));
        int rival = plan.begin(FaultKind.PARTITION_ONE, Target.NOT_LEADER);
        plan.unlike(rival, late, early);
        SharedFaultSequences.settle(plan);

        int leader = plan.begin(deposing(plan.cluster), Target.LEADER);
        plan.unlike(leader, rival);
        plan.setClients(leader, ClientPattern.PROBE);
        plan.end(rival);
        SharedFaultSequences.awaitSuccessor(plan);
        plan.end(leader);
        if (crashes) {
            plan.awaitAll(plan.lapse(1), PlanBuilder.WRITTEN);
        }

        plan.end(late);
        plan.idle(1);
        SharedFaultSequences.relyOn(plan, late);
    }
}
