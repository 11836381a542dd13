package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.Images;
import raft.harness.system.ImageSource;
import raft.shell.command.Home;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Splits a nightly run and a 'search' into shards, and runs them on a Docker Swarm of two engines.
 * One engine dies in the middle. The verdicts must be the same as on a single machine.
 */
@Tag("containers")
@Tag("nightly")
final class SwarmContainersTest {
    private static final String SWARM = CommandRun.HOME.resolve("docker/swarm").toString();
    private static final String BASE = "raftlab-test/lab-base";
    private static final String NIGHT =
            "nightly --rounds 1 --workload register,queue --faults kill --nodes 3 --cluster sim"
                    + " --canary none --time-limit 10s --seed 5 --output json";
    private static final String SEEDS = "search --count 16 --bug L1 --no-shrink --time-limit 20s";

    private static String manager = "";

    @TempDir private Path folder;

    @BeforeAll
    static void twoEnginesFormSwarm(@TempDir Path context) throws Exception {
        CommandRun.requireContainers();
        Path jar = CommandRun.HOME.resolve("raft-node/target/raft-node.jar");
        String debian;
        try (Engine engine = Engine.connect()) {
            debian = Images.ensure(engine, new ImageSource.NodeJar(jar), System.out::println).net();
        }
        // The shards live for a few seconds, too short for the optimising compiler to pay off.
        Files.writeString(
                context.resolve("Dockerfile"),
                "FROM " + debian + "\nENV RAFT_JAVA_OPTIONS=-XX:TieredStopAtLevel=1\n");
        CommandRun.lines("docker", "build", "-t", BASE, context.toString());
        CommandRun.lines(
                "env", "BASE=" + BASE, CommandRun.HOME.resolve("docker/release") + "", "--image");
        String lab = "raftlab/lab:" + Home.VERSION;
        manager = CommandRun.lines(SWARM, "up", lab).getLast();
        // The two engines now have their own copies of the image.
        CommandRun.lines("docker", "image", "rm", "-f", lab, BASE);
    }

    /** An engine that finds the machine's containerd uses it, and then starts no container. */
    @Test
    void enginesDoNotSeeTheContainerdOfTheMachine() throws Exception {
        String pid =
                Files.readString(Path.of(URI.create(manager).getPath()).resolveSibling("pid"))
                        .strip();
        assertThat(Path.of("/proc", pid, "mounts"))
                .content()
                .contains("tmpfs /run/containerd tmpfs");
    }

    @AfterAll
    static void enginesStop() throws Exception {
        CommandRun.lines(SWARM, "down");
    }

    private CommandRun start(String name, String command, String... more) throws IOException {
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.addAll(List.of("--store", folder.resolve(name).resolve("runs").toString()));
        words.addAll(List.of(more));
        return CommandRun.start(folder.resolve(name), List.of("DOCKER_HOST=" + manager), words);
    }

    /** Returns the seeds that failed, each with the rule that it broke. */
    private List<String> failures(String name) throws IOException {
        try (Stream<Path> searches = Files.list(folder.resolve(name).resolve("runs/sim-seeds"))) {
            return Files.readAllLines(searches.findAny().orElseThrow().resolve("failures.jsonl"))
                    .stream()
                    .map(JsonMapper.shared()::readTree)
                    .map(one -> one.required("seed") + " " + one.required("rule"))
                    .sorted()
                    .toList();
        }
    }

    private static List<String> verdicts(CommandRun run) throws IOException {
        List<String> found = new ArrayList<>();
        for (String line : run.out().lines().toList()) {
            JsonNode test = JsonMapper.shared().readTree(line);
            found.add(test.path("cell") + " " + test.path("seed") + " " + test.path("verdict"));
        }
        return found;
    }

    @Test
    void verdictsAreThoseOfOneMachineAlthoughAnEngineDies() throws Exception {
        // Swarm picks the engine with the fewest shards. So each engine gets one shard of each
        // command.
        CommandRun night = start("night", NIGHT, "--on", "swarm");
        night.await("shard on each engine", () -> holdShards().equals(List.of(1, 1)));
        CommandRun seeds = start("seeds", SEEDS, "--on", "swarm");
        seeds.await("second shard on each engine", () -> holdShards().equals(List.of(2, 2)));
        CommandRun.lines(SWARM, "kill", "2");
        signalShards(manager, "CONT");
        CommandRun nightHere = start("night-here", NIGHT);
        CommandRun seedsHere = start("seeds-here", SEEDS);

        assertThat(seeds.awaitEnd()).as(seeds.err()).isEqualTo(1);
        assertThat(night.awaitEnd()).as(night.err()).isZero();
        assertThat(seeds.err()).contains("2 of 2 shards finished", "1 had to start again");
        assertThat(night.err()).contains("2 of 2 shards finished", "1 had to start again");

        assertThat(nightHere.awaitEnd()).as(nightHere.err()).isZero();
        assertThat(verdicts(night)).isEqualTo(verdicts(nightHere)).hasSize(2 + 1);

        assertThat(seedsHere.awaitEnd()).isEqualTo(1);
        assertThat(failures("seeds")).isEqualTo(failures("seeds-here")).isNotEmpty();
    }

    /** Keeps all shards from ending, and returns how many each engine has. */
    private static List<Integer> holdShards() {
        return List.of(
                signalShards(manager, "STOP"), signalShards(manager.replace("/1/", "/2/"), "STOP"));
    }

    private static int signalShards(String engine, String signal) {
        try {
            List<String> shards = CommandRun.lines("docker", "-H", engine, "ps", "--quiet");
            for (String shard : shards) {
                CommandRun.lines("docker", "-H", engine, "kill", "--signal=" + signal, shard);
            }
            return shards.size();
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
