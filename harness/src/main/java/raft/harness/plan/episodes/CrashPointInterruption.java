package raft.harness.plan.episodes;

import raft.core.Effect;
import raft.harness.faults.ClientPattern;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The peer crashes while it saves what a message has brought, just before a certain step of its
 * disk.
 */
final class CrashPointInterruption extends OperationInterruption {
    private static final Set<OperationPhase> BEFORE_SAVING =
            Set.of(
                    OperationPhase.CANDIDACY,
                    OperationPhase.ENTRIES_SENT,
                    OperationPhase.REJECTED,
                    OperationPhase.SNAPSHOT_SENT);

    private final int step;

    private CrashPointInterruption(int step) {
        super(2, FaultKind.DISK_HANG, Effect.RESTARTS, Effect.LOSES_MEMORY, Effect.DISTURBS_PEER);
        this.step = step;
    }

    /** Returns an outline for each of the first steps of an operation. */
    static List<Episode> in(RaftOperation operation, int stepCount) {
        return InterruptedOperation.allOf(
                operation,
                IntStream.rangeClosed(1, stepCount)
                        .<OperationInterruption>mapToObj(CrashPointInterruption::new)
                        .toList());
    }

    @Override
    FaultKind kind(ClusterCapabilities cluster) {
        return cluster.faults().contains(FaultKind.DISK_HANG)
                ? SharedFaultSequences.worstCrash(cluster)
                : FaultKind.DISK_HANG;
    }

    @Override
    boolean fits(InterruptedOperation interruptedOperation) {
        return !interruptedOperation.hitsLeader()
                && BEFORE_SAVING.contains(interruptedOperation.phase);
    }

    @Override
    void interrupt(InterruptedOperationFaultIds faults) {
        PlanBuilder plan = faults.plan;
        faults.aimAtVictim(plan.begin(FaultKind.DISK_HANG, faults.role(false), step));
        int crash = plan.begin(SharedFaultSequences.worstCrash(plan.cluster), Target.ANY);
        plan.like(crash, faults.hit);
        plan.setClients(crash, ClientPattern.PROBE);
        faults.speedUp();
        plan.end(faults.hit);
        plan.end(crash);
        SharedFaultSequences.settle(plan);
        plan.end(faults.straggler);
    }

    @Override
    public String toString() {
        return "a crash at step " + step;
    }
}
