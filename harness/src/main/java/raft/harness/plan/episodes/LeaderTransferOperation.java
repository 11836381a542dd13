package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/**
 * A leadership transfer: the leader brings a follower up to date, which then starts an election.
 */
final class LeaderTransferOperation extends RaftOperation {
    LeaderTransferOperation() {
        super(
                CoverageGoal.NEW_LEADER,
                EpisodeRequirements.LEADER.with(FaultKind.RAFT_ASK_TRANSFER),
                OperationPhase.UNSENT,
                OperationPhase.FIRST_ROUND,
                OperationPhase.SECOND_ROUND);
    }

    @Override
    void begin(InterruptedOperationFaultIds faults) {
        if (faults.interruptedOperation.phase.isRound()) {
            faults.slowLinks();
        }
        faults.peer = faults.ask(FaultKind.RAFT_ASK_TRANSFER, Target.NOT_LEADER);
    }

    /** The leader takes no write meanwhile. */
    @Override
    void awaitSecondRound(InterruptedOperationFaultIds faults) {
        faults.plan.idle(InterruptedOperationFaultIds.SLOWNESS * faults.plan.between(1, 2));
    }
}
