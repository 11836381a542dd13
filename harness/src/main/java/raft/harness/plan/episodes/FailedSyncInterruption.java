package raft.harness.plan.episodes;

import raft.core.Effect;
import raft.harness.faults.ClientPattern;
import raft.harness.faults.FaultKind;

import java.util.List;

/** One sync fails, or all writes for a moment, and the node is restarted soon after. */
final class FailedSyncInterruption extends OperationInterruption {
    FailedSyncInterruption(FaultKind failure) {
        super(1, failure, Effect.RESTARTS, Effect.FAILS_SYNC, Effect.DISTURBS_PEER);
    }

    @Override
    int peerRank(RaftOperation operation) {
        return operation.ownsNextSync() ? 0 : LAST_RANK;
    }

    /** A restart comes late, when most is promised. */
    @Override
    List<OperationPhase> byPromise(List<OperationPhase> phases) {
        return phases.reversed();
    }

    @Override
    void interrupt(InterruptedOperationFaultIds faults) {
        PlanBuilder plan = faults.plan;
        faults.hitVictim(kind(plan.cluster));
        plan.setClients(faults.hit, ClientPattern.BURST);
        plan.release(faults.straggler);
        plan.idle(2 * SharedFaultSequences.MOMENT);
        plan.end(faults.hit);
        faults.speedUp();
        SharedFaultSequences.restart(plan, faults.hit);
    }
}
