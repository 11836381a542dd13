package raft.harness.virtual.scheduled;

import com.google.common.math.LongMath;

import raft.harness.cluster.Timeline;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Future;

/**
 * The timeouts of requests. Each alarm of the timeline stops the scheduler, and most requests end
 * in time. So only the earliest open request has an alarm.
 */
final class Deadlines {
    private record Deadline(long dueNanos, long number, Future<?> request, Runnable expire) {}

    private final Timeline timeline;
    private final Timeline.Timer timer;
    private final Queue<Deadline> deadlines =
            new PriorityQueue<>(
                    Comparator.comparingLong(Deadline::dueNanos)
                            .thenComparingLong(Deadline::number));
    private long count;
    private long alarmNanos = Timeline.FOREVER;

    Deadlines(Timeline timeline) {
        this.timeline = timeline;
        this.timer = timeline.newTimer("deadlines");
    }

    /** Runs {@code expire} unless the request is done in time. It must not wait. */
    void add(Future<?> request, long nanos, Runnable expire) {
        long dueNanos = LongMath.saturatedAdd(timeline.nanoTime(), nanos);
        deadlines.add(new Deadline(dueNanos, count++, request, expire));
        setAlarm();
    }

    private void setAlarm() {
        while (!deadlines.isEmpty() && deadlines.element().request.isDone()) {
            deadlines.remove();
        }
        if (!deadlines.isEmpty() && deadlines.element().dueNanos < alarmNanos) {
            alarmNanos = deadlines.element().dueNanos;
            timer.after(alarmNanos - timeline.nanoTime(), this::ring);
        }
    }

    private void ring() {
        long now = timeline.nanoTime();
        while (!deadlines.isEmpty() && deadlines.element().dueNanos <= now) {
            Deadline due = deadlines.remove();
            if (!due.request.isDone()) {
                due.expire.run();
            }
        }
        if (alarmNanos <= now) {
            alarmNanos = Timeline.FOREVER;
        }
        setAlarm();
    }
}
