package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

/**
 * A fault sequence after which a bare majority must elect a leader, while one log is the longest
 * and another the newest.
 */
final class LongestVsNewestLogElection extends Episode {

    LongestVsNewestLogElection() {
        super(CoverageGoal.LONGER_OLD_LOG, EpisodeRequirements.MESSAGES);
    }

    @Override
    void write(PlanBuilder plan) {
        int cut = plan.begin(FaultKind.PARTITION_ONE, Target.LEADER);
        SharedFaultSequences.fillTail(plan, cut);
        SharedFaultSequences.hurry(plan);
        plan.await(new Trigger.After(new Trigger.Heard(Cue.ACKNOWLEDGEMENT), PlanBuilder.ELECTED));
        plan.end(cut);
        SharedFaultSequences.bareMajority(plan, Target.LEADER);
    }
}
