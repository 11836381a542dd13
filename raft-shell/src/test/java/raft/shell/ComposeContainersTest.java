package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.Images;
import raft.harness.system.ImageSource;
import raft.testing.InstalledPrograms;
import raft.testing.NeedsPrograms;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the example of docs/compose.md with Docker Compose. */
@Tag("containers")
@NeedsPrograms("python3")
final class ComposeContainersTest {
    private static final Path EXAMPLE = CommandRun.HOME.resolve("docker/examples/compose");

    /**
     * The example needs Perl. The lab's own image has Perl, so the test need not pull Debian's
     * image from a registry.
     */
    private static String image = "";

    @TempDir private Path folder;

    @BeforeAll
    static void anEngineAnswers() throws Exception {
        CommandRun.requireContainers();
        InstalledPrograms.assumeCompose();
        Path jar = CommandRun.HOME.resolve("raft-node/target/raft-node.jar");
        try (Engine engine = Engine.connect()) {
            image = Images.ensure(engine, new ImageSource.NodeJar(jar), System.out::println).net();
        }
    }

    @Test
    void storeOnDiskSurvivesKillsAndStoreInMemoryDoesNot() throws Exception {
        CommandRun kept = run("kept", "--time-limit", "12s", "--faults", "kill,pause");
        String plan = CommandRun.killUntilTheEnd(folder, "store");
        CommandRun lost = run("lost", "--time-limit", "2s", "--plan", plan, "--env", "KEEP=memory");
        assertThat(kept.awaitEnd()).as(kept.err() + kept.out()).isZero();
        JsonNode results = kept.json();
        assertThat(results.get("verdict").asString()).isEqualTo("valid");
        CommandRun.assertEachFaultIsProven(results);
        assertThat(CommandRun.savedOptions(results))
                .contains("--compose " + EXAMPLE.resolve("docker-compose.yml"), "--client ");
        assertThat(kept.runFolder().resolve("nodes/store/node.log"))
                .content()
                .contains("serving on 80");
        assertThat(kept.containers()).as("left behind").isEmpty();

        assertThat(lost.awaitEnd()).as(lost.err() + lost.out()).isEqualTo(1);
    }

    @Test
    void serviceThatIsBuiltLeavesNoImageBehind() throws Exception {
        Files.copy(EXAMPLE.resolve("../system/image/server"), folder.resolve("server"));
        Files.writeString(
                folder.resolve("Dockerfile"), "FROM " + image + "\nCOPY server /server\n");
        Path file =
                Files.writeString(
                        folder.resolve("compose.yml"),
                        """
                        services:
                          built: {build: ., command: perl /server 80 81 /tmp, expose: [80], profiles: [cluster]}
                        """);

        JsonNode results =
                CommandRun.results(
                        folder,
                        0,
                        "--workload register:cas=off --time-limit 8s --rate 15 --concurrency 5"
                            + " --seed 1 --faults pause-leader --leader http://{host}:81/status",
                        "--compose=" + file,
                        "--client=" + EXAMPLE.resolve("client.py"));

        String run =
                JsonMapper.shared()
                        .readTree(Path.of(results.get("run").asString(), "test.json"))
                        .get("run")
                        .asString();
        assertThat(CommandRun.lines("docker", "images", "--format", "{{.Repository}}"))
                .noneMatch(name -> name.contains(run));
    }

    private CommandRun run(String name, String... more) throws Exception {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "--compose",
                                EXAMPLE.resolve("docker-compose.yml").toString(),
                                "--client",
                                EXAMPLE.resolve("client.py").toString(),
                                "--rate",
                                "15",
                                "--concurrency",
                                "5",
                                "--seed",
                                "3151035",
                                "--output",
                                "json"));
        words.addAll(List.of(more));
        return CommandRun.test(
                folder.resolve(name), List.of("IMAGE=" + image), words.toArray(String[]::new));
    }
}
