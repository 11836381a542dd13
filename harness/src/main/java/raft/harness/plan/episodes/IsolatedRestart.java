package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/**
 * A fault sequence in which a node catches up, and then restarts while it is isolated. No other
 * node can remind it of anything, so its vote requests show what it has saved.
 */
final class IsolatedRestart extends Episode {
    IsolatedRestart() {
        super(
                CoverageGoal.RESTART,
                EpisodeRequirements.MESSAGES
                        .with(FaultKind.PARTITION_ONE, FaultKind.KILL_ONE)
                        .paced());
    }

    @Override
    void write(PlanBuilder plan) {
        int away = plan.begin(FaultKind.PARTITION_ONE, Target.LEADER);
        EventsMissedWhileAbsent.ofWrites(1).withTerms(plan.oneOf(0, 1)).write(plan, away);
        plan.idle(plan.between(0.2, 0.8));
        int cut = plan.begin(FaultKind.PARTITION_ONE, Target.ANY);
        plan.like(cut, away);
        int crash = plan.begin(SharedFaultSequences.worstCrash(plan.cluster), Target.ANY);
        plan.like(crash, away);
        plan.end(crash);
        plan.hear(Cue.VOTE_REQUEST);
        plan.end(cut);
    }
}
