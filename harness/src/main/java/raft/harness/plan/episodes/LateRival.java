package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/**
 * A candidate's requests arrive after its rival has won the same term. One voter has a short log,
 * so only its first vote keeps it from granting a second one.
 */
final class LateRival extends Episode {
    LateRival() {
        super(
                CoverageGoal.OLD_MESSAGE,
                EpisodeRequirements.MESSAGES.with(FaultKind.PACKETS_LATE_OUT, FaultKind.KILL_ONE));
    }

    @Override
    void write(PlanBuilder plan) {
        // After a kill, unlike a cut or a pause, the voter's own timer is far from expiring.
        int absence = plan.begin(FaultKind.KILL_ONE, Target.NOT_LEADER);
        plan.idle(plan.between(0.2, 0.5));
        // A small cluster cannot elect the rival without its old leader.
        plan.fault(SharedFaultSequences.crash(plan), Target.LEADER, 0);
        plan.hear(Cue.VOTE_REQUEST);
        int late = plan.begin(FaultKind.PACKETS_LATE_OUT, Target.SENDER);
        plan.end(absence);
        plan.hear(Cue.REJECTION);
        plan.end(late);
    }
}
