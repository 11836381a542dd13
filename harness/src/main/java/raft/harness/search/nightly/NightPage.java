package raft.harness.search.nightly;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ClusterKind;
import raft.harness.explain.report.Durations;
import raft.harness.explain.report.Html;
import raft.harness.explain.report.HtmlPageFrame;
import raft.harness.explain.report.MessageAnalysisSection;
import raft.harness.explain.report.ProvenFaultTotalsSection;
import raft.harness.explain.report.ShortPath;
import raft.harness.judge.Outcome;
import raft.harness.support.files.ShellWords;

import tools.jackson.core.JacksonException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The HTML page of a night (one nightly run of many tests). The most important parts come first:
 * the failures, the proven faults, and a matrix with the result of each combination of workload,
 * faults and cluster.
 */
public final class NightPage {
    private static final int NIGHTS_COMPARED = 60;

    private final Path night;
    private final NightSummary summary;
    private final List<NightRun> runs;
    private final NightVerdict evidence;

    /** The folder from which its links start. */
    private final Path pageFolder;

    private final StringBuilder body = new StringBuilder();

    private NightPage(Path night, Path pageFolder, NightSummary summary, List<NightRun> runs) {
        this.evidence = new NightVerdict(runs);
        this.pageFolder = pageFolder.toAbsolutePath().normalize();
        this.night = night.toAbsolutePath().normalize();
        this.summary = summary;
        this.runs = runs;
    }

    /**
     * Writes the index.html of a night, and updates the page that lists all nights.
     *
     * @param now what is running, or null if the night has ended or was stopped
     */
    static void write(
            Path root,
            NightFolder folder,
            NightOptions options,
            NightSummary summary,
            List<NightRun> runs,
            Night.@Nullable Now now)
            throws IOException {
        List<NightSummary> nights = summaries(root);
        NightPage page = new NightPage(folder.path(), folder.path(), summary, runs);
        folder.write(
                "index.html",
                page.html(
                        options,
                        summaries(root, night -> night.hasSubject(options.subject())),
                        now));
        NightFolder.at(root.resolve("nightly")).write("index.html", list(nights));
    }

    /** Returns the page of a saved night, for a file in {@code pageFolder}. */
    static String of(NightFolder folder, List<NightRun> runs, Path pageFolder) throws IOException {
        NightOptions options = folder.options();
        NightSummary summary = folder.summary();
        List<NightSummary> nights =
                Stream.concat(
                                summaries(
                                                folder.path().resolve("../..").normalize(),
                                                night -> night.hasSubject(options.subject()))
                                        .stream()
                                        .filter(night ->
                                                night.night().compareTo(summary.night()) < 0),
                                Stream.of(summary))
                        .toList();
        return new NightPage(folder.path(), pageFolder, summary, runs).html(options, nights, null);
    }

    /** Returns the summaries of the newest nights, oldest first. Unreadable ones are left out. */
    public static List<NightSummary> summaries(Path root) throws IOException {
        return summaries(root, _ -> true);
    }

    private static List<NightSummary> summaries(Path root, Predicate<NightFolder> wanted)
            throws IOException {
        List<NightSummary> found = new ArrayList<>();
        for (Path night : NightFolder.nights(root)) {
            try {
                if (wanted.test(NightFolder.at(night))) {
                    found.add(NightFolder.at(night).summary());
                }
            } catch (IOException | JacksonException e) {
                // The night has only just begun, or its file is damaged.
            }
        }
        return found.subList(Math.max(0, found.size() - NIGHTS_COMPARED), found.size());
    }

    private String html(NightOptions options, List<NightSummary> nights, Night.@Nullable Now now) {
        body.append("<div class=\"head\"><div><h1>").append(heading());
        body.append("</h1><ul class=\"facts\"><li>Combinations tested <b>")
                .append(summary.tested())
                .append(" of ")
                .append(summary.combinations());
        if (!summary.testedWords().isEmpty()) {
            body.append("</b></li><li>Tested <b>").append(Html.text(summary.testedWords()));
        }
        body.append("</b></li><li>Nightly run <b>").append(Html.text(summary.night()));
        body.append("</b></li></ul></div><div style=\"flex:0 0 auto\">");
        body.append(Html.verdict(summary.verdict(), false)).append("</div></div>");
        if (now != null) {
            notice(
                    String.format(
                            "%s (started at %s UTC). Reload this page to see more. If this"
                                    + " test started long ago, the nightly run was interrupted.",
                            now, now.since().toString().substring(11, 16)));
        }
        summary.problems().forEach(this::notice);
        body.append(ChangesSection.of(summary, runs));
        failures();
        summary.remarks().forEach(this::notice);

        inconclusive();
        earlierFindings();
        if (!summary.advice().isEmpty() && now == null) {
            notice(summary.advice());
        }
        if (summary.provenFaults().values().stream()
                .anyMatch(faults -> !faults.byFamily().isEmpty())) {
            body.append(ProvenFaultTotalsSection.of(summary.provenFaults()));
        }
        matrix(options.cells());
        if (!options.subject().unserved().isEmpty()) {
            notice(options.subject().unservedWords());
        }
        body.append(MessageAnalysisSection.of(summary.messageLines()));

        body.append(CoverageSection.of(summary, nights));
        cards();
        if (nights.size() > 1) {
            body.append("<section id=\"trends\"><h2>Compared with earlier nightly runs</h2>");
            body.append("<div id=\"plots\"></div></section>");
        }
        everything();
        return HtmlPageFrame.of(
                "Nightly run " + summary.night(),
                "<a href=\"../index.html\" data-parent=\"nightly\">← All nightly runs</a><a"
                        + " href=\"#matrix\">Matrix</a><a href=\"#all\">All tests</a>",
                body.toString(),
                Map.of("trends", trends(nights)));
    }

    private String heading() {
        int count = summary.newFailures();
        if (count + summary.knownFailures() == 0) {
            return !summary.accepted().isEmpty()
                    ? "Only accepted findings"
                    : summary.finished() ? "No failure found" : "No failure found so far";
        }
        return "%d new failure%s, %d known"
                .formatted(count, count == 1 ? "" : "s", summary.knownFailures());
    }

    private void notice(String text) {
        body.append("<div class=\"notice\">").append(Html.text(text)).append("</div>");
    }

    private static String list(List<NightSummary> nights) {
        StringBuilder body =
                new StringBuilder("<div class=\"head\"><div><h1>Nightly runs</h1></div></div>");
        body.append("<section><h2>Newest first</h2><div class=\"scroll\"><table class=\"stack\">");
        body.append(
                "<thead><tr><th>nightly"
                        + " run</th><th>verdict</th><th>result</th></tr></thead><tbody>");
        for (NightSummary night : nights.reversed()) {
            body.append("<tr><td><a href=\"").append(Html.text(night.night()));
            body.append("/index.html\">").append(Html.text(night.night())).append("</a></td><td>");
            body.append(Html.verdict(night.verdict(), true)).append("</td><td>");
            body.append(Html.text(night.line())).append("</td></tr>");
        }
        body.append("</tbody></table></div></section><section id=\"trends\"><h2>Trends</h2>");
        body.append("<div id=\"plots\"></div></section>");
        return HtmlPageFrame.of(
                "Nightly runs", "", body.toString(), Map.of("trends", trends(nights)));
    }

    private void failures() {
        Map<FailureKey, List<NightRun>> failures = FailureKey.byFailure(runs);
        if (failures.isEmpty()) {
            return;
        }
        body.append("<section id=\"failures\"><h2>Failures</h2>");
        findings(failures, false);
        if (summary.knownFailures() > 0) {
            body.append("<details><summary>").append(summary.knownFailures());
            body.append(" known from earlier nightly runs</summary>");
            findings(failures, true);
            body.append("</details>");
        }
        body.append("</section>");
    }

    private void findings(Map<FailureKey, List<NightRun>> failures, boolean known) {
        failures.forEach((failure, same) -> {
            if (same.getFirst().known() == known) {
                finding(same.getFirst().state() + ": " + failure.title(), same);
            }
        });
    }

    /** Adds the tests that neither passed nor failed, by combination. */
    private void inconclusive() {
        Map<String, List<NightRun>> byCell =
                runs.stream()
                        .filter(NightRun::isInconclusive)
                        .collect(
                                Collectors.groupingBy(
                                        NightRun::cell, LinkedHashMap::new, Collectors.toList()));
        if (byCell.isEmpty()) {
            return;
        }
        List<String> undecided = evidence.undecided();
        body.append("<section id=\"undecided\"><h2>Inconclusive tests</h2><details><summary>In ");
        body.append(byCell.size())
                .append(" of ")
                .append(summary.tested())
                .append(" tested combinations</summary>");
        byCell.forEach((cell, same) ->
                finding(
                        (undecided.contains(cell) ? "Undecided: " : "Decided by other tests: ")
                                + same.getFirst().label(),
                        same));
        body.append("</details></section>");
    }

    private void earlierFindings() {
        if (summary.earlierFindings().isEmpty()) {
            return;
        }
        body.append("<section id=\"earlier\"><h2>Not seen in this nightly run</h2><ul>");
        for (FailureSighting.Span span : summary.earlierFindings()) {
            body.append("<li><b>")
                    .append(Html.text(span.finding()))
                    .append("</b>. ")
                    .append(Html.text(span.words()))
                    .append("</li>");
        }
        body.append(
                "</ul><p class=\"legend\">That proves no fix. A replay of the finding checks"
                        + " one.</p></section>");
    }

    private void paragraph(String text) {
        body.append("<p>").append(Html.text(text)).append("</p>");
    }

    /**
     * Adds a group of tests that did not pass for the same reason. Shows the reason only for the
     * first test.
     */
    private void finding(String title, List<NightRun> same) {
        NightRun first = same.getFirst();
        body.append("<div class=\"finding\"><h3>").append(Html.verdict(first.verdict(), true));
        body.append(' ').append(Html.text(title)).append("</h3>");
        paragraph(first.why());
        first.details().forEach(this::paragraph);
        FailureKey failure = first.failure();
        paragraph(
                frequency(same)
                        + (failure == null
                                ? ""
                                : " "
                                        + FailureSighting.span(summary.night(), failure, same)
                                                .words()));
        for (NightRun run : same) {
            String href = page(run);
            String name = Html.text("seed " + run.seed() + ": " + run.label());
            if (!href.isEmpty()) {
                body.append("<p><a href=\"")
                        .append(href)
                        .append("\">Report of ")
                        .append(name)
                        .append("</a></p>");
            } else if (run.equals(first)) {
                body.append("<p>The test of ").append(name).append("</p>");
            }
        }
        Path named =
                first.run().isEmpty() ? NightFolder.at(night).log(first) : Path.of(first.run());
        body.append(Html.command(first.explain(), named, pageFolder))
                .append(Html.command(first.repeat(), named, pageFolder));
        if (first.isViolation() && !first.run().isEmpty()) {
            paragraph("If this bug stays open for now, accept it:");
            body.append(
                    Html.command(
                            ShellWords.lab(
                                    "findings accept "
                                            + ShortPath.argument(named)
                                            + " --reason open"),
                            named,
                            pageFolder));
        }
        body.append("</div>");
    }

    private String frequency(List<NightRun> same) {
        long count = same.stream().mapToLong(run -> Math.max(1, run.count())).sum();
        long keptCount = same.stream().filter(run -> !run.run().isEmpty()).count();
        return String.format(
                Locale.ROOT,
                "In %d of %d tests%s.%s",
                testCount(same),
                testCount(runs),
                count > same.size() ? String.format(Locale.ROOT, ", with %,d seeds", count) : "",
                keptCount > 0 && keptCount < count ? " Runs kept: " + keptCount + "." : "");
    }

    /** A test has one record for each finding of its search. */
    private static long testCount(List<NightRun> records) {
        return records.stream()
                .filter(run -> !run.isCanary())
                .map(run -> List.of(run.cell(), run.round(), run.repetition()))
                .distinct()
                .count();
    }

    /**
     * Adds one small table for each kind and size of cluster. The rows are workloads, and the
     * columns are faults.
     */
    private void matrix(List<Cell> cells) {
        Map<String, List<Cell>> tables = new LinkedHashMap<>();
        Set<String> workloads = new LinkedHashSet<>();
        Set<String> faults = new LinkedHashSet<>();
        for (Cell cell : cells) {
            workloads.add(cell.workload());
            faults.add(cell.faults());
        }
        cells.stream()
                .sorted(
                        Comparator.comparing(Cell::cluster)
                                .reversed()
                                .thenComparingInt(Cell::nodes))
                .forEach(cell ->
                        tables.computeIfAbsent(cell.clusterWords(), table -> new ArrayList<>())
                                .add(cell));
        body.append("<section id=\"matrix\"><h2>Combinations</h2><div class=\"matrices\">");
        tables.forEach((title, inTable) -> {
            body.append("<table class=\"matrix\"><caption>").append(Html.text(title));
            body.append("</caption><thead><tr><td></td>");
            faults.forEach(f -> body.append("<th><span>").append(Html.text(f)).append("</span>"));
            body.append("</tr></thead><tbody>");
            for (String workload : workloads) {
                body.append("<tr><th>").append(Html.text(workload).replace(",", ",<wbr>"));
                body.append("</th>");
                for (String fault : faults) {
                    body.append("<td>");
                    inTable.stream()
                            .filter(cell -> cell.workload().equals(workload))
                            .filter(cell -> cell.faults().equals(fault))
                            .forEach(this::cell);
                    body.append("</td>");
                }
                body.append("</tr>");
            }
            body.append("</tbody></table>");
        });
        body.append("</div><p class=\"legend\">✓ valid &nbsp; ✗ violation &nbsp; ! could not");
        body.append(" run &nbsp; ? undecided &nbsp; · not tested</p></section>");
    }

    /** Adds the verdict of a combination, with a link to its report. */
    private void cell(Cell cell) {
        List<NightRun> tests = runs.stream().filter(run -> run.cell().equals(cell.id())).toList();
        if (tests.isEmpty()) {
            body.append("<span class=\"cell\" title=\"not tested\">·</span>");
            return;
        }
        Outcome verdict = evidence.verdict(cell.id());
        NightRun shown =
                tests.stream()
                        .filter(test -> test.outcome() == verdict)
                        .findFirst()
                        .orElse(tests.getFirst());
        String sign =
                switch (verdict) {
                    case VALID -> "✓";
                    case VIOLATION -> "✗";
                    case ERROR -> "!";
                    case UNKNOWN, INSUFFICIENT_EVIDENCE -> "?";
                };
        long valid = tests.stream().filter(NightRun::passed).count();
        String href = page(shown);
        body.append(href.isEmpty() ? "<span" : "<a href=\"" + href + "\"");
        body.append(" class=\"cell ").append(verdict.label()).append("\" title=\"");
        body.append(Html.text(cell.words())).append(": ").append(valid).append(" of ");
        body.append(tests.size()).append(" valid\">").append(sign);
        body.append(href.isEmpty() ? "</span>" : "</a>");
    }

    /** Returns the link from the night's page to a test's page, or "" if there is none. */
    private String page(NightRun run) {
        Path folder = Path.of(run.run()).toAbsolutePath().normalize();
        return !run.run().isEmpty()
                        && folder.startsWith(night)
                        && Files.exists(folder.resolve("report.html"))
                ? Html.text(pageFolder.relativize(folder) + "/report.html")
                : "";
    }

    private void cards() {
        body.append("<div class=\"cards\">");
        card(Long.toString(testCount(runs)), "tests");
        card(String.format(Locale.ROOT, "%,d", summary.operations()), "operations");
        card(Durations.rounded(summary.wallSeconds()), "spent on tests");
        if (!summary.canary().equals("none")) {
            card(summary.canary(), "canaries: mutants (deliberate bugs) that must be found");
        }
        if (summary.scoreOf() > 0) {
            card(summary.score() + " of " + summary.scoreOf(), "mutants caught in the simulator");
        }
        card(
                String.format(Locale.ROOT, "%.1f %%", 100 * summary.flakeRate()),
                "flaky: tests whose verdict differs from the usual one of their combination");
        body.append("</div>");
    }

    private void card(String number, String words) {
        body.append("<div class=\"card\"><b>").append(Html.text(number)).append("</b><span>");
        body.append(Html.text(words)).append("</span></div>");
    }

    private void everything() {
        body.append("<section id=\"all\"><h2>All tests</h2><div class=\"scroll\">");
        body.append("<table class=\"stack\"><thead><tr><th>test</th><th>verdict</th>");
        body.append("<th class=\"num\">seed</th><th class=\"num\">operations</th>");
        body.append(
                "<th class=\"num\">ok per second</th><th class=\"num\">longest outage</th></tr>");
        body.append("</thead><tbody>");
        for (NightRun run : runs) {
            String href = page(run);
            String name =
                    Html.text(run.label() + (run.isCanary() ? ", mutant " + run.plantedBug() : ""));
            body.append("<tr><td>");
            body.append(href.isEmpty() ? name : "<a href=\"" + href + "\">" + name + "</a>");
            body.append(run.repetition() > 0 ? ", repeated" : "");
            if (run.searchedTime() != null) {
                body.append("<div class=\"small muted\">Search: ")
                        .append(
                                Html.text(
                                        run.searchedTime()
                                                .words(ClusterKind.ofLabel(run.cluster()))))
                        .append("</div>");
            }
            body.append("</td><td>").append(verdict(run));
            body.append(
                    String.format(
                            Locale.ROOT,
                            "</td><td class=\"num\" data-l=\"seed\">%d</td>"
                                    + "<td class=\"num\" data-l=\"operations\">%,d</td>"
                                    + "<td class=\"num\" data-l=\"ok per second\">%.0f</td>"
                                    + "<td class=\"num\" data-l=\"longest outage\">%s</td></tr>",
                            run.seed(),
                            run.operations(),
                            run.throughput(),
                            run.longestUnavailableMillis() < 0
                                    ? "–"
                                    : String.format(
                                            Locale.ROOT,
                                            "%.1f s",
                                            run.longestUnavailableMillis() / 1e3)));
        }
        body.append("</tbody></table></div></section>");
    }

    /**
     * Returns a test's verdict as HTML. For a canary (a test with a planted bug), the verdict says
     * whether the bug was found.
     */
    private static String verdict(NightRun run) {
        if (run.accepted() != null) {
            return "<span class=\"verdict unknown s\">Accepted</span>";
        }
        if (!run.isCanary()) {
            return Html.verdict(run.verdict(), true);
        }
        return run.isViolation()
                ? "<span class=\"verdict valid s\">Found</span>"
                : "<span class=\"verdict error s\">Not found</span>";
    }

    /** Returns the charts that compare nights. */
    private static List<HtmlPageFrame.Chart> trends(List<NightSummary> nights) {
        List<Long> times = new ArrayList<>();
        Map<String, List<Double>> throughput = new LinkedHashMap<>();
        Map<String, List<Double>> unavailable = new LinkedHashMap<>();
        Map<String, List<Double>> detection = new LinkedHashMap<>();
        Set<String> clusters = new LinkedHashSet<>();
        nights.forEach(night -> clusters.addAll(night.throughput().keySet()));
        for (NightSummary night : nights) {
            times.add(HtmlPageFrame.utcSeconds(night.night()));
            for (String cluster : clusters) {
                throughput
                        .computeIfAbsent(cluster, c -> new ArrayList<>())
                        .add(night.throughput().getOrDefault(cluster, Double.NaN));
                double millis = night.unavailableMillis().getOrDefault(cluster, Double.NaN);
                unavailable.computeIfAbsent(cluster, c -> new ArrayList<>()).add(millis / 1e3);
            }
            detection
                    .computeIfAbsent("caught", c -> new ArrayList<>())
                    .add(
                            night.scoreOf() == 0
                                    ? Double.NaN
                                    : 100.0 * night.score() / night.scoreOf());
            detection.computeIfAbsent("flaky", c -> new ArrayList<>()).add(100 * night.flakeRate());
        }
        return List.of(
                new HtmlPageFrame.Chart("Successes per second, median", times, throughput),
                new HtmlPageFrame.Chart(
                        "Longest time without a success (median, in s)", times, unavailable),
                new HtmlPageFrame.Chart(
                        "Mutants caught (%) and flaky tests (%)", times, detection));
    }
}
