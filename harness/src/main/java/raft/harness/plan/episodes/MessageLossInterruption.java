package raft.harness.plan.episodes;

import raft.core.Effect;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;

/**
 * Interrupts an operation by losing the message of its current phase, together with the connection.
 * The leader stays, so it must send that message again.
 */
final class MessageLossInterruption extends OperationInterruption {
    MessageLossInterruption() {
        super(2, FaultKind.PARTITION_RESET, Effect.DISTURBS_PEER);
    }

    @Override
    boolean fits(InterruptedOperation interruptedOperation) {
        return !interruptedOperation.hitsLeader() && interruptedOperation.phase.cue != null;
    }

    @Override
    int peerRank(RaftOperation operation) {
        // Each heartbeat makes up for most other messages.
        return operation.goal == CoverageGoal.SNAPSHOT ? 0 : 2;
    }

    @Override
    void interrupt(InterruptedOperationFaultIds faults) {
        PlanBuilder plan = faults.plan;
        faults.hitVictim(kind(plan.cluster));
        faults.peer = faults.hit;
        plan.end(faults.hit);
        faults.speedUp();
        SharedFaultSequences.settle(plan);
        plan.end(faults.straggler);
    }
}
