package raft.harness.explain.report;

import com.google.common.base.Strings;

import org.jspecify.annotations.Nullable;

import raft.checker.history.EtcdTxn;
import raft.checker.history.FailedWrites;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryIndex;
import raft.checker.history.RunTime;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.harness.explain.why.DetectedFailure;
import raft.harness.explain.why.Diagnosis;
import raft.harness.explain.why.FaultSpan;
import raft.harness.explain.why.SentMessage;
import raft.harness.judge.Overheard;
import raft.harness.support.files.FileTools;
import raft.harness.support.files.ShellWords;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Writes the HTML page of one run: a single file that works offline.
 *
 * <p>The page is built from the run's files. It lists missing or damaged files at the top.
 */
public final class ReportPage {
    /** Name of the page's file in a run's folder. */
    public static final String FILE = "report.html";

    /** Parts of the page's script. They share one scope, so their order matters. */
    private static final List<String> SCRIPTS =
            List.of(
                    "data",
                    "view",
                    "timeline",
                    "operations",
                    "nodes",
                    "replay",
                    "details",
                    "lists",
                    "spelling",
                    "filter-syntax",
                    "filter",
                    "matches",
                    "order",
                    "search",
                    "address",
                    "input",
                    "figure",
                    "charts",
                    "start");

    private static final int MESSAGES_MAX = 30_000;

    private final SavedRun run;
    private final HistoryIndex history;
    private final Set<String> problems = new LinkedHashSet<>();
    private final @Nullable Counterexample why;
    private final Statistics statistics;
    private final List<FaultSpan> faults;
    private final @Nullable DiagnosedRun diagnosedRun;
    private final List<DetectedFailure> failures;
    private final List<RecordedNodeActivity> nodes;

    private ReportPage(SavedRun run, HistoryIndex history) {
        this.run = run;
        this.history = history;
        problems.addAll(run.problems());
        problems.addAll(history.warnings());
        this.diagnosedRun =
                DiagnosedRun.of(run, history, history.header(), Counterexample.of(run, history));
        this.why = diagnosedRun == null ? null : diagnosedRun.example();
        this.statistics = Statistics.of(history);
        this.faults = FaultSpan.of(history);
        this.failures = diagnosedRun == null ? List.of() : diagnosedRun.failures();
        this.nodes = RecordedNodeActivity.read(run.folder(), failureMicros(), problems::add);
    }

    /**
     * Writes a run's page into its folder and atomically replaces an older one.
     *
     * @return the page's file
     * @throws IOException if it cannot be written; an older page is then left as it was
     */
    public static Path write(Path runFolder) throws IOException {
        Path target = runFolder.resolve(FILE);
        write(runFolder, target, 0, Long.MAX_VALUE);
        return target;
    }

    /**
     * Writes a page for a time range of a run.
     *
     * @param fromNanos since the start of the run, inclusive
     * @param toNanos since the start of the run, exclusive
     */
    public static void write(Path runFolder, Path target, long fromNanos, long toNanos)
            throws IOException {
        FileTools.replace(target, html(runFolder, fromNanos, toNanos, ""));
    }

    /**
     * Returns the page as HTML.
     *
     * @param home address of the list of all runs, or "" if the page should not link to one
     */
    public static String html(Path runFolder, long fromNanos, long toNanos, String home)
            throws IOException {
        SavedRun run = new SavedRun(runFolder);
        List<String> lost = new ArrayList<>();
        try (HistoryIndex history = openOrEmpty(run.history(), lost)) {
            ReportPage page = new ReportPage(run, history);
            page.problems.addAll(lost);
            return page.render(fromNanos, toNanos, home);
        }
    }

    /**
     * Opens the history, or an empty one if it cannot be read: the page still shows the verdict,
     * the logs and the parameters.
     */
    private static HistoryIndex openOrEmpty(Path file, List<String> lost) {
        try {
            return HistoryIndex.open(file);
        } catch (NoSuchFileException e) {
            // SavedRun has already reported this.
        } catch (IOException e) {
            lost.add("the history cannot be read: " + e.getMessage());
        }
        return HistoryIndex.of(
                new History(
                        new HistoryHeader(HistoryHeader.SCHEMA, "", "", "", List.of(), 0),
                        List.of()),
                List.of());
    }

    private long failureMicros() {
        return failures.isEmpty() ? Long.MAX_VALUE : failures.getFirst().toNanos() / 1000;
    }

    private String render(long fromNanos, long toNanos, String home) throws IOException {
        long from = fromNanos;
        long to = toNanos;
        PageData data = new PageData(history, from, to);
        int count = data.operationCount();
        if (count > PageData.OPERATIONS_MAX) {
            long[] window = smallerWindow(from);
            from = window[0];
            to = window[1];
            data = new PageData(history, from, to);
            problems.add(
                    String.format(
                            Locale.ROOT,
                            "the timeline and charts show %,d of %,d operations, from %.1f s to"
                                    + " %.1f s; './raft history open RUN --since … --until …'"
                                    + " shows another part",
                            data.operationCount(),
                            count,
                            from / 1e9,
                            to / 1e9));
        }
        NearFailure<SentMessage> messages =
                NodeMessages.read(
                        run.folder(),
                        nodes.stream().map(RecordedNodeActivity::id).toList(),
                        history,
                        new NearFailure<>(failureMicros(), MESSAGES_MAX),
                        problems::add);
        String packed = data.packed(faults, nodes, messages, why, failures, run.clients(history));
        return Html.fill(
                Html.resource("report.html"),
                Map.ofEntries(
                        Map.entry("TITLE", Html.text(plainVerdict() + " · " + name())),
                        Map.entry("UPLOT_CSS", Html.resource("uplot/uPlot.min.css")),
                        Map.entry("CSS", Html.resource("report.css")),
                        Map.entry(
                                "HOME",
                                home.isEmpty()
                                        ? ""
                                        : "<a href=\"" + Html.text(home) + "\">← All runs</a>"),
                        Map.entry("HEAD", head()),
                        Map.entry("PROBLEMS", problems()),
                        Map.entry("WHY", why()),
                        Map.entry("EVIDENCE", evidence()),
                        Map.entry("REPEAT", repeat()),
                        Map.entry(
                                "FOOTER",
                                "Raft lab. Charts: uPlot "
                                        + "1.6.32, © Leon Sorokin, MIT licence. This page is one"
                                        + " file and loads nothing from the network."),
                        Map.entry("DATA", packed),
                        Map.entry("UPLOT_JS", Html.resource("uplot/uPlot.iife.min.js")),
                        Map.entry("JS", script() + Html.resource("moved.js"))));
    }

    private static String script() {
        return SCRIPTS.stream()
                .map(name -> Html.resource("script/" + name + ".js"))
                .collect(Collectors.joining("\n"));
    }

    /**
     * Returns a time range with as many operations as a page can hold, near the failure if there is
     * one.
     */
    private long[] smallerWindow(long fromNanos) {
        long middle = failures.isEmpty() ? -1 : failures.getFirst().fromNanos();
        int begin =
                middle < 0
                        ? history.firstAt(fromNanos)
                        : Math.max(0, history.firstAt(middle) - PageData.OPERATIONS_MAX);
        int end = begin;
        for (int count = 0; end < history.size() && count < PageData.OPERATIONS_MAX; end++) {
            count += history.isOperation(end) ? 1 : 0;
        }
        return new long[] {
            history.timeNanos(begin),
            end >= history.size() ? Long.MAX_VALUE : history.timeNanos(end),
        };
    }

    private String name() {
        Path folder = run.folder().toAbsolutePath().normalize();
        Path parent = folder.getParent();
        return (parent == null ? "" : parent.getFileName() + "/") + folder.getFileName();
    }

    private String verdictLabel() {
        return run.isFinished() ? run.results().verdict() : RunSummary.UNFINISHED;
    }

    private String plainVerdict() {
        return Html.verdictName(verdictLabel()).toUpperCase(Locale.ROOT);
    }

    // ---- Parts of the page ----

    private String head() {
        RunParameters test = run.parameters();
        StringBuilder out = new StringBuilder();
        out.append("<h1>").append(Html.text(name())).append("</h1><ul class=\"facts\">");
        fact(out, "", SavedRun.started(run.folder()) + " UTC");
        fact(out, "workload", test.workload());
        fact(
                out,
                "cluster",
                switch (test.kind()) {
                    case IMPORT, UNKNOWN -> test.cluster();
                    default -> test.kind().nodeWords();
                });
        fact(out, "nodes", test.nodes() == 0 ? "" : Integer.toString(test.nodes()));
        fact(out, "operations", String.format(Locale.ROOT, "%,d", statistics.operations()));
        fact(
                out,
                "time",
                history.hasTimes()
                        ? String.format(Locale.ROOT, "%.1f s", statistics.seconds())
                        : "not recorded");
        fact(out, "seed", run.hasSeed() ? Long.toString(test.seed()) : "");
        fact(out, "mutant", Strings.nullToEmpty(test.plantedBug()));
        RunParameters.Source source = run.parameters().source();
        fact(out, "commit", source == null ? "" : source.commit());
        fact(out, "image", Strings.nullToEmpty(test.image()));
        fact(out, "system", Objects.requireNonNullElse(run.results().system(), ""));
        return out.append("</ul></div><div style=\"flex:0 0 auto\">")
                .append(Html.verdict(verdictLabel(), false))
                .toString();
    }

    private static void fact(StringBuilder out, String name, String value) {
        if (!value.isBlank()) {
            out.append("<li>")
                    .append(name.isEmpty() ? "" : Html.text(name) + " ")
                    .append("<b>")
                    .append(Html.text(value))
                    .append("</b></li>");
        }
    }

    private static String text(JsonNode object, String name) {
        JsonNode value = object.path(name);
        return value.isMissingNode() || value.isNull()
                ? ""
                : value.isString() ? value.asString() : value.toString();
    }

    private String problems() {
        if (problems.isEmpty()) {
            return "";
        }
        StringBuilder out =
                new StringBuilder(
                        "<div class=\"notice\" role=\"note\"><b>Not everything could be shown"
                                + "</b><ul>");
        problems.forEach(line -> out.append("<li>").append(Html.text(line)).append("</li>"));
        return out.append("</ul></div>").toString();
    }

    private String why() {
        StringBuilder out = new StringBuilder();
        if (run.parameters().plantedBug() != null) {
            out.append("<p class=\"muted\">")
                    .append(Html.text(run.parameters().plantedWords()))
                    .append("</p>");
        }
        out.append("<h2>").append(Html.text(headline())).append("</h2>");
        if (diagnosedRun != null) {
            failure(out, diagnosedRun);
        }
        List<String> more =
                new ArrayList<>(diagnosedRun == null ? List.of() : diagnosedRun.otherFindings());
        if (diagnosedRun == null && !verdictLabel().equals("valid")) {
            more.addAll(run.results().whyNotValid());
        } else {
            more.addAll(run.results().otherReasons());
        }
        more.addAll(run.results().stuckNodes());
        more.addAll(run.results().selfTest());
        run.results().warnings().forEach(warning -> more.add("Warning: " + warning));
        more.addAll(RunGaps.of(run.results(), run.parameters(), true));
        if (diagnosedRun != null && !more.isEmpty()) {
            out.append("<h3 class=\"part\">Other findings</h3>");
        }
        list(out, more);
        Overheard.Reading messages = run.results().messages();
        if (messages != null && run.results().operations() > 0) {
            out.append(MessageAnalysisSection.of(messages.lines()));
        }
        out.append(MessageAnalysisSection.ofGoals(run.results().situations()));
        return out.toString();
    }

    private static void list(StringBuilder out, List<String> lines) {
        if (!lines.isEmpty()) {
            out.append("<ul class=\"points\">");
            lines.forEach(line -> out.append("<li>").append(Html.text(line)).append("</li>"));
            out.append("</ul>");
        }
    }

    private void failure(StringBuilder out, DiagnosedRun diagnosedRun) {
        Diagnosis diagnosis = diagnosedRun.diagnosis();
        out.append(DiagnosisSection.answer(diagnosis));
        if (why != null && !why.events().isEmpty()) {
            out.append(CyclePicture.of(why));
            counterexample(out, why);
        }
        if (!diagnosedRun.proof().isEmpty()) {
            out.append("<p>").append(Html.text(diagnosedRun.proof())).append("</p>");
        }
        out.append("<p class=\"noprint\"><button type=\"button\" data-failing>");
        out.append("Show it in the timeline</button></p>");
        out.append(DiagnosisSection.surroundings(diagnosis));
    }

    private String headline() {
        Results results = run.results();
        if (why != null && run.parameters().isImported()) {
            // Its store may never have made this promise, or its client may be wrong.
            return "The history is not " + results.promise();
        }

        return switch (verdictLabel()) {
            case "valid" ->
                    String.format(
                            Locale.ROOT,
                            "All %,d operations are %s%s%s",
                            Math.max(0, results.operations()),
                            results.promise(),
                            TerminalSummary.scope(results.untested()),
                            (results.untestedFaults().isEmpty()
                                            ? ""
                                            : ". "
                                                    + TerminalSummary.neverTested(
                                                            results.untestedFaults()))
                                    + (results.waived().isEmpty()
                                            ? ""
                                            : ". " + TerminalSummary.waived(results.waived())));
            case "violation" ->
                    failures.isEmpty()
                            ? "The system under test is wrong"
                            : failures.getFirst().headline(results.promise());
            case "unknown" -> "The check ended without a verdict";
            case "insufficient-evidence" -> "Nothing wrong was found, but too little was tested";
            case "error" -> "The lab or its environment failed; no verdict on the system";
            default -> "This run has no results: it is still running, or was interrupted";
        };
    }

    private void counterexample(StringBuilder out, Counterexample example) {
        out.append(
                "<h3 class=\"part\">The operations that matter"
                        + "</h3><div class=\"figure\" id=\"figure\" tabindex=\"0\""
                        + " role=\"group\" aria-label=\"The contradiction\"></div>");
        out.append(
                "<details><summary>Events of these operations</summary><div"
                        + " class=\"scroll\"><table>");
        out.append("<thead><tr><th class=\"num\">event</th><th class=\"num\">time</th>");
        out.append("<th class=\"num\">process</th><th>type</th><th>operation</th>");
        out.append("<th>value</th><th>node</th></tr></thead><tbody>");
        for (HistoryEvent event : example.events()) {
            out.append("<tr><td class=\"num\"><button class=\"link\" type=\"button\"");
            out.append(" data-goto=\"").append(event.index()).append("\">");
            out.append(event.index()).append("</button></td><td class=\"num\">");
            out.append(history.hasTimes() ? RunTime.millis(event.timeNanos()) : "–");
            out.append("</td><td class=\"num\">");
            out.append(event.client() == null ? event.process() : Html.text(event.who()));
            cell(out, event.type().name().toLowerCase(Locale.ROOT) + FailedWrites.error(event));
            cell(
                    out,
                    event.f()
                            + (event.key() instanceof Value.Nil
                                    ? ""
                                    : " " + Value.plain(event.key())));
            cell(
                    out,
                    event.value() instanceof Value.Nil
                            ? event.type() == HistoryEvent.Type.INVOKE ? "" : "nil"
                            : List.of(TxnStep.FUNCTION, EtcdTxn.FUNCTION).contains(event.f())
                                    ? event.shownValue()
                                    : event.value().toString());
            cell(out, event.node() == null ? "" : event.node());
            out.append("</td></tr>");
        }
        out.append("</tbody></table></div></details>");
        rawAnswers(out, example.answers());
    }

    private static void rawAnswers(StringBuilder out, List<RawStoreAnswers.Answer> answers) {
        if (answers.isEmpty()) {
            return;
        }
        out.append("<details open><summary>What the store answered</summary>");
        out.append("<div class=\"scroll\"><table><thead><tr><th class=\"num\">event</th>");
        out.append("<th>operation</th><th>answer</th></tr></thead><tbody>");
        for (RawStoreAnswers.Answer answer : answers) {
            out.append("<tr><td class=\"num\">").append(answer.index());
            cell(out, answer.operation());
            cell(out, RawStoreAnswers.shown(answer.text()));
            out.append("</td></tr>");
        }
        out.append("</tbody></table></div></details>");
    }

    private static void cell(StringBuilder out, String text) {
        out.append("</td><td>").append(Html.text(text));
    }

    private String evidence() {
        StringBuilder out = new StringBuilder("<h2>Evidence</h2>");
        gates(out);
        out.append("<div class=\"two\"><div>");
        counts(out);
        out.append("</div><div>");
        if (history.hasTimes()) {
            latencies(out);
        }
        out.append("</div></div>");
        out.append(FaultSection.of(faults, history));
        out.append("<div class=\"two\"><div>");
        if (history.hasTimes()) {
            gaps(out);
        }
        out.append("</div><div>");
        errors(out);
        out.append("</div></div>");
        return out.toString();
    }

    private void gates(StringBuilder out) {
        List<Results.GateResult> gates = run.results().gates();
        if (gates.isEmpty()) {
            return;
        }
        long failed = 0;
        StringBuilder rows = new StringBuilder();
        for (Results.GateResult gate : gates) {
            boolean passed = gate.passed();
            failed += passed ? 0 : 1;
            rows.append("<tr><td>")
                    .append(
                            passed
                                    ? "<span class=\"yes\">✓ yes</span>"
                                    : "<span class=\"no\">✗ no</span>");
            cell(rows, gate.name().replace('-', ' '));
            cell(rows, gate.words());
            rows.append("</td></tr>");
        }
        out.append("<details").append(failed > 0 ? " open" : "").append("><summary>");
        out.append(gates.size() - failed).append(" of ").append(gates.size());
        out.append(" conditions for enough evidence are met</summary>");
        out.append("<div class=\"scroll\"><table><tbody>").append(rows);
        out.append("</tbody></table></div></details><br>");
    }

    private void counts(StringBuilder out) {
        out.append("<h3>Operations</h3><div class=\"scroll\"><table><thead><tr><th>operation</th>");
        for (String name : List.of("started", "ok", "failed", "unknown")) {
            out.append("<th class=\"num\">").append(name).append("</th>");
        }
        out.append("</tr></thead><tbody>");
        statistics
                .functions()
                .forEach((f, c) -> {
                    out.append("<tr><td>").append(Html.text(f)).append("</td>");
                    number(out, c.invoked());
                    number(out, c.ok());
                    number(out, c.failed());
                    number(out, c.unknown() + c.open());
                    out.append("</tr>");
                });
        out.append("</tbody></table></div><p class=\"small muted\">");
        out.append(
                String.format(
                        Locale.ROOT,
                        "%d processes on %d keys; %.0f %% of operations overlapped another.</p>",
                        statistics.processCount(),
                        statistics.keyCount(),
                        100 * statistics.overlappedShare()));
    }

    private static void number(StringBuilder out, long value) {
        out.append("<td class=\"num\">")
                .append(String.format(Locale.ROOT, "%,d", value))
                .append("</td>");
    }

    private void latencies(StringBuilder out) {
        out.append(
                "<h3>Latency, ms</h3><div class=\"scroll\"><table><thead><tr><th>operation</th>");
        for (String name : List.of("p50", "p90", "p99", "max")) {
            out.append("<th class=\"num\">").append(name).append("</th>");
        }
        out.append("</tr></thead><tbody>");
        for (Statistics.Latency l : statistics.latencies()) {
            out.append("<tr><td>").append(Html.text(l.f() + " " + l.outcome())).append("</td>");
            for (double value : new double[] {l.p50(), l.p90(), l.p99(), l.max()}) {
                out.append("<td class=\"num\">")
                        .append(String.format(Locale.ROOT, value >= 100 ? "%.0f" : "%.2f", value))
                        .append("</td>");
            }
            out.append("</tr>");
        }
        out.append("</tbody></table></div>");
    }

    private void gaps(StringBuilder out) {
        out.append("<h3 style=\"margin-top:18px\">Longest outages</h3>");
        if (statistics.gaps().isEmpty()) {
            out.append("<p class=\"muted\">No outage lasted 100 ms or more.</p>");
            return;
        }
        out.append("<div class=\"scroll\"><table><tbody>");
        for (Statistics.Gap gap :
                statistics.gaps().subList(0, Math.min(5, statistics.gaps().size()))) {
            out.append("<tr><td class=\"num\"><b>");
            out.append(String.format(Locale.ROOT, "%.2f s", gap.millis() / 1e3));
            out.append("</b></td><td>from ");
            out.append(RunTime.millis(gap.fromMillis() * 1_000_000));
            out.append(" to ").append(RunTime.millis(gap.toMillis() * 1_000_000));
            out.append("</td></tr>");
        }
        out.append("</tbody></table></div>");
        Results.Availability availability = run.results().availability();
        long recovery = availability.recoveryMillis();
        if (recovery >= 0) {
            out.append("<p class=\"small muted\">The first success came ");
            out.append(String.format(Locale.ROOT, "%.2f s", recovery / 1e3));
            out.append(" after the last fault was healed.</p>");
        }
        outage(out, "writes", availability.writes(), recovery >= 0);
        outage(out, "reads", availability.reads(), recovery >= 0);
    }

    private static void outage(
            StringBuilder out, String kind, Results.@Nullable Outage outage, boolean hasRecovered) {
        if (outage != null) {
            out.append("<p class=\"small muted\">");
            out.append(
                    TerminalSummary.outage(
                            kind,
                            outage.longestUnavailableMillis(),
                            outage.recoveryMillis(),
                            hasRecovered));
            out.append("</p>");
        }
    }

    private void errors(StringBuilder out) {
        out.append("<h3 style=\"margin-top:18px\">Errors</h3>");
        if (statistics.errors().isEmpty()) {
            out.append("<p class=\"muted\">None.</p>");
            return;
        }
        out.append("<div class=\"scroll\"><table><tbody>");
        statistics.errors().entrySet().stream()
                .limit(10)
                .forEach(error -> {
                    out.append("<tr>");
                    number(out, error.getValue());
                    out.append("<td>").append(Html.text(error.getKey())).append("</td></tr>");
                });
        out.append("</tbody></table></div>");
        if (statistics.errors().size() > 10) {
            out.append("<p class=\"small muted\">and ").append(statistics.errors().size() - 10);
            out.append(" more kinds; <code>./raft history show --stats</code> counts them.</p>");
        }
    }

    private String repeat() {
        StringBuilder out = new StringBuilder("<h2>Repeat it</h2>");
        String command = RepeatCommand.of(run);
        if (command.isEmpty()) {
            out.append("<p class=\"muted\">The run's command was not recorded.</p>");
        } else {
            out.append(Html.command(command, run.folder(), run.folder()));
        }
        out.append("<details><summary>All parameters</summary><dl class=\"kv\">");
        for (Map.Entry<String, JsonNode> entry : run.test().properties()) {
            out.append("<dt>").append(Html.text(entry.getKey())).append("</dt><dd>");
            out.append(Html.text(text(run.test(), entry.getKey()))).append("</dd>");
        }
        out.append("</dl></details>");
        boolean violated = verdictLabel().equals("violation");
        out.append("<h3 class=\"part\">");
        out.append(violated ? "Explain it in a terminal" : "Look closer in a terminal");
        out.append("</h3>");
        out.append(
                Html.command(
                        violated
                                ? RepeatCommand.explaining(run.folder())
                                : ShellWords.lab("history show --stats ")
                                        + ShortPath.argument(run.folder()),
                        run.folder(),
                        run.folder()));

        return out.toString();
    }
}
