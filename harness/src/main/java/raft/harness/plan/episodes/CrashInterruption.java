package raft.harness.plan.episodes;

import raft.core.Effect;
import raft.harness.faults.ClientPattern;
import raft.harness.faults.FaultKind;

import java.util.List;

/**
 * The victim loses power or is killed. It returns to the straggler, which cannot remind it of
 * anything.
 */
final class CrashInterruption extends OperationInterruption {
    CrashInterruption() {
        super(1, FaultKind.KILL_ONE, Effect.RESTARTS, Effect.LOSES_MEMORY, Effect.DISTURBS_PEER);
    }

    @Override
    int leaderRank(int size) {
        return 2;
    }

    @Override
    int peerRank(RaftOperation operation) {
        return 0;
    }

    /** A restart comes late, when most is promised. */
    @Override
    List<OperationPhase> byPromise(List<OperationPhase> phases) {
        return phases.reversed();
    }

    @Override
    FaultKind kind(ClusterCapabilities cluster) {
        return SharedFaultSequences.worstCrash(cluster);
    }

    @Override
    void interrupt(InterruptedOperationFaultIds faults) {
        PlanBuilder plan = faults.plan;
        boolean hitsLeader = faults.interruptedOperation.hitsLeader();
        int halves =
                faults.straggler == 0
                        ? 0
                        : plan.begin(FaultKind.PARTITION_HALVES, faults.role(!hitsLeader));
        plan.unlike(halves, faults.straggler, hitsLeader ? 0 : faults.peer);
        faults.hitVictim(kind(plan.cluster));
        plan.unlike(faults.hit, halves);
        plan.setClients(faults.hit, ClientPattern.PROBE);
        faults.speedUp();
        plan.end(faults.hit);
        plan.end(faults.straggler);
        if (halves == 0) {
            plan.awaitAll(plan.lapse(1), PlanBuilder.WRITTEN);
        } else {
            SharedFaultSequences.awaitSuccessor(plan);
            plan.end(halves);
        }
    }
}
