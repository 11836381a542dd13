package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.real.docker.engine.Cleaner;
import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.Images;
import raft.harness.system.ImageSource;
import raft.testing.InstalledPrograms;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/** What engines do with a Compose file, and what happens if an engine is restricted or ends. */
@Tag("containers")
@NeedsPrograms("python3")
final class OtherEnginesContainersTest {
    private static final Path EXAMPLES = CommandRun.HOME.resolve("docker/examples");
    private static final Path RESOURCES = Path.of("src/test/resources/engines");
    private static final String RESTRICTED = "raftlab-test/net-with-apparmor";
    private static final String START = "on store_1 with 4000:4001 750";

    /** An image with Perl. */
    private static String image = "";

    @TempDir private Path folder;

    /** A sandbox mounts no folder that has the engine's socket. */
    @TempDir private Path sockets;

    @BeforeAll
    static void anEngineAnswers() throws Exception {
        CommandRun.requireContainers();
        InstalledPrograms.assumeCompose();
        var jar =
                new ImageSource.NodeJar(CommandRun.HOME.resolve("raft-node/target/raft-node.jar"));
        image = Engine.with(engine -> Images.ensure(engine, jar, System.out::println).net());
    }

    @BeforeEach
    void writeProject() throws IOException {
        Files.copy(RESOURCES.resolve("compose.yml"), folder.resolve("compose.yml"));
        Files.copy(EXAMPLES.resolve("system/image/server"), folder.resolve("server"));
        Files.copy(EXAMPLES.resolve("compose/client.py"), folder.resolve("client.py"));
        Files.writeString(folder.resolve(".env"), "IMAGE=" + image + "\n");
        Files.setPosixFilePermissions(
                Files.createDirectory(folder.resolve("data")),
                PosixFilePermissions.fromString("rwxr-x---"));
    }

    private CommandRun start(String variable, String options) throws IOException {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "--compose=" + folder.resolve("compose.yml"),
                                "--services=store",
                                "--client=python3 " + folder.resolve("client.py"),
                                "--concurrency=5",
                                "--seed=1",
                                "--output=json"));
        words.addAll(List.of(options.split(" ")));
        return CommandRun.test(
                folder.resolve("run"), List.of(variable), words.toArray(String[]::new));
    }

    /**
     * The client needs a name that the image's Python lacks, and the engine restricts user
     * namespaces.
     */
    @Test
    void virtualTimeTreatsTheFileAsComposeDoes() throws Exception {
        Path client = folder.resolve("client.py");
        Files.writeString(
                client,
                Files.readString(client) + "def unused():\n    json.of_a_later_version()\n");
        CommandRun.lines(
                "docker",
                "build",
                "--build-arg",
                "IMAGE=" + image,
                "-t",
                RESTRICTED,
                RESOURCES.toString());
        try {
            CommandRun run =
                    start(
                            "RAFT_NET_IMAGE=" + RESTRICTED,
                            "--virtual-time --faults none --time-limit 3s --rate 50");

            assertThat(run.awaitEnd()).as(run.said()).isZero();
            assertThat(run.runFolder().resolve("nodes/store/node.log")).content().contains(START);
            assertThat(run.err())
                    .containsIgnoringWhitespaces(
                            "gets this machine's Python, because it uses json.of_a_later_version");
            assertThat(run.containers()).as("left behind").isEmpty();
        } finally {
            CommandRun.lines("docker", "image", "rm", "-f", RESTRICTED);
        }
    }

    @Test
    void faultsLowerTheLimitsOfAServiceAndRestoreThem() throws Exception {
        Path plan =
                Files.writeString(
                        folder.resolve("plan.json"),
                        """
                        {"schema": 3, "faults": [
                          {"id": 1, "kind": "resources-cpu-leader", "order": ["store"], "startMillis": 100, "endMillis": 1000, "parameters": {"percent": 20}},
                          {"id": 2, "kind": "resources-memory", "order": ["store"], "startMillis": 1100, "endMillis": 2000}]}
                        """);
        CommandRun run =
                start(
                        "IMAGE=" + image,
                        "--leader http://{host}:81/status --time-limit 4s --rate 15 --plan "
                                + plan);

        // So short a run may be too little evidence.
        assertThat(run.awaitEnd()).as(run.said()).isIn(0, 2);
        CommandRun.assertEachFaultIsProven(run.json());
        assertThat(run.json().get("faults").toString())
                .contains("may use 20 % of a CPU", "may use 50 % of a CPU", "may use 204800 kB");
        assertThat(run.runFolder().resolve("nodes/store/node.log")).content().contains(START);
        assertThat(folder.resolve("data")).isEmptyDirectory();
    }

    @Test
    void aRunThatLosesItsEngineSaysSoAndAccusesNoNode() throws Exception {
        loseEngine("--no-virtual-time");
    }

    @Test
    void soDoesARunInVirtualTime() throws Exception {
        loseEngine("--virtual-time");
    }

    private void loseEngine(String time) throws Exception {
        Files.writeString(
                folder.resolve("compose.yml"),
                """
                services:
                  store: {image: "${IMAGE}", command: perl /server 80 81 /tmp, expose: [80], volumes: ["./server:/server:ro"]}
                """);
        try (var relay = new EngineRelay(sockets.resolve("engine"))) {
            CommandRun run =
                    start(relay.variable(), time + " --faults pause --time-limit 1h --rate 15");
            try {
                run.await("an answer", () -> run.history().contains("\"ok\""));
                relay.cut();

                assertThat(run.awaitEnd()).as(run.said()).isEqualTo(255);
                assertThat(run.said())
                        .containsPattern(
                                "the connection to the Docker daemon at \\S+ was lost: start the"
                                        + " daemon")
                        .doesNotContain(
                                "the harness failed", "the lab failed", "use --no-virtual-time");
            } finally {
                run.kill();
                Cleaner.removeRuns(List.of(run.runId()));
            }
        }
    }
}
