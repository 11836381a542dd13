package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.explain.report.SavedRun;
import raft.harness.plan.Simulation;
import raft.harness.search.CampaignFolder;
import raft.shell.live.Session;
import raft.testing.NeedsPrograms;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A command that another version of the simulation printed never calls a failure fixed. */
@Tag("slow")
final class OtherSimulationTest {
    private static final String OTHER = "0000abcd";
    private static final String CAVEAT = "does not show that a failure is fixed";

    @TempDir Path folder;

    private final StringWriter out = new StringWriter();

    @Test
    @NeedsPrograms("python3")
    void seedOfAnOldSearchMeansItsSavedScenario() throws IOException {
        Path files = Releases.copy(Releases.FOLDER.resolve("51923053"), folder);
        Path search = Releases.in(files.resolve("store/sim-seeds")).getFirst();
        String bin = "python3 " + files.resolve("careless.py.txt");
        replace(search.resolve("campaign.json"), "./careless.py", bin);

        assertThat(run("why --trust " + search)).as("%s", out).isOne();
        assertThat(out.toString()).contains("seed-1.json --bin", "voted for", "First wrong step");

        shell(files.resolve("store"), "load 1 --time-limit 5s --bin '" + bin + "'");
        assertThat(out.toString())
                .containsIgnoringWhitespaces(
                        "its saved test case is used", "of 23 scheduled faults")
                .contains("violation:");
    }

    @Test
    void searchSavesWhatALaterVersionNeeds() throws IOException {
        run("sim run --count 1 --time-limit 5 --bug C6 --no-shrink --store " + folder);
        assertThat(CampaignFolder.newestFailure(folder).failure().repeat())
                .contains("sim replay 1@" + Simulation.name());
        assertThat(CampaignFolder.newestFailure(folder).failure().explain())
                .contains("load 1@" + Simulation.name());
        ageStore();

        shell(folder, "load 1@" + OTHER + " --time-limit 5s --bug C6");

        assertThat(out.toString()).containsIgnoringWhitespaces("whole-1.json", "violation:");
    }

    @Test
    void bareSeedThatPassesHasACaveat() {
        assertThat(run("sim replay 1@" + Simulation.name() + " --time-limit 1s")).isZero();
        assertThat(out.toString()).doesNotContain(CAVEAT);

        assertThat(run("sim replay 1 --time-limit 1s")).isZero();
        assertThat(out.toString()).contains(CAVEAT);
    }

    @Tag("nightly")
    @Test
    void seedOfAnotherSimulationThatPassesIsUnknown() {
        assertThat(run("sim replay 1@" + OTHER + " --time-limit 1s")).isEqualTo(2);
        assertThat(out.toString()).contains("UNKNOWN", "may give other faults");
    }

    @Test
    void commandThatRepeatsATestNamesItsSimulation() throws IOException {
        run(
                "test --cluster sim --nodes 3 --seed 5 --faults none --time-limit 3s -o json"
                        + " --store "
                        + folder);
        JsonNode results = JsonMapper.shared().readTree(out.toString().lines().toList().getLast());
        String repeat =
                new SavedRun(Path.of(results.path("run").asString()))
                                .test()
                                .path("repeat")
                                .asString()
                                .substring("./raft ".length())
                        + " --store "
                        + folder;
        String bare = repeat.replace("@" + Simulation.name(), "");

        assertThat(run(repeat)).as("%s", out).isZero();
        assertThat(run(repeat.replace(Simulation.name(), OTHER))).as("%s", out).isEqualTo(2);
        assertThat(run(bare)).isZero();
        assertThat(out.toString()).contains(CAVEAT);

        ageStore();
        replace(
                Path.of(results.path("run").asString(), "scenario.json"),
                "\"valid\"",
                "\"violation\"");
        for (Path run : Releases.in(folder.resolve("register"))) {
            if (!run.endsWith(Path.of(results.path("run").asString()).getFileName())) {
                Files.delete(run.resolve("scenario.json"));
            }
        }
        assertThat(run(bare)).as("%s", out).isEqualTo(2);
        assertThat(out.toString()).containsPattern("sim replay \\S+scenario.json");
    }

    /** Makes the saved files look like those of another simulation. */
    private void ageStore() throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path file : all.filter(one -> one.toString().matches(".*\\.jsonl?")).toList()) {
                replace(file, Simulation.name(), OTHER);
            }
        }
    }

    private static void replace(Path file, String old, String now) throws IOException {
        Files.writeString(file, Files.readString(file).replace(old, now));
    }

    private int run(String line) {
        out.getBuffer().setLength(0);
        return Commands.execute(out, out, line.split(" ", -1));
    }

    private void shell(Path store, String line) {
        out.getBuffer().setLength(0);
        try (Session session = new Session(store, _ -> {})) {
            PrintWriter both = new PrintWriter(out, true);
            assertThat(Verbs.engine(session, both, both).line(line)).as("%s", out).isZero();
        }
    }
}
