package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/**
 * A follower gets its state from a snapshot, while copies of old requests and snapshots are on
 * their way. Then it leads, so that clients see its state.
 */
final class SnapshotCatchUp extends Episode {
    private static final long COPIED_PERCENT = 50;

    SnapshotCatchUp() {
        super(
                CoverageGoal.LEADS_AFTER_SNAPSHOT,
                EpisodeRequirements.MESSAGES.busy(EpisodeRequirements.FEW_WRITES_PER_KEY));
    }

    @Override
    void write(PlanBuilder plan) {
        int copies = plan.begin(FaultKind.PACKETS_DUPLICATE, Target.ANY, COPIED_PERCENT);
        plan.fault(SharedFaultSequences.absence(plan), Target.NOT_LEADER, plan.between(0.7, 2));
        plan.idle(plan.between(0.2, 0.9));
        if (plan.onceIn(2)) {
            plan.fault(SharedFaultSequences.crash(plan), Target.REJOINED_LAST, 0);
        }
        plan.end(copies);
        plan.idle(plan.between(0.2, 1.3));
        SharedFaultSequences.promoteRejoined(plan);
    }
}
