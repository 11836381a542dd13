package raft.harness.plan.episodes;

import raft.harness.faults.Target;

/** The leader removes itself. */
final class LeaderRemovalOperation extends RemovalOperation {
    LeaderRemovalOperation() {
        super(2, Phase.UNSENT, Phase.FIRST_ROUND, Phase.SECOND_ROUND, Phase.DONE);
    }

    @Override
    void begin(OutlineFaults faults) {
        remove(faults, Target.LEADER);
        faults.leavingLeader = faults.outline.phase.isRound() ? faults.peer : 0;
    }

    /** The leader is also the peer, so each interruption needs only one of the two victims. */
    @Override
    boolean isDistinct(Outline outline) {
        return outline.hitsLeader() != outline.has(Interruption.Effect.RESTARTS);
    }
}
