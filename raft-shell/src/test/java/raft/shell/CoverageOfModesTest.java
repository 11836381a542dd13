package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.cluster.ExecutionMode;
import raft.harness.explain.report.SavedRun;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.GoalCounts;
import raft.testing.NeedsPrograms;

import java.util.stream.Stream;

/**
 * Each execution mode counts the coverage goals that it can reach, and calls only the others out of
 * reach.
 */
@Tag("containers") // Like containers, namespaces need the built lab.
@NeedsPrograms({"python3", "gcc"})
final class CoverageOfModesTest extends ThreadsProject {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    SIMULATED | --faults partition,kill,disk-lost-writes --bin PROGRAM | repeated-write,member-removed
                    SCHEDULED | --faults partition,kill,disk-lost-writes --virtual-time | duplicate,repeated-write,member-removed
                    REAL | --faults partition,kill,disk-slow | duplicate,unsynced-lost,repeated-write,member-removed
                    """)
    void aGoalHasACountUnlessTheModeRulesItOut(ExecutionMode mode, String options, String uncounted)
            throws Exception {
        String program = CommandRun.HOME.resolve("examples/raft.py").toString();
        Commands.Ended test =
                ended(
                        "test --seed 1 --nodes 3 --time-limit 5s "
                                + options.replace("PROGRAM", program)
                                + " --store runs");
        assertThat(test.status()).as(test.said()).isIn(0, 2);

        GoalCounts counts =
                GoalCounts.of(new SavedRun(project.resolve("runs/latest")).results().situations());
        assertThat(
                        Stream.of(CoverageGoal.values())
                                .filter(goal -> !counts.isWatched(goal))
                                .map(CoverageGoal::label))
                .as("%s", mode)
                .containsExactly(uncounted.split(","));
    }
}
