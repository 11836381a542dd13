package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/**
 * A leadership transfer: the leader brings a follower up to date, which then starts an election.
 */
final class TransferOperation extends RaftOperation {
    TransferOperation() {
        super(
                CoverageGoal.NEW_LEADER,
                Requirements.LEADER.with(FaultKind.RAFT_ASK_TRANSFER),
                Phase.UNSENT,
                Phase.FIRST_ROUND,
                Phase.SECOND_ROUND);
    }

    @Override
    void begin(OutlineFaults faults) {
        if (faults.outline.phase.isRound()) {
            faults.slowLinks();
        }
        faults.peer = faults.ask(FaultKind.RAFT_ASK_TRANSFER, Target.NOT_LEADER);
    }

    /** The leader takes no write meanwhile. */
    @Override
    void awaitSecondRound(OutlineFaults faults) {
        faults.plan.idle(OutlineFaults.SLOWNESS * faults.plan.between(1, 2));
    }
}
