package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/**
 * A fault sequence that deposes a slow leader with many open writes. Its successor cannot commit
 * for a while, so retried writes find entries that it has not applied yet.
 */
final class WriteRetriesAcrossFailover extends Episode {
    /**
     * A compare-and-set that is applied twice fails, although its client can then read its value.
     */
    private static final String CAS_CHAINS = "cas-register:keys=20,reads=0";

    WriteRetriesAcrossFailover() {
        super(
                CoverageGoal.READ_AT_NEW_LEADER,
                EpisodeRequirements.MESSAGES.with(FaultKind.PACKETS_DELAY_LEADER).busy(CAS_CHAINS));
    }

    @Override
    void write(PlanBuilder plan) {
        long delayMillis = plan.millis(plan.between(0.1, 0.27));
        int delay = plan.begin(FaultKind.PACKETS_DELAY_LEADER, Target.LEADER, delayMillis);
        plan.idle(plan.between(0.55, 0.9));
        SharedFaultSequences.depose(plan, SharedFaultSequences.deposing(plan));
        plan.release(delay);
        plan.fault(FaultKind.PARTITION_LEADER_DEAF, Target.LEADER, plan.between(0.45, 0.9));
    }
}
