package raft.harness.plan.episodes;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** The repair of a log: an old leader returns, and the stale end of its log is overwritten. */
final class RepairOperation extends RaftOperation {
    RepairOperation() {
        super(
                CoverageGoal.OVERWRITTEN,
                Requirements.LEADER.with(FaultKind.PARTITION_ONE),
                Phase.REJECTED,
                Phase.DONE);
    }

    @Override
    void begin(OutlineFaults faults) {
        Outline outline = faults.outline;
        faults.keepAway(Target.LEADER, PlanBuilder.ELECTED);
        if (outline.hitsLeader()
                || (outline.has(Interruption.Effect.LOSES_MEMORY) && outline.phase == Phase.DONE)) {
            faults.leaveOneBehind();
            faults.plan.setClients(faults.straggler, ClientPattern.PROBE);
        }
    }
}
