package raft.harness.search.nightly;

import raft.harness.explain.report.Html;
import raft.harness.judge.Outcome;
import raft.harness.search.kept.AcceptedFinding;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the results of a nightly run as JUnit XML for CI.
 *
 * <p>Each combination of workload, faults and cluster ({@link Cell}) is one test case. It has the
 * same name every night, so that CI can compare its results over time. The test case reports the
 * combination's verdict (see {@link NightVerdict}): a JUnit failure for a violation, or a JUnit
 * error for a harness error. A combination counts as skipped if it was not tested, its verdict is
 * unknown, or it has too little evidence.
 *
 * <p>A last test case stands for the whole night. It has an error until the night has ended as
 * valid or with a violation, so the file is green only if the exit status is 0.
 */
final class JUnitXml {
    private static final int RUNS_SHOWN_MAX = 10;

    private JUnitXml() {}

    static String of(NightSummary summary, NightOptions options, List<NightRun> runs) {
        List<String> cases = new ArrayList<>();
        NightVerdict evidence = new NightVerdict(runs);
        Stream.concat(
                        runs.stream().filter(NightRun::isCanary).map(NightRun::cell),
                        options.cells().stream().map(Cell::id))
                .distinct()
                .forEach(name -> cases.add(testCase(name, runs, evidence, summary.night())));
        summary.accepted().forEach(finding -> cases.add(accepted(finding)));
        cases.add(wholeNight(summary));

        return "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
                + String.format(
                        Locale.ROOT,
                        "<testsuite name=\"raft nightly\" tests=\"%d\" failures=\"%d\""
                                + " errors=\"%d\" skipped=\"%d\" time=\"%.3f\">%n",
                        cases.size(),
                        cases.stream().filter(one -> one.contains("<failure")).count(),
                        cases.stream().filter(one -> one.contains("<error")).count(),
                        cases.stream().filter(one -> one.contains("<skipped")).count(),
                        summary.wallSeconds())
                + String.join("", cases)
                + "</testsuite>\n";
    }

    private static String accepted(AcceptedFinding finding) {
        return "  <testcase classname=\"accepted\" name=\"%s\" time=\"0.000\"><skipped message=\"%s\"/></testcase>\n"
                .formatted(Html.text(finding.name()), Html.text(finding.line().replace('\n', ' ')));
    }

    private static String wholeNight(NightSummary summary) {
        Outcome verdict = Outcome.of(summary.verdict());
        boolean isDecided =
                verdict == Outcome.VIOLATION || (summary.finished() && verdict == Outcome.VALID);
        String error =
                "<error type=\"%s\" message=\"%s\"/>"
                        .formatted(
                                summary.finished() ? verdict.label() : "unfinished",
                                Html.text(summary.whyUndecided()));
        String gaps = String.join("\n", summary.gaps());
        return "  <testcase classname=\"nightly\" name=\"whole night\" time=\"0.000\">"
                + (isDecided ? "" : error)
                + (gaps.isEmpty() ? "" : "<system-out>" + Html.text(gaps) + "</system-out>")
                + "</testcase>\n";
    }

    private static String testCase(
            String name, List<NightRun> all, NightVerdict evidence, String night) {
        List<NightRun> runs = all.stream().filter(run -> run.cell().equals(name)).toList();
        String start =
                String.format(
                        Locale.ROOT,
                        "  <testcase classname=\"nightly\" name=\"%s\" time=\"%.3f\">",
                        Html.text(name),
                        runs.stream().mapToDouble(NightRun::wallSeconds).sum());
        if (runs.isEmpty()) {
            return start + "<skipped message=\"not tested in this nightly run\"/></testcase>\n";
        }
        NightRun worst = NightRun.worst(runs);
        boolean passed =
                worst.isCanary() ? worst.passed() : evidence.verdict(name) == Outcome.VALID;
        String listed =
                runs.stream()
                        .filter(run -> !run.passed())
                        .sorted(Comparator.comparing(NightRun::isInconclusive))
                        .limit(RUNS_SHOWN_MAX)
                        .map(run -> paragraph(run, night))
                        .collect(Collectors.joining("\n\n"));
        return start
                + "<properties><property name=\"seed\" value=\""
                + worst.seed()
                + "\"/></properties>"
                + (passed ? "" : problem(worst, listed))
                + (passed && worst.isInconclusive()
                        ? "<system-out>Inconclusive tests:\n" + Html.text(listed) + "</system-out>"
                        : "")
                + "</testcase>\n";
    }

    private static String paragraph(NightRun run, String night) {
        List<String> lines =
                new ArrayList<>(List.of(run.label() + ", seed " + run.seed(), run.why()));
        lines.addAll(run.details());
        FailureKey failure = run.failure();
        if (failure != null) {
            lines.add(FailureSighting.span(night, failure, List.of(run)).words());
        }
        lines.add("To repeat: " + run.repeat());
        lines.add("To explain: " + run.explain());
        return String.join("\n", lines);
    }

    private static String problem(NightRun worst, String body) {
        FailureKey failure = worst.failure();
        String element =
                worst.isCanary() || worst.isViolation()
                        ? "failure"
                        : failure != null ? "error" : "skipped";
        String type =
                worst.isCanary()
                        ? "canary"
                        : failure == null
                                ? worst.verdict()
                                : worst.state().toLowerCase(Locale.ROOT) + ": " + failure.title();

        return String.format(
                "<%s type=\"%s\" message=\"%s\">%s</%s>",
                element,
                Html.text(type),
                Html.text(worst.why().replace('\n', ' ')),
                Html.text(body),
                element);
    }
}
