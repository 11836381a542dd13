package raft.harness.search.nightly;

import raft.harness.explain.report.Html;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.GoalCounts;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The section of the nightly HTML page that shows the coverage: which of Raft's rare situations the
 * nightly runs have reached.
 */
final class CoverageSection {
    private CoverageSection() {}

    /**
     * @param nights all nights of the same subject
     */
    static String of(NightSummary tonight, List<NightSummary> nights) {
        GoalCounts now = GoalCounts.of(tonight.situations());
        GoalCounts before = new GoalCounts();
        nights.stream()
                .filter(night -> night.night().compareTo(tonight.night()) < 0)
                .forEach(night -> before.addAll(GoalCounts.of(night.situations())));
        GoalCounts ever = new GoalCounts();
        ever.addAll(now);
        ever.addAll(before);
        if (ever.byLabel().isEmpty()) {
            return "";
        }
        String rows =
                Stream.of(CoverageGoal.values())
                        .filter(ever::isWatched)
                        .sorted(Comparator.comparingLong(ever::count))
                        .map(goal -> row(goal, now, before))
                        .collect(Collectors.joining());
        String unseen =
                Stream.of(CoverageGoal.values())
                        .filter(goal -> !ever.isWatched(goal))
                        .map(CoverageGoal::words)
                        .collect(Collectors.joining(", "));
        return """
        <section id="situations"><h2>Coverage goals</h2>\
        <p>This nightly run reached %d of %d. With the earlier ones, %d were reached.</p>\
        <table class="stack"><thead><tr><th>situation, rarest first</th>\
        <th class="num">this run</th><th class="num">earlier runs</th></tr></thead>\
        <tbody>%s</tbody></table><p class="legend">%s</p></section>
        """
                .formatted(
                        now.reached().size(),
                        CoverageGoal.values().length,
                        ever.reached().size(),
                        rows,
                        unseen.isEmpty()
                                ? ""
                                : "The lab cannot see these on such nodes: "
                                        + Html.text(unseen)
                                        + ".");
    }

    private static String row(CoverageGoal goal, GoalCounts now, GoalCounts before) {
        return "<tr><td>"
                + Html.text(goal.words())
                + "</td>"
                + cell("this run", goal, now)
                + cell("earlier runs", goal, before)
                + "</tr>";
    }

    private static String cell(String label, CoverageGoal goal, GoalCounts counts) {
        long count = counts.count(goal);
        String text =
                count > 0
                        ? String.format(Locale.ROOT, "%,d", count)
                        : counts.isWatched(goal) ? "<b>never</b>" : "–";
        return "<td class=\"num\" data-l=\"" + label + "\">" + text + "</td>";
    }
}
