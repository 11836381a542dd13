package raft.shell.live;

/**
 * Ties the time of a simulated cluster to real time. Any thread may call {@link #speed}; the rest
 * is for the {@link OwnerThread}.
 */
final class Pacer {
    /** At speed 1, one turn simulates at most this long, so that requests do not wait. */
    private static final long STEP_NANOS = 20_000_000;

    /** At speed 1, a simulation that falls further behind does not catch up. */
    private static final long LAG_NANOS = 1_000_000_000;

    private volatile double speed;
    private long realBaseNanos;
    private long virtualBaseNanos;

    Pacer(double speed, long nowNanos) {
        setSpeed(speed, nowNanos);
    }

    /** Returns the simulated seconds per real second. */
    double speed() {
        return speed;
    }

    void setSpeed(double factor, long nowNanos) {
        speed = factor;
        rebase(nowNanos);
    }

    /** Lets simulated time continue from here, for example after a jump. */
    void rebase(long nowNanos) {
        realBaseNanos = System.nanoTime();
        virtualBaseNanos = nowNanos;
    }

    /** Returns the simulated time that the next turn should reach. */
    long target(long nowNanos) {
        long due = virtualBaseNanos + (long) ((System.nanoTime() - realBaseNanos) * speed);
        if (due - nowNanos > LAG_NANOS * Math.max(1, speed)) {
            rebase(nowNanos);
        }
        return Math.min(due, nowNanos + (long) (STEP_NANOS * Math.max(1, speed)));
    }
}
