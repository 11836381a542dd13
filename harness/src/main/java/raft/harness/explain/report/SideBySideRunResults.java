package raft.harness.explain.report;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.List;

/** The results of two runs side by side, for example of two versions of one system. */
public final class SideBySideRunResults {
    private SideBySideRunResults() {}

    /**
     * Returns the lines of a table with one column for each run.
     *
     * @param leftName what was tested, as the user wrote it
     */
    public static List<String> lines(
            String leftName, Results left, String rightName, Results right) {
        return List.of(
                row("", leftName, rightName),
                row("verdict", left.verdict(), right.verdict()),
                row("operations", left.operations(), right.operations()),
                row("  ok", count(left, "ok"), count(right, "ok")),
                row("  failed", count(left, "fail"), count(right, "fail")),
                row("  unknown", count(left, "info"), count(right, "info")),
                row("longest outage", outage(left), outage(right)),
                row(
                        "  of writes",
                        outage(left.availability().writes()),
                        outage(right.availability().writes())),
                row(
                        "  of reads",
                        outage(left.availability().reads()),
                        outage(right.availability().reads())),
                row("leaders seen", left.leaders().size(), right.leaders().size()),
                row("run", run(left), run(right)));
    }

    private static String row(String title, Object left, Object right) {
        return String.format("%-16s  %-28s  %s", title, left, right).stripTrailing();
    }

    private static long count(Results results, String outcome) {
        return results.counts().values().stream()
                .mapToLong(byOutcome -> byOutcome.getOrDefault(outcome, 0L))
                .sum();
    }

    private static String outage(Results results) {
        return TerminalSummary.seconds(results.availability().longestUnavailableMillis());
    }

    private static String outage(Results.@Nullable Outage outage) {
        return TerminalSummary.seconds(outage == null ? -1 : outage.longestUnavailableMillis());
    }

    private static String run(Results results) {
        return String.valueOf(Path.of(results.run()).getFileName());
    }
}
