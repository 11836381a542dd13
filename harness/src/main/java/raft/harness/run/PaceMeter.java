package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.plan.ClusterSpeed;
import raft.harness.workload.Operation;
import raft.harness.workload.Retry;

import java.util.List;

/** Measures the {@link ClusterSpeed} of a cluster. */
final class PaceMeter {
    private static final int TOGETHER = 4;
    private static final long PATIENCE_NANOS = 30_000_000_000L;

    /** No workload uses these keys and processes. */
    private static final long FIRST_KEY = 2_000_000;

    private static final long FIRST_PROCESS = 2_000_000_000;

    private PaceMeter() {}

    /**
     * Measures a cluster that has just started. Returns null if its writes do not succeed.
     *
     * @param functions the workload's operations; the client may have no others
     */
    static @Nullable ClusterSpeed measure(Cluster cluster, List<String> functions)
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
                one < ClusterSpeed.FAST_WRITE_MILLIS * 1_000_000
                        ? one
                        : nanosOfWrites(cluster, appends, 2, TOGETHER);
        return one < 0 || several < 0
                ? null
                : new ClusterSpeed(
                        Math.max(0, cluster.traits().firstWriteMillis() - one / 1_000_000),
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
}
