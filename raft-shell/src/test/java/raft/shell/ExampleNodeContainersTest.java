package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Builds the image of the Python example with {@code docker/examples/python/build}, and tests it
 * like any user's image.
 */
@Tag("containers")
final class ExampleNodeContainersTest {
    private static final String IMAGE = "raftlab-test/python-node";
    private static final String SAVING_IMAGE = "raftlab-test/saving-node";

    @TempDir private Path folder;

    @BeforeAll
    static void anEngineAnswers() {
        CommandRun.requireContainers();
    }

    @Test
    @Tag("nightly")
    void singleServerOfTheExampleIsValidWhilePausedAndForgetsWhenKilled() throws Exception {
        Path build = CommandRun.HOME.resolve("docker/examples/python/build");
        Process building = new ProcessBuilder(build.toString(), IMAGE).start();
        String said = new String(building.getInputStream().readAllBytes());
        String failure = new String(building.getErrorStream().readAllBytes());
        assertThat(building.waitFor()).as(failure).isZero();
        assertThat(said).startsWith("built " + IMAGE + " from ");
        try {
            // Like a typical user's node, this variant writes to its data folder at start-up.
            Files.writeString(
                    folder.resolve("Dockerfile"),
                    """
                    FROM %s
                    ENTRYPOINT ["/bin/sh", "-ec", \
                        "echo saved > $RAFT_DATA_DIR/file; exec python3 -u /node.py"]
                    """
                            .formatted(IMAGE));
            CommandRun.lines("docker", "build", "-t", SAVING_IMAGE, folder.toString());
            JsonNode results = run(0, SAVING_IMAGE, "6s", "--faults", "pause");
            assertThat(results.get("verdict").asString()).isEqualTo("valid");
            assertThat(results.get("faults").get(0).get("injected").asString())
                    .isEqualTo("installed");

            JsonNode killed =
                    run(1, IMAGE, "2s", "--plan", CommandRun.killUntilTheEnd(folder, "n1"));
            assertThat(killed.get("explanation").asString()).contains("returned nil");

            // This variant reports a second vote, for n9. No client can see that vote; only the
            // node's trace shows it.
            Files.writeString(
                    folder.resolve("Dockerfile"),
                    """
                    FROM %s
                    USER root
                    RUN sed -i 's/ trace = .*/&; trace += "\\\\n" + trace.replace(STORE.leader, "n9")/' /node.py
                    """
                            .formatted(IMAGE));
            CommandRun.lines("docker", "build", "-t", SAVING_IMAGE, folder.toString());
            JsonNode twice = run(1, SAVING_IMAGE, "2s", "--faults", "none");
            assertThat(twice.get("reasons").toString())
                    .contains("n1 voted for n1 and for n9 in term 1");
        } finally {
            CommandRun.lines("docker", "image", "rm", "-f", SAVING_IMAGE, IMAGE);
        }
    }

    private JsonNode run(int status, String image, String time, String... faults) throws Exception {
        // With this seed, half of the run is free of faults. There are enough clients to keep
        // up the request rate even if every request times out.
        String options =
                "--nodes 1 --seed 3151035 --rate 60 --concurrency 20 --image %s --time-limit %s";
        return CommandRun.results(folder, status, options.formatted(image, time), faults);
    }
}
