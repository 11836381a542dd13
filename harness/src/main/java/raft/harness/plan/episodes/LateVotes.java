package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** Votes arrive in a later election. */
final class LateVotes extends Episode {

    LateVotes() {
        super(CoverageGoal.OLD_VOTE, Requirements.MESSAGES.with(FaultKind.PACKETS_LATE_IN));
    }

    @Override
    void write(PlanBuilder plan) {
        int cut = plan.begin(FaultKind.PARTITION_ONE, Target.LEADER);
        plan.hear(Cue.VOTE_REQUEST);
        int late = plan.begin(FaultKind.PACKETS_LATE_IN, Target.SENDER);
        plan.hear(Cue.VOTE);
        int mute = plan.begin(FaultKind.PARTITION_LEADER_MUTE, Target.RECEIVER);
        int others = plan.begin(FaultKind.PARTITION_LEADER_MUTE, Target.SENDER);
        // A candidate may give up on its requests soon after its next election has begun.
        if (plan.onceIn(2)) {
            plan.hear(Cue.VOTE_REQUEST);
        } else {
            plan.idle(plan.between(1, 1.5));
        }
        plan.end(late);
        plan.idle(0.3);
        plan.end(others);
        plan.end(mute);
        plan.end(cut);
    }
}
