package raft.harness.plan.episodes;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

/**
 * A fault sequence in which one follower is so far away that requests are repeated before their
 * answers come. Then another node takes over, and that follower is all that the old leader still
 * hears.
 */
final class StaleLeaderWithSlowFollower extends Episode {
    private static final int ROUNDS = 3;

    StaleLeaderWithSlowFollower() {
        super(
                CoverageGoal.TWO_LEADERS,
                EpisodeRequirements.LEADER
                        .with(FaultKind.PACKETS_DELAY_LINK, FaultKind.PARTITION_LINK)
                        .paced());
    }

    @Override
    boolean isDirected() {
        return true;
    }

    @Override
    void write(PlanBuilder plan) {
        for (int round = 0; round < ROUNDS; round++) {
            playRound(plan);
            plan.await(new Trigger.NewWrite());
        }
    }

    private static void playRound(PlanBuilder plan) {
        double delay = plan.between(0.15, 0.8);
        // This fault only chooses the follower, so that later ones can name it.
        int follower = plan.add(FaultKind.PARTITION_LINK, Target.NOT_LEADER, 0, Trigger.TIME);
        plan.join(follower);
        int slow = plan.begin(FaultKind.PACKETS_DELAY_LINK, Target.LEADER, plan.parameter(delay));
        plan.like(slow, follower);
        plan.setClients(slow, ClientPattern.PROBE);
        plan.idle(delay * plan.between(1.5, 3));
        int transfer = plan.begin(FaultKind.RAFT_ASK_TRANSFER, Target.NOT_LEADER);
        plan.unlike(transfer, follower);
        if (transfer != 0) {
            plan.hear(Cue.VOTE_REQUEST);
        }
        int cut = plan.begin(FaultKind.PARTITION_LINK, Target.LEADER);
        plan.like(cut, transfer);
        plan.unlike(cut, follower);
        plan.setClients(cut, ClientPattern.READ_BACK);
        // The votes that count are on their way, unless a timer must start the election.
        if (transfer == 0) {
            plan.await(PlanBuilder.ELECTED);
        }
        plan.thenAwait(plan.lapse(2 * delay));
        plan.end(cut);
        plan.end(slow);
    }
}
