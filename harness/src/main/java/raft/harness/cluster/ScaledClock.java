package raft.harness.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The time of a real cluster's nodes, which may pass faster than the true time. A run measures and
 * shows only this time. It never jumps, also when its speed changes. Thread-safe.
 */
public final class ScaledClock {
    public static final ScaledClock TRUE = of(Timeline.real());

    /**
     * A span with one speed.
     *
     * @param sinceNanos its beginning, by {@link System#nanoTime}
     * @param leadNanos how far the clock was ahead of the true time then
     */
    public record Segment(int speed, long sinceNanos, long leadNanos) {
        private long leadAt(long trueNanos) {
            return leadNanos + Math.max(0, trueNanos - sinceNanos) * (speed - 1);
        }
    }

    private final boolean isAdjustable;
    private final Timeline timeline;
    private final List<Segment> segments = new ArrayList<>();
    private final List<Consumer<Segment>> followers = new CopyOnWriteArrayList<>();

    /** Keeps the news for the followers in order, without blocking those who read the time. */
    private final Object changing = new Object();

    private int topSpeed;

    private ScaledClock(Timeline timeline, int speed, boolean isAdjustable) {
        this.isAdjustable = isAdjustable;
        this.timeline = timeline;
        this.topSpeed = speed;
        segments.add(new Segment(speed, timeline.nanoTime(), 0));
    }

    /** Returns a clock whose speed can change. Its nodes need the launcher. */
    public static ScaledClock adjustable(int speed) {
        return new ScaledClock(Timeline.real(), speed, true);
    }

    /** Returns a clock that keeps the speed of a timeline. */
    public static ScaledClock of(Timeline timeline) {
        return new ScaledClock(timeline, 1, false);
    }

    /** Returns the source of its true time. */
    public Timeline timeline() {
        return timeline;
    }

    public boolean isAdjustable() {
        return isAdjustable;
    }

    /** Returns how many times faster than the true time it runs now. */
    public int speed() {
        return current().speed;
    }

    /** Returns the highest speed that it has had. */
    public synchronized int topSpeed() {
        return topSpeed;
    }

    /** Does nothing unless the clock is adjustable. */
    public void setSpeed(int speed) {
        synchronized (changing) {
            if (isAdjustable && speed != speed()) {
                Segment next = begin(speed);
                followers.forEach(follower -> follower.accept(next));
            }
        }
    }

    private synchronized Segment begin(int speed) {
        long now = timeline.nanoTime();
        segments.add(new Segment(speed, now, current().leadAt(now)));
        topSpeed = Math.max(topSpeed, speed);
        return current();
    }

    private synchronized Segment current() {
        return segments.getLast();
    }

    /** Reports the present segment of an adjustable clock, and each later one. */
    public void follow(Consumer<Segment> follower) {
        synchronized (changing) {
            if (isAdjustable) {
                followers.add(follower);
                follower.accept(current());
            }
        }
    }

    /** Like {@link System#nanoTime}, for the nodes. */
    public synchronized long nanoTime() {
        long now = timeline.nanoTime();
        return now + current().leadAt(now);
    }

    /** Returns the nodes' wall clock, in nanoseconds since 1970. */
    public long utcNanos() {
        return timeline.utcNanos() + leadBefore(0);
    }

    public long utcMillis() {
        return utcNanos() / 1_000_000;
    }

    /** Returns what the nodes' wall clock showed at a true time since 1970. */
    public long utcMillisAt(long trueMillis) {
        long ageMillis = timeline.utcNanos() / 1_000_000 - trueMillis;
        return trueMillis + leadBefore(ageMillis * 1_000_000) / 1_000_000;
    }

    /** Returns how much of the nodes' time has passed in a true span that ends now. */
    public long nanosInLast(long trueNanos) {
        return trueNanos + leadBefore(0) - leadBefore(trueNanos);
    }

    private synchronized long leadBefore(long trueNanos) {
        long then = timeline.nanoTime() - trueNanos;
        for (Segment segment : segments.reversed()) {
            if (then - segment.sinceNanos >= 0) {
                return segment.leadAt(then);
            }
        }
        return 0;
    }

    /** Returns how long a span of the nodes' time truly takes at the present speed. */
    public long trueNanos(long nanos) {
        return Math.ceilDiv(nanos, speed());
    }
}
