package raft.harness.plan.episodes;

import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;

import raft.harness.faults.FaultKind;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A fault sequence that starts a {@link RaftOperation}, and interrupts it at one of its phases.
 * Then another node leads, and the clients check the data. Most bugs in mature Raft implementations
 * have this shape.
 */
final class InterruptedOperation extends Episode {
    /** All kinds that outlines use. */
    static final Set<FaultKind> KINDS =
            Sets.immutableEnumSet(
                    FaultKind.PARTITION_ONE,
                    FaultKind.PARTITION_RESET,
                    FaultKind.PARTITION_HALVES,
                    FaultKind.PARTITION_LEADER_MUTE,
                    FaultKind.PARTITION_BARE_MAJORITY,
                    FaultKind.PACKETS_LATE_IN,
                    FaultKind.PACKETS_DELAY_LEADER,
                    FaultKind.KILL_ONE,
                    FaultKind.PAUSE_ONE,
                    FaultKind.CLOCK_DRIFT,
                    FaultKind.DISK_LOST_WRITES,
                    FaultKind.DISK_HANG,
                    FaultKind.DISK_SLOW,
                    FaultKind.DISK_SLOW_FOLLOWERS,
                    FaultKind.DISK_SYNC_FAILS_ONCE,
                    FaultKind.MEMBERSHIP_SHRINK,
                    FaultKind.MEMBERSHIP_ASK_REMOVE,
                    FaultKind.MEMBERSHIP_ASK_ADD,
                    FaultKind.RAFT_ASK_TRANSFER);

    /** Who is hit. All other nodes are alike, so they need no outlines of their own. */
    enum Victim {
        LEADER,
        /** The node that the operation is about, or else a follower. */
        PEER
    }

    final RaftOperation operation;
    final OperationPhase phase;
    final OperationInterruption interruption;
    final Victim victim;

    private InterruptedOperation(
            RaftOperation operation,
            OperationPhase phase,
            OperationInterruption interruption,
            Victim victim) {
        super(operation.goal, needs(operation, phase, interruption, victim));
        this.operation = operation;
        this.phase = phase;
        this.interruption = interruption;
        this.victim = victim;
    }

    private static EpisodeRequirements needs(
            RaftOperation operation,
            OperationPhase phase,
            OperationInterruption interruption,
            Victim victim) {
        boolean needsPeer = victim == Victim.PEER || phase.cue != null;
        int nodesMin =
                Ints.max(operation.needs.nodesMin(), interruption.nodesMin, needsPeer ? 2 : 1);
        return new EpisodeRequirements(
                nodesMin,
                operation.needs.leader(),
                phase.cue != null,
                interruption.effects.contains(OperationInterruption.Effect.CHANGES_MEMBERS)
                        ? Sets.union(operation.needs.faults(), Set.of(interruption.kind))
                        : operation.needs.faults(),
                "",
                false);
    }

    /** Returns each distinct way to interrupt an operation. */
    static List<Episode> allOf(RaftOperation operation, List<OperationInterruption> interruptions) {
        List<Episode> all = new ArrayList<>();
        for (Victim victim : Victim.values()) {
            for (OperationInterruption interruption : interruptions) {
                for (OperationPhase phase : operation.phases) {
                    InterruptedOperation interruptedOperation =
                            new InterruptedOperation(operation, phase, interruption, victim);
                    if (interruptedOperation.isDistinct()
                            && interruption.fits(interruptedOperation)) {
                        all.add(interruptedOperation);
                    }
                }
            }
        }
        return List.copyOf(all);
    }

    private boolean isDistinct() {
        return phase == OperationPhase.UNSENT
                ? hitsLeader() && has(OperationInterruption.Effect.CUTS_OFF)
                : operation.isDistinct(this);
    }

    boolean hitsLeader() {
        return victim == Victim.LEADER;
    }

    boolean has(OperationInterruption.Effect effect) {
        return interruption.effects.contains(effect);
    }

    @Override
    public boolean isPossibleOn(ClusterCapabilities cluster) {
        return super.isPossibleOn(cluster)
                && (cluster.members().size() == 1 || cluster.knowsLeader())
                && cluster.faults().contains(interruption.kind(cluster));
    }

    @Override
    boolean isDirected() {
        return true;
    }

    @Override
    boolean prefersPowerLoss() {
        return has(OperationInterruption.Effect.LOSES_MEMORY);
    }

    @Override
    int rank(int size) {
        int ofVictim =
                hitsLeader() ? interruption.leaderRank(size) : interruption.peerRank(operation);
        return ofVictim + interruption.byPromise(operation.phases).indexOf(phase);
    }

    @Override
    void write(PlanBuilder plan) {
        // Otherwise the last change of the members would always be in the log.
        if (needs().changesMembers() && plan.cluster.isPaced() && plan.onceIn(2)) {
            SharedFaultSequences.outgrowLog(plan);
        }
        write(new InterruptedOperationFaultIds(this, plan));
    }

    void write(InterruptedOperationFaultIds faults) {
        if (phase != OperationPhase.UNSENT) {
            operation.begin(faults);
            operation.awaitPhase(faults);
        }
        interruption.interrupt(faults);
        PlanBuilder plan = faults.plan;
        plan.end(faults.slowness);
        plan.end(faults.slowClock);
        if (!hitsLeader()
                && faults.straggler == 0
                && !needs().changesMembers()
                && faults.size >= 3) {
            SharedFaultSequences.relyOn(plan, faults.peer);
        }
        faults.changes.reversed().forEach(plan::end);
        if (plan.cluster.isPaced() && faults.size >= 3 && plan.onceIn(4)) {
            reinstate(faults);
        }
    }

    /** What the victim has kept of the operation may show only when it leads. */
    private void reinstate(InterruptedOperationFaultIds faults) {
        PlanBuilder plan = faults.plan;
        SharedFaultSequences.settle(plan);
        SharedFaultSequences.elect(plan, faults.hit);
        SharedFaultSequences.settle(plan);
        SharedFaultSequences.demandService(plan, hitsLeader() ? faults.peer : faults.hit);
    }

    @Override
    public String toString() {
        return "%s at %s, %s of the %s"
                .formatted(operation.getClass().getSimpleName(), phase, interruption, victim);
    }
}
