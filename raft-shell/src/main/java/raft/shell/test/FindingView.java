package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;

import raft.harness.explain.report.Explained;
import raft.harness.explain.report.Results;
import raft.harness.explain.why.Inquiry;
import raft.harness.judge.FindingKind;
import raft.harness.plan.Scenario;
import raft.harness.search.Finding;
import raft.harness.search.Precondition;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFinding;
import raft.shell.view.DiagnosisView;
import raft.shell.view.TextLines;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Prints a finding of any search: what went wrong, the step, where to look, and two commands. */
final class FindingView {
    private static final int FAULTS_SHOWN_MAX = 12;

    private FindingView() {}

    /**
     * @param recorded null if the finding has no run, or is from a shard
     */
    static void print(SavedFinding saved, @Nullable Finding recorded, CommandLine command) {
        PrintWriter out = command.getOut();
        out.println();
        SearchReport.say(out, "", "Finding: " + saved.title());
        // An explanation is about the first violation of a run.
        boolean isLater = recorded != null && !recorded.isFirstOfRun();
        Explained explained =
                saved.hasRun() && !isLater
                        ? TestOutput.explained(saved.evidence(), command.getErr())
                        : null;
        if (explained == null) {
            say(out, saved.words());
            if (recorded != null && isLater) {
                say(
                        out,
                        "Its run also has "
                                + recorded.run().results().signatures().getFirst().words()
                                + ". That may be the cause, so fix it first.");
            }
            if (recorded != null && recorded.isOfStart()) {
                say(out, Inquiry.DURING_START);
            }
        } else {
            DiagnosisView view =
                    new DiagnosisView(explained.diagnosis(), SearchReport.columns() - 2);
            Stream.concat(view.firstScreen().stream(), view.proof().stream())
                    .forEach(line -> out.println(("  " + line).stripTrailing()));
            out.println();
        }
        if (recorded != null) {
            printFaults(recorded, out);
            if (recorded.preconditions().contains(Precondition.WRONG_CLOCK)
                    && recorded.kind() == FindingKind.STALE_READ) {
                say(
                        out,
                        "One node's clock was wrong. Leases may assume a bound on that; if"
                                + " yours do, add --waive wrong-clocks.");
            }
        }
        if (Files.exists(saved.evidence())) {
            out.println("  To explain: " + saved.explain());
            out.println("  To repeat: " + saved.repeat());
        }
        out.println();
        out.flush();
    }

    private static void printFaults(Finding finding, PrintWriter out) {
        Scenario scenario = finding.run().scenario();
        List<Results.FaultResult> begun = finding.faults();
        int count =
                finding.failedCount() > 0
                                && !begun.isEmpty()
                                && !finding.run().mode().repeatsExactly()
                        ? scenario.plan().faults().size() / finding.rounds()
                        : begun.size();
        String plan =
                count == 0
                        ? "A run without planned faults"
                        : "A plan of " + counted(count, "fault");
        String rounds =
                finding.rounds() > 1 && count > 0
                        ? ", played " + finding.rounds() + " times in a row,"
                        : "";
        String failures =
                finding.failedCount() > 0 && !finding.run().mode().repeatsExactly()
                        ? " in " + finding.failedCount() + " of " + finding.runCount() + " runs"
                        : "";
        say(
                out,
                "%s on %s%s failed%s, %s."
                        .formatted(
                                plan,
                                counted(scenario.options().nodeCount(), "node"),
                                rounds,
                                failures,
                                clocks(finding.run())));
        if (finding.run().mode().repeatsExactly() && finding.runCount() > 0) {
            say(
                    out,
                    "With other seeds, it failed in %d of %s."
                            .formatted(finding.failedCount(), counted(finding.runCount(), "run")));
        } else if (finding.failedCount() == 0 && finding.runCount() > 0) {
            say(
                    out,
                    "It did not happen again in "
                            + finding.runCount()
                            + (finding.runCount() == 1 ? " try" : " tries")
                            + " on new clusters, so it needs the long past of its cluster, or rare"
                            + " timing.");
        }
        if (count <= FAULTS_SHOWN_MAX) {
            for (Results.FaultResult fault : begun.stream().limit(count).toList()) {
                String line =
                        String.format(
                                Locale.ROOT,
                                "    %5.1f s  %s",
                                fault.askedMillis() / 1e3,
                                fault.action());
                out.println(TextLines.fit(line, SearchReport.columns()));
            }
        }
    }

    private static String clocks(RunResult run) {
        if (run.mode().repeatsExactly()) {
            return "in virtual time";
        }
        return run.topSpeed() == 1
                ? "at true speed"
                : "with clocks at up to " + run.topSpeed() + " times their speed";
    }

    private static String counted(int count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    private static void say(PrintWriter out, String text) {
        SearchReport.say(out, "  ", text);
    }
}
