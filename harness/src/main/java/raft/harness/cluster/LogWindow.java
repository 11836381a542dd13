package raft.harness.cluster;

import java.util.List;

/**
 * A part of one node's Raft log.
 *
 * @param problem why the log is unavailable, or ""
 * @param firstIndex the first index that the node still has; 1 before any compaction
 * @param commitIndex the node's commit index
 * @param entries ascending by index
 */
public record LogWindow(
        String node, String problem, long firstIndex, long commitIndex, List<LogLine> entries) {
    public LogWindow {
        entries = List.copyOf(entries);
    }

    /** Creates the result for a node whose log is unavailable. */
    public static LogWindow missing(String node, String problem) {
        return new LogWindow(node, problem, 1, 0, List.of());
    }
}
