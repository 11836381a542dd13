package raft.harness.judge;

/**
 * Measures how long one class of operations had no success, from the start of a fault or a run to
 * the first success after its heal. Times are nanoseconds since the workload began.
 */
public final class Outage {
    private long lastSuccessNanos;
    private long healedNanos = -1;
    private long excusedNanos;
    private long longestNanos;
    private long recoveryNanos = -1;

    Outage(long startNanos) {
        this.lastSuccessNanos = startNanos;
    }

    void healed(long nanos) {
        healedNanos = nanos;
    }

    void succeeded(long invokedNanos, long nanos) {
        if (isOver()) {
            return;
        }
        lastedUntil(nanos);
        lastSuccessNanos = nanos;
        if (healedNanos >= 0 && invokedNanos >= healedNanos) {
            recoveryNanos = Math.max(0, nanos - healedNanos - excusedNanos);
        }
    }

    /** Leaves out a time in which the lab sent no such operation. */
    void excuse(long fromNanos, long toNanos) {
        lastSuccessNanos += toNanos - Math.max(fromNanos, lastSuccessNanos);
        if (healedNanos >= 0) {
            excusedNanos += toNanos - Math.max(fromNanos, healedNanos);
        }
    }

    /** Counts the time since the last success, unless the operations have returned. */
    void lastedUntil(long nanos) {
        if (!isOver()) {
            longestNanos = Math.max(longestNanos, nanos - lastSuccessNanos);
        }
    }

    boolean isOver() {
        return recoveryNanos >= 0;
    }

    /** Returns the longest time without a success. */
    public long longestNanos() {
        return longestNanos;
    }

    /**
     * Returns the time from the heal to the first success of an operation that started after it; -1
     * if there was none.
     */
    public long recoveryNanos() {
        return recoveryNanos;
    }
}
