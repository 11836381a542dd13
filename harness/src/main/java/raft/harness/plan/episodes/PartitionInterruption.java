package raft.harness.plan.episodes;

import raft.core.Effect;
import raft.harness.faults.FaultKind;

/**
 * Interrupts an operation with a partition into halves. The targeted node is in the smaller half.
 */
final class PartitionInterruption extends SeparatingInterruption {
    PartitionInterruption() {
        super(4, FaultKind.PARTITION_HALVES, Effect.CUTS_OFF, Effect.HIDES_SUCCESSOR);
    }

    @Override
    int leaderRank(int size) {
        return 0;
    }
}
