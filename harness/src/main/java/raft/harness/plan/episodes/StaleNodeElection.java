package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** A fault sequence in which a node returns with a stale log, and an election follows. */
final class StaleNodeElection extends Episode {

    StaleNodeElection() {
        super(CoverageGoal.STALE_CANDIDATE, EpisodeRequirements.LEADER);
    }

    @Override
    void write(PlanBuilder plan) {
        int absence =
                plan.begin(
                        SharedFaultSequences.absence(plan),
                        plan.oneOf(Target.LEADER, Target.NOT_LEADER));
        plan.idle(plan.between(0.5, 2.5));
        for (int left = plan.oneOf(0, 0, 1, 2); left > 0; left--) {
            FaultKind kind = SharedFaultSequences.deposing(plan);
            plan.fault(kind, Target.LEADER, kind.restarts() ? 0 : plan.between(0.8, 1.5));
            plan.await(PlanBuilder.WRITTEN);
        }
        plan.end(absence);
        if (plan.onceIn(2)) {
            SharedFaultSequences.chase(plan, plan.oneOf(1, 2));
        } else {
            SharedFaultSequences.bareMajority(plan, Target.LEADER);
        }
    }
}
