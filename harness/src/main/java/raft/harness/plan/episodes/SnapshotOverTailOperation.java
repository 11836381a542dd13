package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** The installation of a snapshot on an old leader whose log ends with stale entries. */
final class SnapshotOverTailOperation extends RaftOperation {
    SnapshotOverTailOperation() {
        super(
                CoverageGoal.SNAPSHOT,
                Requirements.LEADER.with(FaultKind.PARTITION_ONE),
                Phase.SNAPSHOT_SENT,
                Phase.DONE);
    }

    @Override
    void begin(OutlineFaults faults) {
        PlanBuilder plan = faults.plan;
        faults.peer = Moves.needSnapshot(plan, Target.LEADER, PlanBuilder.ELECTED, plan.lapse(1));
    }

    @Override
    void awaitEnd(PlanBuilder plan) {
        SnapshotOperation.awaitInstallation(plan);
    }
}
