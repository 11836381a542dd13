package raft.harness.traffic.messages;

import raft.harness.cluster.NodeStatus;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Guesses the leader of programs whose messages the lab cannot read. Only a leader keeps sending to
 * all others, and a leader that is cut off hears from no majority. The guess aims faults; no
 * verdict rests on it.
 */
final class LeaderGuesser {
    /** A leader has sent twice to every other node in this time. */
    private static final long WINDOW_NANOS = 2_500_000_000L;

    /** Times by sender and receiver. */
    private final long[][] last;

    private final long[][] beforeLast;
    private final long[][] heard;
    private int leader = -1;
    private long leaderCount;

    LeaderGuesser(int nodeCount) {
        last = never(nodeCount);
        beforeLast = never(nodeCount);
        heard = never(nodeCount);
    }

    private static long[][] never(int nodeCount) {
        long[][] times = new long[nodeCount][nodeCount];
        Stream.of(times).forEach(row -> Arrays.fill(row, Long.MIN_VALUE / 2));
        return times;
    }

    /** Notes a message, and returns whether its sender has now become the leader. */
    boolean sent(int from, int to, boolean arrives, long nowNanos) {
        beforeLast[from][to] = last[from][to];
        last[from][to] = nowNanos;
        heard[from][to] = arrives ? nowNanos : heard[from][to];
        if (from == leader || last.length < 3) {
            return false;
        }
        long since = since(from);
        // A candidate sends one round, and then nothing until its next timeout. A winner sends the
        // second at once.
        boolean leads =
                nowNanos - since < WINDOW_NANOS
                        && isHeard(from, since)
                        && (leader < 0 || !isHeard(leader, since) || since(leader) < since);
        if (leads) {
            leader = from;
            leaderCount++;
        }
        return leads;
    }

    /** Returns the time since which a node has sent twice to every other one. */
    private long since(int node) {
        return IntStream.range(0, last.length)
                .filter(other -> other != node)
                .mapToLong(other -> beforeLast[node][other])
                .min()
                .orElseThrow();
    }

    private boolean isHeard(int node, long since) {
        return 1
                        + IntStream.range(0, last.length)
                                .filter(other -> other != node && heard[other][node] >= since)
                                .count()
                > last.length / 2;
    }

    /** Returns a node's status with the guessed role. The term is the number of leaders so far. */
    NodeStatus guessed(NodeStatus status, int node) {
        String role = node == leader ? "leader" : "follower";
        return !status.reachable() || leader < 0
                ? status
                : new NodeStatus(
                        status.node(),
                        true,
                        role,
                        leaderCount,
                        node == leader ? status.node() : null,
                        0,
                        0,
                        0,
                        List.of(),
                        null,
                        "{\"role\":\"" + role + "\"}",
                        true);
    }
}
