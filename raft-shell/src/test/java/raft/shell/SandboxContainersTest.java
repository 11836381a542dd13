package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.Images;
import raft.harness.system.ImageSource;
import raft.testing.InstalledPrograms;
import raft.testing.NeedsPrograms;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/** Images and Compose files in virtual time. */
@Tag("containers")
@NeedsPrograms("python3")
final class SandboxContainersTest {
    private static final Path EXAMPLES = CommandRun.HOME.resolve("docker/examples");
    private static final String SAME_RUN = "This replay has the same history and messages";

    /** An image with Perl. */
    private static String image = "";

    @TempDir private Path folder;

    @BeforeAll
    static void anEngineAnswers() throws Exception {
        CommandRun.requireContainers();
        InstalledPrograms.assumeCompose();
        try (Engine engine = Engine.connect()) {
            var jar =
                    new ImageSource.NodeJar(
                            CommandRun.HOME.resolve("raft-node/target/raft-node.jar"));
            image = Images.ensure(engine, jar, System.out::println).net();
        }
    }

    @BeforeEach
    void writeProject() throws IOException {
        for (String name : List.of("compose.yml", "Dockerfile", "start")) {
            Files.copy(Path.of("src/test/resources/sandbox", name), folder.resolve(name));
        }
        Files.copy(EXAMPLES.resolve("system/image/server"), folder.resolve("server"));
        Files.writeString(folder.resolve(".env"), "IMAGE=" + image + "\n");
        Files.writeString(folder.resolve("token"), "opensesame\n");
        Files.createDirectory(folder.resolve("settings"));
        Files.setPosixFilePermissions(
                Files.writeString(folder.resolve("settings/value"), "original\n"),
                PosixFilePermissions.fromString("rw-rw-rw-"));
    }

    private List<String> onProject(String words) {
        List<String> all = new ArrayList<>(List.of(words.split(" ")));
        all.addAll(
                List.of(
                        "--compose=" + folder.resolve("compose.yml"),
                        "--services=store",
                        "--client=" + EXAMPLES.resolve("compose/client.py")));
        return all;
    }

    private Commands.Ended run(List<String> words) {
        return new Commands(folder.resolve("runs")).run(words.toArray(String[]::new));
    }

    private Commands.Ended loseData(String more) throws IOException {
        Commands.Ended test =
                run(
                        onProject(
                                "test --env KEEP=memory --time-limit 1s --rate 50 --seed 1 %s --plan %s"
                                        .formatted(
                                                more,
                                                CommandRun.killUntilTheEnd(folder, "store"))));
        assertThat(test.status()).as("%s", test).isEqualTo(1);
        return test;
    }

    /** Returns what the service has seen at each of its starts. */
    private List<String> facts() throws IOException {
        return Files.readAllLines(folder.resolve("runs/latest/nodes/store/node.log")).stream()
                .filter(line -> line.startsWith("fact "))
                .map(line -> line.substring("fact ".length()).replaceAll("\\s+", " ").strip())
                .toList();
    }

    private static String words(Commands.Ended ended) {
        return (ended.err() + ended.out()).replaceAll("\\s+", " ");
    }

    @Test
    void aServiceKeepsItsSettingsAndItsFindingRepeats() throws Exception {
        var _ = loseData("--virtual-time");

        assertThat(facts())
                .contains(
                        "user: uid=4000(keeper) gid=4000 groups=4000,4001(staff2),4002 0022 CapEff:"
                                + " 0000000000000000",
                        "names: first first 192.0.2.7 far.example",
                        "place: /state from the image 4000 755 0 1777 0 1777",
                        "helper:",
                        "arguments: two words $HOME; process 1")
                .anyMatch(fact ->
                        fact.contains("FROM_COMPOSE=it's here FROM_IMAGE=yes HOME=/home/keeper"))
                .anyMatch(fact -> fact.startsWith("mounts: prepared opensesame original"))
                .anyMatch(fact -> fact.startsWith("mounts: prepared opensesame changed"))
                .doesNotContain("tmpfs: old");
        assertThat(folder.resolve("settings/value")).hasContent("original");
        assertThat(words(run(List.of("replay")))).contains(SAME_RUN, "CAME BACK");
    }

    @Test
    @Tag("nightly")
    void aServiceSeesTheSameAsInARealContainer() throws Exception {
        var _ = loseData("--no-virtual-time");
        // After a restart, Docker changes the rights of a tmpfs.
        List<String> real = facts().subList(0, facts().size() / 2);
        var _ = loseData("--virtual-time");

        assertThat(facts()).startsWith(real.toArray(String[]::new));
    }

    @Test
    @Tag("nightly")
    void aReplayNamesAnImageThatDiffers() throws Exception {
        var _ = loseData("--virtual-time");
        Files.writeString(
                folder.resolve("start"), Files.readString(folder.resolve("start")) + "# changed\n");

        assertThat(words(run(List.of("replay"))))
                .contains("the image of store is not that of the saved run: it was sha256:");
    }

    @Test
    @Tag("nightly")
    void aSearchChoosesVirtualTimeAndRepeatsItsFindingOnServices() {
        Commands.Ended search =
                run(onProject("search --env KEEP=memory --faults kill --fail-fast --no-shrink"));

        assertThat(search.status()).as("%s", search).isEqualTo(1);
        assertThat(words(search))
                .contains("the search uses virtual time, because a run repeats there");
        assertThat(words(run(List.of("replay")))).contains(SAME_RUN, "CAME BACK");
    }

    @Test
    @Tag("nightly")
    void aSearchNamesWhatCannotBeSimulated() throws IOException {
        Path file = folder.resolve("compose.yml");
        Files.writeString(
                file, Files.readString(file).replace("hostname: first", "devices: [/dev/null]"));

        assertThat(words(run(onProject("search --count 1 --time-limit 1s --faults pause"))))
                .contains("uses real time, because store has the setting 'devices'");
    }

    @Test
    @Tag("nightly")
    void cleanLeavesTheImagesOfALivingLab() throws Exception {
        var _ = loseData("--virtual-time");
        CommandRun clean = CommandRun.start(folder.resolve("clean"), List.of(), List.of("clean"));

        assertThat(clean.awaitEnd()).as(clean.err()).isZero();
        assertThat(clean.out()).containsPattern("left volume raftlab-image-\\w+ alone");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--cluster docker", "--system etcd"})
    @Tag("nightly")
    void aStoreWithADriverRepeatsItsRun(String subject) {
        Commands.Ended test =
                run(
                        List.of(
                                ("test --virtual-time --nodes 3 --time-limit 15s --seed 1 "
                                                + subject)
                                        .split(" ")));

        assertThat(test.status()).as("%s", test).isZero();
        assertThat(words(run(List.of("replay")))).contains(SAME_RUN);
    }

    @Test
    @Tag("nightly")
    void theSandboxIsClosedOffAndEndsWithAKilledLab() throws Exception {
        CommandRun test =
                CommandRun.test(
                        folder,
                        List.of(),
                        onProject("--virtual-time --time-limit 10h").toArray(String[]::new));
        test.await("an answer", () -> test.history().contains("\"ok\""));
        List<String> containers = test.containers();
        JsonNode sandbox =
                JsonMapper.shared()
                        .readTree(
                                String.join(
                                        "",
                                        CommandRun.lines(
                                                "docker", "inspect", containers.getFirst())))
                        .get(0);
        test.kill();

        assertThat(containers).hasSize(1);
        assertThat(sandbox.at("/HostConfig/NetworkMode").asString()).isEqualTo("none");
        assertThat(sandbox.at("/HostConfig/Privileged").asBoolean()).isFalse();
        assertThat(sandbox.get("Mounts")).noneMatch(mount -> mount.get("RW").asBoolean());
        // This command returns when the container has ended, or at once if it is gone.
        new ProcessBuilder("docker", "wait", containers.getFirst()).start().waitFor();
        assertThat(CommandRun.lines("docker", "ps", "--format", "{{.Names}}"))
                .doesNotContainAnyElementsOf(containers);
    }
}
