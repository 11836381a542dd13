package raft.harness.plan.episodes;

import com.google.common.primitives.Ints;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

import java.util.ArrayList;
import java.util.List;

/**
 * The clients rest, each node does its maintenance, and then nodes restart. So they may start from
 * a snapshot that no entry follows.
 */
final class IdleRestart extends Episode {
    IdleRestart() {
        super(
                CoverageGoal.MAJORITY_RESTART,
                EpisodeRequirements.NONE
                        .with(FaultKind.DISK_SLOW, FaultKind.RAFT_MAINTENANCE, FaultKind.KILL_ALL)
                        .paced());
    }

    @Override
    boolean isDirected() {
        return true;
    }

    @Override
    void write(PlanBuilder plan) {
        int rest = SharedFaultSequences.setLoad(plan, ClientPattern.REST);
        plan.idle(SharedFaultSequences.MOMENT);
        List<Integer> done = new ArrayList<>();
        while (done.size() < plan.cluster.members().size()) {
            int maintenance = plan.begin(FaultKind.RAFT_MAINTENANCE, Target.ANY);
            plan.unlike(maintenance, Ints.toArray(done));
            plan.join(maintenance);
            done.add(maintenance);
        }
        // A store may confirm its maintenance before that has ended.
        plan.idle(plan.between(0, 1));
        plan.fault(
                plan.onceIn(3) ? SharedFaultSequences.crash(plan) : FaultKind.KILL_ALL,
                Target.ANY,
                0);
        plan.end(rest);
        SharedFaultSequences.settle(plan);
    }
}
