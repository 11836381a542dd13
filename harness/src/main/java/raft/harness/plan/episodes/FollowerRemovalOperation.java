package raft.harness.plan.episodes;

import raft.harness.faults.Target;

/** The leader removes a follower. */
final class FollowerRemovalOperation extends RemovalOperation {
    FollowerRemovalOperation() {
        super(2, Phase.UNSENT, Phase.FIRST_ROUND, Phase.SECOND_ROUND, Phase.DONE);
    }

    @Override
    void begin(OutlineFaults faults) {
        remove(faults, Target.NOT_LEADER);
        faults.changingFollower = faults.peer;
    }
}
