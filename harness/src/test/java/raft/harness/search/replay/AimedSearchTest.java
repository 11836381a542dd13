package raft.harness.search.replay;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Promise;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Rules;
import raft.harness.plan.FailureRate;
import raft.harness.plan.Load;
import raft.harness.plan.PlanFile;
import raft.harness.plan.ReplayMetadata;
import raft.harness.plan.Scenario;
import raft.harness.plan.episodes.FindingOrigin;
import raft.harness.search.Deadline;
import raft.harness.search.EpisodeScript;
import raft.harness.search.RunHandle;
import raft.harness.search.RunPool;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.WarmScenarioFactory;
import raft.harness.search.warm.FakeScheduler;
import raft.harness.search.warm.ScenarioRunner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The check of a fix on warm clusters, with nodes that only pretend to run. */
@Tag("slow")
final class AimedSearchTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final Load LOAD = new Load("register:keys=7", 33, 5, Duration.ofMillis(700));
    private static final FaultPlan KILL_OF_VOTER = episode(FaultKind.KILL_ONE, "vote after time");
    private static final FindingSignature SAVED =
            FindingSignature.ofRule(Rules.PERSISTENT_STATE.name(), null);

    @TempDir private Path root;
    private List<FaultPlan> script = List.of(KILL_OF_VOTER);
    private FailureRate rate = new FailureRate(10, 10);
    private FindingOrigin origin;
    private Set<Promise> waived = Set.of();
    private FakeScheduler nodes;

    private static FaultPlan episode(FaultKind kind, String trigger) {
        PlannedFault fault =
                new PlannedFault(1, kind, 100, 101, NODES)
                        .aimedAt(Target.LEADER)
                        .on(Trigger.parse(trigger), Trigger.TIME);
        return new FaultPlan(List.of(fault), true, 1_000);
    }

    @BeforeEach
    void fixAll() {
        nodes = new FakeScheduler(root, (_, _) -> {});
    }

    private SavedFailure save() throws IOException {
        Scenario start =
                Scenario.ofRealNodes(5, NODES, new FaultPlan(List.of(), true, 1_000), LOAD)
                        .lasting(1_000_000_000);
        List<Scenario> all = new ArrayList<>(List.of(start));
        script.forEach(plan -> all.add(WarmScenarioFactory.episode(start, plan, LOAD)));
        RunResult run =
                new FakeScheduler(root, (_, _) -> {})
                        .play(
                                new EpisodeScript(
                                        all, false, EpisodeScript.End.AFTER_LAST_EPISODE, null),
                                ScenarioRunner.Conditions.toTheEnd(waived),
                                new RunHandle());
        Path plan = Files.copy(run.planFile(), root.resolve("kept.json"));
        PlanFile.keep(
                new ReplayMetadata(
                        "old", null, null, null, null, rate, List.of(), null, null, null, null,
                        origin),
                SAVED,
                plan);
        return SavedFailure.ofPlan(plan);
    }

    private ReplayResult replay() throws Exception {
        SavedFailure saved = save();
        ExecutionMode mode = ExecutionMode.SCHEDULED;
        SearchListener silent = new SearchListener() {};
        try (RunPool pool = new RunPool(silent)) {
            return new Replay(
                            new VirtualTimePlayer(nodes, saved, saved.episodes(List.of()), waived),
                            AimedSearch.inVirtualTime(
                                    nodes,
                                    saved,
                                    new SearchOptions.Builder(root).build(List.of(), waived)),
                            new ReplayBaseline(saved, SAVED, rate, ProgramChange.SOME, mode, null),
                            FixConfirmationQuota.of(mode, rate, true),
                            pool,
                            silent)
                    .play(1, Deadline.NEVER);
        }
    }

    /** Returns the episodes after the exact run. */
    private List<Scenario> searched() {
        return nodes.clusters.stream().skip(1).flatMap(all -> all.stream().skip(1)).toList();
    }

    private long countOf(FaultPlan plan) {
        return searched().stream().filter(one -> one.plan().equals(plan)).count();
    }

    @ParameterizedTest
    @CsvSource({"10,10,10", "2,50,172", "0,0,59"})
    void aFewWarmClustersGiveTheOccasionsThatTheOldRateNeeds(int failures, int runs, int occasions)
            throws Exception {
        rate = new FailureRate(failures, runs);

        ReplayResult result = replay();

        assertThat(new ReplayResultWording(result).lastLine())
                .isEqualTo(
                        "FIXED: the program has changed, and the finding showed on none of %d"
                                + " occasions.",
                        occasions);
        assertThat(countOf(KILL_OF_VOTER)).isEqualTo(occasions - 1);
        assertThat(searched()).hasSize(occasions - 1 + result.figures().nearbyRuns());
        assertThat(nodes.clusters).hasSizeLessThan(searched().size() / 10);
        assertThat(searched())
                .allSatisfy(one -> {
                    assertThat(one.workload()).isEqualTo(LOAD.workload());
                    assertThat(Scenario.members(one.options())).isEqualTo(NODES);
                });
    }

    @Test
    void aRoundWhoseTriggerNeverComesIsNoOccasion() throws Exception {
        nodes.sendsAwaitedMessages = false;

        ReplayResult result = replay();

        assertThat(result.kind()).isEqualTo(ReplayResult.Kind.NOT_SHOWN);
        assertThat(result.outcome().exitStatus()).isEqualTo(2);
        assertThat(countOf(KILL_OF_VOTER)).isLessThan(20);
    }

    @Test
    void aClusterThatNoJudgeHasDecidedGivesNoOccasion() throws Exception {
        nodes =
                new FakeScheduler(
                        root,
                        (played, results) -> {
                            if (!played.isReplay()) {
                                results.withArray("gates")
                                        .addObject()
                                        .put("name", "final-reads")
                                        .put("passed", false);
                            }
                        });

        ReplayResult result = replay();

        assertThat(result.kind()).isEqualTo(ReplayResult.Kind.NOT_SHOWN);
        assertThat(result.evidence()).isEqualTo(FixEvidence.OCCASION);
    }

    @Test
    void aFindingOfANewClusterGetsOneClusterForEachOccasion() throws Exception {
        origin = new FindingOrigin(List.of(), List.of("kill"), true, 1);

        ReplayResult result = replay();

        assertThat(result.kind()).isEqualTo(ReplayResult.Kind.FIXED);
        assertThat(nodes.clusters.stream().filter(all -> all.get(1).plan().equals(KILL_OF_VOTER)))
                .hasSize(result.passCount());
    }

    @Test
    void withoutARateOnlyTheEpisodesThatLedToTheFindingAreRepeated() throws Exception {
        FaultPlan earlier = episode(FaultKind.PAUSE_ONE, "time");
        FaultPlan before = episode(FaultKind.PARTITION_ONE, "time");
        FaultPlan later = episode(FaultKind.PAUSE_ALL, "time");
        script = List.of(earlier, before, KILL_OF_VOTER, later);
        origin = new FindingOrigin(List.of(), List.of("kill"), false, 3);
        rate = FailureRate.UNKNOWN;

        assertThat(replay().kind()).isEqualTo(ReplayResult.Kind.FIXED);
        assertThat(Stream.of(earlier, before, KILL_OF_VOTER, later).map(this::countOf))
                .containsExactly(0L, 58L, 58L, 0L);
    }

    @Test
    void aWaiverKeepsItsFaultsOutOfTheSearch() throws Exception {
        script = List.of(episode(FaultKind.PARTITION_ONE, "time"));
        origin = new FindingOrigin(List.of(), List.of("kill", "partition"), false, 1);
        waived = Set.of(Promise.DURABILITY);

        assertThat(replay().kind()).isEqualTo(ReplayResult.Kind.FIXED);
        assertThat(searched()).flatMap(one -> one.plan().kinds()).noneMatch(FaultKind::restarts);
    }

    @Test
    void anotherSignatureStandsWhileTheSearchGoesOnAndKeepsItsOrigin() throws Exception {
        origin =
                new FindingOrigin(
                        List.of("DoubleVoteAfterRestart"), List.of("kill", "pause"), false, 1);
        nodes =
                new FakeScheduler(
                        root,
                        (played, results) -> {
                            if (played.kinds().contains(FaultKind.PAUSE_ONE)) {
                                results.put("verdict", "violation")
                                        .put("explanation", "a wrong answer");
                            }
                        });

        ReplayResult result = replay();

        assertThat(new ReplayResultWording(result).lastLine())
                .isEqualTo("NOT SHOWN: another finding has shown, which may be the same bug.");
        assertThat(result.outcome().exitStatus()).isEqualTo(1);
        assertThat(nodes.clusters).hasSizeGreaterThan(2);
        assertThat(result.origin(result.chief()).episodes())
                .first()
                .isEqualTo("DoubleVoteAfterRestart");
    }
}
