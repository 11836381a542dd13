package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.NodeStatus;
import raft.harness.plan.NodeImplementation;
import raft.harness.run.PlantedBug;
import raft.harness.search.nightly.NightFolder;
import raft.harness.subject.Simulated;
import raft.harness.subject.follow.FollowedCluster;
import raft.harness.subject.follow.Playhead;
import raft.harness.subject.follow.RunningRun;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.SimRun;
import raft.shell.subject.LabFiles;
import raft.testing.NeedsPrograms;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** Nights, the project's file and following, for subjects that need no containers. */
@Tag("packaged")
@NeedsPrograms("python3")
@Tag("slow")
final class OtherSubjectsTest {
    private static final Path STORE = CommandRun.HOME.resolve("examples/store.py");
    private static final Path RAFT = CommandRun.HOME.resolve("examples/raft.py");
    @TempDir private Path folder;

    private Commands.Ended night(String options) {
        return new Commands(folder)
                .run(("nightly --rounds 1 --canary none --time-limit 1s " + options).split(" "));
    }

    @Test
    void failureIsKnownOnlyInLaterNightsOfTheSameSubject() throws IOException {
        String options = "--nodes 3 --faults none --workload register --bin ";
        Path other =
                Files.copy(STORE, folder.resolve("other.py"), StandardCopyOption.COPY_ATTRIBUTES);
        assertThat(night(options + STORE).out()).contains("1 new failure, 0 known");
        assertThat(night(options + other).out()).contains("1 new failure, 0 known");
        assertThat(night(options + STORE).out()).contains("0 new failures, 1 known");
    }

    @Test
    void programInVirtualTimeSpendsItsNightOnSeeds() {
        assertThat(night("--nodes 3 --workload register --bin " + RAFT).out())
                .containsPattern("Register workload, all faults, 3 nodes of --bin, \\d+ seeds")
                .contains("0 new failures");
    }

    /** Cron sets no locale, so Java's native encoding is ASCII there. */
    @Test
    void rulesKeepTheirNamesWithoutALocale() throws Exception {
        String words =
                "nightly --rounds 1 --canary none --time-limit 5s --seed 1 --cluster sim --nodes 3"
                        + " --faults kill --workload register --bug C6 --store "
                        + folder;
        CommandRun night =
                CommandRun.start(
                        folder.resolve("night"), List.of("LC_ALL=C"), List.of(words.split(" ")));

        assertThat(night.awaitEnd()).as(night.said()).isOne();
        assertThat(night.out()).contains("(§5.3)");
    }

    @Test
    void matrixHasOnlyWhatTheSubjectSupports() throws IOException {
        assertThat(night("--workload queue --bin " + STORE).err())
                .contains("does not support the workload 'queue'");
        Commands.Ended night = night("--budget 1ms --nodes 3 --bin " + STORE);
        assertThat(night.status()).as("%s", night).isEqualTo(1);
        JsonNode matrix =
                JsonMapper.shared()
                        .readTree(NightFolder.nights(folder).getFirst().resolve("night.json"))
                        .get("matrix");
        assertThat(matrix.findValuesAsString("faults")).containsOnly("partition+pause+packets");
        assertThat(matrix.findValuesAsString("workload")).isSubsetOf("register", "cas-register");
    }

    @Test
    void otherMachinesGetTheSubject() {
        Commands.Ended job =
                night("--on kubernetes --dry-run --image my/lab --bin " + RAFT + " --shards 2");
        assertThat(job.out())
                .as("%s", job)
                .contains("my/lab", "--bin=" + RAFT)
                .doesNotContain("--cluster");
        assertThat(night("--on kubernetes --dry-run --shards 2 --bin " + RAFT).err())
                .contains("lacks your files");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--bug C6", "--bug L1"})
    void replayFindsWhatTheSimulatedTestFound(String bug) throws IOException {
        Commands.Ended test =
                new Commands(folder)
                        .simulate(("--seed 2 --time-limit 20s --output json " + bug).strip());
        JsonNode results = JsonMapper.shared().readTree(test.out());
        Path file = Path.of(results.get("run").asString(), ScenarioFile.NAME);
        NodeCode code =
                Simulated.code(
                        bug.isEmpty() ? null : PlantedBug.named(bug.substring(6)), LabFiles.HERE);
        SimRun.Result replayed = SimRun.run(ScenarioFile.read(file), code, null);
        assertThat(replayed.failed()).isEqualTo(!bug.isEmpty());
        NodeImplementation nodes =
                new NodeImplementation(null, bug.isEmpty() ? null : bug.substring(6));
        assertThat(Showed.of(replayed, nodes)).isEqualTo(ScenarioFile.showed(file));
    }

    private Commands.Ended inProject(String... words) throws IOException {
        return Commands.inFolder(
                Files.createDirectories(folder.resolve("my project/src")), List.of(words));
    }

    @Test
    void projectFileNamesTheSubjectAndKeepsTheRuns() throws Exception {
        Path project = Files.createDirectories(folder.resolve("my project"));
        Files.copy(STORE, project.resolve("node.py"));
        Files.writeString(
                project.resolve("raft.options"),
                (char) 0xFEFF
                        +
"""
# mine\r
--bin 'python3 node.py'\r
--nodes=3 --faults none  # for now\r
--time-limit 1s\r
""");
        Commands.Ended test = inProject("test", "--nodes", "1");
        assertThat(test.status()).as(test.err()).isZero();
        assertThat(test.err())
                .startsWith("../raft.options: --bin 'python3 ../node.py' --faults none")
                .contains("1 process of python3 node.py");
        assertThat(project.resolve("histories/latest/results.json")).exists();
        Commands.Ended complete = inProject("shell", "-c", "up sim --nodes 1");
        assertThat(complete.status()).isZero();
        assertThat(complete.err()).doesNotContain("raft.options");

        Files.writeString(project.resolve("raft.options"), "--bin python3 node.py");
        Commands.Ended wrong = inProject("nightly");
        assertThat(wrong.status()).isEqualTo(254);
        assertThat(wrong.err()).contains("raft.options:1: --bin needs one value");
    }

    @Test
    void runningTestIsFollowedAndThenPlayed() throws Exception {
        CommandRun test =
                CommandRun.test(
                        folder,
                        List.of(),
                        "--bin",
                        STORE.toString(),
                        "--nodes",
                        "1",
                        "--faults",
                        "none",
                        "--time-limit",
                        "170s");
        Path runs = folder.resolve("runs");
        Files.createSymbolicLink(folder.resolve("histories"), runs);
        try {
            while (!Files.exists(runs) || RunningRun.below(runs).isEmpty()) {
                assertThat(test.isAlive()).isTrue();
                Thread.sleep(100);
            }
            String id = RunningRun.below(runs).getFirst().host().run();
            Commands.Ended guest =
                    CommandRun.shell(folder, "attach; attach " + id + "; status; get 1");
            assertThat(guest.out())
                    .contains(
                            id + "  n1  started by process " + test.pid(),
                            "attached to " + id,
                            "only process " + test.pid());
        } finally {
            ProcessHandle.of(test.pid()).ifPresent(ProcessHandle::destroy);
            test.awaitEnd();
        }
        assertThat(RunningRun.below(runs)).isEmpty();
        try (FollowedCluster played =
                FollowedCluster.played(
                        test.runFolder(), ClusterKind.BIN, List.of("n1"), new Playhead(1))) {
            assertThat(played.statuses(1).join()).singleElement().matches(NodeStatus::reachable);
        }
    }

    @Test
    void realTimeRunEndsSoonAfterItsViolation() {
        Commands.Ended test =
                new Commands(folder)
                        .run(
                                "test",
                                "--bin",
                                STORE.toString(),
                                "--nodes",
                                "3",
                                "--faults",
                                "none",
                                "--time-limit",
                                "24h");
        assertThat(test.status()).isEqualTo(1);
    }
}
