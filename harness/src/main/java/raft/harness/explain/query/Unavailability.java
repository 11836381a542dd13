package raft.harness.explain.query;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryIndex;

import java.util.ArrayList;
import java.util.List;

/**
 * A time in which clients sent or awaited requests, but none succeeded. Time without a request is
 * no outage.
 */
public record Unavailability(long fromNanos, long toNanos) {
    /** A client that is refused at once pauses before it tries again. That ends no outage. */
    private static final long RETRY_PAUSE_NANOS = 1_000_000_000;

    private static final long NONE = -1;

    public long nanos() {
        return toNanos - fromNanos;
    }

    /** Returns the outages of a history that last at least this long, in order. */
    public static List<Unavailability> of(HistoryIndex history, long shortestNanos) {
        List<Unavailability> all = new ArrayList<>();
        long begun = NONE;
        long idleSince = 0;
        int openCount = 0;
        for (int i = 0; i < history.size(); i++) {
            long now = history.timeNanos(i);
            if (history.isOperation(i)) {
                if (openCount == 0 && now - idleSince > RETRY_PAUSE_NANOS) {
                    add(all, begun, idleSince, shortestNanos);
                    begun = NONE;
                }
                begun = begun == NONE ? now : begun;
                openCount++;
            } else if (history.partner(i) >= 0) {
                openCount--;
                idleSince = now;
                if (history.type(i) == Type.OK) {
                    add(all, begun, now, shortestNanos);
                    begun = openCount > 0 ? now : NONE;
                }
            }
        }
        add(all, begun, openCount > 0 ? history.endNanos() : idleSince, shortestNanos);
        return all;
    }

    private static void add(List<Unavailability> all, long from, long to, long shortestNanos) {
        if (from != NONE && to - from >= shortestNanos) {
            all.add(new Unavailability(from, to));
        }
    }
}
