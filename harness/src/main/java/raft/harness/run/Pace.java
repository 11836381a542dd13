package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.workload.Operation;
import raft.harness.workload.Retry;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;

/**
 * How fast a cluster works without faults, and what follows from that for a test.
 *
 * @param electionMillis from the start of the nodes until they took writes
 * @param writeMillis how long a single write takes
 * @param writesPerSecond how many writes it finishes while several clients wait
 */
public record Pace(long electionMillis, long writeMillis, double writesPerSecond) {
    /** A faster cluster needs no other settings. */
    private static final long FAST_WRITE_MILLIS = 100;

    private static final long FAST_ELECTION_MILLIS = 2_000;
    private static final int TOGETHER = 4;
    private static final long PATIENCE_NANOS = 30_000_000_000L;

    /** No workload uses these keys and processes. */
    private static final long FIRST_KEY = 2_000_000;

    private static final long FIRST_PROCESS = 2_000_000_000;

    /**
     * Measures a cluster that has just started. Returns null if its writes do not succeed.
     *
     * @param functions the workload's operations; the client may have no others
     */
    static @Nullable Pace measure(Cluster cluster, List<String> functions)
            throws InterruptedException {
        boolean appends = functions.contains(TxnStep.FUNCTION);
        if (!appends && !functions.contains("write")) {
            return null;
        }
        // The first write waits for only a part of a heartbeat.
        long one =
                nanosOfWrites(cluster, appends, 0, 1) < 0
                        ? -1
                        : nanosOfWrites(cluster, appends, 1, 1);
        long several =
                one < FAST_WRITE_MILLIS * 1_000_000
                        ? one
                        : nanosOfWrites(cluster, appends, 2, TOGETHER);
        return one < 0 || several < 0
                ? null
                : new Pace(
                        Math.max(0, cluster.firstWriteMillis() - one / 1_000_000),
                        one / 1_000_000,
                        TOGETHER * 1e9 / Math.max(1, several));
    }

    /** Returns -1 if a write fails at every node. */
    private static long nanosOfWrites(Cluster cluster, boolean appends, int first, int count)
            throws InterruptedException {
        for (int attempt = 0; attempt < cluster.nodes().size(); attempt++) {
            long startNanos = cluster.nowNanos();
            for (int i = first; i < first + count; i++) {
                Value key = Value.of(FIRST_KEY + i);
                Value value = Value.of(1 + attempt);
                cluster.invoke(
                        Invocation.of(
                                FIRST_PROCESS + i + attempt * 100L,
                                cluster.nodes().getFirst(),
                                appends
                                        ? Operation.transaction(List.of(TxnStep.append(key, value)))
                                        : new Operation("write", key, value),
                                PATIENCE_NANOS,
                                Retry.NEVER));
            }
            boolean succeeded = true;
            for (int open = count; open > 0; ) {
                if (cluster.poll(Long.MAX_VALUE) instanceof Completion.Operation ended) {
                    open--;
                    succeeded &= ended.type() == HistoryEvent.Type.OK;
                }
            }
            if (succeeded || cluster.nowNanos() - startNanos > PATIENCE_NANOS / 2) {
                return succeeded ? cluster.nowNanos() - startNanos : -1;
            }
        }
        return -1;
    }

    public boolean hasSlowWrites() {
        return writeMillis >= FAST_WRITE_MILLIS;
    }

    public boolean isSlow() {
        return hasSlowWrites() || electionMillis >= FAST_ELECTION_MILLIS;
    }

    /**
     * Returns a timeout in which a write succeeds although others are ahead of it, in whole half
     * seconds.
     */
    public long timeoutMillis() {
        return Math.ceilDiv(Math.max(1, 4 * writeMillis), 500) * 500;
    }

    /**
     * Returns a length of faults in which the others can elect a leader and clients can use it, in
     * whole seconds.
     */
    public long faultMillis(long timeoutMillis) {
        return Math.ceilDiv(Math.max(4_500, 2 * electionMillis + 3 * timeoutMillis), 1_000) * 1_000;
    }

    /** Returns requests per second that the cluster can serve, if about half of them are writes. */
    public double rate() {
        return new BigDecimal(writesPerSecond)
                .round(new MathContext(1, RoundingMode.DOWN))
                .doubleValue();
    }
}
