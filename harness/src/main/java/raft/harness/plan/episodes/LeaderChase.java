package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;

/** A fault sequence that deposes one leader after another, before each can replicate anything. */
final class LeaderChase extends Episode {

    LeaderChase() {
        super(CoverageGoal.BRIEF_LEADER, Requirements.LEADER);
    }

    @Override
    void write(PlanBuilder plan) {
        Moves.chase(plan, plan.oneOf(2, 3, 4));
    }
}
