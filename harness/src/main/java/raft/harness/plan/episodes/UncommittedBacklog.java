package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

/** A fault sequence in which a leader collects many entries while no node can commit. */
final class UncommittedBacklog extends Episode {

    UncommittedBacklog() {
        super(
                CoverageGoal.LONG_BACKLOG,
                EpisodeRequirements.LEADER.busy(EpisodeRequirements.FEW_WRITES_PER_KEY));
    }

    @Override
    void write(PlanBuilder plan) {
        boolean isSmall = plan.cluster.members().size() < 5;
        double length = (isSmall ? plan.between(8, 16) : plan.between(4, 10)) / 3;
        int cut = plan.add(FaultKind.PARTITION_MINORITY, Target.LEADER, length, Trigger.TIME);
        SharedFaultSequences.fillTail(plan, cut);
        int other = plan.add(FaultKind.PARTITION_ONE, Target.REJOINED_LAST, length, Trigger.TIME);
        // In a small cluster, the longest log wins the election, with entries of an earlier term.
        plan.end(isSmall ? cut : other);
        plan.await(PlanBuilder.ELECTED);
        if (isSmall && plan.cluster.isPaced()) {
            // Entries that all nodes have are safe, whatever their term is.
            plan.thenAwait(PlanBuilder.WRITTEN);
        }
        plan.end(isSmall ? other : cut);
        if (!isSmall) {
            // The entries are overwritten, and their leader may lead again with a shorter log.
            plan.idle(0.3);
            for (int left = 6; left > 0; left--) {
                SharedFaultSequences.depose(plan, FaultKind.PARTITION_MINORITY);
            }
        }
    }
}
