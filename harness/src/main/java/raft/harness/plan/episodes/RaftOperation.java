package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Trigger;

import java.util.List;
import java.util.Objects;

/**
 * What a Raft does in several phases. Most operations have a peer: the node that they are about. An
 * operation knows only the {@link OperationInterruption.Effect}s of what breaks it off.
 */
abstract class RaftOperation {
    final CoverageGoal goal;
    final EpisodeRequirements needs;

    /** In the order in which they happen. */
    final List<OperationPhase> phases;

    RaftOperation(CoverageGoal goal, EpisodeRequirements needs, OperationPhase... phases) {
        this.goal = goal;
        this.needs = needs;
        this.phases = List.of(phases);
    }

    abstract void begin(InterruptedOperationFaultIds faults);

    /** Lets the next fault wait for the outline's phase. */
    final void awaitPhase(InterruptedOperationFaultIds faults) {
        PlanBuilder plan = faults.plan;
        switch (faults.interruptedOperation.phase) {
            case ANSWERS_HELD -> plan.idle(SharedFaultSequences.MOMENT / 2);
            case ELECTED -> plan.await(PlanBuilder.ELECTED);
            case FIRST_ROUND ->
                    plan.idle(InterruptedOperationFaultIds.SLOWNESS * plan.between(0.4, 1));
            case SECOND_ROUND -> awaitSecondRound(faults);
            case DONE -> awaitEnd(plan);
            default -> plan.hear(Objects.requireNonNull(faults.interruptedOperation.phase.cue));
        }
    }

    /** A write right behind the operation shows when its first round is over. */
    void awaitSecondRound(InterruptedOperationFaultIds faults) {
        PlanBuilder plan = faults.plan;
        plan.awaitAll(
                plan.lapse(plan.between(0.1, 0.3)),
                new Trigger.NewWrite(),
                plan.lapse(faults.travelElections));
    }

    void awaitEnd(PlanBuilder plan) {
        if (needs.changesMembers()) {
            plan.awaitAll(plan.lapse(1), PlanBuilder.WRITTEN);
        } else {
            SharedFaultSequences.settle(plan);
        }
    }

    /** Returns false if an outline can have no effect, or only that of another one. */
    boolean isDistinct(InterruptedOperation interruptedOperation) {
        return interruptedOperation.hitsLeader()
                || interruptedOperation.has(OperationInterruption.Effect.DISTURBS_PEER);
    }

    /** Whether the peer's next sync is sure to belong to this operation. */
    boolean ownsNextSync() {
        return false;
    }
}
