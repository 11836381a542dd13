package raft.harness.plan.episodes;

import raft.core.Effect;
import raft.harness.faults.ClientPattern;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/**
 * Interrupts an operation with a partition that shifts. The leader is cut off until it has a
 * successor. It is then joined with the nodes that the successor has not reached yet, so that it
 * can lead again.
 */
final class ShiftingPartitionInterruption extends OperationInterruption {
    ShiftingPartitionInterruption() {
        super(3, FaultKind.PARTITION_HALVES, Effect.CUTS_OFF);
    }

    @Override
    int leaderRank(int size) {
        return size >= 4 ? 0 : 2;
    }

    @Override
    void interrupt(InterruptedOperationFaultIds faults) {
        PlanBuilder plan = faults.plan;
        faults.hitVictim(FaultKind.PARTITION_ONE);
        plan.release(faults.straggler);
        faults.speedUp();
        plan.await(PlanBuilder.ELECTED);
        int halves = plan.begin(FaultKind.PARTITION_HALVES, Target.LEADER);
        plan.unlike(halves, faults.hit);
        if (faults.size >= 4) {
            // The old leader gets nodes that are members in each configuration.
            plan.like(halves, faults.changingFollower);
        }
        plan.setClients(halves, ClientPattern.PROBE);
        plan.end(faults.hit);
        SharedFaultSequences.awaitSuccessor(plan);
        plan.end(halves);
    }
}
