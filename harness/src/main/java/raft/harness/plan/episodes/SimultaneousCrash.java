package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** A fault sequence that crashes a majority or all nodes at the same time. */
final class SimultaneousCrash extends Episode {

    SimultaneousCrash() {
        super(CoverageGoal.MAJORITY_RESTART, EpisodeRequirements.NONE);
    }

    @Override
    void write(PlanBuilder plan) {
        if (plan.onceIn(2)) {
            plan.hear(Cue.ACKNOWLEDGEMENT, Cue.COMMIT);
        }
        FaultKind power = FaultKind.DISK_LOST_WRITES_ALL;
        FaultKind kill = plan.pick(FaultKind.KILL_MAJORITY, FaultKind.KILL_ALL);
        plan.fault(plan.favourites.contains(power) ? power : kill, Target.ANY, 0);
    }
}
