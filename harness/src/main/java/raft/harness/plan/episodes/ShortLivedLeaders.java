package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;

/** A fault sequence that deposes one leader after another, before each can replicate anything. */
final class ShortLivedLeaders extends Episode {

    ShortLivedLeaders() {
        super(CoverageGoal.BRIEF_LEADER, EpisodeRequirements.LEADER);
    }

    @Override
    void write(PlanBuilder plan) {
        SharedFaultSequences.chase(plan, plan.oneOf(2, 3, 4));
    }
}
