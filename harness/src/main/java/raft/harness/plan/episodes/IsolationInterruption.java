package raft.harness.plan.episodes;

import raft.core.Effect;
import raft.harness.faults.FaultKind;

import java.util.List;

/** The victim is cut off from all other nodes. */
final class IsolationInterruption extends SeparatingInterruption {
    IsolationInterruption() {
        super(
                2,
                FaultKind.PARTITION_ONE,
                Effect.CUTS_OFF,
                Effect.HIDES_SUCCESSOR,
                Effect.DISTURBS_PEER);
    }

    @Override
    int leaderRank(int size) {
        return size == 3 ? 0 : 2;
    }

    /** A leader alone keeps most to itself if it is hit early. */
    @Override
    List<OperationPhase> byPromise(List<OperationPhase> phases) {
        return phases;
    }
}
