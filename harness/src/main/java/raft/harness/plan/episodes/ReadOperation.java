package raft.harness.plan.episodes;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** A leader with a slow clock confirms reads. */
final class ReadOperation extends RaftOperation {
    ReadOperation() {
        super(
                CoverageGoal.READ_AT_OLD_LEADER,
                EpisodeRequirements.LEADER.with(FaultKind.PACKETS_LATE_IN),
                OperationPhase.ANSWERS_HELD,
                OperationPhase.DONE);
    }

    @Override
    void begin(InterruptedOperationFaultIds faults) {
        faults.slowClockOf(Target.LEADER);
        if (faults.interruptedOperation.phase == OperationPhase.ANSWERS_HELD) {
            faults.heldAnswers = faults.holdMessagesTo(Target.LEADER);
        }
        faults.plan.setClients(
                faults.heldAnswers == 0 ? faults.slowClock : faults.heldAnswers,
                ClientPattern.PROBE);
    }

    @Override
    void awaitEnd(PlanBuilder plan) {
        plan.awaitAll(PlanBuilder.WRITTEN, plan.lapse(plan.between(0.3, 0.5)));
    }

    /**
     * Only a leader that does not know of its successor reads stale. Held answers must reach it.
     */
    @Override
    boolean isDistinct(InterruptedOperation interruptedOperation) {
        return interruptedOperation.hitsLeader()
                && interruptedOperation.has(OperationInterruption.Effect.HIDES_SUCCESSOR)
                && (interruptedOperation.phase == OperationPhase.ANSWERS_HELD)
                        == interruptedOperation.has(OperationInterruption.Effect.LETS_ANSWERS_IN);
    }
}
