package raft.harness.explain.report;

import raft.harness.cluster.ClusterKind;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The HTML page of all runs: a searchable table, a matrix of verdicts, and trends. */
public final class RunsPage {
    private static final int TREND_RUNS_MAX = 400;

    private RunsPage() {}

    /**
     * @param nights whether to link to the nightly runs
     */
    public static String html(List<RunSummary> runs, boolean nights) {
        StringBuilder body = new StringBuilder();
        body.append("<div class=\"head\"><div><h1>Runs</h1><ul class=\"facts\"><li><b>");
        long searchCount = runs.stream().filter(RunSummary::isSearch).count();
        body.append(runs.size() - searchCount).append("</b> runs</li>");
        if (searchCount > 0) {
            body.append("<li><b>")
                    .append(searchCount)
                    .append(searchCount == 1 ? "</b> search</li>" : "</b> searches</li>");
        }
        Map<String, Integer> counts = new TreeMap<>();
        runs.forEach(run -> counts.merge(run.verdict(), 1, Integer::sum));
        counts.forEach((verdict, count) ->
                body.append("<li>")
                        .append(Html.text(Html.verdictName(verdict).toLowerCase(Locale.ROOT)))
                        .append(" <b>")
                        .append(count)
                        .append("</b></li>"));
        body.append("</ul></div></div>");
        if (runs.isEmpty()) {
            body.append("<section><p>There are no runs yet. <code>./raft test</code> starts");
            body.append(" one.</p></section>");
        } else {
            table(body);
            matrix(body, runs);
            body.append("<section id=\"trends\"><h2>Trends</h2><p class=\"small muted\">Finished");
            body.append(" runs without a mutant, by the kind of cluster.</p>");
            body.append("<div id=\"plots\"></div></section>");
        }
        return HtmlPageFrame.of(
                "Runs",
                "<a href=\"#runs\">Runs</a><a href=\"#matrix\">Verdicts</a>"
                        + "<a href=\"#trends\">Trends</a>"
                        + (nights ? "<a href=\"/nightly/index.html\">Nightly runs</a>" : ""),
                body.toString(),
                Map.of(
                        "runs",
                        runs,
                        "trends",
                        trends(runs),
                        "verdictNames",
                        counts.keySet().stream()
                                .collect(Collectors.toMap(verdict -> verdict, Html::verdictName))));
    }

    private static void table(StringBuilder body) {
        body.append("<section id=\"runs\"><h2>Newest first</h2><div class=\"tools\">");
        body.append("<div class=\"grow\"><input type=\"search\" id=\"filter\"");
        body.append(" placeholder=\"Search: violation, docker, kill, seed, mutant …\"");
        body.append(" aria-label=\"Search runs\" autocomplete=\"off\"></div>");
        body.append("<select id=\"verdict\" aria-label=\"Verdict\"><option value=\"\">every");
        body.append(" verdict</option></select>");
        body.append("<span id=\"shown\" class=\"small muted\" role=\"status\"></span></div>");
        body.append("<div class=\"scroll\"><table class=\"stack\" id=\"list\"><thead><tr>");
        column(body, "run", false);
        column(body, "verdict", false);
        column(body, "cluster", false);
        column(body, "nodes", true);
        column(body, "faults", false);
        column(body, "operations", true);
        column(body, "longest outage", true);
        body.append("<th>why</th></tr></thead><tbody></tbody>");
        body.append("</table></div><p class=\"noprint\" style=\"margin-top:12px\">");
        body.append("<button id=\"more\" type=\"button\" hidden>Show more</button></p></section>");
    }

    /** Adds the header of a column; a click on it sorts the table. */
    private static void column(StringBuilder body, String name, boolean number) {
        body.append("<th data-sort=\"").append(name).append('"');
        body.append(number ? " class=\"num\"" : "").append("><button type=\"button\">");
        body.append(name).append("</button></th>");
    }

    private static void matrix(StringBuilder body, List<RunSummary> runs) {
        Map<String, Map<String, List<RunSummary>>> rows = new TreeMap<>();
        TreeSet<String> columns = new TreeSet<>();
        for (RunSummary run : runs) {
            if (run.plantedBug() == null && !run.workload().isEmpty() && !run.isSearch()) {
                String column =
                        run.nodes() > 0
                                ? ClusterKind.ofLabel(run.cluster()).nodeWords(run.nodes())
                                : run.cluster();
                columns.add(column);
                rows.computeIfAbsent(
                                run.workload() + " · " + run.faultWords(), r -> new TreeMap<>())
                        .computeIfAbsent(column, c -> new ArrayList<>())
                        .add(run);
            }
        }
        body.append("<section id=\"matrix\"><h2>Verdicts</h2><p class=\"small muted\">Each cell");
        body.append(" shows valid runs / all runs, and links to its newest violation, if any.");
        body.append(" Runs with a mutant are left out.</p>");
        body.append("<div class=\"scroll\"><table class=\"matrix\">");
        body.append("<thead><tr><th>workload · faults</th>");
        columns.forEach(c -> body.append("<th>").append(Html.text(c)).append("</th>"));
        body.append("</tr></thead><tbody>");
        rows.forEach((row, cells) -> {
            body.append("<tr><td>").append(Html.text(row)).append("</td>");
            for (String column : columns) {
                body.append("<td>");
                cell(body, cells.getOrDefault(column, List.of()));
                body.append("</td>");
            }
            body.append("</tr>");
        });
        body.append("</tbody></table></div></section>");
    }

    private static void cell(StringBuilder body, List<RunSummary> runs) {
        if (runs.isEmpty()) {
            body.append("<span class=\"muted\">–</span>");
            return;
        }
        long valid = runs.stream().filter(run -> run.verdict().equals("valid")).count();
        boolean violation = runs.stream().anyMatch(run -> run.verdict().equals("violation"));
        RunSummary shown =
                runs.stream()
                        .filter(run ->
                                violation
                                        ? run.verdict().equals("violation")
                                        : !run.verdict().equals("valid"))
                        .findFirst()
                        .orElse(runs.getFirst());
        boolean all = valid == runs.size();
        body.append("<a class=\"cell ").append(violation ? "violation" : all ? "valid" : "unsure");
        body.append("\" href=\"/").append(Html.text(shown.name())).append("/\">");
        body.append(violation ? "✗ " : all ? "✓ " : "? ").append(valid).append('/');
        body.append(runs.size()).append("</a>");
    }

    private static List<HtmlPageFrame.Chart> trends(List<RunSummary> runs) {
        List<RunSummary> oldestFirst =
                runs.stream()
                        .filter(run -> run.plantedBug() == null && run.succeeded() > 0)
                        .filter(run -> run.kind() != ClusterKind.IMPORT)
                        .limit(TREND_RUNS_MAX)
                        .toList()
                        .reversed();
        TreeSet<String> clusters = new TreeSet<>();
        oldestFirst.forEach(run -> clusters.add(run.cluster()));
        List<Long> times = new ArrayList<>();
        Map<String, List<Double>> throughput = new LinkedHashMap<>();
        Map<String, List<Double>> gaps = new LinkedHashMap<>();
        for (RunSummary run : oldestFirst) {
            String folder = run.name().substring(run.name().lastIndexOf('/') + 1);
            long seconds = HtmlPageFrame.utcSeconds(folder);
            // The chart needs strictly rising times.
            times.add(times.isEmpty() ? seconds : Math.max(seconds, times.getLast() + 1));
            for (String cluster : clusters) {
                boolean here = run.cluster().equals(cluster);
                throughput
                        .computeIfAbsent(cluster, c -> new ArrayList<>())
                        .add(here ? run.throughput() : Double.NaN);
                gaps.computeIfAbsent(cluster, c -> new ArrayList<>())
                        .add(
                                here && run.longestUnavailableMillis() >= 0
                                        ? run.longestUnavailableMillis() / 1e3
                                        : Double.NaN);
            }
        }
        return List.of(
                new HtmlPageFrame.Chart("Successes per second", times, throughput),
                new HtmlPageFrame.Chart("Longest time without a success (in s)", times, gaps));
    }
}
