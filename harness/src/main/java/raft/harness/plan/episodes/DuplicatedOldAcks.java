package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/**
 * A fault sequence that delivers duplicates of old acknowledgements. One follower acknowledges many
 * entries that are overwritten later. The duplicates arrive when the same leader leads again, and
 * reaches only a minority.
 */
final class DuplicatedOldAcks extends Episode {
    private static final long COPIED_PERCENT = 50;

    DuplicatedOldAcks() {
        super(
                CoverageGoal.OLD_ACKNOWLEDGEMENT,
                EpisodeRequirements.LEADER
                        .nodes(5)
                        .with(FaultKind.PACKETS_DUPLICATE, FaultKind.CLOCK_DRIFT)
                        .busy(EpisodeRequirements.FEW_WRITES_PER_KEY));
    }

    @Override
    void write(PlanBuilder plan) {
        int copies = plan.begin(FaultKind.PACKETS_DUPLICATE, Target.ANY, COPIED_PERCENT);
        plan.fault(FaultKind.PARTITION_MAJORITY, Target.NOT_LEADER, plan.between(0.9, 2));
        plan.release(copies);
        SharedFaultSequences.depose(plan, FaultKind.PARTITION_ONE);
        plan.idle(plan.between(0.13, 0.27));
        SharedFaultSequences.promoteRejoined(plan);
        plan.fault(FaultKind.PARTITION_MINORITY, Target.LEADER, plan.between(0.45, 1.1));
    }
}
