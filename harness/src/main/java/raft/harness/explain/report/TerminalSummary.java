package raft.harness.explain.report;

import raft.harness.judge.FindingSignature;
import raft.harness.judge.Gate;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rules;
import raft.harness.support.text.Plural;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A run's results as text for a terminal of at least 80 columns. */
public final class TerminalSummary {

    private TerminalSummary() {}

    /**
     * Returns the lines to print. The verdict comes near the end, before the report's path and the
     * command to repeat the run.
     */
    public static List<String> lines(Results results) {
        return lines(results, List.of(), List.of(), UnaryOperator.identity());
    }

    /**
     * @param diagnosis the lines that explain a violation, in place of the judges' own words
     * @param gaps what a valid verdict does not cover
     * @param wrap fits the lines about the messages between nodes to the terminal
     */
    public static List<String> lines(
            Results results,
            List<String> diagnosis,
            List<String> gaps,
            UnaryOperator<List<String>> wrap) {
        List<String> lines = new ArrayList<>();
        if (results.operations() > 0) {
            addWhatHappened(results, lines);
        }
        if (results.verdict().equals(Outcome.INSUFFICIENT_EVIDENCE.label())) {
            results.gates().stream()
                    .filter(gate -> !gate.passed())
                    .forEach(gate -> lines.addAll(failedGate(gate, wrap)));
        }
        if (results.messages() != null && results.operations() > 0) {
            List<String> indented = results.messages().lines().stream().map("  "::concat).toList();
            lines.addAll(wrap.apply(indented));
        }
        results.warnings().forEach(warning -> lines.add("  WARNING: " + warning));
        if (List.of(Outcome.ERROR, Outcome.INSUFFICIENT_EVIDENCE)
                .contains(Outcome.of(results.verdict()))) {
            lines.addAll(
                    wrap.apply(
                            NodeStartupOutput.of(Path.of(results.run())).lines(results.reasons())));
        }
        if (!results.selfTest().isEmpty()) {
            lines.add("The last operations of the self-test:");
            lines.addAll(results.selfTest());
        }
        lines.addAll(wrap.apply(results.stuckNodes().stream().map("  "::concat).toList()));
        if (!lines.isEmpty()) {
            lines.add("");
        }
        if (diagnosis.isEmpty()) {
            lines.add(verdict(results) + neverTested(results));
            lines.addAll(wrap.apply(gaps.stream().map("  "::concat).toList()));
            Stream.concat(
                            Stream.ofNullable(results.explanation()),
                            results.reasons().stream().skip(namesReason(results) ? 1 : 0))
                    .forEach(reason -> lines.add("  " + reason));
            RawStoreAnswers.lines(RawStoreAnswers.kept(Path.of(results.run())))
                    .forEach(line -> lines.add("  " + line));
        } else {
            addDiagnosis(results, diagnosis, lines);
        }
        if (results.system() != null) {
            lines.add("Tested: " + results.system());
        }
        lines.add("Report: " + ShortPath.of(Path.of(results.run(), ReportPage.FILE)));
        if (results.operations() > 0 && !results.verdict().equals(Outcome.VALID.label())) {
            lines.add("To repeat: " + results.repeat());
        }
        return lines;
    }

    private static List<String> failedGate(
            Results.GateResult gate, UnaryOperator<List<String>> wrap) {
        List<String> line = List.of("  NOT ENOUGH: " + gate.words());
        return gate.name().equals(FindingSignature.GATE) ? wrap.apply(line) : line;
    }

    /** Returns the first line of the verdict. */
    public static String verdictLine(Results results) {
        return verdict(results).lines().findFirst().orElse("") + neverTested(results);
    }

    /** Returns whether the line with the verdict says what the diagnosis starts from. */
    public static boolean tells(Results results, DiagnosedRun diagnosedRun) {
        return namesReason(results)
                && results.reasons()
                        .getFirst()
                        .endsWith(diagnosedRun.failures().getFirst().finding());
    }

    private static void addDiagnosis(Results results, List<String> diagnosis, List<String> lines) {
        // The diagnosis shows the messages that a reason quotes in its other lines.
        lines.add(verdictLine(results));
        lines.addAll(diagnosis);
        List<String> broken =
                results.brokenRules().stream().map(Results.BrokenRule::words).toList();
        results.reasons().stream()
                .filter(reason -> !broken.contains(reason))
                .forEach(reason -> lines.add("  " + reason));

        lines.add("");
    }

    private static void addWhatHappened(Results results, List<String> lines) {
        results.counts()
                .forEach((f, byOutcome) ->
                        lines.add(
                                String.format(
                                        "  %-6s %7d   ok %d, failed %d, unknown %d",
                                        f,
                                        count(byOutcome, "invoke"),
                                        count(byOutcome, "ok"),
                                        count(byOutcome, "fail"),
                                        count(byOutcome, "info"))));
        if (!results.faults().isEmpty()) {
            lines.add("");
            lines.addAll(FaultOutcomeTable.lines(results.faults()));
            results.gates().stream()
                    .filter(gate -> gate.name().equals(Gate.FAULTS_STARTED) && gate.passed())
                    .forEach(gate -> lines.add("  " + gate.words()));
        }
        lines.add("");
        Results.Availability availability = results.availability();
        // Do not print "0 leaders": a program may have a leader without reporting it.
        lines.add(
                (results.leaders().isEmpty()
                                ? "  "
                                : "  " + Plural.of(results.leaders().size(), "leader") + " seen, ")
                        + "longest time without a success "
                        + seconds(availability.longestUnavailableMillis()));
        // A run with problems may have ended early.
        boolean wasHealed =
                availability.recoveryMillis() >= 0
                        || (results.reasons().isEmpty()
                                && results.explanation() == null
                                && results.faults().stream()
                                        .noneMatch(fault -> fault.healed().equals("never")));
        Results.Outage writes = availability.writes();
        Results.Outage reads = availability.reads();
        if (writes != null && reads != null) {
            lines.add(
                    "  "
                            + outage(
                                    "writes",
                                    writes.longestUnavailableMillis(),
                                    writes.recoveryMillis(),
                                    wasHealed));
            lines.add(
                    "  "
                            + outage(
                                    "reads",
                                    reads.longestUnavailableMillis(),
                                    reads.recoveryMillis(),
                                    wasHealed));
        } else if (wasHealed) {
            lines.add("  " + recovery(availability.recoveryMillis()));
        }
    }

    /** Describes the outage of "writes" or "reads". */
    static String outage(String name, long longestMillis, long recoveryMillis, boolean wasHealed) {
        return String.format(
                "%-7s longest outage %s%s",
                name + ":",
                seconds(longestMillis),
                wasHealed ? ", " + recovery(recoveryMillis) : "");
    }

    private static String recovery(long millis) {
        return (millis < 0 ? "no success" : "first success " + seconds(millis))
                + " after the last heal";
    }

    private static String neverTested(Results results) {
        return (results.untestedFaults().isEmpty()
                        ? ""
                        : " " + neverTested(results.untestedFaults()) + ".")
                + (results.waived().isEmpty() ? "" : " " + waived(results.waived()) + ".");
    }

    /** Names the promises that a verdict does not cover. */
    public static String waived(List<String> promises) {
        return "Waived: " + String.join(", ", promises);
    }

    /** Names the requested faults that a verdict does not cover. */
    static String neverTested(List<String> faults) {
        return "Never tested: " + String.join(", ", faults);
    }

    /** Returns the words that limit a valid verdict to what was tested, or "". */
    static String scope(List<String> untested) {
        return untested.contains("cas") ? " (reads and writes only)" : "";
    }

    /** Returns whether the line with the verdict already contains the first reason. */
    private static boolean namesReason(Results results) {
        return !results.reasons().isEmpty()
                && (results.verdict().equals(Outcome.ERROR.label())
                        || (results.verdict().equals(Outcome.VIOLATION.label())
                                && !results.linearizability().equals("violation")));
    }

    /**
     * Returns the first reason, with the invariant that it breaks. The names of some invariants are
     * sentences, which must not seem to hold.
     */
    private static String firstReason(Results results) {
        String reason = results.reasons().getFirst();
        return results.brokenRules().stream()
                .filter(broken -> broken.words().equals(reason))
                .map(Results.BrokenRule::rule)
                .filter(rule -> !Rules.speaksForItself(Rules.named(rule)))
                .findFirst()
                .map(rule -> "broken: " + (reason.contains(rule) ? "" : rule + ": ") + reason)
                .orElse(reason);
    }

    private static String verdict(Results results) {
        if (namesReason(results)) {
            return results.verdict().toUpperCase(Locale.ROOT) + ": " + firstReason(results);
        }

        return switch (Outcome.of(results.verdict())) {
            case VALID ->
                    String.format(
                            "VALID%s: %d operations are %s (checked in %.2f s).",
                            scope(results.untested()),
                            results.operations(),
                            results.promise(),
                            results.checkSeconds());
            case VIOLATION ->
                    "VIOLATION: the history is not "
                            + results.promise()
                            + "; the system under test is wrong.";
            case UNKNOWN -> "UNKNOWN: the check ended without a verdict.";
            case INSUFFICIENT_EVIDENCE ->
                    "NOT ENOUGH EVIDENCE: nothing wrong was found, but too little was tested.";
            case ERROR -> "ERROR: the lab or its environment failed; no verdict on the system.";
        };
    }

    private static long count(Map<String, Long> byOutcome, String outcome) {
        return byOutcome.getOrDefault(outcome, 0L);
    }

    static String seconds(long millis) {
        return millis < 0 ? "-" : String.format("%.1f s", millis / 1e3);
    }
}
