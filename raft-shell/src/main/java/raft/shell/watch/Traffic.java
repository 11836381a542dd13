package raft.shell.watch;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Request rates and latency of the last five seconds.
 *
 * @param ok answered requests per second, including a cas that found another value
 * @param failed requests per second that certainly had no effect
 * @param unknown requests per second that may have had an effect
 * @param p99Nanos 99th percentile of the time to an answer; 0 without an answer
 */
record Traffic(double ok, double failed, double unknown, long p99Nanos) {
    static final long WINDOW_NANOS = 5_000_000_000L;

    /** How far back to look for the invocation of a request. */
    static final long LONGEST_NANOS = 30_000_000_000L;

    /**
     * @param events the latest events of a history; they must go back at least {@link
     *     #LONGEST_NANOS}
     * @return null if no request ended in the last five seconds
     */
    static @Nullable Traffic of(List<HistoryEvent> events, long nowNanos) {
        long from = nowNanos - WINDOW_NANOS;
        Map<Long, HistoryEvent> ends = new HashMap<>();
        List<Long> times = new ArrayList<>();
        long ok = 0;
        long failed = 0;
        long unknown = 0;
        for (HistoryEvent event : events.reversed()) {
            boolean recent = event.timeNanos() >= from;
            if (event.timeNanos() < nowNanos - LONGEST_NANOS || (!recent && ends.isEmpty())) {
                break;
            }
            if (event.process() == HistoryEvent.NEMESIS) {
                continue;
            }
            if (event.type() == Type.INVOKE) {
                HistoryEvent end = ends.remove(event.process());
                if (end != null && isAnswer(end)) {
                    times.add(end.timeNanos() - event.timeNanos());
                }
            } else if (recent) {
                ends.put(event.process(), event);
                if (isAnswer(event)) {
                    ok++;
                } else if (event.type() == Type.FAIL) {
                    failed++;
                } else {
                    unknown++;
                }
            }
        }
        if (ok + failed + unknown == 0) {
            return null;
        }
        // At the start of a run, less than the whole window has passed.
        double seconds = Math.clamp(nowNanos, 1_000_000_000L, WINDOW_NANOS) / 1e9;
        Collections.sort(times);
        long p99 = times.isEmpty() ? 0 : times.get((int) Math.ceil(times.size() * 0.99) - 1);
        return new Traffic(ok / seconds, failed / seconds, unknown / seconds, p99);
    }

    private static boolean isAnswer(HistoryEvent end) {
        return end.type() == Type.OK || end.refusedCas();
    }
}
