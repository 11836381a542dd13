package raft.harness.virtual.bin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.clients.program.Abilities;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.SimRun;
import raft.harness.virtual.sim.Steppable;
import raft.harness.virtual.sim.travel.OtherRunException;
import raft.harness.virtual.sim.travel.Recorded;
import raft.harness.virtual.sim.travel.Travel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs the example program in virtual time, and checks that the lab finds bugs in wrong variants of
 * it.
 */
@Timeout(300)
@Tag("slow")
class ProgramRunsTest {
    private static final Abilities ALL = new Abilities(true, true, true);

    @TempDir Path folder;

    private static ProgramRuns runs(Path script) {
        return new ProgramRuns(Python.program(script), ALL);
    }

    /** Returns the example program with one edit. */
    private ProgramRuns wrong(String from, String to) throws IOException {
        String text = Files.readString(Python.RAFT);
        assertThat(text).contains(from);
        return runs(Files.writeString(folder.resolve("wrong.py"), text.replace(from, to)));
    }

    @Test
    void aSeedRepeatsTheRunAndAnotherSeedDoesNot() {
        ProgramRuns runs = runs(Python.RAFT);
        Scenario scenario = runs.scenario(5, 3, 1_500, "register");

        SimRun.Result first = SimRun.run(scenario, runs.code(), null);
        SimRun.Result second = SimRun.run(scenario, runs.code(), null);
        SimRun.Result other = SimRun.run(runs.scenario(6, 3, 1_500, "register"), runs.code(), null);

        assertThat(first.judgment().words()).isEmpty();
        assertThat(first.operationCount()).isGreaterThan(10);
        assertThat(second.digest()).isEqualTo(first.digest());
        assertThat(second.history()).isEqualTo(first.history());
        assertThat(other.digest()).isNotEqualTo(first.digest());
        assertThat(runs.difference(scenario)).isEmpty();
    }

    /** This variant reports no committed entry, as if it took a snapshot at each commit. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "pass",
                "report['snapshot'] = {'index': self.commit, 'term': self.term_at(self.commit)}"
            })
    void aLogThatStartsLaterIsValid(String snapshot) throws IOException {
        String reportsLog = "        if self.changed:\n";
        ProgramRuns runs =
                wrong(
                        reportsLog,
                        "        "
                                + snapshot
                                + "\n"
                                + reportsLog
                                + "            self.changed = max(self.changed, self.commit +"
                                + " 1)\n");
        for (long seed = 1; seed <= 4; seed++) {
            Scenario scenario = runs.scenario(seed, 3, 3_000, "register");
            assertThat(SimRun.run(scenario, runs.code(), null).judgment().words()).isEmpty();
        }
    }

    @Test
    void aReplayOfAProgramWithRandomNumbersOfItsOwnIsRefused() throws IOException {
        ProgramRuns runs = wrong("random.Random(seed)", "random.Random()");
        Recorded run = Recorded.of(runs.scenario(1, 3, 1_000, "register"), runs.code());

        assertThatThrownBy(
                        () -> {
                            try (Travel travel =
                                    new Travel(runs.code(), run, Travel.Listener.NONE)) {
                                travel.run(() -> false, run.endNanos());
                            }
                        })
                .isInstanceOf(OtherRunException.class)
                .hasMessageContaining("not deterministic");
    }

    @Test
    void askingForTheNextEventLosesNoMessageOfANodeThatRestarts() {
        ProgramRuns runs = runs(Python.RAFT);

        assertThat(afterRestart(runs, true)).isEqualTo(afterRestart(runs, false));
    }

    /** Kills the receivers of the first messages, and restarts them before the messages arrive. */
    private static List<Steppable.Occurrence> afterRestart(ProgramRuns runs, boolean asks) {
        try (var cluster = (StepCluster) runs.code().start(SimOptions.defaults(1, 3))) {
            String candidate = cluster.step(Long.MAX_VALUE).node();
            cluster.nodes.stream()
                    .filter(node -> !node.name().equals(candidate))
                    .forEach(cluster::kill);
            if (asks) {
                assertThat(cluster.nextNanos()).isPositive();
            }
            cluster.healAll();
            assertThat(cluster.pending()).anyMatch(event -> event.sort() == Steppable.Sort.MESSAGE);
            return cluster.pending();
        }
    }

    @Test
    void networkWithoutSlowMessagesMentionsNone() {
        for (long seed = 1; seed <= 20; seed++) {
            Scenario scenario = runs(Python.RAFT).scenario(seed, 3, 1_000, "register");
            assertThat(ProgramRuns.words(scenario).contains("some up to"))
                    .isEqualTo(scenario.options().network().slowPermille() > 0);
        }
    }

    @Test
    void timerFiredEarlyMovesTheClockOfItsProgram() {
        try (var cluster = (Steppable) runs(Python.RAFT).code().start(SimOptions.defaults(1, 1))) {
            Steppable.Occurrence election = cluster.pending().getFirst();
            assertThat(cluster.hasten(election.sequence())).isTrue();

            assertThat(cluster.view("n1").role()).isEqualTo("leader");
            assertThat(cluster.nowNanos()).isZero();
            // The program's clock jumped ahead, so its next timer is only one heartbeat away.
            assertThat(cluster.nextNanos()).isLessThan(election.timeNanos());
        }
    }

    @Test
    void aProgramWithRandomNumbersOfItsOwnIsFound() throws Exception {
        ProgramRuns runs = wrong("random.Random(seed)", "random.Random()");

        assertThat(runs.difference(runs.scenario(1, 3, 1_000, "register")))
                // Any node may be the first to differ, because n1 can happen to pick the same
                // random number in both runs.
                .containsPattern("n\\d answered line \\d+ differently the second time: a clock");
    }

    /**
     * In this wrong variant, a delayed AppendEntries truncates the follower's log. Maelstrom's
     * Python Raft has this bug.
     */
    @Test
    void truncationByOldMessagesIsFoundAndTheSavedScenarioRepeatsIt() throws Exception {
        ProgramRuns runs =
                wrong(
                        "if before + i >= len(self.log)"
                                + " or self.term_at(before + i + 1) != entry[\"term\"]:",
                        "if True:");
        SimRun.Result found = null;
        Scenario scenario = runs.scenario(1, 3, 3_000, "register");
        for (long seed = 1; seed <= 60 && found == null; seed++) {
            scenario = runs.scenario(seed, 3, 3_000, "register");
            SimRun.Result result = SimRun.run(scenario, runs.code(), null);
            found = result.failed() ? result : null;
        }
        assertThat(found).isNotNull();

        Path file = folder.resolve("failure.json");
        ScenarioFile.write(file, scenario, Showed.NOTHING);

        assertThat(SimRun.run(ScenarioFile.read(file), runs.code(), null).judgment().words())
                .isEqualTo(found.judgment().words());
        assertThat(
                        SimRun.run(ScenarioFile.read(file), runs(Python.RAFT).code(), null)
                                .judgment()
                                .words())
                .isEmpty();
    }
}
