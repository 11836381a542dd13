package raft.harness.explain.report;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.GoalCounts;
import raft.harness.judge.CoverageGaps;
import raft.harness.judge.CoverageTotals;
import raft.harness.judge.Outcome;

import java.util.List;

/** The {@link CoverageGaps} of one run. */
public final class RunGaps {
    private RunGaps() {}

    /**
     * Returns nothing unless the lab has run a cluster of several nodes, and found it valid.
     *
     * @param namesGoals false if the screen lists the coverage goals anyway
     */
    public static List<String> of(Results results, RunParameters parameters, boolean namesGoals) {
        if (!results.verdict().equals(Outcome.VALID.label())
                || parameters.isImported()
                || parameters.nodes() < 2
                || results.operations() == 0) {
            return List.of();
        }
        GoalCounts goals = GoalCounts.of(results.situations());
        if (!results.leaders().isEmpty()) {
            goals.add(
                    CoverageGoal.NEW_LEADER,
                    results.leaders().size() - 1); // Older runs have no goals.
        }
        var gaps = new CoverageGaps(CoverageTotals.of(results.messages()), goals);
        return namesGoals
                ? gaps.brief("A search aims at them; see 'raft search'.")
                : gaps.ofChecks();
    }
}
