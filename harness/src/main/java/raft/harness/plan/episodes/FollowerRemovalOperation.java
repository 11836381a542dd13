package raft.harness.plan.episodes;

import raft.harness.faults.Target;

/** The leader removes a follower. */
final class FollowerRemovalOperation extends RemovalOperation {
    FollowerRemovalOperation() {
        super(
                2,
                OperationPhase.UNSENT,
                OperationPhase.FIRST_ROUND,
                OperationPhase.SECOND_ROUND,
                OperationPhase.DONE);
    }

    @Override
    void begin(InterruptedOperationFaultIds faults) {
        remove(faults, Target.NOT_LEADER);
        faults.changingFollower = faults.peer;
    }
}
