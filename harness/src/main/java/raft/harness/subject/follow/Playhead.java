package raft.harness.subject.follow;

import raft.checker.history.HistoryIndex;

import java.io.IOException;
import java.nio.file.Path;

/** The moment of a recorded run that is shown. It moves with real time. Thread-safe. */
public final class Playhead {
    private final long endNanos;
    private long atNanos;
    private long sinceNanos = System.nanoTime();
    private double speed = 1;

    public Playhead(long endNanos) {
        this.endNanos = endNanos;
    }

    /** Returns a playhead that ends a second after this history. */
    public static Playhead of(Path historyFile) throws IOException {
        try (HistoryIndex history = HistoryIndex.open(historyFile)) {
            return new Playhead(
                    history.size() == 0
                            ? 0
                            : history.timeNanos(history.size() - 1) + 1_000_000_000);
        }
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
