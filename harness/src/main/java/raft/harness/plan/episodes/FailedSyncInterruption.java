package raft.harness.plan.episodes;

import raft.core.Effect;
import raft.harness.faults.ClientPattern;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

import java.util.List;

/** One sync fails, and the node is restarted soon after. */
final class FailedSyncInterruption extends Interruption {
    FailedSyncInterruption() {
        super(
                1,
                FaultKind.DISK_SYNC_FAILS_ONCE,
                Effect.RESTARTS,
                Effect.FAILS_SYNC,
                Effect.DISTURBS_PEER);
    }

    @Override
    int peerRank(RaftOperation operation) {
        return operation.ownsNextSync() ? 0 : LAST_RANK;
    }

    /** A restart comes late, when most is promised. */
    @Override
    List<Phase> byPromise(List<Phase> phases) {
        return phases.reversed();
    }

    @Override
    void interrupt(OutlineFaults faults) {
        PlanBuilder plan = faults.plan;
        faults.hitVictim(kind(plan.cluster));
        plan.setClients(faults.hit, ClientPattern.BURST);
        plan.release(faults.straggler);
        plan.idle(2 * Moves.MOMENT);
        plan.end(faults.hit);
        faults.speedUp();
        int restart = plan.begin(FaultKind.KILL_ONE, Target.ANY);
        plan.like(restart, faults.hit);
        plan.setClients(restart, ClientPattern.PROBE);
        plan.end(restart);
    }
}
