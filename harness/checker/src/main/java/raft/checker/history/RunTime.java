package raft.checker.history;

import java.math.BigDecimal;
import java.math.RoundingMode;

/**
 * Writes a moment on a run's clock. It is rounded down, so a search that begins at a printed time
 * finds the event that the time belongs to.
 */
public final class RunTime {
    private static final int NANO_DIGITS = 9;

    private RunTime() {}

    /** Returns a time such as "12.3 s", for the beginning or end of a fault. */
    public static String tenths(long nanos) {
        return seconds(nanos, 1);
    }

    /** Returns a time such as "12.345 s", for an event. */
    public static String millis(long nanos) {
        return seconds(nanos, 3);
    }

    private static String seconds(long nanos, int decimals) {
        return BigDecimal.valueOf(nanos, NANO_DIGITS).setScale(decimals, RoundingMode.FLOOR) + " s";
    }
}
