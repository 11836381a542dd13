package raft.harness.judge;

import raft.harness.cluster.NodeStatus;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Notices a node whose commit index stands still while the others move on. Clients need not notice
 * that, but the cluster then tolerates one failure fewer. A correct node can also be that slow, so
 * the result is only a warning.
 */
public final class Laggards {
    /** A node that still stands at the end of the run must have stood for this long. */
    private static final long STANDING_NANOS_MIN = 5_000_000_000L;

    /** The others must have moved on for this part of that time, while no fault was active. */
    private static final long MISSED_NANOS_MIN = 2_000_000_000L;

    /** The same for a node that moved again. Leaders retry a lost follower only now and then. */
    private static final long MISSED_BEFORE_RETURN_NANOS_MIN = 15_000_000_000L;

    private static final class Standing {
        final long commitIndex;
        final long sinceNanos;
        long lastSeenNanos;
        long missedNanos;
        long othersIndex;

        Standing(long commitIndex, long sinceNanos) {
            this.commitIndex = commitIndex;
            this.sinceNanos = sinceNanos;
        }
    }

    private final Map<String, Standing> standing = new TreeMap<>();
    private final SortedMap<String, String> earlierWarnings = new TreeMap<>();
    private long highestIndex;
    private long lastNanos;
    private boolean wasQuiet;

    /**
     * @param members the status of each member
     * @param isQuiet whether no fault is active
     */
    public void observed(long nanos, List<NodeStatus> members, boolean isQuiet) {
        long before = highestIndex;
        members.forEach(node -> highestIndex = Math.max(highestIndex, node.commitIndex()));
        long movedNanos = isQuiet && wasQuiet && highestIndex > before ? nanos - lastNanos : 0;
        for (NodeStatus node : members) {
            if (node.reportsCommit()) {
                observed(nanos, node, movedNanos);
            }
        }
        lastNanos = nanos;
        wasQuiet = isQuiet;
    }

    private void observed(long nanos, NodeStatus node, long movedNanos) {
        Standing known = standing.get(node.node());
        if (known != null && known.commitIndex == node.commitIndex()) {
            known.missedNanos += movedNanos;
            known.lastSeenNanos = nanos;
            known.othersIndex = highestIndex;
            return;
        }
        if (known != null && known.missedNanos >= MISSED_BEFORE_RETURN_NANOS_MIN) {
            earlierWarnings.putIfAbsent(node.node(), words(node.node(), known));
        }
        standing.put(node.node(), new Standing(node.commitIndex(), nanos));
    }

    /** Returns one sentence for each node that stood still. */
    public List<String> warnings() {
        SortedMap<String, String> warnings = new TreeMap<>(earlierWarnings);
        standing.forEach((node, one) -> {
            if (one.missedNanos >= MISSED_NANOS_MIN
                    && one.lastSeenNanos - one.sinceNanos >= STANDING_NANOS_MIN) {
                warnings.put(node, words(node, one));
            }
        });
        return List.copyOf(warnings.values());
    }

    private static String words(String node, Standing one) {
        return String.format(
                Locale.ROOT,
                "%s's commit index stood at %d from %.1f s to %.1f s, while the others reached %d",
                node,
                one.commitIndex,
                one.sinceNanos / 1e9,
                one.lastSeenNanos / 1e9,
                one.othersIndex);
    }
}
