package raft.harness.search.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.GoalCounts;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.FaultCounts;
import raft.harness.plan.Scenario;
import raft.harness.plan.ScenarioGenerator;
import raft.harness.plan.SimOptions;
import raft.harness.plan.episodes.ClusterCapabilities;
import raft.harness.plan.episodes.Episode;
import raft.harness.plan.episodes.EpisodeCatalogue;
import raft.harness.plan.episodes.EpisodeChainPlanner;
import raft.harness.plan.episodes.EpisodeSelector;
import raft.harness.plan.episodes.OutlinePosition;
import raft.harness.search.Deadline;
import raft.harness.search.SearchOptions;
import raft.harness.search.TestSubjects;
import raft.harness.search.warm.EpisodeSelectionInputs;
import raft.harness.search.warm.FakeRunner;
import raft.harness.virtual.bin.ProgramRuns;
import raft.testing.NeedsPrograms;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;

/** The default search must play every episode that its subject can play. */
@Tag("slow")
final class EpisodeReachTest {
    private static final Set<FaultKind> ALL = EpisodeCatalogue.faultsInRealTime();
    private static final Set<FaultKind> WITHOUT_OPERATOR =
            Sets.filter(
                    ALL,
                    kind ->
                            kind.family() != FaultKind.Family.MEMBERSHIP
                                    && kind.family() != FaultKind.Family.RAFT);

    static List<Arguments> subjects() {
        return List.of(
                Arguments.of(ALL, true),
                Arguments.of(ALL, false),
                Arguments.of(WITHOUT_OPERATOR, true),
                Arguments.of(Sets.filter(WITHOUT_OPERATOR, kind -> !kind.restarts()), true));
    }

    private static ClusterCapabilities cluster(int size, Set<FaultKind> faults, boolean hearsRaft) {
        return new ClusterCapabilities(
                Scenario.members(SimOptions.defaults(1, size)), faults, 500, hearsRaft, true);
    }

    @ParameterizedTest
    @MethodSource("subjects")
    void inRealTime(Set<FaultKind> faults, boolean hearsRaft, @TempDir Path root) {
        var agenda =
                new EpisodeSelector(
                        1,
                        LongStream.range(0, 200).iterator(),
                        new OutlinePosition(1, 1, 1, Map.of()),
                        true);
        SearchOptions options = new SearchOptions.Builder(root).build(List.of(), Set.of());
        var rota = new ClusterShapeRotation(0);
        var goals = new GoalCounts();
        for (var shape = rota.first(); agenda.hasNextStorm(); shape = rota.next()) {
            var feed =
                    new EpisodeFeeder(
                            shape,
                            options,
                            agenda,
                            rota,
                            Set.of(),
                            _ -> false,
                            SearchBudget.fixed(Deadline.after(Duration.ofHours(1))),
                            new SupportedStoreFeatures(options, new CommandRecord(), _ -> {}),
                            ExecutionMode.REAL);
            var progress =
                    new EpisodeSelectionInputs(
                            cluster(shape.size(), faults, hearsRaft),
                            FakeRunner.CALIBRATION,
                            goals,
                            Set.of(),
                            0,
                            0,
                            true,
                            true,
                            true,
                            ExecutionMode.REAL,
                            Set.of(),
                            true,
                            FaultCounts.NONE);
            while (feed.next(progress) != null) {
                goals.add(CoverageGoal.SNAPSHOT, 1);
            }
        }

        ClusterCapabilities five = cluster(5, faults, hearsRaft);
        assertThat(EpisodeCatalogue.possibleOn(five))
                // Such an episode needs a clock that races, but fast clocks can only slow down.
                .filteredOn(one -> !one.needs().faults().contains(FaultKind.CLOCK_DRIFT))
                .filteredOn(
                        one -> !EpisodeChainPlanner.repeating(one, 1, five, 0).faults().isEmpty())
                .hasSizeGreaterThan(50)
                .filteredOn(one -> !agenda.coverage().played().contains(one))
                .isEmpty();
    }

    /** Tours play what the other seeds do not draw. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @NeedsPrograms("python3")
    void inVirtualTime(boolean isOwnNode) throws Exception {
        ScenarioGenerator storms =
                isOwnNode
                        ? ScenarioGenerator.ofOwnNode(SearchOptions.FULL_SECONDS * 1_000L, null)
                        : new ScenarioGenerator(
                                SearchOptions.usualFaults(
                                        TestSubjects.program(
                                                TestSubjects.HOME.resolve("examples/raft.py"))),
                                0,
                                ProgramRuns.SEARCH_MILLIS,
                                Scenario.REGISTER);
        Set<Episode> played = new HashSet<>(EpisodeCatalogue.weightedFor(storms.largest()));

        LongStream.rangeClosed(1, Search.USUAL_COUNT)
                .mapToObj(storms::tour)
                .filter(Objects::nonNull)
                .forEach(tour -> played.addAll(tour.episodes().values()));

        assertThat(played)
                .containsExactlyInAnyOrderElementsOf(EpisodeCatalogue.possibleOn(storms.largest()));
    }
}
