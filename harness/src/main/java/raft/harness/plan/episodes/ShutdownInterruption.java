package raft.harness.plan.episodes;

import raft.core.Effect;
import raft.harness.faults.ClientPattern;
import raft.harness.faults.FaultKind;

/**
 * Interrupts an operation with SIGTERM, so that the targeted node runs its shutdown code in the
 * middle of it.
 */
final class ShutdownInterruption extends OperationInterruption {
    ShutdownInterruption() {
        super(1, FaultKind.STOP_ONE, Effect.RESTARTS, Effect.DISTURBS_PEER);
    }

    @Override
    void interrupt(InterruptedOperationFaultIds faults) {
        PlanBuilder plan = faults.plan;
        faults.hitVictim(kind);
        plan.setClients(faults.hit, ClientPattern.PROBE);
        faults.speedUp();
        plan.end(faults.hit);
        plan.end(faults.straggler);
        SharedFaultSequences.settle(plan);
    }
}
