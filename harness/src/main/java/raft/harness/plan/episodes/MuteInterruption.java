package raft.harness.plan.episodes;

import raft.core.Effect;
import raft.harness.faults.FaultKind;

/** The leader still gets answers, so it commits what nobody else knows to be committed. */
final class MuteInterruption extends SeparatingInterruption {
    MuteInterruption() {
        super(2, FaultKind.PARTITION_LEADER_MUTE, Effect.LETS_ANSWERS_IN, Effect.HIDES_SUCCESSOR);
    }

    @Override
    int leaderRank(int size) {
        return size == 2 ? 0 : 1;
    }
}
