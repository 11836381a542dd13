package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** The installation of a snapshot on an old leader whose log ends with stale entries. */
final class SnapshotOverStaleLogOperation extends RaftOperation {
    SnapshotOverStaleLogOperation() {
        super(
                CoverageGoal.SNAPSHOT,
                EpisodeRequirements.LEADER.with(FaultKind.PARTITION_ONE),
                OperationPhase.SNAPSHOT_SENT,
                OperationPhase.DONE);
    }

    @Override
    void begin(InterruptedOperationFaultIds faults) {
        PlanBuilder plan = faults.plan;
        faults.peer =
                SharedFaultSequences.needSnapshot(
                        plan, Target.LEADER, PlanBuilder.ELECTED, plan.lapse(1));
    }

    @Override
    void awaitEnd(PlanBuilder plan) {
        SnapshotOperation.awaitInstallation(plan);
    }
}
