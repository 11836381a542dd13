package raft.harness.plan.episodes;

import raft.harness.faults.Target;

/** The leader removes itself. */
final class LeaderRemovalOperation extends RemovalOperation {
    LeaderRemovalOperation() {
        super(
                2,
                OperationPhase.UNSENT,
                OperationPhase.FIRST_ROUND,
                OperationPhase.SECOND_ROUND,
                OperationPhase.DONE);
    }

    @Override
    void begin(InterruptedOperationFaultIds faults) {
        remove(faults, Target.LEADER);
        faults.leavingLeader = faults.interruptedOperation.phase.isRound() ? faults.peer : 0;
    }

    /** The leader is also the peer, so each interruption needs only one of the two victims. */
    @Override
    boolean isDistinct(InterruptedOperation interruptedOperation) {
        return interruptedOperation.hitsLeader()
                != interruptedOperation.has(OperationInterruption.Effect.RESTARTS);
    }
}
