package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.MessageTrigger;

/** A leader is cut off while an entry has reached only a minority. */
final class MinorityEntry extends Episode {

    MinorityEntry() {
        super(CoverageGoal.OVERWRITTEN, EpisodeRequirements.MESSAGES);
    }

    @Override
    void write(PlanBuilder plan) {
        plan.hear(MessageTrigger.ENTRIES);
        SharedFaultSequences.depose(plan, SharedFaultSequences.cut(plan));
        SharedFaultSequences.chase(plan, plan.oneOf(0, 1, 2));
    }
}
