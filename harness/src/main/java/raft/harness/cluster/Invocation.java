package raft.harness.cluster;

import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.harness.workload.Operation;
import raft.harness.workload.Retry;

/**
 * A client operation to run.
 *
 * @param process the logical client; it has no other operation in progress
 * @param node the node that the client is assigned to; the client may also ask other nodes
 * @param timeoutNanos time after which the client stops waiting
 * @param retry what the client does if the outcome of a write is unknown
 */
public record Invocation(
        long process,
        String node,
        String f,
        Value key,
        Value value,
        long timeoutNanos,
        Retry retry) {
    /** The requests that probe a starting cluster use the next hundred keys. No workload does. */
    public static final long FIRST_PROBE_KEY = 1_000_000_000;

    public static boolean isProbeKey(long key) {
        return key >= FIRST_PROBE_KEY && key < FIRST_PROBE_KEY + 100;
    }

    /** How often a request with retries is sent at most. */
    public static final int ATTEMPTS = Retry.IN_SESSION.attempts;

    /**
     * Creates an operation of a workload. {@code retryWrites} does not apply to reads.
     *
     * @param attemptNanos time after which the client stops waiting for one attempt
     */
    public static Invocation of(
            long process, String node, Operation operation, long attemptNanos, Retry retryWrites) {
        Retry retry = operation.f().equals("read") ? Retry.NEVER : retryWrites;
        return new Invocation(
                process,
                node,
                operation.f(),
                operation.key(),
                operation.value(),
                attemptNanos * retry.attempts,
                retry);
    }

    /** Creates an operation that is never retried. */
    public Invocation(
            long process, String node, String f, Value key, Value value, long timeoutNanos) {
        this(process, node, f, key, value, timeoutNanos, Retry.NEVER);
    }

    /** Returns whether this is a read, or a transaction that only reads. */
    public boolean isRead() {
        return f.equals("read") || TxnStep.onlyReads(f, value);
    }

    /** Returns this operation with another timeout. */
    public Invocation within(long nanos) {
        return new Invocation(process, node, f, key, value, nanos, retry);
    }

    /** Timeout of a single attempt. */
    public long attemptNanos() {
        return timeoutNanos / retry.attempts;
    }
}
