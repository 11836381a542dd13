package raft.harness.traffic.wire;

/**
 * Measures how long packets wait for the lab. On a busy machine, or with a slow decoder, that wait
 * can stall a correct cluster. All times are true ones.
 */
final class LagMeter {
    private static final long PAUSE_NANOS = 250_000_000;

    /** Few Rafts give up on an answer sooner. */
    private static final long HARMLESS_NANOS = 50_000_000;

    /** Older waits count less and less. */
    private static final double MEMORY_NANOS = 20e9;

    private static final double LATE_SHARE_MAX = 0.15;

    private boolean isProbing;
    private long sinceNanos;
    private double lateShare;

    LagMeter(long nowNanos) {
        this.sinceNanos = nowNanos;
    }

    /** Returns whether the caller must now send a probe behind the waiting packets. */
    boolean beginsProbe(long nowNanos) {
        if (isProbing || nowNanos - sinceNanos < PAUSE_NANOS) {
            return false;
        }
        turn(nowNanos);
        return true;
    }

    void probeReturned(long nowNanos) {
        turn(nowNanos);
    }

    private void turn(long nowNanos) {
        lateShare = lateShareAt(nowNanos);
        sinceNanos = nowNanos;
        isProbing = !isProbing;
    }

    private double lateShareAt(long nowNanos) {
        double kept = Math.exp((sinceNanos - nowNanos) / MEMORY_NANOS);
        return lateShare * kept
                + (isProbing && nowNanos - sinceNanos > HARMLESS_NANOS ? 1 - kept : 0);
    }

    /** Returns whether packets have recently been late for much of the time. */
    boolean isBehind(long nowNanos) {
        return lateShareAt(nowNanos) > LATE_SHARE_MAX;
    }
}
