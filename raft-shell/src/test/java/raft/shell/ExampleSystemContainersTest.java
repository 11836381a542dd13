package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.nio.file.Files;
import java.nio.file.Path;

/** Builds and tests the example store, as docs/drivers.md describes. */
@Tag("containers")
final class ExampleSystemContainersTest {
    @TempDir private Path folder;

    @BeforeAll
    static void anEngineAnswers() {
        CommandRun.requireContainers();
    }

    @Test
    void storeOnDiskSurvivesAKillAndStoreInMemoryDoesNot() throws Exception {
        Path classes = folder.resolve("classes");
        Process build =
                new ProcessBuilder(
                                CommandRun.HOME.resolve("docker/examples/system/build").toString(),
                                classes.toString())
                        .redirectErrorStream(true)
                        .start();
        String said = new String(build.getInputStream().readAllBytes());
        assertThat(build.waitFor()).as(said).isZero();

        // With this seed, half of the run is free of faults. A valid run needs at least 50
        // requests per second. The 30 clients send that many even if every request times out.
        String options = "--nodes 1 --seed 3151035 --rate 100 --concurrency 30 --time-limit ";
        JsonNode results =
                CommandRun.results(
                        folder,
                        0,
                        options + "6s --faults kill,pause",
                        "--system",
                        classes.toString());
        assertThat(results.get("verdict").asString()).isEqualTo("valid");
        assertThat(results.get("faults"))
                .isNotEmpty()
                .allMatch(fault -> fault.get("healed").asString().equals("installed"));
        try (var logs = Files.walk(Path.of(results.get("run").asString(), "nodes"))) {
            Path log = logs.filter(file -> file.endsWith("node.log")).findFirst().orElseThrow();
            assertThat(Files.readString(log)).contains("serving on 7001, values in /data/store");
        }

        String plan = CommandRun.killUntilTheEnd(folder, "n1");
        JsonNode lost =
                CommandRun.results(
                        folder,
                        1,
                        options + "2s",
                        "--plan",
                        plan,
                        "--system",
                        classes + ":keep=memory");
        assertThat(lost.get("verdict").asString()).isEqualTo("violation");
    }
}
