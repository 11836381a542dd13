package raft.harness.real.docker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.cluster.NodeCrash;
import raft.harness.cluster.NodeStatus;
import raft.harness.faults.FaultAction.Cut;
import raft.harness.faults.FaultAction.Kill;
import raft.harness.faults.FaultAction.Pause;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Link;
import raft.harness.real.docker.StandInCluster.Injected;
import raft.harness.real.docker.engine.DockerOptions;
import raft.harness.real.docker.engine.Engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Kills, starts, pauses and resumes processes, and checks the proofs. */
@Tag("containers")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class NodeProcessContainersTest {
    private static final Link N1_TO_N2 = new Link("n1", "n2");

    private final StandInCluster cluster;

    NodeProcessContainersTest(@TempDir Path folder) throws IOException {
        ContainerEngine.require().close();
        cluster = StandInCluster.start(folder, 3);
    }

    @AfterEach
    void healAll() throws Exception {
        cluster.cluster().healAll();
        assertThat(cluster.observe()).allMatch(NodeStatus::reachable);
    }

    @AfterAll
    void close() {
        cluster.close();
    }

    private static void assertProven(FaultOutcome outcome) {
        assertThat(outcome.status()).as("%s", outcome).isEqualTo(Status.INSTALLED);
    }

    /** A {@link StandInNode} counts its starts on its volume and reports the count as its term. */
    private Map<String, Long> starts() throws InterruptedException {
        Map<String, Long> starts = new TreeMap<>();
        cluster.observe().forEach(status -> starts.put(status.node(), status.term()));
        return starts;
    }

    @Test
    void killedAndRestartedNodeKeepsAddressDataAndPartition() throws Exception {
        Injected cut = cluster.inject(new Cut(List.of(N1_TO_N2)));
        assertProven(cut.outcome());
        long startsBefore = starts().getOrDefault("n2", 0L);

        Injected kill = cluster.inject(new Kill(List.of("n2")));
        assertProven(kill.outcome());
        assertThat(kill.outcome().evidence().getFirst())
                .contains("n2 (process")
                .contains("got SIGKILL")
                .contains("exited with exit code 137")
                .contains("refuses");
        assertThat(cluster.observe())
                .filteredOn(status -> !status.reachable())
                .extracting(NodeStatus::node)
                .containsExactly("n2");

        FaultOutcome restarted = cluster.heal(kill);
        assertProven(restarted);
        assertThat(restarted.evidence().getFirst()).contains("started again as process");
        assertThat(starts()).containsEntry("n2", startsBefore + 1);
        // n3 still reaches n2 at its old address, and the cut from n1 to n2 is still active.
        assertThat(cluster.delivered(cluster.allLinksBut(N1_TO_N2)))
                .isEqualTo(cluster.allLinksBut(N1_TO_N2));

        assertProven(cluster.heal(cut));
        assertThat(cluster.delivered(cluster.allLinks())).isEqualTo(cluster.allLinks());
    }

    /**
     * The firewall rules are in the pod's network container, which keeps running while the node is
     * dead.
     */
    @Test
    void partitionCanBeginAndEndWhileTheNodeIsDead() throws Exception {
        Injected kill = cluster.inject(new Kill(List.of("n2")));
        Injected cut = cluster.inject(new Cut(List.of(N1_TO_N2)));
        assertProven(cut.outcome());
        assertProven(cluster.heal(kill));
        assertThat(cluster.delivered(cluster.allLinksBut(N1_TO_N2)))
                .isEqualTo(cluster.allLinksBut(N1_TO_N2));
        Injected again = cluster.inject(new Kill(List.of("n2")));
        assertProven(cluster.heal(cut));
        assertProven(cluster.heal(again));
        assertThat(cluster.delivered(cluster.allLinks())).isEqualTo(cluster.allLinks());
    }

    @Test
    void pausedNodeIsSilentAndResumesAsTheSameProcess() throws Exception {
        Map<String, Long> startsBefore = starts();
        Injected pause = cluster.inject(new Pause(List.of("n1", "n3")));
        assertProven(pause.outcome());
        assertThat(pause.outcome().evidence())
                .hasSize(2)
                .allMatch(words -> words.contains("container is paused"))
                .allMatch(words -> words.contains("did not answer"));

        FaultOutcome resumed = cluster.heal(pause);
        assertProven(resumed);
        assertThat(resumed.evidence()).allMatch(words -> words.contains("runs again"));
        assertThat(starts()).isEqualTo(startsBefore);
    }

    @Test
    void observationEndsAlthoughTwoNodesHang() throws Exception {
        Injected pause = cluster.inject(new Pause(List.of("n1", "n2")));
        List<NodeStatus> seen = cluster.observe();
        assertThat(seen).extracting(NodeStatus::node).containsExactly("n1", "n2", "n3");
        assertThat(seen).extracting(NodeStatus::reachable).containsExactly(false, false, true);
        assertProven(cluster.heal(pause));
    }

    @Test
    void pausedNodeCanBeKilledAndStartsUnfrozen() throws Exception {
        long startsBefore = starts().getOrDefault("n1", 0L);
        Injected pause = cluster.inject(new Pause(List.of("n1")));
        assertProven(pause.outcome());
        Injected kill = cluster.inject(new Kill(List.of("n1")));
        assertProven(kill.outcome());
        assertProven(cluster.heal(kill));
        assertThat(starts()).containsEntry("n1", startsBefore + 1);
        FaultOutcome resumed = cluster.heal(pause);
        assertProven(resumed);
        assertThat(resumed.evidence().getFirst()).contains("was killed");
    }

    @Test
    void nodeStaysDownUntilTheLastFaultThatHoldsItEnds() throws Exception {
        Injected first = cluster.inject(new Kill(List.of("n3")));
        Injected second = cluster.inject(new Kill(List.of("n3")));
        assertProven(second.outcome());
        FaultOutcome early = cluster.heal(first);
        assertThat(early.evidence().getFirst()).contains("stays down");
        assertThat(cluster.observe().get(2).reachable()).isFalse();
        assertProven(cluster.heal(second));
        assertThat(cluster.observe().get(2).reachable()).isTrue();
    }

    /**
     * The test stops the container directly, without a fault. That exit must be reported as a
     * crash, although there is a kill fault before it and another one after it.
     */
    @Test
    void killOfANodeThatEndedByItselfIsSkipped() throws Exception {
        assertProven(cluster.heal(cluster.inject(new Kill(List.of("n2")))));
        try (Engine engine = ContainerEngine.require()) {
            String container = cluster.cluster().pod("n2").nodeContainer();
            engine.commands().stopContainerCmd(container).withTimeout(5).exec();
            Injected kill = cluster.inject(new Kill(List.of("n2")));
            assertThat(kill.outcome().status()).isEqualTo(Status.SKIPPED);
            assertThat(kill.outcome().evidence().getFirst()).contains("was not running any more");
            assertThat(cluster.heal(kill).status()).isEqualTo(Status.SKIPPED);
        }
        cluster.cluster().healAll();
        assertThat(cluster.cluster().report().crashes())
                .map(NodeCrash::words)
                .containsExactly("n2 ended by itself with exit code 143");
    }

    @Test
    void pauseOfADeadNodeIsSkipped() throws Exception {
        Injected kill = cluster.inject(new Kill(List.of("n2")));
        Injected pause = cluster.inject(new Pause(List.of("n2")));
        assertThat(pause.outcome().status()).isEqualTo(Status.SKIPPED);
        assertProven(cluster.heal(kill));
        assertThat(cluster.heal(pause).status()).isEqualTo(Status.SKIPPED);
    }

    /** If another program ended the pause, the fault was not active for its whole time. */
    @Test
    void pauseThatAnotherProgramEndedIsNotProven() throws Exception {
        try (Engine engine = ContainerEngine.require()) {
            Injected pause = cluster.inject(new Pause(List.of("n3")));
            assertProven(pause.outcome());
            String container = cluster.cluster().pod("n3").nodeContainer();
            engine.commands().unpauseContainerCmd(container).exec();
            assertThat(cluster.heal(pause).status()).isEqualTo(Status.INDETERMINATE);
        }
    }

    @Test
    void healAllEndsKillsPausesAndCuts() throws Exception {
        assertProven(cluster.inject(new Kill(List.of("n1"))).outcome());
        assertProven(cluster.inject(new Pause(List.of("n2"))).outcome());
        assertProven(cluster.inject(new Cut(List.of(N1_TO_N2))).outcome());
        cluster.cluster().healAll();
        assertThat(cluster.observe()).allMatch(NodeStatus::reachable);
        assertThat(cluster.delivered(cluster.allLinks())).isEqualTo(cluster.allLinks());
    }

    @Test
    void nodeContainerHasNoPrivileges() throws IOException {
        try (Engine engine = ContainerEngine.require()) {
            var host =
                    engine.commands()
                            .inspectContainerCmd("raftlab-" + cluster.runId() + "-n1")
                            .exec()
                            .getHostConfig();
            assertThat(Objects.requireNonNull(host).getReadonlyRootfs()).isTrue();
            assertThat(host.getSecurityOpts()).contains("no-new-privileges");
            assertThat(host.getCapAdd()).isNullOrEmpty();
            assertThat(host.getPrivileged()).isFalse();
            assertThat(host.getMemory()).isEqualTo(DockerOptions.NODE_MEMORY_BYTES);
        }
    }
}
