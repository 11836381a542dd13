package raft.harness.search.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.cluster.ExecutionMode;
import raft.harness.explain.why.ReplayExperiment;
import raft.harness.faults.FaultKind;
import raft.harness.faults.PlannedFault;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;
import raft.harness.search.CampaignFolder;
import raft.harness.search.Deadline;
import raft.harness.search.EpisodeScript;
import raft.harness.search.Finding;
import raft.harness.search.SearchOptions;
import raft.harness.search.Transcript;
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
import java.util.function.BiConsumer;

/** Tests the decisions of a search in virtual time, on nodes that only pretend to run. */
@Tag("slow")
final class ScheduledSearchTest {
    @TempDir private Path root;
    private CommandRecord record;
    private final Transcript transcript = new Transcript();
    private FakeRunner real;
    private FakeScheduler scheduler;

    private WarmSearchResults search(BiConsumer<FakeScheduler.Played, ObjectNode> bugs)
            throws Exception {
        Path runs = Files.createDirectories(root.resolve("runs"));
        real = new FakeRunner(runs, (_, _) -> {});
        scheduler = new FakeScheduler(runs, bugs);
        var options = new SearchOptions.Builder(root);
        options.count = 4;
        options.jobs = 1;
        options.namesSeed = true;
        options.failsFast = true;
        options.shrinking = Duration.ofHours(1);
        record = new CommandRecord();
        try (var loop =
                new WarmClusterLoop(
                        real,
                        scheduler,
                        3,
                        options.build(List.of(), Set.of()),
                        CampaignFolder.create(root, 1, Instant.EPOCH),
                        transcript,
                        record)) {
            loop.generate(Deadline.NEVER);
            return loop.clusters();
        }
    }

    private static void breaks(Rule rule, ObjectNode results) {
        results.put("verdict", "violation");
        results.withArray("brokenRules")
                .addObject()
                .put("rule", rule.name())
                .put("words", "")
                .put("millis", -1);
    }

    private static List<FaultKind> kinds(Finding finding) {
        return finding.run().scenario().plan().faults().stream()
                .map(PlannedFault::kind)
                .distinct()
                .toList();
    }

    @Test
    void nodesWhoseRunRepeatsStayInVirtualTime() throws Exception {
        WarmSearchResults results = search((_, _) -> {});

        assertThat(results.statistics().mode()).isEqualTo(ExecutionMode.SCHEDULED);
        assertThat(results.statistics().stormCount()).isEqualTo(4);
        assertThat(scheduler.replayCount).hasValue(1);
        assertThat(real.runs).isEmpty();
    }

    @Test
    void nodesWhoseReplayDiffersGetRealTime() throws Exception {
        WarmSearchResults results =
                search((run, saved) -> saved.put("operations", run.isReplay() ? 2 : 1));

        assertThat(results.statistics().mode()).isEqualTo(ExecutionMode.REAL);
        assertThat(results.statistics().stormCount()).isEqualTo(4);
        assertThat(transcript.lines).anyMatch(line -> line.contains("had different histories"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void anErrorOfTheSchedulerAccusesNobodyAndLeadsToRealTime(int faultCount) throws Exception {
        WarmSearchResults results =
                search((run, saved) -> {
                    if (run.kinds().size() >= faultCount) {
                        saved.put("verdict", "error").withArray("reasons").add("a thread spins");
                    }
                });

        assertThat(results.findings()).isEmpty();
        assertThat(results.failures()).isEmpty();
        assertThat(real.runs).isNotEmpty();
        assertThat(transcript.lines)
                .anyMatch(line -> line.endsWith("had an error: a thread spins"));
    }

    @Test
    void aFindingIsShrunkAndThenCountedWithOtherSeeds() throws Exception {
        Finding finding =
                search(
                                (run, saved) -> {
                                    boolean isLucky =
                                            run.seed() > EpisodeScript.FIRST_COUNTED_SEED
                                                    && run.seed() % 2 == 0;
                                    if (run.kinds().contains(FaultKind.PARTITION_ONE) && !isLucky) {
                                        breaks(Rules.ONE_VOTE, saved);
                                    }
                                })
                        .findings()
                        .getFirst();

        assertThat(finding.run().scenario().plan().faults()).hasSize(1);
        assertThat(kinds(finding)).containsExactly(FaultKind.PARTITION_ONE);
        assertThat(List.of(finding.failedCount(), finding.runCount())).containsExactly(25, 50);
        assertThat(experiments(finding))
                .extracting(ReplayExperiment::kind, ReplayExperiment::hasFailed)
                .containsExactly(tuple(ReplayExperiment.Kind.WITHOUT_FAULT, false));
        assertThat(real.runs).isEmpty();
    }

    @Test
    void aFindingCountsAlthoughItsReplayPasses() throws Exception {
        WarmSearchResults results =
                search((run, saved) -> {
                    if (run.kinds().contains(FaultKind.PARTITION_ONE) && !run.isReplay()) {
                        breaks(Rules.ONE_VOTE, saved);
                    }
                });

        assertThat(record.outcome()).isEqualTo(Outcome.VIOLATION);
        assertThat(results.findings().getFirst().failedCount()).isZero();
        assertThat(transcript.lines).anyMatch(line -> line.contains("may not repeat"));
    }

    @Test
    void aCrashOfTheTrialCountsAndIsAlsoPlayedInRealTime() throws Exception {
        Finding finding =
                search(
                                (run, saved) -> {
                                    if (run.kinds().contains(FaultKind.KILL_ONE)) {
                                        breaks(Rules.CRASH, saved);
                                    }
                                })
                        .findings()
                        .getFirst();

        assertThat(kinds(finding)).containsExactly(FaultKind.KILL_ONE);
        assertThat(experiments(finding))
                .contains(new ReplayExperiment(ReplayExperiment.Kind.REAL_TIME, "", false, ""));
    }

    private static List<ReplayExperiment> experiments(Finding finding) throws IOException {
        return FileFormat.EXPERIMENT_LINES.readLines(
                finding.run().folder().resolve(ReplayExperiment.FILE), ReplayExperiment.class);
    }
}
