package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;

/** A leader is cut off while an entry has reached only a minority. */
final class MinorityEntry extends Episode {

    MinorityEntry() {
        super(CoverageGoal.OVERWRITTEN, EpisodeRequirements.MESSAGES);
    }

    @Override
    void write(PlanBuilder plan) {
        plan.hear(Cue.ENTRIES);
        SharedFaultSequences.depose(plan, SharedFaultSequences.cut(plan));
        SharedFaultSequences.chase(plan, plan.oneOf(0, 1, 2));
    }
}
