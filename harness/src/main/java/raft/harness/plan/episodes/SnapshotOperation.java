package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

/** A follower misses so many writes that it needs a snapshot. */
final class SnapshotOperation extends RaftOperation {
    SnapshotOperation() {
        super(
                CoverageGoal.SNAPSHOT,
                EpisodeRequirements.LEADER.with(FaultKind.PARTITION_ONE),
                OperationPhase.SNAPSHOT_SENT,
                OperationPhase.SNAPSHOT_ANSWERED,
                OperationPhase.DONE);
    }

    @Override
    void begin(InterruptedOperationFaultIds faults) {
        PlanBuilder plan = faults.plan;
        faults.peer = SharedFaultSequences.needSnapshot(plan, Target.NOT_LEADER, plan.lapse(2));
    }

    @Override
    void awaitEnd(PlanBuilder plan) {
        awaitInstallation(plan);
    }

    static void awaitInstallation(PlanBuilder plan) {
        plan.awaitAll(new Trigger.Heard(Cue.SNAPSHOT), plan.lapse(plan.between(0.3, 1)));
    }
}
