package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.NodeStatus;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.FileTools;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * Saves the status of the nodes in {@code nodes/ID/status.jsonl}. It adds a line when a node's
 * role, term, leader or reachability changes, and otherwise every few seconds.
 *
 * <p>Each line contains the time since the workload began, and the wall clock time. The report uses
 * both to place the nodes' logs on the run's timeline.
 */
public final class StatusSamples {
    private static final long EVERY_NANOS = 5_000_000_000L;

    private final Path nodes;
    private final LongSupplier utcMillis;
    private final Map<String, Sample> last = new HashMap<>();

    private record Sample(
            long timeNanos, boolean reachable, String role, long term, @Nullable String leader) {}

    /**
     * @param utcMillis the wall clock that the nodes' logs use
     */
    public StatusSamples(Path runFolder, LongSupplier utcMillis) {
        this.utcMillis = utcMillis;
        this.nodes = runFolder.resolve("nodes");
    }

    /** Saves only when a run began, for a run whose nodes report each change themselves. */
    public static void begin(Path runFolder, Cluster cluster) throws IOException {
        new StatusSamples(runFolder, cluster::utcMillis)
                .observed(0, cluster.nodes().stream().map(NodeStatus::unreachable).toList());
    }

    /**
     * @param timeNanos since the workload began
     */
    public void observed(long timeNanos, List<NodeStatus> statuses) throws IOException {
        for (NodeStatus status : statuses) {
            if (status.clock() != null) {
                append(
                        status.node(),
                        "clock.jsonl",
                        FileFormat.CLOCK_LINES,
                        "{\"time\":"
                                + timeNanos
                                + ",\"offsetMillis\":"
                                + status.clock().offsetMillis()
                                + "}\n");
            }
            Sample before = last.get(status.node());
            Sample now =
                    new Sample(
                            timeNanos,
                            status.reachable(),
                            status.role(),
                            status.term(),
                            status.leader());
            if (before == null
                    || timeNanos - before.timeNanos >= EVERY_NANOS
                    || before.reachable != now.reachable
                    || !before.role.equals(now.role)
                    || before.term != now.term
                    || !Objects.equals(before.leader, now.leader)) {
                last.put(status.node(), now);
                append(timeNanos, status);
            }
        }
    }

    private void append(long timeNanos, NodeStatus status) throws IOException {
        String document = status.reachable() ? status.json().strip() : "null";
        append(
                status.node(),
                "status.jsonl",
                FileFormat.STATUS_LINES,
                "{\"time\":"
                        + timeNanos
                        + ",\"utc\":"
                        + utcMillis.getAsLong()
                        + ",\"role\":"
                        + JsonMapper.shared().writeValueAsString(status.role())
                        + ",\"term\":"
                        + status.term()
                        + ",\"leader\":"
                        + JsonMapper.shared().writeValueAsString(status.leader())
                        + ",\"commit\":"
                        + status.commitIndex()
                        + ",\"status\":"
                        + document
                        + "}\n");
    }

    private void append(String node, String name, FileFormat format, String line)
            throws IOException {
        Path folder = nodes.resolve(node);
        Files.createDirectories(folder);
        Path file = folder.resolve(name);
        FileTools.writeText(
                file,
                Files.exists(file) ? line : format.stampedLine(line),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}
