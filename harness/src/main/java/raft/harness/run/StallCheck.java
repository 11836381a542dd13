package raft.harness.run;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterKind;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.judge.ExcusedNodes;
import raft.harness.judge.RunRecord;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.plan.SubjectRunDefaults.Trait;

import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.util.Set;

/**
 * Decides whether a stall of a run is a violation. The rule is the same for all nodes and all modes
 * (docs/verdicts.md).
 *
 * @param demandsProgress whether a stall is a violation
 * @param isInDoubt whether the run has a stall that a busy machine could explain. The caller then
 *     repeats the same schedule
 */
record StallCheck(boolean demandsProgress, boolean isInDoubt) {

    static final StallCheck NONE = new StallCheck(false, false);

    /** A stall lasts half a minute, so only a machine far beyond its capacity can explain it. */
    private static final int WAITING_THREADS_PER_PROCESSOR = 3;

    private static final Set<ClusterKind> WITH_REAL_TIME =
            Set.of(ClusterKind.DOCKER, ClusterKind.LOCAL, ClusterKind.BIN);

    /** Call it at the end of a run, while its cluster is up. */
    static StallCheck of(
            Cluster cluster, PreparedRun run, SubjectRunDefaults policy, RunRecord record) {
        if (record.stuckNanos == 0 || !owesProgress(cluster, run, policy, record)) {
            return NONE;
        }
        boolean isExcused = cluster.messages().mayRightlyStall();
        boolean isRealTime =
                WITH_REAL_TIME.contains(cluster.traits().kind())
                        && !policy.has(Trait.RUNS_IN_MEMORY);
        return new StallCheck(!isExcused, isRealTime && (isExcused || isMachineBusy()));
    }

    private static boolean owesProgress(
            Cluster cluster, PreparedRun run, SubjectRunDefaults policy, RunRecord record) {
        boolean owesFirstWrite = policy.has(Trait.OWES_FIRST_WRITE);
        // Our simulated node has exemptions, so its cluster demands progress itself.
        if (policy.has(Trait.RUNS_IN_MEMORY) && !owesFirstWrite && !run.hasSearchPlan()) {
            return false;
        }
        // If no write has ever succeeded, the options or the client are the likelier cause. The
        // pace of a plan is measured by writes.
        boolean hasWorked =
                record.hadData() || owesFirstWrite || run.hasSearchPlan() || run.plan().isPaced();
        boolean isHealed =
                record.faults().stream()
                        .filter(RunRecord.FaultRecord::wasLeftInForce)
                        .noneMatch(
                                fault -> isLabsToHeal(fault.planned.kind().family(), run.plan()));
        return hasWorked
                && isHealed
                && ExcusedNodes.leaveMajority(record, cluster.messages().hasNonVoters());
    }

    /**
     * The heal of other faults is proven by the nodes' answers, which a stalled cluster owes. Only
     * a paced plan waits long enough for each restart.
     */
    private static boolean isLabsToHeal(FaultKind.Family family, FaultPlan plan) {
        return family == FaultKind.Family.PARTITION
                || family == FaultKind.Family.PAUSE
                || (family == FaultKind.Family.KILL && !plan.isPaced());
    }

    private static boolean isMachineBusy() {
        OperatingSystemMXBean machine = ManagementFactory.getOperatingSystemMXBean();
        return machine.getSystemLoadAverage()
                > WAITING_THREADS_PER_PROCESSOR * machine.getAvailableProcessors();
    }
}
