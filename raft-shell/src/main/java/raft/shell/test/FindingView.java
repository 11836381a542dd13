package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;

import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.Results;
import raft.harness.explain.why.Diagnosis;
import raft.harness.explain.why.FailureDiagnoser;
import raft.harness.plan.Scenario;
import raft.harness.search.Finding;
import raft.harness.search.FindingPrecondition;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFinding;
import raft.harness.support.text.Plural;
import raft.shell.view.DiagnosisView;
import raft.shell.view.TerminalSize;
import raft.shell.view.TextLines;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Prints a finding of any search: what went wrong, the step, the place and the next commands, on
 * one screen.
 */
final class FindingView {
    private static final int FAULTS_SHOWN_MAX = 4;

    private FindingView() {}

    /**
     * @param recorded null if the finding has no run, or is from a shard
     */
    static void print(SavedFinding saved, @Nullable Finding recorded, CommandLine command) {
        // An explanation is about the first violation of a run.
        boolean isLater = recorded != null && !recorded.isFirstOfRun();
        DiagnosedRun diagnosedRun =
                saved.hasRun() && !isLater
                        ? TestOutput.explained(saved.evidence(), command.getErr())
                        : null;
        List<String> lines =
                new ArrayList<>(
                        TextLines.wrap("", "Finding: " + saved.title(), TerminalSize.columns()));
        List<String> end = new ArrayList<>(recorded == null ? List.of() : plan(recorded));
        end.addAll(commands(saved, diagnosedRun));
        if (diagnosedRun == null) {
            lines.addAll(withoutDiagnosis(saved, recorded));
        } else {
            Diagnosis diagnosis = diagnosedRun.diagnosis();
            boolean hasNamedRule =
                    saved.signature().diagnosis() != null && diagnosis.namesRuleOfStep();
            int room = DiagnosisView.SCREEN_LINES - lines.size() - end.size() - 1;
            new DiagnosisView(diagnosis, TerminalSize.columns() - 2)
                    .brief(true, !hasNamedRule, room)
                    .forEach(line -> lines.add(("  " + line).stripTrailing()));
            lines.add("");
        }
        lines.addAll(end);
        PrintWriter out = command.getOut();
        out.println();
        lines.forEach(out::println);
        out.println();
        out.flush();
    }

    private static List<String> withoutDiagnosis(SavedFinding saved, @Nullable Finding recorded) {
        List<String> lines = new ArrayList<>(wrapped(saved.words()));
        if (recorded != null && !recorded.isFirstOfRun()) {
            String first = recorded.run().results().signatures().getFirst().words();
            lines.addAll(
                    wrapped(
                            "Its run also has "
                                    + first
                                    + ". That may be the cause, so fix it first."));
        }
        if (recorded != null && recorded.isOfStart()) {
            lines.addAll(wrapped(FailureDiagnoser.DURING_START));
        }
        return lines;
    }

    private static List<String> commands(SavedFinding saved, @Nullable DiagnosedRun diagnosedRun) {
        if (!Files.exists(saved.evidence())) {
            return List.of();
        }
        List<String> lines = new ArrayList<>(List.of("  To explain: " + saved.explain()));
        if (diagnosedRun != null && diagnosedRun.trigger() != null) {
            TestOutput.debugLine(saved.evidence()).forEach(line -> lines.add("  " + line));
        }
        lines.add("  To repeat: " + saved.repeat());
        return List.copyOf(lines);
    }

    private static List<String> plan(Finding finding) {
        Scenario scenario = finding.run().scenario();
        boolean repeats = finding.run().mode().repeatsExactly();
        List<Results.FaultResult> begun = finding.faults();
        int count =
                finding.failedCount() > 0 && !begun.isEmpty() && !repeats
                        ? scenario.plan().faults().size() / finding.rounds()
                        : begun.size();
        String plan =
                count == 0
                        ? "A run without scheduled faults"
                        : "A schedule of " + Plural.of(count, "fault");
        String rounds =
                finding.rounds() > 1 && count > 0
                        ? ", run " + finding.rounds() + " times in a row,"
                        : "";
        String failures =
                finding.failedCount() > 0 && !repeats
                        ? " in " + finding.failedCount() + " of " + finding.runCount() + " runs"
                        : "";
        List<String> lines =
                new ArrayList<>(
                        wrapped(
                                "%s on %s%s failed%s, %s."
                                        .formatted(
                                                plan,
                                                Plural.of(scenario.options().nodeCount(), "node"),
                                                rounds,
                                                failures,
                                                clocks(finding.run()))));
        lines.addAll(otherRuns(finding));
        if (count <= FAULTS_SHOWN_MAX) {
            begun.stream().limit(count).map(FindingView::line).forEach(lines::add);
        }
        if (finding.preconditions().contains(FindingPrecondition.WRONG_CLOCK)
                && finding.signature().isOnlyStale()) {
            lines.addAll(
                    wrapped(
                            "One node's clock was skewed. Leases may assume a bound on that; if"
                                    + " yours do, add --waive wrong-clocks."));
        }
        return lines;
    }

    private static List<String> otherRuns(Finding finding) {
        if (finding.run().mode().repeatsExactly() && finding.runCount() > 0) {
            return wrapped(
                    "With other seeds, it failed in %d of %s."
                            .formatted(
                                    finding.failedCount(), Plural.of(finding.runCount(), "run")));
        }
        if (finding.failedCount() == 0 && finding.runCount() > 0) {
            return wrapped(
                    "It did not happen again in "
                            + Plural.of(finding.runCount(), "try", "tries")
                            + " on new clusters, so it needs the long past of its cluster, or rare"
                            + " timing.");
        }
        return List.of();
    }

    private static String line(Results.FaultResult fault) {
        return TextLines.fit(
                String.format(
                        Locale.ROOT, "    %5.1f s  %s", fault.askedMillis() / 1e3, fault.action()),
                TerminalSize.columns());
    }

    private static String clocks(RunResult run) {
        if (run.mode().repeatsExactly()) {
            return run.mode().runsInMemory() ? "in the simulator" : "in virtual time";
        }
        return run.topSpeed() == 1
                ? "at normal speed"
                : "with clocks at up to " + run.topSpeed() + " times their speed";
    }

    private static List<String> wrapped(String text) {
        return TextLines.wrap("  ", text, TerminalSize.columns());
    }
}
