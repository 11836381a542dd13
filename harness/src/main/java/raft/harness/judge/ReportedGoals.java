package raft.harness.judge;

import raft.harness.cluster.Transition;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.GoalCounts;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Counts the goals that our own node reports, also in a run whose messages the lab does not read.
 */
public final class ReportedGoals {
    private ReportedGoals() {}

    public static GoalCounts of(List<Transition> changes) {
        long truncationCount = 0;
        long snapshotCount = 0;
        long snapshotLeaderCount = 0;
        Set<String> restored = new HashSet<>();
        TreeSet<Long> contested = new TreeSet<>();
        TreeSet<Long> won = new TreeSet<>();
        for (Transition change : changes) {
            if (change.topic().equals("truncate")) {
                truncationCount++;
            } else if (change.cause().equals(Transition.INSTALL)) {
                snapshotCount++;
                restored.add(change.node());
            } else if (change.topic().equals("role") && change.value().equals("candidate")) {
                contested.add(change.term());
            } else if (change.topic().equals("role") && change.value().equals("leader")) {
                won.add(change.term());
                snapshotLeaderCount += restored.remove(change.node()) ? 1 : 0;
            }
        }
        contested.removeAll(won);
        GoalCounts counts = new GoalCounts();
        counts.add(CoverageGoal.OVERWRITTEN, truncationCount);
        counts.add(CoverageGoal.SNAPSHOT, snapshotCount);
        counts.add(CoverageGoal.LEADS_AFTER_SNAPSHOT, snapshotLeaderCount);
        // An election after the last leader's may still be open.
        counts.add(
                CoverageGoal.FAILED_ELECTION,
                won.isEmpty() ? 0 : contested.headSet(won.last()).size());
        return counts;
    }
}
