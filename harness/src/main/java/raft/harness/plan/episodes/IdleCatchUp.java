package raft.harness.plan.episodes;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

/**
 * A fault sequence in which a follower misses writes, and returns to an idle cluster. It must catch
 * up although no client sends a request.
 */
final class IdleCatchUp extends Episode {
    IdleCatchUp() {
        super(
                CoverageGoal.BARE_MAJORITY,
                EpisodeRequirements.LEADER.with(FaultKind.PARTITION_ONE).paced());
    }

    @Override
    boolean isDirected() {
        return true;
    }

    @Override
    void write(PlanBuilder plan) {
        plan.resets = plan.onceIn(2);
        int away =
                plan.begin(
                        plan.pick(FaultKind.PARTITION_ONE, FaultKind.KILL_ONE, FaultKind.STOP_ONE),
                        Target.NOT_LEADER);
        plan.setClients(away, ClientPattern.BURST);
        boolean needsSnapshot =
                plan.onceIn(2) && plan.snapshotAbsence.writes() < SnapshotThresholdEstimator.MAX;
        plan.await(
                new Trigger.Writes(
                        needsSnapshot
                                ? plan.snapshotAbsence.writes()
                                : plan.oneOf(1, 5, SharedFaultSequences.MISSED_WRITES)));
        int cut = plan.begin(FaultKind.PARTITION_ONE, Target.ANY);
        plan.like(cut, away);
        plan.setClients(cut, ClientPattern.REST);
        plan.idle(SharedFaultSequences.MOMENT);
        if (plan.onceIn(2)) {
            plan.fault(FaultKind.RAFT_MAINTENANCE, Target.LEADER, 0);
        }
        plan.release(away);
        plan.end(cut);
        plan.join(away);
        if (plan.onceIn(2)) {
            SharedFaultSequences.audit(plan, away);
        }
    }
}
