package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;

/**
 * A leader replicates writes in slow rounds. Its successor must have those that it acknowledged.
 */
final class WriteOperation extends RaftOperation {
    WriteOperation() {
        super(
                CoverageGoal.NEW_LEADER,
                Requirements.NONE,
                Phase.ENTRIES_SENT,
                Phase.ACKNOWLEDGED,
                Phase.DONE);
    }

    @Override
    void begin(OutlineFaults faults) {
        faults.slowDisks();
        if (faults.outline.has(Interruption.Effect.LOSES_MEMORY) && faults.size >= 3) {
            faults.leaveOneBehind();
        }
    }

    @Override
    boolean ownsNextSync() {
        return true;
    }
}
