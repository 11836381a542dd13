package raft.harness.judge;

import raft.harness.cluster.Cluster;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.faults.GoalCounts;

import java.util.List;
import java.util.Set;

/** Adds the goals that a run's leaders and proven faults show to those that its messages show. */
public final class ReachedGoals {
    private ReachedGoals() {}

    public static GoalCounts of(RunRecord record, Cluster cluster) {
        GoalCounts counts = new GoalCounts();
        counts.addAll(cluster.messages().progress().goals());
        List<String> leaders =
                record.leaderChanges().stream().map(RunRecord.LeaderChange::leader).toList();
        if (!leaders.isEmpty()) {
            counts.add(CoverageGoal.NEW_LEADER, leaders.size() - 1);
            counts.add(CoverageGoal.LEADS_AGAIN, leaders.size() - Set.copyOf(leaders).size());
            counts.add(CoverageGoal.BRIEF_LEADER, record.briefLeaderCount);
        }
        counts.watch(CoverageGoal.Need.RESTARTS);
        if (!cluster.impossible().containsKey(FaultKind.MEMBERSHIP_SHRINK)) {
            counts.watch(CoverageGoal.Need.MEMBERS);
        }
        if (!cluster.impossible().containsKey(FaultKind.DISK_HANG)) {
            counts.add(CoverageGoal.KILLED_WHILE_SAVING, 0);
        }
        RunRecord.FaultRecord previous = null;
        for (RunRecord.FaultRecord fault : record.faults()) {
            if (fault.wasInstalled()) {
                count(fault, cluster.nodes(), counts);
                if (previous != null && isAtCrashPoint(fault, previous, cluster.nodes())) {
                    counts.add(CoverageGoal.KILLED_WHILE_SAVING, 1);
                }
                previous = fault;
            }
        }
        counts.raiseTo(cluster.innerGoals());
        return counts;
    }

    private static boolean isAtCrashPoint(
            RunRecord.FaultRecord fault, RunRecord.FaultRecord previous, List<String> nodes) {
        return previous.resolved.action() instanceof FaultAction.HangingDisk hang
                && fault.planned.kind().restarts()
                && fault.resolved.action().keepsAway(nodes).containsAll(hang.nodes())
                && (previous.healAskedNanos < 0 || previous.healAskedNanos >= fault.askedNanos);
    }

    private static void count(RunRecord.FaultRecord fault, List<String> nodes, GoalCounts counts) {
        FaultAction action = fault.resolved.action();
        if (action instanceof FaultAction.RemoveVoter) {
            counts.add(CoverageGoal.MEMBER_REMOVED, 1);
        } else if (action instanceof FaultAction.LostWrites) {
            counts.add(CoverageGoal.POWER_LOSS, 1);
        } else if (fault.planned.kind() == FaultKind.PARTITION_BARE_MAJORITY
                && fault.successCount > 0) {
            counts.add(CoverageGoal.BARE_MAJORITY, 1);
        }
        if (action instanceof FaultAction.LostWrites
                || fault.planned.kind().family() == FaultKind.Family.KILL) {
            counts.add(CoverageGoal.RESTART, 1);
            counts.add(
                    CoverageGoal.MAJORITY_RESTART,
                    2 * action.keepsAway(nodes).size() > nodes.size() ? 1 : 0);
        }
    }
}
