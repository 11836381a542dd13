package raft.harness.explain.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.plan.SimOptions;
import raft.harness.traffic.messages.MessageLog;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.NodeLogFiles;
import raft.harness.virtual.sim.SimulatedCluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

final class NodeLogLinesTest {
    @TempDir Path folder;

    private static SimulatedCluster simulated() {
        return NodeCode.right().start(SimOptions.defaults(5, 3));
    }

    @Test
    void simulatedNodesLogLikeRealOnesInVirtualTime() throws Exception {
        String leader;
        try (SimulatedCluster cluster = simulated()) {
            cluster.nodeLog(new NodeLogFiles(folder));
            cluster.poll(3_000_000_000L);
            leader = leader(NodeLogLines.between(sampled(folder), 0, Long.MAX_VALUE, this::fail));
            assertThat(cluster.utcMillis()).isEqualTo(3_000);
        }
        List<NodeLogLines.Line> lines = NodeLogLines.between(folder, 0, 3_000_000_000L, this::fail);
        assertThat(lines)
                .filteredOn(line -> line.text().startsWith("starting with 0 entries"))
                .extracting(NodeLogLines.Line::node)
                .containsExactlyInAnyOrder("n1", "n2", "n3");
        NodeLogLines.Line elected =
                lines.stream().filter(line -> line.node().equals(leader)).toList().getLast();
        assertThat(
                        NodeLogLines.between(
                                folder, elected.timeNanos() + 1, 3_000_000_000L, this::fail))
                .doesNotContain(elected)
                .hasSizeLessThan(lines.size());
    }

    @Test
    void loggingDoesNotChangeTheRunAndEqualRunsLogTheSame() throws Exception {
        List<String> logs = new ArrayList<>();
        List<Long> digests = new ArrayList<>();
        for (String run : List.of("one", "other", "unheard")) {
            try (SimulatedCluster cluster = simulated()) {
                if (!run.equals("unheard")) {
                    cluster.nodeLog(new NodeLogFiles(folder.resolve(run)));
                }
                cluster.poll(3_000_000_000L);
                digests.add(cluster.digest());
            }
            StringBuilder files = new StringBuilder();
            for (String name : List.of("nodes/n1/node.log", "raft.jsonl", "messages.jsonl")) {
                Path file = folder.resolve(run).resolve(name);
                files.append(Files.exists(file) ? Files.readString(file) : "");
            }
            logs.add(files.toString());
        }
        assertThat(digests).containsOnly(digests.getFirst());
        assertThat(logs.get(0))
                .contains("candidate -> leader", "\"value\":\"leader\"", "\"type\":\"VoteRequest\"")
                .isEqualTo(logs.get(1));
        assertThat(logs.get(2)).isEmpty();
    }

    @Test
    void fullDiskDoesNotAbortTheRun() throws IOException {
        Path full = Path.of("/dev/full");
        assumeTrue(Files.exists(full), "no /dev/full");
        Path link = Files.createSymbolicLink(folder.resolve(MessageLog.FILE), full);
        NodeLogFiles files = new NodeLogFiles(folder);
        // The message is larger than the writer's buffer.
        String words = "Append[" + "x".repeat(100_000) + "]";
        assertThatNoException().isThrownBy(() -> files.sent(0, "n1", "n2", words, 1));
        files.close();
        Files.delete(link);
    }

    /** Writes a status sample for each node. The samples map the run's time to UTC. */
    private static Path sampled(Path run) throws IOException {
        for (String node : List.of("n1", "n2", "n3")) {
            Files.writeString(
                    run.resolve("nodes").resolve(node).resolve("status.jsonl"),
                    "{\"time\":1000000000,\"utc\":1000,\"status\":null}\n");
        }
        return run;
    }

    private static String leader(List<NodeLogLines.Line> lines) {
        return lines.stream()
                .filter(line -> line.text().contains("candidate -> leader"))
                .findFirst()
                .orElseThrow()
                .node();
    }

    private void fail(String problem) {
        throw new AssertionError(problem);
    }
}
