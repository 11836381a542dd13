package raft.shell.test;

import picocli.CommandLine;

import raft.harness.coverage.Coverage;
import raft.harness.coverage.CoverageSummary;
import raft.harness.faults.Promise;
import raft.harness.files.ShellWords;
import raft.harness.plan.Scenario;
import raft.harness.plan.episodes.OutlineAgenda;
import raft.harness.report.Explained;
import raft.harness.report.FirstWords;
import raft.harness.report.Results;
import raft.harness.report.ShortPath;
import raft.harness.report.Summary;
import raft.harness.search.CampaignFolder;
import raft.harness.search.ClusterResults;
import raft.harness.search.Finding;
import raft.harness.search.Precondition;
import raft.harness.search.RunResult;
import raft.harness.search.SearchResult;
import raft.harness.search.SearchVerdict;
import raft.harness.search.Showed;
import raft.harness.shards.ShardFolders;
import raft.harness.why.Inquiry;
import raft.shell.view.DiagnosisView;
import raft.shell.view.TextLines;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The text of a search: its findings, what it has covered, and its verdict. */
final class SearchReport {
    private static final int FAULTS_SHOWN_MAX = 12;

    private SearchReport() {}

    static void print(Finding finding, CommandLine command) {
        PrintWriter out = command.getOut();
        out.println();
        out.println("Finding: " + finding.title());
        Explained explained = TestOutput.explained(finding.run().results(), command.getErr());
        if (explained == null) {
            say(out, "  ", finding.words());
            if (finding.isOfStart()) {
                say(out, "  ", Inquiry.DURING_START);
            }
        } else {
            DiagnosisView view = new DiagnosisView(explained.diagnosis(), columns() - 2);
            Stream.concat(view.firstScreen().stream(), view.rawProof().stream())
                    .forEach(line -> out.println(("  " + line).stripTrailing()));
            out.println();
        }
        printFaults(finding, out);
        if (finding.preconditions().contains(Precondition.WRONG_CLOCK)
                && finding.kind() == Finding.Kind.STALE_READ) {
            say(
                    out,
                    "  ",
                    "One node's clock ran too slowly. Leases may assume a bound on that; if yours"
                            + " do, add --waive wrong-clocks.");
        }
        out.println("  To explain: " + finding.explain());
        out.println(
                (finding.repeatsFast()
                                ? "  To repeat with fast clocks: "
                                : "  To repeat at true speed: ")
                        + finding.repeat());
        out.println();
        out.flush();
    }

    static List<String> lines(CampaignFolder.Failure failure, String commit, String java) {
        List<String> lines =
                new ArrayList<>(List.of("seed " + failure.seed() + ": " + failure.scenario()));
        failure.what().lines().forEach(line -> lines.add("  " + line));
        lines.add(
                "  repeat it: %s   (commit %s, java %s)".formatted(failure.repeat(), commit, java));

        return lines;
    }

    /** Prints the failures of merged shards, and where their files are now. */
    static void printFailures(SearchResult merged, PrintWriter out) {
        CampaignFolder.Parameters search = merged.parameters();
        merged.failures()
                .forEach(one -> lines(one, search.commit(), search.java()).forEach(out::println));
        for (CampaignFolder.Failure failure : merged.firstOfEachRule()) {
            long seed = failure.seed();
            if (Files.exists(merged.folder().plan(seed))) {
                out.println(
                        "the plan of seed "
                                + seed
                                + " for --plan: "
                                + ShortPath.of(merged.folder().plan(seed)));
            }
            Path file = merged.folder().scenario(seed);
            if (Files.exists(file)) {
                out.println("seed " + seed + " shrunk:");
                out.println(
                        "  ./raft sim replay " + ShortPath.argument(file) + search.nodes().words());
            }
        }
    }

    private static String words(ClusterResults.Unconfirmed one) {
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

    /** Returns what a search has checked and reached. */
    static List<String> coverage(SearchResult result) {
        List<String> lines = new ArrayList<>(result.totals().messages().lines());
        Coverage coverage = result.totals().coverage();
        if (coverage != null) {
            lines.addAll(
                    CoverageSummary.lines(
                            coverage,
                            result.parameters().faults() == null
                                    ? "search longer"
                                    : "allow more --faults"));
        }
        return lines;
    }

    /** Returns the findings of a search in real time, its coverage, and its verdict. */
    static List<String> conclusion(SearchResult result, ClusterResults clusters) {
        List<String> lines = new ArrayList<>();
        for (Finding finding : clusters.findings()) {
            lines.add(
                    "Finding %d: %s (%s)"
                            .formatted(lines.size() + 1, finding.title(), finding.rule()));
        }
        clusters.failures().forEach(run -> lines.add(words(run)));
        clusters.unconfirmed().forEach(one -> lines.add(words(one)));
        lines.addAll(coverage(result));
        OutlineAgenda outlines = clusters.statistics().outlines();
        if (outlines.playedCount() > 0) {
            lines.add(
                    "Interrupted Raft's operations in %d of %d ways."
                            .formatted(outlines.playedCount(), outlines.knownCount()));
        }
        if (outlines.lacksSnapshots()) {
            lines.add(
                    "A node missed %d writes, and the lab saw no snapshot. If your Raft has snapshots, lower their threshold to about 50 entries."
                            .formatted(OutlineAgenda.SNAPSHOT_WRITES_MAX));
        }
        SearchVerdict verdict = clusters.verdict();
        if (verdict.isInconclusive() && !clusters.runs().isEmpty()) {
            RunResult run = clusters.runs().getFirst();
            lines.addAll(FirstWords.of(run.folder()).lines(run.results().reasons()));
        }
        if (!verdict.caveat().isEmpty()) {
            lines.add((verdict.isInconclusive() ? "NOT ENOUGH: " : "Warning: ") + verdict.caveat());
        }
        lines.add(summary(clusters));
        return lines;
    }

    /**
     * Prints the end of a search.
     *
     * @param why the command that explains the newest failure in virtual time
     */
    static void printEnd(SearchResult result, boolean hasLimit, String why, PrintWriter out) {
        if (result.clusters() != null) {
            SimOutput.printWrapped(out, conclusion(result, result.clusters()));
            return;
        }
        SimOutput.printWrapped(out, coverage(result));
        if (result.lacksSituations()) {
            out.println(
                    "some situations never occurred, although this many seeds should reach all of"
                            + " them");
        }
        if (!result.missing().isEmpty()) {
            out.println(ShardFolders.words(result.missing()));
        }
        CampaignFolder.Parameters search = result.parameters();
        boolean isEarly =
                !hasLimit
                        && !result.failures().isEmpty()
                        && result.totals().seedCount() < search.count() / search.shard().of();
        out.println(
                result.totals().words() + (isEarly ? "; stopped early, use --count for more" : ""));
        if (!result.neverSucceeded().isEmpty()) {
            String workload =
                    search.workload() == null
                            ? ""
                            : " --workload " + ShellWords.quoted(search.workload());
            out.println(
                    "NOT ENOUGH EVIDENCE: no "
                            + String.join(" or ", result.neverSucceeded())
                            + " succeeded in any run.");
            out.println("Run more seeds, or find the cause in a run without faults:");
            out.println(
                    "  "
                            + ShellWords.lab("test --faults none")
                            + workload
                            + search.nodes().words());
        }
        out.println("Saved in " + ShortPath.of(result.folder().path()));
        if (!result.failures().isEmpty()) {
            // A failure in real time cannot be replayed, so only its own run explains it.
            CampaignFolder.Failure first = result.failures().getFirst();
            out.println(
                    "To explain: "
                            + (Showed.REAL_TIME.equals(first.simulation())
                                    ? first.explain()
                                    : why));
        }
        out.flush();
    }

    private static void printFaults(Finding finding, PrintWriter out) {
        Scenario scenario = finding.run().scenario();
        List<Results.FaultResult> begun = finding.faults();
        int count =
                finding.failedCount() > 0 && !begun.isEmpty()
                        ? scenario.plan().faults().size() / finding.rounds()
                        : begun.size();
        say(
                out,
                "  ",
                (count == 0
                                ? "A run without faults"
                                : "A plan of " + count + (count == 1 ? " fault" : " faults"))
                        + " on "
                        + scenario.options().nodeCount()
                        + (scenario.options().nodeCount() == 1 ? " node" : " nodes")
                        + (finding.rounds() > 1 && count > 0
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
                            + (finding.runCount() == 1 ? " try" : " tries")
                            + " on new clusters, so it needs the long past of its cluster, or"
                            + " rare timing.");
        }
        if (count <= FAULTS_SHOWN_MAX) {
            for (Results.FaultResult fault : begun.stream().limit(count).toList()) {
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

    /** Returns the verdict of a search, in one line. */
    private static String summary(ClusterResults totals) {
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
                "%s in %d storm%s of %.0f s%s.%s",
                verdict,
                totals.statistics().stormCount(),
                totals.statistics().stormCount() == 1 ? "" : "s",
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
