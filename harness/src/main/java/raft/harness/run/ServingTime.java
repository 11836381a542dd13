package raft.harness.run;

/**
 * The time without faults that a storm owes to a slow cluster.
 *
 * <p>A storm that is not paced assumes elections of half a second, and rests only briefly. A slower
 * cluster would spend nearly the whole run in elections, and its history would prove nothing. So
 * each outage earns it time to serve. A cluster that always recovers quickly is owed nothing.
 */
final class ServingTime {
    /** A cluster is slow if it once needs this long for a write although no fault is active. */
    private static final long SLOW_NANOS = 1_500_000_000;

    private static final long OUTAGE_NANOS_MIN = 1_000_000_000;

    /** The cluster then serves for a third of the time, far more than the gates require. */
    private static final int OUTAGE_PER_SERVING = 2;

    private boolean isSlow;
    private boolean hasServed;
    private boolean hasFailedSinceWrite;
    private long lastWriteNanos;
    private long owedNanos;

    void writeFailed() {
        hasFailedSinceWrite = true;
    }

    /**
     * @param recoveryNanos how long the cluster has needed for this write since the last fault
     *     ended; 0 if a fault is active, or if this is not the first write after one
     */
    void writeDecided(long nowNanos, long recoveryNanos) {
        long gapNanos = nowNanos - lastWriteNanos;
        // At a low rate, a long gap alone is no outage.
        boolean wasOutage = hasFailedSinceWrite && gapNanos >= OUTAGE_NANOS_MIN;
        isSlow |= wasOutage && (hasServed ? recoveryNanos : gapNanos) >= SLOW_NANOS;
        if (!wasOutage) {
            owedNanos = Math.max(0, owedNanos - gapNanos);
        } else if (isSlow) {
            // After the first election, the keys also need their first values.
            owedNanos += hasServed ? gapNanos / OUTAGE_PER_SERVING : gapNanos;
        }
        hasServed = true;
        hasFailedSinceWrite = false;
        lastWriteNanos = nowNanos;
    }

    /** Returns whether the next fault should wait. */
    boolean isOwed() {
        return !hasServed || owedNanos > 0;
    }
}
