package raft.harness.cluster;

import raft.harness.support.files.OutputFile;
import raft.harness.support.files.OutputWatch;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The stacks of the nodes' threads after a stall. A runtime prints them into the node's output. */
public final class ThreadDumps {
    private static final String FILE = "stacks.txt";
    private static final int BYTES_MAX = 16 << 20;
    private static final long LOOK_MILLIS = 200;
    private static final int LOOKS_MIN = 3;
    private static final int LOOKS_MAX = 15;

    private ThreadDumps() {}

    /**
     * Asks the nodes for their stacks, and waits for them. That may end the nodes.
     *
     * @return the size of each node's output before that, for {@link #separate}
     */
    public static Map<String, Long> request(Cluster cluster, Path runFolder)
            throws InterruptedException {
        Map<String, Long> before = sizes(cluster, runFolder);
        if (!(cluster instanceof Inspection nodes && nodes.askForStacks())) {
            return Map.of();
        }
        Map<String, Long> last = before;
        for (int look = 1; look <= LOOKS_MAX; look++) {
            Thread.sleep(LOOK_MILLIS);
            Map<String, Long> now = sizes(cluster, runFolder);
            if (look >= LOOKS_MIN && now.equals(last) && !now.equals(before)) {
                break;
            }
            last = now;
        }
        return before;
    }

    /** Moves the stacks out of the output of nodes that have ended, so that no judge sees them. */
    public static void separate(Path runFolder, Map<String, Long> starts) throws IOException {
        for (Map.Entry<String, Long> start : starts.entrySet()) {
            Path log = OutputWatch.log(runFolder, start.getKey());
            OutputFile.of(log).moveEnd(start.getValue(), log.resolveSibling(FILE));
        }
    }

    private static Map<String, Long> sizes(Cluster cluster, Path runFolder) {
        return cluster.nodes().stream()
                .collect(
                        Collectors.toMap(
                                node -> node,
                                node -> OutputFile.of(OutputWatch.log(runFolder, node)).size()));
    }

    /** Returns the dumps that a run has saved, by node. */
    public static Map<String, String> read(Path runFolder, Collection<String> nodes) {
        Map<String, String> dumps = new TreeMap<>();
        for (String node : nodes) {
            try (InputStream in =
                    Files.newInputStream(OutputWatch.log(runFolder, node).resolveSibling(FILE))) {
                dumps.put(node, new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8));
            } catch (IOException e) {
                // Most runs have none.
            }
        }
        return dumps;
    }
}
