package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;

/**
 * A leader replicates writes in slow rounds. Its successor must have those that it acknowledged.
 */
final class WriteOperation extends RaftOperation {
    WriteOperation() {
        super(
                CoverageGoal.NEW_LEADER,
                EpisodeRequirements.NONE,
                OperationPhase.ENTRIES_SENT,
                OperationPhase.ACKNOWLEDGED,
                OperationPhase.DONE);
    }

    @Override
    void begin(InterruptedOperationFaultIds faults) {
        faults.slowDisks();
        if (faults.interruptedOperation.has(OperationInterruption.Effect.LOSES_MEMORY)
                && faults.size >= 3) {
            faults.leaveOneBehind();
        }
    }

    @Override
    boolean ownsNextSync() {
        return true;
    }
}
