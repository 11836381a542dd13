package raft.harness.plan.episodes;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** The repair of a log: an old leader returns, and the stale end of its log is overwritten. */
final class LogRepairOperation extends RaftOperation {
    LogRepairOperation() {
        super(
                CoverageGoal.OVERWRITTEN,
                EpisodeRequirements.LEADER.with(FaultKind.PARTITION_ONE),
                OperationPhase.REJECTED,
                OperationPhase.DONE);
    }

    @Override
    void begin(InterruptedOperationFaultIds faults) {
        InterruptedOperation interruptedOperation = faults.interruptedOperation;
        faults.keepAway(Target.LEADER, PlanBuilder.ELECTED);
        if (interruptedOperation.hitsLeader()
                || (interruptedOperation.has(OperationInterruption.Effect.LOSES_MEMORY)
                        && interruptedOperation.phase == OperationPhase.DONE)) {
            faults.leaveOneBehind();
            faults.plan.setClients(faults.straggler, ClientPattern.PROBE);
        }
    }
}
