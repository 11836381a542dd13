package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.harness.judge.Outcome;
import raft.harness.plan.Simulation;
import raft.harness.support.files.ShellWords;
import raft.shell.live.Session;
import raft.testing.NeedsPrograms;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * What each command makes of a saved test case, also of one from another version of the simulator.
 */
@NeedsPrograms("python3")
@Tag("slow")
final class SavedFailureTableTest extends OneNodeProject {
    private Path scenario;

    @BeforeEach
    void copyScenario() throws IOException {
        scenario = Files.copy(run.resolve("scenario.json"), outside.resolve("kept.json"));
    }

    private void saveWithAnotherSimulation() throws IOException {
        replace(scenario, Simulation.name(), "0000abcd");
    }

    private Commands.Ended run(String... words) {
        return lab.run(
                Stream.concat(Stream.of(words), Stream.of(scenario.toString(), "--bin", bin()))
                        .toArray(String[]::new));
    }

    private void assertReplay(int status, String result) {
        Commands.Ended replay = run("replay", "--output", "json");
        assertThat(replay.status()).as("%s", replay).isEqualTo(status);
        assertThat(replay.json().path("result").asString()).isEqualTo(result);
    }

    /** Only a replay can confirm a fix. Returns what 'why' prints. */
    private String assertOtherCommands(Outcome outcome, Outcome loaded) {
        var out = new StringWriter();
        try (Session session = new Session(lab.root(), _ -> {})) {
            Verbs.engine(session, new PrintWriter(out, true), new PrintWriter(new StringWriter()))
                    .line(
                            ShellWords.line(
                                    List.of(
                                            "load",
                                            scenario.toString(),
                                            "--bin",
                                            bin(),
                                            "--output",
                                            "json")));
        }
        assertThat(JsonMapper.shared().readTree(out.toString()).path("verdict").asString())
                .as("%s", out)
                .isEqualTo(loaded.label());
        assertThat(run("shrink", "--budget=1").status()).isEqualTo(outcome.exitStatus());
        Commands.Ended why = run("why");
        assertThat(why.status()).as("%s", why).isEqualTo(outcome.exitStatus());
        return why.out().replaceAll("\\s+", " ");
    }

    @Test
    void itFailsAgain() throws IOException {
        saveWithAnotherSimulation();

        assertReplay(1, "came-back");
        assertOtherCommands(Outcome.VIOLATION, Outcome.VIOLATION);
    }

    @Test
    void itPassesInTheSameSimulation() throws IOException {
        fix();

        assertReplay(0, "fixed");
        assertThat(assertOtherCommands(Outcome.UNKNOWN, Outcome.VALID))
                .contains("To check a fix")
                .doesNotContain("nearby");
    }

    @Test
    void itPassesInAnotherSimulationButANearbySeedFails() throws IOException {
        saveWithAnotherSimulation();
        choose(FailingSeeds.NEW);

        assertReplay(1, "came-back");
        assertThat(assertOtherCommands(Outcome.VIOLATION, Outcome.VIOLATION))
                .contains("fails with the nearby seed 2,");
    }

    @Test
    void nearbySeedsPassTooAndTheProgramHasChanged() throws IOException {
        saveWithAnotherSimulation();
        fix();

        assertReplay(0, "fixed");
    }

    @Test
    void nearbySeedsPassTooButTheProgramIsUnchanged() throws IOException {
        saveWithAnotherSimulation();
        choose(FailingSeeds.NONE);

        assertReplay(2, "diverged");
        assertThat(assertOtherCommands(Outcome.UNKNOWN, Outcome.UNKNOWN))
                .contains("the bug may still be there");
    }

    @Test
    void nearbySeedsPassTooButAFaultWasSkipped() throws IOException {
        saveWithAnotherSimulation();
        fix();
        // The lab cannot damage the disk of a program.
        replace(
                scenario,
                "\"faults\" : [ ]",
"""
"faults": [{"id": 1, "kind": "disk-bit-flip", "order": ["n1"], "startMillis": 100, "endMillis": 200}]
""");

        assertReplay(2, "not-shown");
    }
}
