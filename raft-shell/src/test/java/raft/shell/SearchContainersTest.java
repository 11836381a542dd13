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

/** The search on real containers, and their messages. */
@Tag("containers")
final class SearchContainersTest {
    private static final Path EXAMPLES = CommandRun.HOME.resolve("docker/examples");

    @TempDir private Path folder;

    @BeforeAll
    static void anEngineAnswers() {
        CommandRun.requireContainers();
    }

    private Commands.Ended search(String options) {
        return new Commands(folder.resolve("runs"))
                .run(("search --no-virtual-time --jobs 1 --no-shrink " + options).split(" "));
    }

    /**
     * Only the relay can cut the leader off here, so a second leader shows that no packet bypasses
     * it.
     */
    @Test
    void carriesAndReadsTheMessagesOfEtcd() throws Exception {
        Commands.Ended search =
                search("--system etcd --nodes 3 --count 1 --time-limit 1s --faults partition-one");
        assertThat(search.status()).as("%s", search).isZero();
        assertThat(search.err()).doesNotContain("normal speed", "cannot");
        Path run = folder.resolve("runs/latest");
        JsonNode results = JsonMapper.shared().readTree(run.resolve("results.json"));
        assertThat(results.get("leaders").size()).isGreaterThan(1);
        assertThat(results.at("/faults/0/injectEvidence").toString())
                .contains("pass through the lab");
        assertThat(search.out().replaceAll("\\s+", " "))
                .contains("etcd's streams); checked one leader per term, votes");
    }

    @Test
    @Tag("nightly")
    void findsAPlantedBugOfOurNode() {
        Commands.Ended search = search("--cluster docker --bug L1 --budget 3m --fail-fast");
        assertThat(search.status()).as("%s", search).isEqualTo(1);
        assertThat(search.out()).contains("a stale read");
    }

    @Test
    @Tag("nightly")
    @NeedsPrograms("python3")
    void buildsAServiceOnceAndRemovesItsImage() throws Exception {
        InstalledPrograms.assumeCompose();
        try (Engine engine = Engine.connect()) {
            var jar =
                    new ImageSource.NodeJar(
                            CommandRun.HOME.resolve("raft-node/target/raft-node.jar"));
            Files.writeString(
                    folder.resolve("Dockerfile"),
                    "FROM "
                            + Images.ensure(engine, jar, System.out::println).net()
                            + "\nCOPY server /server\n");
        }
        Files.copy(EXAMPLES.resolve("system/image/server"), folder.resolve("server"));
        Path file =
                Files.writeString(
                        folder.resolve("compose.yml"),
                        "services: {forgetful: {build: ., command: perl /server 80 81 /tmp, expose:"
                                + " [80]}}");
        Commands.Ended search =
                search(
                        "--compose %s --client %s --env KEEP=memory --fail-fast --faults kill"
                                .formatted(file, EXAMPLES.resolve("compose/client.py")));
        assertThat(search.status()).as("%s", search).isEqualTo(1);
        assertThat(folder.resolve("runs/latest/compose.json"))
                .content()
                .doesNotContain("\"build\"");
        assertThat(CommandRun.lines("docker", "images", "--format", "{{.Repository}}"))
                .noneMatch(name -> name.contains("forgetful"));
    }
}
