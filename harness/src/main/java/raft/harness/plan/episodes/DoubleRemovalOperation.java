package raft.harness.plan.episodes;

import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** A second removal is asked for while the first is open. */
final class DoubleRemovalOperation extends RemovalOperation {
    DoubleRemovalOperation() {
        super(3, OperationPhase.UNSENT, OperationPhase.FIRST_ROUND);
    }

    @Override
    void begin(InterruptedOperationFaultIds faults) {
        remove(faults, Target.NOT_LEADER);
        faults.changingFollower = faults.peer;
        faults.plan.idle(SharedFaultSequences.MOMENT / 3);
        int second = faults.ask(FaultKind.MEMBERSHIP_ASK_REMOVE, Target.NOT_LEADER);
        faults.plan.unlike(second, faults.peer);
    }
}
