package raft.harness.plan.episodes;

import raft.core.Effect;
import raft.harness.faults.FaultKind;

/**
 * Interrupts an operation by dropping the leader's outgoing messages. The leader still gets
 * answers, so it commits entries that no other node knows to be committed.
 */
final class MuteLeaderInterruption extends SeparatingInterruption {
    MuteLeaderInterruption() {
        super(2, FaultKind.PARTITION_LEADER_MUTE, Effect.LETS_ANSWERS_IN, Effect.HIDES_SUCCESSOR);
    }

    @Override
    int leaderRank(int size) {
        return size == 2 ? 0 : 1;
    }
}
