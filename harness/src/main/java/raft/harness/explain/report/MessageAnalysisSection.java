package raft.harness.explain.report;

import raft.harness.faults.CoverageGoal;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The section of an HTML page that says what the messages between nodes have shown. */
public final class MessageAnalysisSection {
    private MessageAnalysisSection() {}

    /** Returns the HTML for the lines that a terminal shows, or "" if there are none. */
    public static String of(List<String> lines) {
        if (lines.isEmpty()) {
            return "";
        }
        return "<pre class=\"reading\">" + Html.text(String.join("\n", lines)) + "</pre>";
    }

    /** Returns the HTML for {@link Results#situations}, or "" if there are none. */
    static String ofGoals(Map<String, Long> counts) {
        String items =
                Stream.of(CoverageGoal.values())
                        .filter(goal -> counts.containsKey(goal.label()))
                        .map(goal ->
                                "<li>" + goal.words() + ": " + counts.get(goal.label()) + "</li>")
                        .collect(Collectors.joining());
        return items.isEmpty()
                ? ""
                : "<details><summary>Coverage goals of this run</summary><ul>"
                        + items
                        + "</ul></details>";
    }
}
