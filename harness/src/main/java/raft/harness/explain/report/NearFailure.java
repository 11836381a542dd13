package raft.harness.explain.report;

import java.util.ArrayDeque;
import java.util.Collection;

/**
 * Keeps only the items (such as messages) near a run's failure, or near its end if it did not fail.
 * A report with all items of a long run would be slow to open. Items must arrive in the order of
 * their times.
 */
final class NearFailure<T> {
    private final ArrayDeque<T> kept = new ArrayDeque<>();
    private final long failureMicros;
    private final int countMax;
    private int afterCount;
    private boolean startsLate;
    private boolean endsEarly;

    /**
     * @param failureMicros Long.MAX_VALUE if the run did not fail
     */
    NearFailure(long failureMicros, int countMax) {
        this.failureMicros = failureMicros;
        this.countMax = countMax;
    }

    void add(T item, long micros) {
        if (micros > failureMicros) {
            // Once full, drop the oldest items until a quarter of the kept items are from after the
            // failure.
            if (kept.size() >= countMax && afterCount >= countMax / 4) {
                endsEarly = true;
                return;
            }
            afterCount++;
        }
        kept.addLast(item);
        if (kept.size() > countMax) {
            kept.removeFirst();
            startsLate = true;
        }
    }

    Collection<T> items() {
        return kept;
    }

    /** Returns whether items from the start of the run are missing. */
    boolean startsLate() {
        return startsLate;
    }

    /** Returns whether items from the end of the run are missing. */
    boolean endsEarly() {
        return endsEarly;
    }
}
