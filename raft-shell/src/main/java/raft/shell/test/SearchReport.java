package raft.shell.test;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.NodeStartupOutput;
import raft.harness.explain.report.ShortPath;
import raft.harness.explain.report.TerminalSummary;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Promise;
import raft.harness.judge.CoverageGaps;
import raft.harness.judge.CoverageTotals;
import raft.harness.judge.Outcome;
import raft.harness.plan.coverage.Coverage;
import raft.harness.plan.coverage.CoverageSummary;
import raft.harness.plan.coverage.Sometimes;
import raft.harness.plan.episodes.PlayedEpisodeTally;
import raft.harness.plan.episodes.SnapshotThresholdEstimator;
import raft.harness.search.CampaignFolder;
import raft.harness.search.Finding;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFinding;
import raft.harness.search.SearchEvidence;
import raft.harness.search.SearchResult;
import raft.harness.search.SearchTotals;
import raft.harness.search.WarmSearchResults;
import raft.harness.search.engine.MissedGoalExplainer;
import raft.harness.support.files.ShellWords;
import raft.harness.support.text.Plural;
import raft.shell.view.TerminalSize;
import raft.shell.view.TextLines;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The end of a search: a list of its findings, what it has covered, and its verdict. */
final class SearchReport {
    /** Fewer episodes or runs say nothing about the next ones. */
    private static final int TURNS_FOR_OUTLOOK = 50;

    private static final int SHORTFALLS_MAX = 8;

    private SearchReport() {}

    private static String words(Finding refuted) {
        return "Not counted: %s, which did not happen again at normal speed. Its run: %s"
                .formatted(refuted.kind().words(), ShortPath.of(refuted.run().folder()));
    }

    private static String words(RunResult failure) {
        return "A cluster failed: "
                + String.join("; ", failure.results().reasons())
                + ". Its run: "
                + ShortPath.of(failure.folder());
    }

    /** Returns what a search has checked and reached. */
    private static List<String> coverage(SearchResult result) {
        List<String> lines = new ArrayList<>(result.totals().messages().lines());
        Coverage coverage = result.totals().coverage();
        if (coverage != null) {
            lines.addAll(
                    CoverageSummary.lines(
                            coverage,
                            result.outcome() == Outcome.VIOLATION
                                    ? "search again after the fix"
                                    : result.parameters().faults() == null
                                            ? "search longer"
                                            : "allow more --faults"));
        }
        return lines;
    }

    private static List<String> gaps(SearchResult result) {
        CoverageGaps gaps = result.totals().gaps();
        return gaps == null || result.outcome() != Outcome.VALID ? List.of() : gaps.ofChecks();
    }

    /** Returns the findings of a search, its coverage, and its verdict. */
    private static List<String> conclusion(SearchResult result) throws IOException {
        List<String> lines = new ArrayList<>();
        for (SavedFinding finding : result.folder().findings().read()) {
            String seeds = finding.count() > 1 ? ", in " + finding.count() + " seeds" : "";
            lines.add("Finding %d: %s%s".formatted(lines.size() + 1, finding.title(), seeds));
        }
        result.accepted().forEach(finding -> lines.add(finding.line()));
        result.unusedAcceptances().forEach(finding -> lines.add(finding.absence()));
        lines.addAll(
                result.clusters() == null
                        ? endOfSeeds(result)
                        : endOfClusters(result, result.clusters()));
        return lines;
    }

    private static List<String> endOfClusters(SearchResult result, WarmSearchResults clusters) {
        List<String> lines = new ArrayList<>();

        clusters.failures().forEach(run -> lines.add(words(run)));
        clusters.unconfirmed().stream()
                .filter(WarmSearchResults.Unconfirmed::isRefuted)
                .forEach(one -> lines.add(words(one.suspicion())));
        lines.addAll(coverage(result));
        Coverage coverage = result.totals().coverage();
        if (clusters.statistics().lacksSnapshots()
                && coverage != null
                && coverage.remedy(CoverageGoal.SNAPSHOT)
                        .equals(MissedGoalExplainer.FREQUENT_SNAPSHOTS)) {
            lines.add(
                    "A node missed %d writes, and the lab saw no snapshot. If your Raft has snapshots, lower their threshold to about 50 entries."
                            .formatted(SnapshotThresholdEstimator.MAX));
        }
        SearchEvidence evidence = clusters.evidence();
        if (!evidence.isEnough()
                && result.outcome() != Outcome.VIOLATION
                && !clusters.runs().isEmpty()) {
            RunResult run = clusters.runs().getFirst();
            lines.addAll(NodeStartupOutput.of(run.folder()).lines(run.results().reasons()));
        }
        if (evidence.isEnough()
                && !evidence.caveat().isEmpty()
                && result.outcome() == Outcome.VALID) {
            lines.add("Warning: " + evidence.caveat());
        }
        lines.addAll(shortfalls(result));
        lines.addAll(clusters.gaps());
        lines.addAll(gaps(result));
        lines.add(
                summary(result.outcome(), clusters)
                        + suspicions(clusters)
                        + outlook(result.episodes(), result.totals().coverage(), "fault sequence"));
        return lines;
    }

    /** Returns what keeps a search without a finding from being valid. */
    private static List<String> shortfalls(SearchResult result) {
        WarmSearchResults clusters = result.clusters();
        boolean hasFinding =
                clusters == null
                        ? result.totals().failureCount() > 0
                        : !clusters.findings().isEmpty();
        return result.record().objections().stream()
                .filter(one ->
                        !one.words().isEmpty()
                                && (!hasFinding
                                        || (clusters == null
                                                && one.outcome() != Outcome.VIOLATION)))
                // A failed cluster has a line of its own.
                .filter(one -> clusters == null || one.outcome() != Outcome.ERROR)
                .limit(SHORTFALLS_MAX)
                .map(one ->
                        (one.outcome() == Outcome.INSUFFICIENT_EVIDENCE
                                        ? "NOT ENOUGH"
                                        : one.outcome().heading())
                                + ": "
                                + one.words())
                .toList();
    }

    private static List<String> endOfSeeds(SearchResult result) {
        List<String> lines = new ArrayList<>(coverage(result));
        lines.addAll(shortfalls(result));
        lines.addAll(gaps(result));
        lines.add(
                (result.outcome() == Outcome.VALID || result.totals().failureCount() > 0
                                ? ""
                                : result.outcome().heading() + ": ")
                        + result.totals().words()
                        + (result.accepted().isEmpty() ? "" : ", besides the accepted findings"));
        return lines;
    }

    /**
     * @param hasLimit whether the user has said when the search ends
     */
    static void printEnd(SearchResult result, boolean hasLimit, PrintWriter out)
            throws IOException {
        SimOutput.printWrapped(out, conclusion(result));
        if (result.clusters() != null) {
            return;
        }
        CampaignFolder.Parameters search = result.parameters();
        if (!hasLimit
                && !result.failures().isEmpty()
                && result.totals().seedCount() < search.count() / search.shard().of()) {
            out.println("The search stopped early; use --count for more.");
        }
        if (!result.neverSucceeded().isEmpty()) {
            String workload =
                    search.workload() == null
                            ? ""
                            : " --workload " + ShellWords.quoted(search.workload());

            out.println("Run more seeds, or find the cause in a run without faults:");
            out.println(
                    "  "
                            + ShellWords.lab("test --faults none")
                            + workload
                            + search.nodes().words());
        }
        out.println("Saved in " + ShortPath.of(result.folder().path()));
        String outlook = outlook(result.episodes(), result.totals().coverage(), "run").strip();
        if (!outlook.isEmpty()) {
            say(out, "", outlook);
        }
        out.flush();
    }

    /** Prints a line of JSON for each finding, and a last one for the whole search. */
    static void printJson(SearchResult result, PrintWriter out, PrintWriter err)
            throws IOException {
        List<SavedFinding> findings = result.folder().findings().read();
        findings.forEach(finding -> out.println(TestOutput.json(finding, err)));
        SearchTotals totals = result.totals();
        ObjectNode json =
                JsonMapper.shared()
                        .createObjectNode()
                        .put("verdict", result.outcome().label())
                        .put("search", result.folder().path().toString())
                        .put("findings", findings.size())
                        .putPOJO("accepted", result.accepted())
                        .put("seeds", totals.seedCount())
                        .put("seconds", totals.seconds())
                        .putPOJO(
                                "reasons",
                                findings.isEmpty() ? result.record().reasons() : List.of())
                        .putPOJO("provenFaults", totals.provenFaults())
                        .putPOJO(
                                "situations",
                                totals.coverage() == null
                                        ? Map.of()
                                        : totals.coverage().goals().byLabel());
        if (totals.coverage() != null && totals.coverage().isOfOwnNode()) {
            json.putPOJO("exemptions", totals.coverage().exemptions());
        }
        if (totals.messages().orNull() != null) {
            json.putPOJO(CoverageTotals.FIELD, totals.messages());
        }
        out.println(json);
        out.flush();
    }

    /** Returns the verdict of a search, in one line. */
    private static String summary(Outcome outcome, WarmSearchResults totals) {
        int count = totals.findings().size();
        String verdict =
                switch (outcome) {
                    case VIOLATION -> "VIOLATION: " + Plural.of(count, "finding");
                    case VALID ->
                            totals.accepted().isEmpty() ? "No violation" : "Only accepted findings";
                    case ERROR -> "ERROR: a cluster failed, and the others found nothing";
                    case UNKNOWN -> "UNKNOWN: nothing certain was found";
                    case INSUFFICIENT_EVIDENCE ->
                            "NOT ENOUGH EVIDENCE: nothing "
                                    + (totals.accepted().isEmpty() ? "" : "new ")
                                    + "was found";
                };
        long changes = totals.statistics().leaderCount();
        return String.format(
                Locale.ROOT,
                "%s in %d fault schedule%s and %.0f s%s.%s",
                verdict,
                totals.statistics().stormCount(),
                totals.statistics().stormCount() == 1 ? "" : "s",
                totals.seconds(),
                totals.statistics().sawLeader()
                        ? ", with " + Plural.of(changes, "change") + " of leader"
                        : totals.statistics().stormCount() > 0 && count == 0
                                ? ", but the search never saw a leader, so it proves little"
                                : "",
                totals.waived().isEmpty()
                        ? ""
                        : " "
                                + TerminalSummary.waived(
                                        totals.waived().stream()
                                                .sorted()
                                                .map(Promise::label)
                                                .toList())
                                + ".");
    }

    /**
     * Says whether more time is likely to help. That is so until the search has gone on without
     * news for as long as it had news, has played half of its outlines, and has reached the goals
     * that it can reach.
     *
     * @param turn what the search counts
     */
    static String outlook(PlayedEpisodeTally played, @Nullable Coverage coverage, String turn) {
        long count = played.turnCount();
        if (count == 0) {
            return "";
        }
        boolean missesGoal = coverage != null && missesGoal(coverage);
        boolean hasSettled =
                !missesGoal
                        && count >= TURNS_FOR_OUTLOOK
                        && 2 * played.lastNewTurn() <= count
                        && 2 * played.playedOutlines() >= played.possibleOutlines();
        String outlines =
                played.possibleOutlines() == 0
                        ? ""
                        : "has interrupted Raft's operations in %d of %d ways, and "
                                .formatted(played.playedOutlines(), played.possibleOutlines());
        String news =
                played.lastNewTurn() == 0
                        ? "has seen nothing new so far"
                        : "last saw something new in %s %d of %d"
                                .formatted(turn, played.lastNewTurn(), count);
        return " More time %s: the search %s%s.%s"
                .formatted(
                        hasSettled ? "may add little" : "is likely to help",
                        outlines,
                        news,
                        missesGoal ? " It has goals left to reach." : "");
    }

    private static boolean missesGoal(Coverage coverage) {
        return coverage.isOfOwnNode()
                ? coverage.never().stream().anyMatch(Sometimes::isExpected)
                : Stream.of(CoverageGoal.values())
                        .anyMatch(goal ->
                                coverage.goals().count(goal) == 0
                                        && coverage.remedy(goal).isEmpty());
    }

    private static String suspicions(WarmSearchResults totals) {
        List<String> open =
                totals.unconfirmed().stream().map(one -> one.suspicion().kind().words()).toList();
        return open.isEmpty()
                ? ""
                : " Suspected, but not confirmed: " + String.join(" and ", open) + ".";
    }

    static void say(PrintWriter to, String indent, String text) {
        TextLines.wrap(indent, text, TerminalSize.columns()).forEach(to::println);
        to.flush();
    }
}
