package raft.harness.judge;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.GoalCounts;

import java.util.List;
import java.util.stream.Stream;

/**
 * Says what a valid verdict does not cover, and what would cover it. Tests, searches and nights use
 * the same sentences.
 *
 * @param goals a run without a leader has no count of new leaders
 */
public record CoverageGaps(CoverageTotals messages, GoalCounts goals) {
    private static final String NOT_COVERED = "Not covered: ";
    private static final int BRIEF_GOALS_MAX = 3;

    /**
     * Returns a paragraph for each gap.
     *
     * @param moreRuns the sentence that says how to reach more goals
     */
    public List<String> all(String moreRuns) {
        return Stream.concat(ofChecks().stream(), ofGoals(moreRuns, Integer.MAX_VALUE)).toList();
    }

    /** Names only a few goals, because a single test misses most of them. */
    public List<String> brief(String moreRuns) {
        return Stream.concat(ofChecks().stream(), ofGoals(moreRuns, BRIEF_GOALS_MAX)).toList();
    }

    /** Leaves out the coverage goals, for a screen that lists them anyway. */
    public List<String> ofChecks() {
        return Stream.concat(ofInvariants(), ofLeader()).toList();
    }

    private Stream<String> ofInvariants() {
        CoverageClaims claims = CoverageClaims.of(messages);
        if (claims.off().isEmpty()) {
            return Stream.empty();
        }
        String names =
                claims.areAllOff()
                        ? "Raft's invariants"
                        : "the invariants of " + String.join(", ", claims.off());
        return Stream.of(
                "%s%s%s, because %s. For each reason, docs/messages.md has a remedy."
                        .formatted(
                                NOT_COVERED,
                                names,
                                claims.unchecked().isEmpty() ? " in some runs" : "",
                                claims.firstReason()));
    }

    private Stream<String> ofLeader() {
        return goals.isWatched(CoverageGoal.NEW_LEADER)
                ? Stream.empty()
                : Stream.of(
                        NOT_COVERED
                                + "faults of the leader, because the lab saw no leader. It needs"
                                + " readable messages (docs/messages.md), or a client that tells"
                                + " the status (docs/clients.md).");
    }

    private Stream<String> ofGoals(String moreRuns, int namedMax) {
        List<String> missed =
                Stream.of(CoverageGoal.values())
                        .filter(goal -> goals.isWatched(goal) && goals.count(goal) == 0)
                        .map(CoverageGoal::words)
                        .toList();
        if (missed.isEmpty()) {
            return Stream.empty();
        }
        String named = String.join(", ", missed.subList(0, Math.min(namedMax, missed.size())));
        return Stream.of(
                "%s%d coverage goal%s (%s%s). %s"
                        .formatted(
                                NOT_COVERED,
                                missed.size(),
                                missed.size() == 1 ? "" : "s",
                                named,
                                missed.size() > namedMax ? ", …" : "",
                                moreRuns));
    }
}
