package raft.harness.plan.episodes;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/**
 * A fault sequence that crashes a busy node just before it changes a file. No message has to start
 * that change, so it may be a snapshot or a compaction on a timer.
 */
final class CrashInBackgroundWrite extends Episode {
    private static final int STEPS_MAX = 12;

    CrashInBackgroundWrite() {
        super(
                CoverageGoal.KILLED_WHILE_SAVING,
                EpisodeRequirements.NONE
                        .with(FaultKind.DISK_SLOW, FaultKind.DISK_HANG, FaultKind.KILL_ONE)
                        .paced());
    }

    @Override
    boolean isDirected() {
        return true;
    }

    @Override
    void write(PlanBuilder plan) {
        int slow = plan.begin(FaultKind.DISK_SLOW, Target.ANY, plan.parameter(0.02));
        plan.setClients(slow, ClientPattern.BURST);
        FaultKind kind =
                plan.pick(
                        FaultKind.DISK_HANG,
                        FaultKind.DISK_HANG_BACKGROUND,
                        FaultKind.DISK_HANG_BACKGROUND);
        int hang = plan.begin(kind, Target.ANY, plan.random.nextLong(1, STEPS_MAX + 1));
        plan.like(hang, slow);
        if (plan.onceIn(2)) {
            plan.beside(hang, FaultKind.RAFT_MAINTENANCE);
        }
        int crash = plan.begin(SharedFaultSequences.worstCrash(plan.cluster), Target.ANY);
        plan.like(crash, slow);
        plan.setClients(crash, ClientPattern.PROBE);
        plan.release(slow);
        plan.end(hang);
        plan.end(crash);
        if (EpisodeRequirements.LEADER.areMetBy(plan.cluster)) {
            SharedFaultSequences.audit(plan, crash);
        }
    }
}
