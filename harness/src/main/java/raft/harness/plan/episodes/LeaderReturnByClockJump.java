package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/**
 * A fault sequence like {@link ReelectionAfterOverwrite}, in which a clock jump makes the deposed
 * leader start an election at once.
 */
final class LeaderReturnByClockJump extends Episode {

    LeaderReturnByClockJump() {
        super(
                CoverageGoal.LEADS_AGAIN,
                EpisodeRequirements.LEADER.nodes(5).with(FaultKind.CLOCK_JUMP_LEADER));
    }

    @Override
    void write(PlanBuilder plan) {
        int hold = plan.onceIn(2) ? plan.begin(FaultKind.PACKETS_HOLD_LEADER, Target.LEADER) : 0;
        SharedFaultSequences.depose(plan, FaultKind.PARTITION_MINORITY);
        plan.idle(plan.between(0.05, 0.35));
        SharedFaultSequences.expireTimer(plan, Target.REJOINED_LAST);
        plan.await(PlanBuilder.ELECTED);
        int cut = plan.begin(FaultKind.PARTITION_MINORITY, Target.LEADER);
        plan.release(hold);
        plan.idle(plan.between(0.2, 0.7));
        plan.end(cut);
    }
}
