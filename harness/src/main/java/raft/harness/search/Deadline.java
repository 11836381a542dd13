package raft.harness.search;

import java.time.Duration;

/** A moment in true time. */
public record Deadline(long nanos) {
    public static final Deadline NEVER = after(Duration.ofDays(3_650));

    public static Deadline after(Duration time) {
        return new Deadline(System.nanoTime()).plus(time);
    }

    public Deadline plus(Duration time) {
        return new Deadline(nanos + time.toNanos());
    }

    public Deadline minus(Duration time) {
        return plus(time.negated());
    }

    /** Returns the earlier of the two. */
    public Deadline atMost(Deadline other) {
        return nanos - other.nanos <= 0 ? this : other;
    }

    /** Is negative after the deadline. */
    public double secondsLeft() {
        return (nanos - System.nanoTime()) / 1e9;
    }

    public boolean hasPassed() {
        return secondsLeft() <= 0;
    }
}
