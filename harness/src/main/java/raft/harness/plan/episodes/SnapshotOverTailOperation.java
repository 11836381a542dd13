package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

/** An old leader with a stale tail gets a snapshot. */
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
        faults.keepAway(
                Target.LEADER,
                PlanBuilder.ELECTED,
                plan.lapse(1),
                new Trigger.Writes(plan.snapshotWrites));
    }

    @Override
    void awaitEnd(PlanBuilder plan) {
        SnapshotOperation.awaitInstallation(plan);
    }
}
