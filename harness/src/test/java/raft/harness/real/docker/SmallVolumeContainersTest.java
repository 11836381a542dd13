package raft.harness.real.docker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.cluster.NodeCrash;
import raft.harness.cluster.NodeStatus;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.real.docker.StandInCluster.Injected;
import raft.harness.real.docker.engine.Engine;

import java.nio.file.Path;
import java.util.List;

/** A full disk on a small volume is really full: no program can write another byte. */
@Tag("containers")
final class SmallVolumeContainersTest {
    private static final List<String> N1 = List.of("n1");

    @TempDir private Path folder;

    @Test
    void smallVolumeIsFullAndKeepsItsData() throws Exception {
        ContainerEngine.require().close();
        try (StandInCluster cluster = StandInCluster.startSmall(folder, 1, 16L << 20)) {
            DockerCluster nodes = cluster.cluster();
            long synced = recovered(cluster, "synced");
            Injected full = cluster.inject(new FaultAction.FullDisk(N1));
            FaultOutcome outcome = full.outcome();
            assertThat(outcome.status()).as("%s", outcome).isEqualTo(Status.INSTALLED);
            assertThat(outcome.evidence().getFirst())
                    .contains("n1 has 0 kB left on its volume")
                    .contains("No space left on device");
            // The program that stands in for the node exits when a write fails.
            cluster.awaitSilence("n1");
            FaultOutcome healed = cluster.heal(full);
            assertThat(healed.status()).as("%s", healed).isEqualTo(Status.INSTALLED);
            assertThat(healed.evidence().getFirst())
                    .contains("kB of space again")
                    .contains("had ended with exit code 3");
            assertThat(cluster.observe()).allMatch(NodeStatus::reachable);
            assertThat(recovered(cluster, "recovered")).isGreaterThanOrEqualTo(synced);
            nodes.healAll();
            assertThat(nodes.report().crashes()).isEmpty();

            // Healing restarted the node. The full disk cannot have harmed the new process. So if
            // that process dies, this must count as a crash.
            try (Engine engine = ContainerEngine.require()) {
                engine.commands().killContainerCmd(nodes.pod("n1").nodeContainer()).exec();
            }
            nodes.healAll();
            assertThat(nodes.report().crashes())
                    .map(NodeCrash::words)
                    .containsExactly("n1 ended by itself with exit code 137");
        }
    }

    private static long recovered(StandInCluster cluster, String field) throws Exception {
        return tools.jackson.databind.json.JsonMapper.shared()
                .readTree(cluster.observe().getFirst().json())
                .required(field)
                .asLong();
    }
}
