package raft.harness.plan.episodes;

import com.google.common.primitives.Ints;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

import java.util.ArrayList;
import java.util.List;

/** Votes arrive in a later election. */
final class LateVotes extends Episode {

    LateVotes() {
        super(CoverageGoal.OLD_VOTE, EpisodeRequirements.MESSAGES.with(FaultKind.PACKETS_LATE_IN));
    }

    @Override
    void write(PlanBuilder plan) {
        if (plan.cluster.hasPreVote() && plan.cluster.faults().contains(FaultKind.KILL_ONE)) {
            afterSecondPreVote(plan);
        } else {
            afterTimeout(plan);
        }
    }

    /**
     * The next pre-vote must overtake the held votes. Over TCP, only a voter with a new connection
     * can do that.
     */
    private static void afterSecondPreVote(PlanBuilder plan) {
        plan.fault(FaultKind.KILL_ONE, Target.LEADER, 0);
        plan.hear(Cue.VOTE_REQUEST);
        int late = plan.begin(FaultKind.PACKETS_LATE_IN, Target.SENDER, plan.parameter(0.1));
        int haste =
                plan.begin(
                        FaultKind.CLOCK_DRIFT, Target.ANY, SharedFaultSequences.FAST_CLOCK_PERCENT);
        plan.like(haste, late);
        plan.idle(0.1);
        List<Integer> taken = new ArrayList<>(List.of(late));
        while (2 * taken.size() <= plan.cluster.members().size()) {
            int restart = plan.add(FaultKind.KILL_ONE, Target.ANY, 0, Trigger.TIME);
            plan.unlike(restart, Ints.toArray(taken));
            plan.join(restart);
            taken.add(restart);
        }
        plan.hear(Cue.VOTE_REQUEST);
        int mute = plan.begin(FaultKind.PARTITION_LEADER_MUTE, Target.SENDER);
        plan.end(late);
        plan.idle(0.1);
        plan.end(mute);
        plan.end(haste);
    }

    private static void afterTimeout(PlanBuilder plan) {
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
