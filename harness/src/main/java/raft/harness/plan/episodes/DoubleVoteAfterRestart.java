package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/**
 * A fault sequence that tempts a node to vote twice: it restarts after its vote, and another
 * candidate asks it in the same term. That candidate must have missed the election.
 */
final class DoubleVoteAfterRestart extends Episode {

    private static final long SLOW_CLOCK_PERCENT = 10;

    DoubleVoteAfterRestart() {
        super(CoverageGoal.SECOND_CANDIDATE, EpisodeRequirements.MESSAGES.with(FaultKind.KILL_ONE));
    }

    @Override
    void write(PlanBuilder plan) {
        if (plan.cluster.hasPreVote()) {
            holdPreVotes(plan);
        } else {
            wakeSleeper(plan);
        }
    }

    /**
     * The second candidate has won its pre-vote before the election, but learns that only after the
     * restart.
     */
    private static void holdPreVotes(PlanBuilder plan) {
        // With check-quorum, nobody grants a pre-vote while a leader is alive.
        plan.fault(FaultKind.KILL_ONE, Target.LEADER, 0);
        plan.hear(Cue.PRE_VOTE);
        int held = plan.begin(FaultKind.PACKETS_LATE_IN, Target.SENDER, plan.parameter(0.1));
        int slowClock = plan.begin(FaultKind.CLOCK_DRIFT, Target.ANY, SLOW_CLOCK_PERCENT);
        plan.like(slowClock, held);
        plan.hear(Cue.VOTE_REQUEST);
        int cut = plan.begin(FaultKind.PARTITION_LINK, Target.SENDER);
        plan.like(cut, held);
        plan.hear(Cue.VOTE);
        int winner = plan.begin(FaultKind.PARTITION_ONE, Target.RECEIVER);
        plan.fault(SharedFaultSequences.crash(plan), Target.SENDER, 0);
        plan.release(slowClock);
        plan.idle(plan.between(0.05, 0.4));
        plan.end(held);
        plan.idle(0.7);
        plan.end(cut);
        plan.end(winner);
    }

    /** The second candidate has slept, so its timer expires when it wakes. */
    private static void wakeSleeper(PlanBuilder plan) {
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
        plan.fault(SharedFaultSequences.crash(plan), Target.SENDER, 0);
        plan.end(cut);
        plan.end(sleep);
        plan.idle(0.7);
        plan.end(winner);
    }
}
