package raft.harness.cluster;

import java.util.ArrayList;
import java.util.List;

/**
 * The history of a node's wall clock, which translates the node's time stamps to the run's
 * timeline. All times are milliseconds since 1970. Thread-safe.
 *
 * <p>After a jump back, the clock shows the same time twice. So the caller must also say between
 * which times the event can have happened.
 */
public final class SkewedClock {
    /** A node may report an event this much later than it has stamped it. */
    private static final long SLACK_MILLIS = 30;

    /**
     * @param driftMillis the part of the offset at its beginning that a drift has built up
     */
    private record Segment(long sinceMillis, long jumpMillis, int ratePercent, long driftMillis) {
        long trueMillis(long shownMillis) {
            return sinceMillis
                    + (shownMillis - jumpMillis - driftMillis - sinceMillis) * 100 / ratePercent;
        }

        long driftAt(long millis) {
            return driftMillis + (millis - sinceMillis) * (ratePercent - 100) / 100;
        }
    }

    private final List<Segment> segments = new ArrayList<>(List.of(new Segment(0, 0, 100, 0)));

    /** Takes the settings from this time on. At the end of a drift, only the jump stays. */
    public synchronized void set(long atMillis, long jumpMillis, int ratePercent) {
        Segment last = segments.getLast();
        if (last.jumpMillis != jumpMillis || last.ratePercent != ratePercent) {
            segments.add(
                    new Segment(
                            atMillis,
                            jumpMillis,
                            ratePercent,
                            ratePercent == 100 ? 0 : last.driftAt(atMillis)));
        }
    }

    public synchronized boolean wasEverWrong() {
        return segments.size() > 1;
    }

    /**
     * Returns when the clock has shown a time. If it was ever wrong, the result is within the
     * bounds.
     */
    public synchronized long trueMillis(long shownMillis, long earliestMillis, long latestMillis) {
        if (!wasEverWrong()) {
            return shownMillis;
        }
        long best = shownMillis;
        long leastError = Long.MAX_VALUE;
        for (int i = 0; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            long endMillis =
                    i + 1 < segments.size() ? segments.get(i + 1).sinceMillis : Long.MAX_VALUE;
            long millis = segment.trueMillis(shownMillis);
            // The bounds weigh more, because a node gets new settings a little late.
            long error =
                    10 * distance(millis, earliestMillis - SLACK_MILLIS, latestMillis)
                            + distance(millis, segment.sinceMillis, endMillis);
            if (error < leastError) {
                leastError = error;
                best = millis;
            }
        }
        return Math.max(earliestMillis, Math.min(best, latestMillis));
    }

    private static long distance(long millis, long from, long to) {
        return millis < from ? from - millis : millis > to ? millis - to : 0;
    }
}
