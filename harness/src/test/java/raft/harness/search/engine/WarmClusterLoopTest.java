package raft.harness.search.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Promise;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.FindingKind;
import raft.harness.judge.Outcome;
import raft.harness.judge.Overheard;
import raft.harness.judge.Readings;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;
import raft.harness.plan.Scenario;
import raft.harness.search.CampaignFolder;
import raft.harness.search.Deadline;
import raft.harness.search.Finding;
import raft.harness.search.RunHandle;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFailure;
import raft.harness.search.SavedFinding;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.SearchStatistics;
import raft.harness.search.SearchTotals;
import raft.harness.search.TestSubjects;
import raft.harness.search.WarmSearchResults;
import raft.harness.search.replay.ReplayResultWording;
import raft.harness.search.warm.FakeRunner;
import raft.harness.search.warm.ScenarioRunner;
import raft.harness.subject.Subject;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Tests the decisions of the search, on nodes that only pretend to run. */
@Tag("slow")
final class WarmClusterLoopTest {

    private Path folder;
    @TempDir private Path root;
    private final List<Finding> printed = new ArrayList<>();
    private FakeRunner runner;
    private CommandRecord record;
    private boolean stopsAtFirstLine;

    @BeforeEach
    void createFolder() throws IOException {
        folder = Files.createDirectory(root.resolve("runs"));
    }

    private final class Listener implements SearchListener {
        private boolean hasTold;

        @Override
        public void tell(String line) {
            hasTold = true;
        }

        @Override
        public void progress(String line) {}

        @Override
        public void found(SavedFinding saved, Finding finding) {
            printed.add(finding);
        }

        @Override
        public double load() {
            return 0.8;
        }

        @Override
        public boolean isStopped() {
            return stopsAtFirstLine && hasTold;
        }
    }

    private WarmSearchResults search(BiConsumer<FakeRunner.Played, ObjectNode> bugs)
            throws Exception {
        runner = new FakeRunner(folder, bugs);
        return search(runner, 6, Duration.ofHours(1));
    }

    private WarmSearchResults search(ScenarioRunner nodes, int count, Duration budget)
            throws Exception {
        var options = new SearchOptions.Builder(root);
        options.count = count;
        options.jobs = 1;
        options.shrinking = Duration.ofHours(1);
        options.failsFast = count == Integer.MAX_VALUE;
        record = new CommandRecord();
        try (var loop =
                new WarmClusterLoop(
                        nodes,
                        null,
                        3,
                        options.build(List.of(), Set.of()),
                        CampaignFolder.create(root, 1, Instant.EPOCH),
                        new Listener(),
                        record)) {
            loop.generate(Deadline.after(budget));
            record.end();
            return loop.clusters();
        }
    }

    private SearchOptions usualOptions() {
        return new SearchOptions.Builder(root).build(List.of(), Set.of());
    }

    private SavedFailure savedFailure() throws IOException {
        CampaignFolder search = CampaignFolder.newestFirst(root).getFirst();
        return SavedFailure.ofSearch(
                search, search.failures().getFirst(), runner.subject(), usualOptions());
    }

    private String retry(SavedFailure saved, ScenarioRunner nodes) throws Exception {
        Deadline far = Deadline.after(Duration.ofHours(1));
        CampaignFolder search = CampaignFolder.newestFirst(root).getFirst();
        try (var loop =
                new WarmClusterLoop(
                        nodes,
                        null,
                        3,
                        usualOptions(),
                        search,
                        new Listener(),
                        new CommandRecord())) {
            return new ReplayResultWording(loop.retry(saved, far, far)).inSearch();
        }
    }

    private static void breaks(Rule rule, ObjectNode results) {
        breaks(rule, -1, results);
    }

    private static void breaks(Rule rule, long millis, ObjectNode results) {
        results.put("verdict", "violation");
        results.withArray("brokenRules")
                .addObject()
                .put("rule", rule.name())
                .put("words", "")
                .put("millis", millis);
    }

    private static void readsStale(ObjectNode results) {
        results.put("verdict", "violation").put("explanation", "old").put("onlyStaleReads", true);
    }

    @Test
    void whatHappensOnlyWithFastClocksAccusesNobody() throws Exception {
        for (Rule rule : List.of(Rules.CRASH, Rules.LIVENESS, Rules.LINEARIZABILITY)) {
            WarmSearchResults totals =
                    search((run, results) -> {
                        if (run.faultCount() == 0) {
                            return;
                        }
                        if (run.isFast() && rule.isOfHistory()) {
                            readsStale(results);
                        } else if (run.isFast()) {
                            breaks(rule, results);
                        }
                    });

            assertThat(totals.findings()).isEmpty();
            assertThat(totals.unconfirmed()).hasSize(1);
            assertThat(record.outcome()).isEqualTo(Outcome.VALID);
        }
    }

    @Test
    void aSuspicionThatNoRepetitionHasRefutedIsNotValid() throws Exception {
        WarmSearchResults totals =
                search((run, results) -> {
                    if (!run.isFast()) {
                        results.withArray("gates")
                                .addObject()
                                .put("name", "final-reads")
                                .put("passed", false);
                    } else if (run.has(FaultKind.PACKETS_LATE_OUT)) {
                        readsStale(results);
                    }
                });

        assertThat(totals.findings()).isEmpty();
        assertThat(totals.unconfirmed()).noneMatch(WarmSearchResults.Unconfirmed::isRefuted);
        assertThat(record.outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void anotherViolationOfARepetitionCounts() throws Exception {
        WarmSearchResults totals =
                search((run, results) -> {
                    if (!run.isFast()) {
                        breaks(Rules.ONE_VOTE, results);
                    } else if (run.has(FaultKind.PACKETS_LATE_OUT)) {
                        readsStale(results);
                    }
                });

        assertThat(totals.findings()).extracting(Finding::rule).contains(Rules.ONE_VOTE.name());
        assertThat(record.outcome()).isEqualTo(Outcome.VIOLATION);
    }

    @Test
    void aClusterWhoseCheckHasGivenUpIsNotValid() throws Exception {
        search((run, results) -> {
            if (run.has(FaultKind.PACKETS_LATE_OUT)) {
                results.put("verdict", "unknown").put("linearizability", "unknown");
            }
        });

        assertThat(record.outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void aClusterThatFailsAfterItsStartIsAnError() throws Exception {
        search((run, results) -> {
            if (run.has(FaultKind.PACKETS_LATE_OUT) && run.faultCount() > 10) {
                results.put("verdict", "error").withArray("reasons").add("the disk is full");
            }
        });

        assertThat(record.outcome()).isEqualTo(Outcome.ERROR);
        assertThat(record.reasons()).containsExactly("a cluster failed: the disk is full");
    }

    @ParameterizedTest
    @CsvSource({"false, INSUFFICIENT_EVIDENCE", "true, VALID"})
    void aKindOfChangeMustSucceedOnSomeCluster(boolean succeedsOnce, Outcome expected)
            throws Exception {
        search((_, results) ->
                results.withArray("gates")
                        .addObject()
                        .put("name", "add_member-succeeded")
                        .put("words", "add_member never succeeded")
                        .put("passed", succeedsOnce && runner.runs.size() == 1));

        assertThat(record.outcome()).isEqualTo(expected);
    }

    @Test
    void aCrashThatHappensAgainAtTrueSpeedCounts() throws Exception {
        WarmSearchResults totals =
                search((run, results) -> {
                    if (run.has(FaultKind.PACKETS_LATE_IN)) {
                        breaks(Rules.CRASH, results);
                    }
                });

        assertThat(totals.findings()).extracting(Finding::kind).containsExactly(FindingKind.CRASH);
    }

    @Test
    void aBrokenRuleCountsAtAnySpeedAndItsPlanIsShrunk() throws Exception {
        WarmSearchResults totals =
                search((run, results) -> {
                    if (run.isFast() && run.has(FaultKind.PACKETS_LATE_OUT)) {
                        breaks(Rules.ONE_VOTE, results);
                    }
                });

        Finding finding = totals.findings().getFirst();
        assertThat(finding.run().scenario().plan().faults())
                .extracting(PlannedFault::kind)
                .containsExactly(FaultKind.PACKETS_LATE_OUT);
        assertThat(List.of(finding.failedCount(), finding.runCount())).containsExactly(5, 5);
        assertThat(totals.waived()).isEmpty();
        try (Stream<Path> kept = Files.list(folder)) {
            assertThat(kept).containsExactly(finding.run().folder());
        }
    }

    @Test
    void aShrunkLostWriteIsSavedAlthoughItsFirstRunIsDeleted() throws Exception {
        WarmSearchResults totals =
                search((run, results) -> {
                    if (run.has(FaultKind.PACKETS_LATE_OUT)) {
                        results.put("verdict", "violation").put("explanation", "lost");
                        results.put("onlyStaleReads", false);
                        results.putArray("counterexampleEvents").add(1);
                    }
                });

        try (Stream<Path> kept = Files.list(folder)) {
            assertThat(kept).containsExactly(totals.findings().getFirst().run().folder());
        }
        List<Scenario> scenarios = savedFailure().scenarios();
        assertThat(scenarios.getFirst().plan().faults()).hasSize(1);
        assertThat(scenarios.getLast().plan().faults()).hasSizeGreaterThan(1);
    }

    @Test
    void shallowFindingsAreWaivedAndTheMostSeriousComesFirst() throws Exception {
        WarmSearchResults totals =
                search((run, results) -> {
                    if (!run.conditions().waived().contains(Promise.FRESH_READS)) {
                        readsStale(results);
                    } else if (run.has(FaultKind.KILL_ONE)) {
                        breaks(Rules.PERSISTENT_STATE, results);
                    }
                });

        assertThat(totals.findings())
                .extracting(Finding::kind)
                .containsExactly(FindingKind.BROKEN_RULE, FindingKind.STALE_READ);
        assertThat(totals.waived())
                .containsExactlyInAnyOrder(Promise.FRESH_READS, Promise.DURABILITY);
        assertThat(runner.runs.getLast().scenario().plan().faults())
                .noneMatch(fault -> fault.kind().restarts());
    }

    @Test
    void restartsGoOnUnlessANodeHasForgottenSomething() throws Exception {
        WarmSearchResults totals =
                search((run, results) -> {
                    if (run.has(FaultKind.KILL_ONE)) {
                        breaks(Rules.COMMIT_RULE, results);
                    }
                });

        assertThat(totals.findings())
                .extracting(Finding::rule)
                .containsExactly(Rules.COMMIT_RULE.name());
        assertThat(totals.waived()).isEmpty();
    }

    @Test
    void faultsAfterTheWrongStepAreDropped() throws Exception {
        Finding finding =
                search(
                                (run, results) -> {
                                    if (run.faultCount() > 2 && !run.isReplay()) {
                                        breaks(Rules.ONE_VOTE, -16_000, results);
                                    }
                                })
                        .findings()
                        .getFirst();

        assertThat(finding.isOfStart()).isTrue();
        assertThat(finding.faults()).isEmpty();
        assertThat(runner.runs)
                .filteredOn(FakeRunner.Played::isReplay)
                .isNotEmpty()
                .allMatch(run -> run.faultCount() == 0);
    }

    @Test
    void thePlanWithoutFaultsIsTriedFirst() throws Exception {
        Finding finding =
                search(
                                (run, results) -> {
                                    if (run.faultCount() > 5 || run.isReplay()) {
                                        breaks(Rules.ONE_VOTE, results);
                                    }
                                })
                        .findings()
                        .getFirst();

        assertThat(finding.run().scenario().plan().faults()).isEmpty();
        assertThat(runner.runs)
                .filteredOn(FakeRunner.Played::isReplay)
                .allMatch(run -> run.faultCount() == 0);
    }

    @Test
    void onlyADeepFindingOfAStormEndsASearchWithoutLimits() throws Exception {
        runner =
                new FakeRunner(
                        folder,
                        (run, results) -> {
                            if (printed.isEmpty()) {
                                breaks(Rules.ONE_VOTE, -16_000, results);
                            } else if (run.faultCount() > 0) {
                                breaks(
                                        printed.size() == 1 ? Rules.DELIVERY : Rules.COMMIT_RULE,
                                        results);
                            }
                        });

        search(runner, 0, Duration.ofHours(1));

        assertThat(printed)
                .extracting(Finding::rule)
                .containsExactly(
                        Rules.ONE_VOTE.name(), Rules.DELIVERY.name(), Rules.COMMIT_RULE.name());
    }

    @Test
    void aFailedClusterIsKeptAndTheSearchGoesOn() throws Exception {
        WarmSearchResults totals =
                search((run, results) -> {
                    if (run.conditions().has(ScenarioRunner.Condition.DISK_FAULTS)) {
                        results.put("verdict", "error").withArray("reasons").add("late");
                    }
                });
        assertThat(totals.statistics().stormCount()).isEqualTo(6);
        assertThat(totals.failures()).isNotEmpty().allMatch(run -> Files.exists(run.folder()));
    }

    @Test
    void aCostlyClusterGetsAllStormsAndOnlyTheRestartsThatItAffords() throws Exception {
        runner = new FakeRunner(folder, (_, _) -> {});
        runner.startCost = 300;
        runner.affordsRestart = false;
        SearchStatistics sums = search(runner, 6, Duration.ofHours(1)).statistics();
        assertThat(List.of(sums.clusterCount(), sums.stormCount())).containsExactly(1L, 6L);
        // The restarts of simple cases and outlines are not rationed.
        assertThat(runner.runs.getFirst().scenario().plan().faults())
                .noneMatch(
                        fault -> fault.kind().restarts() && fault.clients() == ClientPattern.USUAL);
    }

    @Test
    void aStallIsReportedOnceAndWaivesNothing() throws Exception {
        WarmSearchResults totals =
                search((run, results) -> {
                    if (run.faultCount() > 0) {
                        breaks(Rules.LIVENESS, results);
                    }
                });
        assertThat(printed).extracting(Finding::kind).containsExactly(FindingKind.STALL);
        assertThat(totals.waived()).isEmpty();
    }

    @Test
    void aStopKeepsTheFinding() throws Exception {
        stopsAtFirstLine = true;
        WarmSearchResults totals =
                search((run, results) -> {
                    if (run.faultCount() > 5) {
                        breaks(Rules.ONE_VOTE, results);
                    }
                });
        assertThat(totals.findings()).hasSize(1).isEqualTo(printed);
        assertThat(printed.getFirst().run().folder()).exists();
        assertThat(runner.runs).noneMatch(FakeRunner.Played::isReplay);
    }

    @Test
    void aFindingThatNoNewClusterShowsKeepsItsOwnRun() throws Exception {
        Finding finding =
                search(
                                (run, results) -> {
                                    if (run.faultCount() > 5 && !run.isReplay()) {
                                        breaks(Rules.ONE_VOTE, results);
                                    }
                                })
                        .findings()
                        .getFirst();
        assertThat(finding.failedCount()).isZero();
        assertThat(finding.runCount()).isPositive();
        assertThat(finding.run().folder()).exists();
    }

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void theBudgetEndsASearchWhoseNodesNeverAnswer() throws Exception {
        ScenarioRunner hanging =
                new ScenarioRunner() {
                    @Override
                    public RunResult run(
                            Scenario first,
                            EpisodeSource more,
                            Conditions conditions,
                            RunHandle handle)
                            throws InterruptedException {
                        while (!handle.isFinishing()) {
                            Thread.sleep(10);
                        }
                        return null;
                    }

                    @Override
                    public Subject subject() {
                        return TestSubjects.inContainers();
                    }

                    @Override
                    public double startSeconds() {
                        return 0.001;
                    }
                };
        search(hanging, 6, Duration.ofMillis(200));
        assertThat(record.outcome()).isEqualTo(Outcome.INSUFFICIENT_EVIDENCE);
    }

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES) // Without the finding, this search does not end.
    void aCrashThatNeedsAWholeStormIsConfirmedAtALaterTry() throws Exception {

        runner =
                new FakeRunner(
                        folder,
                        (run, results) -> {
                            results.put("seconds", 100);
                            if (run.isFast()
                                    ? run.faultCount() > 0
                                    : run.scenario().runNanos() == 100_000_000_000L) {
                                breaks(Rules.CRASH, results);
                            }
                        });
        assertThat(search(runner, Integer.MAX_VALUE, Duration.ofHours(1)).findings())
                .extracting(Finding::kind)
                .contains(FindingKind.CRASH);
    }

    @Test
    void aPlanThatFailsOnlyIfItIsRepeatedSaysSo() throws Exception {
        WarmSearchResults totals =
                search((run, results) -> {
                    if (run.faultCount() > 5) {
                        breaks(Rules.ONE_VOTE, results);
                    }
                });

        Finding finding = totals.findings().getFirst();
        assertThat(finding.rounds()).isEqualTo(6);
        assertThat(finding.run().scenario().plan().faults()).hasSize(6);
    }

    @Test
    void nodesThatDoNotStartEndTheSearch() {
        assertThatThrownBy(() ->
                        search((_, results) ->
                                results.put("verdict", "error")
                                        .withArray("reasons")
                                        .add("n1 ended during startup")))
                .hasMessage("n1 ended during startup");
    }

    @Test
    void aRuleThatWasOnOnlyInReplaysIsUnchecked() throws Exception {
        WarmSearchResults totals =
                search((run, results) -> {
                    if (run.isFast() && run.faultCount() > 0) {
                        breaks(Rules.CRASH, results);
                    }
                    Overheard.Reading reading =
                            run.isReplay() ? Readings.on(3) : Readings.off("of a restart");
                    results.set("messages", JsonMapper.shared().valueToTree(reading));
                });

        assertThat(totals.messages().lines().getFirst())
                .endsWith("(JSON); checked logs; did not check votes, because of a restart");
    }

    @Test
    void aSavedFailureIsAlsoTriedWithTheFaultsThatShrinkingHasRemoved() throws Exception {
        search((run, results) -> {
            if (run.has(FaultKind.PACKETS_LATE_OUT)) {
                breaks(Rules.ONE_VOTE, results);
            }
        });
        SavedFailure saved = savedFailure();
        assertThat(saved.scenarios().getFirst().plan().faults()).hasSize(1);

        ScenarioRunner harder =
                new FakeRunner(
                        Files.createDirectory(root.resolve("later")),
                        (run, results) -> {
                            if (run.scenario().plan().faults().stream()
                                    .anyMatch(
                                            fault -> fault.kind() != FaultKind.PACKETS_LATE_OUT)) {
                                breaks(Rules.ONE_VOTE, results);
                            }
                        });
        assertThat(retry(saved, harder)).isEqualTo("came back");
    }

    @Test
    void aFixedLostWriteIsToldFromAStaleRead() throws Exception {
        search((run, results) -> {
            if (run.faultCount() > 0) {
                readsStale(results);
                results.put("onlyStaleReads", false);
            }
        });
        SavedFailure saved = savedFailure();
        ScenarioRunner fixed =
                new FakeRunner(
                        Files.createDirectory(root.resolve("later")),
                        (run, results) -> {
                            if (run.faultCount() > 0) {
                                readsStale(results);
                            }
                        });

        assertThat(saved.finding().words()).isEqualTo("a lost or wrong write");
        assertThat(retry(saved, fixed))
                .isEqualTo("did not come back this time. Another finding showed: a stale read");
    }

    @Test
    void aBugWithRareCircumstancesHidesNoOther() throws Exception {
        WarmSearchResults totals =
                search((run, results) -> {
                    if (run.has(FaultKind.CLOCK_DRIFT)
                            || run.has(FaultKind.MEMBERSHIP_ASK_REMOVE)) {
                        readsStale(results);
                    }
                });

        assertThat(totals.findings())
                .map(Finding::title)
                .contains("a stale read [wrong clock]")
                .anyMatch(title -> title.contains("removal"));
        assertThat(totals.waived()).containsExactly(Promise.WRONG_CLOCKS);
    }

    @Test
    void aBugBeforeTheFirstStormKeepsItsCoverage() throws Exception {
        SearchTotals totals =
                search(
                                new FakeRunner(
                                        folder,
                                        (_, results) -> {
                                            breaks(Rules.ONE_VOTE, results);
                                            results.withObject("situations")
                                                    .put(CoverageGoal.NEW_LEADER.label(), 1);
                                        }),
                                Integer.MAX_VALUE,
                                Duration.ofHours(1))
                        .totals();

        assertThat(totals.seedCount()).isZero();
        assertThat(totals.coverage().goals().reached()).containsExactly(CoverageGoal.NEW_LEADER);
    }
}
