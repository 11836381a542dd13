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
import java.util.ArrayList;
import java.util.List;

/**
 * Each row of the table of saved failures in docs/compatibility.md, with each command that follows
 * it.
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

    /** Returns what 'sim replay' prints. */
    private String assertEnds(Outcome outcome, Outcome ofTest) {
        Commands.Ended test = test("--replay " + ShellWords.quoted(scenario.toString()));
        assertThat(test.status()).as("%s", test).isEqualTo(ofTest.exitStatus());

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
                .isEqualTo(outcome.label());

        sim(outcome, "shrink", "--budget=1", "--file=" + outside.resolve("small.json"));
        return sim(outcome, "replay");
    }

    private String sim(Outcome outcome, String command, String... options) {
        List<String> words =
                new ArrayList<>(List.of("sim", command, scenario.toString(), "--bin", bin()));
        words.addAll(List.of(options));
        var out = new StringWriter();
        assertThat(Commands.execute(out, out, words.toArray(String[]::new)))
                .as("%s", out)
                .isEqualTo(outcome.exitStatus());
        return out.toString().replaceAll("\\s+", " ");
    }

    @Test
    void itFailsAgain() throws IOException {
        saveWithAnotherSimulation();

        assertEnds(Outcome.VIOLATION, Outcome.VIOLATION);
    }

    @Test
    void itPassesInTheSameSimulation() throws IOException {
        fix();

        assertThat(assertEnds(Outcome.VALID, Outcome.VALID)).doesNotContain("nearby");
    }

    @Test
    void itPassesInAnotherSimulationButANearbySeedFails() throws IOException {
        saveWithAnotherSimulation();
        choose(FailingSeeds.NEW);

        assertThat(assertEnds(Outcome.VIOLATION, Outcome.UNKNOWN))
                .contains("fails with the nearby seed 2,");
    }

    @Test
    void nearbySeedsPassTooAndTheProgramHasChanged() throws IOException {
        saveWithAnotherSimulation();
        fix();

        assertThat(assertEnds(Outcome.VALID, Outcome.VALID)).contains("its checksum differs");
    }

    @Test
    void nearbySeedsPassTooButTheProgramIsUnchanged() throws IOException {
        saveWithAnotherSimulation();
        choose(FailingSeeds.NONE);

        assertThat(assertEnds(Outcome.UNKNOWN, Outcome.UNKNOWN))
                .contains("Nothing shows that the program has changed");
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

        assertThat(sim(Outcome.UNKNOWN, "replay")).contains("could not be injected");
    }
}
