package raft.harness.search;

import java.time.Duration;

/** A moment in true time. */
record Deadline(long nanos) {
    static final Deadline NEVER = after(Duration.ofDays(3_650));

    static Deadline after(Duration time) {
        return new Deadline(System.nanoTime()).plus(time);
    }

    Deadline plus(Duration time) {
        return new Deadline(nanos + time.toNanos());
    }

    /** Is negative after the deadline. */
    double secondsLeft() {
        return (nanos - System.nanoTime()) / 1e9;
    }

    boolean hasPassed() {
        return secondsLeft() <= 0;
    }
}
