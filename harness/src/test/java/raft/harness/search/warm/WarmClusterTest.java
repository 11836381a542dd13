package raft.harness.search.warm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Target;
import raft.harness.plan.Scenario;
import raft.harness.search.RunHandle;
import raft.harness.search.RunResult;
import raft.harness.search.SearchOptions;
import raft.harness.search.SubjectRun;
import raft.harness.search.TestSubjects;
import raft.harness.search.WarmScenarioFactory;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Steers clusters of our own node through episodes. The simulation stands in for real processes.
 */
final class WarmClusterTest {
    @TempDir private Path root;
    private final List<String> notices = new ArrayList<>();
    private final List<EpisodeSelectionInputs> asked = new ArrayList<>();

    private ProcessRunner runner(String bug) {
        return new ProcessRunner(
                TestSubjects.ownNode(bug), root, SubjectRun.Context.NONE, null, notices::add);
    }

    /** Plays episodes that cut the leader off, and returns the run. */
    private RunResult play(ProcessRunner runner, int episodeCount, RunHandle handle)
            throws Exception {
        SearchOptions options = new SearchOptions.Builder(root).build(List.of(), Set.of());
        Scenario empty = WarmScenarioFactory.emptyCluster(1, 3, options);
        asked.clear();
        ScenarioRunner.EpisodeSource episodes =
                progress -> {
                    asked.add(progress);
                    MeasuredTimers measured = progress.calibration();
                    long election = measured.electionMillis();
                    PlannedFault cut =
                            new PlannedFault(
                                            1,
                                            FaultKind.PARTITION_ONE,
                                            election,
                                            5 * election,
                                            progress.capabilities().members())
                                    .aimedAt(Target.LEADER);
                    return asked.size() > episodeCount
                            ? null
                            : WarmScenarioFactory.episode(
                                    empty,
                                    new FaultPlan(List.of(cut), true, election),
                                    measured.load(10, false));
                };
        return runner.run(
                empty, episodes, ScenarioRunner.Conditions.untilBrokenRule(Set.of()), handle);
    }

    @Test
    void onlyTheFirstClusterMeasuresTheElections() throws Exception {
        ProcessRunner runner = runner(null);

        RunResult first = play(runner, 2, new RunHandle());
        MeasuredTimers measured = asked.getFirst().calibration();
        assertThat(measured.isElectionGuessed()).isFalse();
        assertThat(measured.electionMillis()).isBetween(100L, 3_000L);
        assertThat(first.scenario().plan().faults()).hasSizeGreaterThan(2);
        assertThat(runner.startSeconds()).isPositive();

        RunResult second = play(runner, 2, new RunHandle());
        assertThat(asked).extracting(EpisodeSelectionInputs::calibration).containsOnly(measured);
        assertThat(second.scenario().plan().faults()).hasSize(2);
        assertThat(second.isComplete()).isTrue();
        assertThat(second.results().signatures()).isEmpty();
        assertThat(notices).filteredOn(line -> line.startsWith("a start takes")).hasSize(1);
    }

    @Test
    void eachEpisodeLearnsWhatTheEarlierOnesHaveReached() throws Exception {
        var handle = new RunHandle();

        play(runner(null), 3, handle);

        assertThat(asked).hasSize(4);
        assertThat(asked)
                .extracting(EpisodeSelectionInputs::nodeSeconds)
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(asked.getLast().hasProvenLastFault()).isTrue();
        assertThat(handle.leaderChanges()).isGreaterThanOrEqualTo(3);
    }

    @Test
    void aClusterThatMustFinishBeforeItsStartLeavesNoRun() throws Exception {
        var handle = new RunHandle();
        handle.finish();

        assertThat(play(runner(null), 1, handle)).isNull();
        assertThat(asked).isEmpty();
        assertThat(root.resolve("register")).isEmptyDirectory();
    }
}
