package raft.harness.search.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.FaultKind;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rules;
import raft.harness.search.CampaignFolder;
import raft.harness.search.Deadline;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.TestSubjects;
import raft.harness.search.WarmSearchResults;
import raft.harness.search.warm.FakeRunner;
import raft.harness.search.warm.FakeScheduler;
import raft.harness.support.files.FileFormat;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/** Tests how a search spends its time, on nodes that only pretend to run. */
@Timeout(120)
@Tag("slow")
final class SearchTimeTest {

    @TempDir private Path root;
    private CommandRecord record;

    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final SearchListener listener =
            new SearchListener() {
                @Override
                public void tell(String line) {
                    lines.add(line);
                }

                @Override
                public boolean isStopped() {
                    return isStopped;
                }
            };
    private volatile boolean isStopped;
    private SearchOptions.Builder options;
    private FakeScheduler scheduler;
    private Path runs;

    @BeforeEach
    void chooseOptions() throws IOException {
        runs = Files.createDirectories(root.resolve("runs"));
        options = new SearchOptions.Builder(root);
        options.count = 2;
        options.jobs = 1;
        options.shrinking = Duration.ofHours(1);
    }

    private WarmSearchResults search(BiConsumer<FakeScheduler.Played, ObjectNode> bugs)
            throws Exception {
        lines.clear();
        scheduler = new FakeScheduler(runs, bugs);
        record = new CommandRecord();
        try (var loop =
                new WarmClusterLoop(
                        new FakeRunner(runs, (_, _) -> {}),
                        scheduler,
                        3,
                        options.build(List.of(), Set.of()),
                        CampaignFolder.create(root, 1, Instant.EPOCH),
                        listener,
                        record)) {
            loop.generate(Deadline.NEVER);
            return loop.clusters();
        }
    }

    private static void breaksRule(ObjectNode results) {
        results.put("verdict", "violation");
        results.withArray("brokenRules")
                .addObject()
                .put("rule", Rules.ONE_VOTE.name())
                .put("words", "n1 voted twice")
                .put("millis", -1);
    }

    private boolean hasTold(String start) {
        return lines.stream().anyMatch(line -> line.startsWith(start));
    }

    @Test
    void anUnchangedProgramHasOnlyOneTrial() throws Exception {
        search((_, _) -> {});
        assertThat(scheduler.replayCount).hasValue(1);

        WarmSearchResults second = search((_, _) -> {});
        assertThat(scheduler.replayCount).hasValue(0);
        assertThat(second.statistics().mode()).isEqualTo(ExecutionMode.SCHEDULED);

        options.labCommit = "other";
        search((_, _) -> {});
        assertThat(scheduler.replayCount).hasValue(1);
    }

    @Test
    void aChoiceOfRealTimeIsRememberedWithItsReason() throws Exception {
        search((run, saved) -> saved.put("operations", run.isReplay() ? 2 : 1));

        search((_, _) -> {});

        assertThat(scheduler.clusters).isEmpty();
        assertThat(lines)
                .anyMatch(line -> line.contains("in an earlier search, two runs with one seed"));
    }

    @Test
    void aCheapErrorAndADamagedMemoryLeadToAnotherTrial() throws Exception {
        search((_, saved) -> saved.put("verdict", "error").withArray("reasons").add("no memory"));
        search((_, _) -> {});
        assertThat(scheduler.replayCount).hasValue(1);

        Files.writeString(root.resolve(TrialMemory.FILE), "{\"schema\":1,\"sett");
        search((_, _) -> {});
        assertThat(scheduler.replayCount).hasValue(1);
    }

    @Test
    void aSearchThatMustRepeatIgnoresEarlierTrials() throws Exception {
        search((_, _) -> {});
        options.namesSeed = true;

        search((_, _) -> {});

        assertThat(scheduler.replayCount).hasValue(1);
    }

    @Test
    void theFindingOfATrialIsToldBeforeItsReplayAndSurvivesCtrlC() throws Exception {
        WarmSearchResults results =
                search((run, saved) -> {
                    isStopped |= run.isReplay() && hasTold("found ") && hasTold("n1 voted twice");
                    if (run.kinds().contains(FaultKind.KILL_ONE) && !run.isReplay()) {
                        breaksRule(saved);
                    }
                });

        assertThat(isStopped).isTrue();
        assertThat(results.findings())
                .singleElement()
                .satisfies(one -> assertThat(one.run().folder()).exists());
    }

    @Test
    void aViolationInOnlyTheReplayOfTheTrialCounts() throws Exception {
        var hasFailed = new AtomicBoolean();

        WarmSearchResults results =
                search((run, saved) -> {
                    if (run.isReplay() && !hasFailed.getAndSet(true)) {
                        saved.put("operations", 2);
                        breaksRule(saved);
                    }
                });

        assertThat(lines).anyMatch(line -> line.contains("had different histories"));
        assertThat(results.findings())
                .singleElement()
                .satisfies(one -> assertThat(one.run().folder()).exists());
    }

    @Test
    void ctrlCDuringTheTrialKeepsItsViolation() throws Exception {
        WarmSearchResults results =
                search((run, saved) -> {
                    if (run.kinds().contains(FaultKind.KILL_ONE)) {
                        isStopped = true;
                        // The search sees the stop before the run ends.
                        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(300));
                        breaksRule(saved);
                    }
                });

        assertThat(results.findings()).hasSize(1);
        assertThat(record.outcome()).isEqualTo(Outcome.VIOLATION);
    }

    @Test
    void newClustersStartWhileAFindingIsShrunk() throws Exception {
        options.jobs = 2;
        options.count = 0;
        options.budget = Duration.ofHours(1);
        var startedBeside = new CountDownLatch(3);
        var hasFailed = new AtomicBoolean();

        WarmSearchResults results =
                search((run, saved) -> {
                    boolean isShrinking = hasTold("shrinking");
                    if (isShrinking && run.isReplay()) {
                        Uninterruptibles.awaitUninterruptibly(startedBeside);
                        isStopped = true;
                    } else if (isShrinking && run.kinds().isEmpty()) {
                        startedBeside.countDown();
                    }
                    if (run.kinds().size() > 2 && !hasFailed.getAndSet(true)) {
                        breaksRule(saved);
                    }
                });

        assertThat(results.findings()).hasSize(1);
    }

    @Test
    void aDearTrialGoesOnAsTheFirstCluster() throws Exception {
        WarmSearchResults results =
                search((run, _) -> {
                    if (run.kinds().equals(List.of(FaultKind.KILL_ONE))
                            && scheduler.clusters.isEmpty()) {
                        scheduler.timer.spend(15);
                    }
                });

        assertThat(scheduler.replayCount).hasValue(0);
        assertThat(scheduler.clusters.getFirst()).hasSizeGreaterThan(2);
        assertThat(results.statistics().stormCount()).isEqualTo(2);
    }

    @Test
    void aDeadlineEndsASearchWithoutAStop() throws Exception {
        options.count = Integer.MAX_VALUE;
        options.deadline = Deadline.after(Duration.ofSeconds(3));

        assertThat(search((_, _) -> {}).findings()).isEmpty();
    }

    @Test
    void virtualTimeIsLeftOnlyIfItsFirstEpisodesAreVeryDear() {
        assertThat(EpisodeRateWatch.objection(60, 2))
                .contains("fewer than 3 fault sequences in 60 s");
        assertThat(EpisodeRateWatch.objection(30, 2)).isEmpty();
        assertThat(EpisodeRateWatch.objection(600, 4)).isEmpty();
    }

    @Test
    void theTrialsOfAReleaseAreRead() {
        Path saved =
                TestSubjects.HOME.resolve("raft-shell/src/test/releases/72a9d109/project/found");

        assertThat(
                        FileFormat.TRIAL_LINES.readLines(
                                saved.resolve(TrialMemory.FILE), TrialMemory.Entry.class))
                .singleElement()
                .matches(trial ->
                        trial.setting().startsWith("21611896") && trial.whyReal().isEmpty());
    }
}
