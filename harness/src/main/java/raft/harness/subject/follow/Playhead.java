package raft.harness.subject.follow;

/** The moment of a recorded run that is shown. It moves with real time. Thread-safe. */
public final class Playhead {
    private final long endNanos;
    private long atNanos;
    private long sinceNanos = System.nanoTime();
    private double speed = 1;

    public Playhead(long endNanos) {
        this.endNanos = endNanos;
    }

    public long endNanos() {
        return endNanos;
    }

    /** Returns the time since the run began. */
    public synchronized long nanos() {
        return Math.min(endNanos, atNanos + (long) ((System.nanoTime() - sinceNanos) * speed));
    }

    /** Returns recorded seconds per real second; 0 at the end. */
    public synchronized double speed() {
        return nanos() == endNanos ? 0 : speed;
    }

    public synchronized void setSpeed(double factor) {
        goTo(nanos());
        speed = factor;
    }

    public synchronized void goTo(long nanos) {
        atNanos = Math.clamp(nanos, 0, endNanos);
        sinceNanos = System.nanoTime();
    }
}
