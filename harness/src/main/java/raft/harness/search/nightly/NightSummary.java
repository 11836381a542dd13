package raft.harness.search.nightly;

import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.Durations;
import raft.harness.faults.GoalCounts;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.CoverageGaps;
import raft.harness.judge.CoverageTotals;
import raft.harness.judge.FaultTotals;
import raft.harness.judge.Outcome;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.search.shards.Shard;
import raft.harness.search.shards.ShardFolders;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The results of a nightly run (a "night"), saved in summary.json and compared with later nights.
 *
 * <p>A night tests a matrix: all combinations of workload, faults and cluster ({@link Cell}). It
 * also tests canaries: planted bugs that the lab must find.
 *
 * @param verdict that of the {@link NightVerdict}. An entry in {@code problems} counts as an error,
 *     and an incomplete night as too little evidence
 * @param night the name of the night's folder
 * @param source what was tested, for example "commit 1a2b3c4", or "" if unknown
 * @param finished false if the night still runs or was interrupted
 * @param combinations number of combinations in the matrix
 * @param tested number of combinations that were tested at least once
 * @param secondsForAll estimated time to test each combination once
 * @param newFailures number of failures that no earlier night had; see {@link FailureKey}
 * @param knownFailures number of failures that an earlier night had too
 * @param runs number of tests. Canaries do not count as tests in any of these numbers
 * @param counts number of tests with each verdict
 * @param flakeRate share of tests whose verdict differs from the most frequent verdict of their
 *     combination
 * @param canary "found" if all canaries were found, "missed" if one was missed in all of its tries,
 *     "pending" if one still has tries left, "none" if there were none
 * @param score number of planted bugs caught in the simulation, out of {@code scoreOf}; both are 0
 *     if the score was not measured
 * @param throughput successful operations per second: the median of the tests on each kind of
 *     cluster
 * @param unavailableMillis longest time without a successful operation: the median of the tests on
 *     each kind of cluster
 * @param missing if the night was split into shards, the shards whose results are missing or
 *     incomplete
 * @param problems what went wrong with the testing itself, for example a missed canary
 * @param messageTotals what the messages between nodes have shown; null if the lab read none
 * @param situations how often each hard situation was reached
 * @param provenFaults those of all tests and searches, by the kind of cluster
 * @param stoppedTest the test that had no verdict yet at the end of the budget, or ""
 * @param programs the states of the program that were tested; several if it changed during the
 *     night or between shards
 * @param undecided the combinations that stayed inconclusive
 * @param undecidedWords the same, for people
 * @param neverProven see {@link NightVerdict#neverProven}
 * @param cameBack how many of the new failures an earlier night had, before a valid one
 * @param unusedAcceptances the accepted findings that have not shown
 * @param findings the failures of this night
 * @param earlierFindings the violations of earlier nights that this one has not shown
 */
public record NightSummary(
        String verdict,
        String night,
        String source,
        boolean finished,
        int combinations,
        int tested,
        double secondsForAll,
        int newFailures,
        int knownFailures,
        int runs,
        long operations,
        double seconds,
        double wallSeconds,
        Map<String, Integer> counts,
        double flakeRate,
        String canary,
        int score,
        int scoreOf,
        Map<String, Double> throughput,
        Map<String, Double> unavailableMillis,
        List<Shard> missing,
        List<String> problems,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable CoverageTotals messageTotals,
        Map<String, Long> situations,
        Map<String, FaultTotals> provenFaults,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String stoppedTest,
        List<ProgramVersion> programs,
        List<String> undecided,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> undecidedWords,
        Map<String, Set<String>> neverProven,
        List<FailureSighting.Span> findings,
        List<FailureSighting.Span> earlierFindings,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int cameBack,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<AcceptedFinding> accepted,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<AcceptedFinding> unusedAcceptances) {
    public NightSummary {
        accepted = Objects.requireNonNullElse(accepted, List.of());
        unusedAcceptances = Objects.requireNonNullElse(unusedAcceptances, List.of());
        // Summaries of older versions do not have these fields.
        situations = Objects.requireNonNullElse(situations, Map.of());
        missing = Objects.requireNonNullElse(missing, List.of());
        provenFaults = Objects.requireNonNullElse(provenFaults, Map.of());
        stoppedTest = Objects.requireNonNullElse(stoppedTest, "");
        programs = Objects.requireNonNullElse(programs, List.of());
        undecided = Objects.requireNonNullElse(undecided, List.of());
        undecidedWords = Objects.requireNonNullElse(undecidedWords, undecided);
        neverProven = Objects.requireNonNullElse(neverProven, Map.of());
        findings = Objects.requireNonNullElse(findings, List.of());
        earlierFindings = Objects.requireNonNullElse(earlierFindings, List.of());
    }

    static NightSummary of(
            String night,
            NightOptions options,
            boolean finished,
            double secondsForAll,
            List<NightRun> all,
            String canary,
            int[] score,
            List<Shard> missing,
            List<String> problems,
            String stoppedTest,
            List<FailureSighting.Span> earlierFindings,
            List<AcceptedFinding> acceptances) {
        List<AcceptedFinding> accepted =
                all.stream().flatMap(NightRun::acceptedFindings).distinct().toList();
        NightVerdict evidence = new NightVerdict(all);
        List<NightRun> tests = all.stream().filter(run -> !run.isCanary()).toList();
        var failures = FailureKey.byFailure(tests).values();
        int known = (int) failures.stream().filter(same -> same.getFirst().known()).count();
        Map<String, Integer> counts = new LinkedHashMap<>();
        tests.forEach(run -> counts.merge(run.verdict(), 1, Integer::sum));
        GoalCounts goals = new GoalCounts();
        tests.forEach(run -> goals.addAll(GoalCounts.of(run.situations())));
        Map<String, FaultTotals> faults = new TreeMap<>();
        tests.forEach(run -> faults.merge(run.cluster(), run.provenFaults(), FaultTotals::plus));
        tests.stream()
                .filter(run -> run.simulatedFaults() != null)
                .forEach(run ->
                        faults.merge(
                                run.cluster() + " in virtual time",
                                run.simulatedFaults(),
                                FaultTotals::plus));
        int tested =
                (int)
                        tests.stream()
                                .filter(run -> !run.isOnlyPartial())
                                .map(NightRun::cell)
                                .distinct()
                                .count();
        var record = new CommandRecord();
        evidence.addTo(record);
        problems.forEach(problem -> record.add(Outcome.ERROR, problem));
        if (finished && missing.isEmpty() && !isSmallPart(tested, options.cells().size())) {
            record.end();
        }
        return new NightSummary(
                record.outcome().label(),
                night,
                options.source(),
                finished,
                options.cells().size(),
                tested,
                secondsForAll,
                failures.size() - known,
                known,
                tests.size(),
                tests.stream().mapToLong(NightRun::operations).sum(),
                tests.stream().mapToDouble(NightRun::seconds).sum(),
                tests.stream().mapToDouble(NightRun::wallSeconds).sum(),
                counts,
                flakeRate(tests),
                canary,
                score[0],
                score[1],
                medians(tests, true),
                medians(tests, false),
                List.copyOf(missing),
                List.copyOf(problems),
                messageTotals(tests).orNull(),
                goals.byLabel(),
                faults,
                stoppedTest,
                all.stream()
                        .map(NightRun::program)
                        .filter(program -> !program.equals(ProgramVersion.UNKNOWN))
                        .distinct()
                        .toList(),
                evidence.undecided(),
                evidence.undecidedWords(),
                evidence.neverProven(),
                FailureKey.byFailure(tests).entrySet().stream()
                        .map(one -> FailureSighting.span(night, one.getKey(), one.getValue()))
                        .toList(),
                earlierFindings,
                (int) failures.stream().filter(same -> same.getFirst().hasComeBack()).count(),
                accepted,
                finished ? AcceptedFinding.unused(acceptances, accepted) : List.of());
    }

    private static CoverageTotals messageTotals(List<NightRun> tests) {
        CoverageTotals unread = CoverageTotals.of(null);
        return tests.stream()
                .filter(test ->
                        test.messageTotals() != null
                                || (test.operations() > 0 && test.finding() == null))
                .map(test -> Objects.requireNonNullElse(test.messageTotals(), unread))
                .reduce(CoverageTotals.NONE, CoverageTotals::plus);
    }

    /** A night that tested less than half of the matrix is not enough evidence. */
    private static boolean isSmallPart(int tested, int combinations) {
        return 2 * tested < combinations;
    }

    /** Summarizes the night in one line. */
    public String line() {
        return String.format(
                Locale.ROOT,
                "%d of %d combinations tested; %d new failure%s, %d known%s%s%s",
                tested,
                combinations,
                newFailures,
                newFailures == 1 ? "" : "s",
                knownFailures,
                cameBack == 0 ? "" : "; " + cameBack + " came back after a valid nightly run",
                accepted.isEmpty() ? "" : "; " + accepted.size() + " accepted",
                testedWords().isEmpty() ? "" : "; " + testedWords());
    }

    /** Says what was tested, or returns "". The source of our own node already has its commit. */
    String testedWords() {
        String versions =
                programs.stream()
                        .map(ProgramVersion::words)
                        .distinct()
                        .collect(Collectors.joining(" and "));
        return source.endsWith(versions) ? source : versions + ": " + source;
    }

    /**
     * Returns sentences about the evidence: what is missing, and what has not changed the verdict.
     */
    public List<String> remarks() {
        List<String> remarks = new ArrayList<>();
        int inconclusive =
                counts.getOrDefault(Outcome.INSUFFICIENT_EVIDENCE.label(), 0)
                        + counts.getOrDefault(Outcome.UNKNOWN.label(), 0);
        if (inconclusive > 0) {
            remarks.add(
                    "%d of %d tests %s inconclusive%s."
                            .formatted(
                                    inconclusive,
                                    runs,
                                    inconclusive == 1 ? "was" : "were",
                                    verdict.equals(Outcome.VALID.label())
                                            ? ", but other tests have the missing evidence"
                                            : ""));
        }
        if (!undecided.isEmpty()) {
            remarks.add("Still undecided: " + String.join("; ", undecidedWords) + ".");
        }
        neverProven.forEach((cluster, labels) ->
                labels.stream()
                        .sorted()
                        .forEach(label ->
                                remarks.add(
                                        label.equals(InconclusiveTestReason.SEARCH)
                                                ? "No search on the cluster '%s' was conclusive."
                                                        .formatted(cluster)
                                                : "No %s fault was proven on the cluster '%s'."
                                                        .formatted(label, cluster))));
        accepted.forEach(finding -> remarks.add(finding.line()));
        unusedAcceptances.forEach(finding -> remarks.add(finding.absence()));
        if (programs.size() > 1) {
            remarks.add(
                    "The tests ran "
                            + programs.size()
                            + " different builds of the program, so each verdict holds only for its"
                            + " own.");
        }
        return remarks;
    }

    /** Returns what a valid night does not cover, each with its remedy. */
    public List<String> gaps() {
        if (!verdict.equals(Outcome.VALID.label())
                || (situations.isEmpty() && messageTotals == null)) {
            return List.of();
        }
        return new CoverageGaps(
                        Objects.requireNonNullElse(messageTotals, CoverageTotals.NONE),
                        GoalCounts.of(situations))
                .all("A longer --budget reaches more, and 'raft search' says what each needs.");
    }

    /** Returns what the messages between nodes have shown in all tests. */
    public List<String> messageLines() {
        return messageTotals == null ? List.of() : messageTotals.lines();
    }

    /** Returns what the user should do to get a better result, or "". */
    public String advice() {
        if (!finished) {
            return "To continue this nightly run, run the same command again within 12 hours.";
        }
        if (!missing.isEmpty()) {
            return ShardFolders.words(missing);
        }
        String stopped =
                stoppedTest.isEmpty()
                        ? ""
                        : " The budget ended during the test '"
                                + stoppedTest
                                + "', which has no verdict.";
        return (leftOut() + stopped).strip();
    }

    private String leftOut() {
        if (tested == combinations || tested == 0) {
            return "";
        }
        return "%s; the next nightly run begins with them. Testing all of them takes about %s; see --budget."
                .formatted(
                        isSmallPart(tested, combinations)
                                ? "Most combinations are untested"
                                : "Some combinations were left out",
                        Durations.rounded(secondsForAll));
    }

    /** Says why the night is neither valid nor has a violation. */
    String whyUndecided() {
        if (!finished) {
            return "The nightly run has not ended: it is still running, was killed, or could not"
                    + " write its files.";
        }
        List<String> reasons = new ArrayList<>(problems);
        if (counts.containsKey(Outcome.ERROR.label())) {
            reasons.add(
                    counts.get(Outcome.ERROR.label()) + " of " + runs + " tests ended as 'error'.");
        }
        reasons.addAll(remarks());
        reasons.add(advice());
        return String.join(" ", reasons).strip();
    }

    private static double flakeRate(List<NightRun> tests) {
        Map<String, Map<String, Integer>> byCell = new LinkedHashMap<>();
        for (NightRun run : tests) {
            byCell.computeIfAbsent(run.cell(), cell -> new LinkedHashMap<>())
                    .merge(run.verdict(), 1, Integer::sum);
        }
        int odd = 0;
        for (Map<String, Integer> verdicts : byCell.values()) {
            int all = verdicts.values().stream().mapToInt(Integer::intValue).sum();
            odd += all - verdicts.values().stream().mapToInt(Integer::intValue).max().orElse(0);
        }
        return tests.isEmpty() ? 0 : (double) odd / tests.size();
    }

    private static Map<String, Double> medians(List<NightRun> tests, boolean throughput) {
        Map<String, List<Double>> byCluster = new LinkedHashMap<>();
        for (NightRun run : tests) {
            double value = throughput ? run.throughput() : run.longestUnavailableMillis();
            if (value >= 0 && run.operations() > 0) {
                byCluster.computeIfAbsent(run.cluster(), c -> new ArrayList<>()).add(value);
            }
        }
        Map<String, Double> medians = new LinkedHashMap<>();
        byCluster.forEach((cluster, values) -> {
            double[] sorted = values.stream().mapToDouble(Double::doubleValue).toArray();
            Arrays.sort(sorted);
            medians.put(cluster, sorted[(sorted.length - 1) / 2]);
        });
        return medians;
    }

    /** Returns the number of caught bugs and the number of all planted bugs. */
    int[] scores() {
        return new int[] {score, scoreOf};
    }

    public Outcome outcome() {
        return Outcome.of(verdict);
    }
}
