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
                Requirements.LEADER.with(FaultKind.PACKETS_LATE_IN),
                Phase.ANSWERS_HELD,
                Phase.DONE);
    }

    @Override
    void begin(OutlineFaults faults) {
        faults.slowClockOf(Target.LEADER);
        if (faults.outline.phase == Phase.ANSWERS_HELD) {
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
    boolean isDistinct(Outline outline) {
        return outline.hitsLeader()
                && outline.has(Interruption.Effect.HIDES_SUCCESSOR)
                && (outline.phase == Phase.ANSWERS_HELD)
                        == outline.has(Interruption.Effect.LETS_ANSWERS_IN);
    }
}
