package raft.harness.plan.episodes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.judge.Judgment;
import raft.harness.plan.Scenario;
import raft.harness.plan.ScenarioGenerator;
import raft.harness.plan.SimOptions;
import raft.harness.plan.SimulatedFaults;
import raft.harness.search.TestSubjects;
import raft.harness.subject.Programs;
import raft.harness.subject.Subject;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.SimRun;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs each episode alone in virtual time, on a correct Raft. */
@NeedsPrograms({"python3", "node"})
@Tag("slow")
final class EpisodeGoalsTest {
    private static final int SEEDS_MAX = 8;

    private static Subject small;
    private static Subject withSnapshots;

    @BeforeAll
    static void prepare() throws Exception {
        small = TestSubjects.program(TestSubjects.HOME.resolve("examples/raft.py"));
        withSnapshots =
                TestSubjects.program(TestSubjects.HOME.resolve("examples/quorum/quorum.js"));
    }

    /**
     * The outlines of one operation share their goal, so one stands for all. VirtualSearchTest has
     * the faults that need sockets.
     */
    static List<Episode> episodes() {
        return Stream.concat(
                        EpisodeCatalogue.ALL.stream()
                                .filter(one ->
                                        !(one instanceof InterruptedOperation)
                                                && Collections.disjoint(
                                                        one.needs().faults(),
                                                        EpisodeCatalogue.FAULTS_OF_SOCKETS)),
                        EpisodeCatalogue.SERIES.stream()
                                .filter(series -> !series.name().startsWith("crash_in"))
                                .map(EpisodeGoalsTest::sample))
                .distinct()
                .toList();
    }

    private static Episode sample(EpisodeCatalogue.Series series) {
        return series.episodes().stream()
                .filter(one ->
                        !(one instanceof InterruptedOperation interruptedOperation)
                                || interruptedOperation.phase
                                        == interruptedOperation.operation.phases.getLast())
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @MethodSource("episodes")
    void anEpisodeReachesItsGoal(Episode episode) throws IOException {
        Subject program =
                episode.goal().needs().contains(CoverageGoal.Need.SNAPSHOTS)
                        ? withSnapshots
                        : small;
        Set<FaultKind> ofProgram = ((Programs) program).runs().faults();
        boolean needsOwnNode = !ofProgram.containsAll(episode.needs().faults());
        NodeCode code = needsOwnNode ? NodeCode.right() : program.code();
        Set<FaultKind> faults = needsOwnNode ? SimulatedFaults.inStorms() : ofProgram;

        boolean isReached =
                IntStream.rangeClosed(1, SEEDS_MAX)
                        .anyMatch(seed ->
                                reached(episode, seed, faults, code).contains(episode.goal()));

        assertThat(isReached).as("%s", episode.goal()).isTrue();
    }

    @Test
    void withoutFaultsNoGoalIsReached() throws IOException {
        assertThat(reached(episodes().getFirst(), 1, Set.of(), small.code())).isEmpty();
    }

    private static List<CoverageGoal> reached(
            Episode episode, int seed, Set<FaultKind> faults, NodeCode code) {
        // Neither half of four nodes can elect a successor.
        int size = episode.isDirected() ? 5 : Math.max(3, episode.needs().nodesMin());
        SimOptions calm = SimOptions.defaults(seed, size).calm();
        var generator =
                new ScenarioGenerator(faults, 0, runMillis(episode, code), Scenario.REGISTER);
        Scenario scenario = generator.repeating(episode, calm);
        if (episode.isDirected()) {
            scenario = generator.directed(seed, size, scenario.plan());
        }
        SimRun.Result run = SimRun.run(scenario, code, null);
        assertThat(run.judgment()).isEqualTo(Judgment.VALID);
        return run.coverage().goals().reached();
    }

    /** A run repeats its episode until this time is over. */
    private static long runMillis(Episode episode, NodeCode code) {
        if (code.program() == null) {
            return 10_000;
        }
        // Each round of this episode has a burst of a thousand writes.
        boolean isCostly =
                episode instanceof SimpleEpisode && episode.goal() == CoverageGoal.SNAPSHOT;
        return isCostly ? 1_500 : 5_000;
    }
}
