package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/**
 * A voter restarts, and another candidate asks it in the same term. That candidate has slept
 * through the election, so its timer expires when it wakes.
 */
final class SecondVote extends Episode {

    SecondVote() {
        super(CoverageGoal.SECOND_CANDIDATE, Requirements.MESSAGES.with(FaultKind.KILL_ONE));
    }

    @Override
    void write(PlanBuilder plan) {
        boolean isLarge = plan.cluster.members().size() >= 5;
        int leader = plan.begin(FaultKind.KILL_ONE, Target.LEADER);
        int sleep = plan.begin(FaultKind.PAUSE_ONE, Target.REJOINED_LAST);
        int cut = plan.begin(FaultKind.PARTITION_ONE, Target.AWAY_LAST);
        // No term may pass while a node starts.
        int others =
                plan.begin(
                        isLarge ? FaultKind.PAUSE_MAJORITY : FaultKind.PAUSE_ONE,
                        Target.REJOINED_LAST);
        plan.end(leader);
        plan.release(others);
        plan.hear(Cue.VOTE);
        int winner = plan.begin(FaultKind.PARTITION_ONE, Target.RECEIVER);
        plan.fault(Moves.crash(plan), Target.SENDER, 0);
        plan.end(cut);
        plan.end(sleep);
        plan.idle(0.7);
        plan.end(winner);
    }
}
