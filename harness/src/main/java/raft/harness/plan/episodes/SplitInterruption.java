package raft.harness.plan.episodes;

import raft.core.Effect;
import raft.harness.faults.FaultKind;

/** A partition into halves, with the victim in the smaller one. */
final class SplitInterruption extends SeparatingInterruption {
    SplitInterruption() {
        super(4, FaultKind.PARTITION_HALVES, Effect.CUTS_OFF, Effect.HIDES_SUCCESSOR);
    }

    @Override
    int leaderRank(int size) {
        return 0;
    }
}
