package raft.shell.test;

import picocli.CommandLine;

import raft.harness.faults.FaultKind;
import raft.harness.faults.Promise;
import raft.harness.files.ShellWords;
import raft.harness.plan.Scenario;
import raft.harness.report.Explained;
import raft.harness.report.Results;
import raft.harness.report.ShortPath;
import raft.harness.report.Summary;
import raft.harness.storms.Finding;
import raft.harness.storms.RunResult;
import raft.harness.storms.SearchResult;
import raft.harness.storms.SearchStatistics;
import raft.harness.storms.SearchVerdict;
import raft.shell.view.DiagnosisView;
import raft.shell.view.TextLines;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The text of a search in real time: its findings, what it has covered, and its verdict. */
final class SearchReport {
    private static final int FAULTS_SHOWN_MAX = 12;

    private SearchReport() {}

    static void print(Finding finding, CommandLine command) {
        PrintWriter out = command.getOut();
        out.println();
        out.println("Finding: " + finding.kind().words());
        Explained explained = TestOutput.explained(finding.run().results(), command.getErr());
        if (explained == null) {
            say(out, "  ", finding.words());
        } else {
            DiagnosisView view = new DiagnosisView(explained.diagnosis(), columns() - 2);
            Stream.concat(view.firstScreen().stream(), view.rawProof().stream())
                    .forEach(line -> out.println(("  " + line).stripTrailing()));
            out.println();
        }
        printFaults(finding, out);
        out.println("  To explain: " + explain(finding));
        out.println("  To repeat at true speed: " + repeat(finding));
        out.println();
        out.flush();
    }

    /** Lists the findings, the most serious first, and prints the conclusion. */
    static void print(SearchResult result, PrintWriter out) {
        int number = 0;
        for (Finding finding : result.findings()) {
            out.println(
                    "Finding "
                            + ++number
                            + ": "
                            + finding.kind().words()
                            + " ("
                            + finding.rule()
                            + ")");
        }
        SimOutput.printWrapped(out, conclusion(result));
    }

    private static String words(SearchResult.Unconfirmed one) {
        return "Not counted: "
                + one.suspicion().kind().words()
                + " with fast clocks, "
                + (one.wasTried()
                        ? "which did not happen again at true speed"
                        : "which the search had no time to confirm at true speed; give it more")
                + ". Its run: "
                + ShortPath.of(one.suspicion().run().folder());
    }

    private static String words(RunResult failure) {
        return "A cluster failed: "
                + String.join("; ", failure.results().reasons())
                + ". Its run: "
                + ShortPath.of(failure.folder());
    }

    /** Names the usual sizes and faults that no storm has had. */
    private static List<String> untried(SearchStatistics sums) {
        List<String> left = new ArrayList<>();
        Stream.of(3, 5)
                .filter(size -> !sums.sizes().contains(size))
                .forEach(size -> left.add(size + " nodes"));
        if (sums.kinds().stream().noneMatch(FaultKind::restarts)) {
            left.add("restarts");
        }
        if (sums.kinds().stream()
                .noneMatch(kind -> kind.restarts() && kind.family() == FaultKind.Family.DISK)) {
            left.add("power losses");
        }
        left.addAll(List.of("wrong clocks", "damaged files", "changes of members"));
        return left;
    }

    /** Returns what a search has covered, and then its verdict. */
    static List<String> conclusion(SearchResult totals) {
        List<String> lines = new ArrayList<>(totals.messages().lines());
        totals.failures().forEach(run -> lines.add(words(run)));
        totals.unconfirmed().forEach(one -> lines.add(words(one)));
        if (totals.findings().isEmpty() && totals.statistics().stormCount() > 0) {
            lines.add("Not tried: " + String.join(", ", untried(totals.statistics())) + ".");
        }
        SearchVerdict verdict = totals.verdict();
        if (!verdict.caveat().isEmpty()) {
            lines.add((verdict.isInconclusive() ? "NOT ENOUGH: " : "Warning: ") + verdict.caveat());
        }
        lines.add(summary(totals));
        return lines;
    }

    private static void printFaults(Finding finding, PrintWriter out) {
        Scenario scenario = finding.run().scenario();
        int count = scenario.plan().faults().size() / finding.rounds();
        say(
                out,
                "  ",
                (count == 0
                                ? "A run without faults"
                                : "A plan of " + count + (count == 1 ? " fault" : " faults"))
                        + " on "
                        + scenario.options().nodeCount()
                        + " nodes"
                        + (finding.rounds() > 1
                                ? ", played " + finding.rounds() + " times in a row,"
                                : "")
                        + (finding.failedCount() > 0
                                ? " failed in "
                                        + finding.failedCount()
                                        + " of "
                                        + finding.runCount()
                                        + " runs"
                                : " failed")
                        + (finding.run().topSpeed() > 1
                                ? ", with clocks at up to "
                                        + finding.run().topSpeed()
                                        + " times their speed."
                                : ", at true speed."));
        if (finding.failedCount() == 0 && finding.runCount() > 0) {
            say(
                    out,
                    "  ",
                    "It did not happen again in "
                            + finding.runCount()
                            + " tries on new clusters, so it needs the long past of its cluster, or"
                            + " rare timing.");
        }
        if (count <= FAULTS_SHOWN_MAX) {
            for (Results.FaultResult fault :
                    finding.run().results().faults().stream()
                            .filter(one -> one.id() <= count)
                            .toList()) {
                out.println(
                        TextLines.fit(
                                String.format(
                                        Locale.ROOT,
                                        "    %5.1f s  %s",
                                        fault.askedMillis() / 1e3,
                                        fault.action()),
                                columns()));
            }
        }
    }

    static String explain(Finding finding) {
        return ShellWords.lab("why ") + ShortPath.argument(finding.run().folder());
    }

    static String repeat(Finding finding) {
        return finding.repeat() + " --test-count 5";
    }

    /** Returns the verdict of a search, in one line. */
    private static String summary(SearchResult totals) {
        int count = totals.findings().size();
        String verdict =
                switch (totals.verdict().outcome()) {
                    case VIOLATION ->
                            "VIOLATION: " + count + (count == 1 ? " finding" : " findings");
                    case VALID -> "No violation";
                    default -> "NOT ENOUGH EVIDENCE: nothing was found";
                };
        return String.format(
                Locale.ROOT,
                "%s in %d storms of %.0f s%s.%s",
                verdict,
                totals.statistics().stormCount(),
                totals.seconds(),
                totals.statistics().sawLeader()
                        ? ", with " + totals.statistics().leaderCount() + " changes of leader"
                        : "",
                totals.waived().isEmpty()
                        ? ""
                        : " "
                                + Summary.waived(
                                        totals.waived().stream()
                                                .sorted()
                                                .map(Promise::label)
                                                .toList())
                                + ".");
    }

    static void say(PrintWriter to, String indent, String text) {
        TextLines.wrap(indent, text, columns()).forEach(to::println);
        to.flush();
    }

    static int columns() {
        return Integer.getInteger("raft.terminal.columns", 80);
    }
}
