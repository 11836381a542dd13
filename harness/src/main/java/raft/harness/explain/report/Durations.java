package raft.harness.explain.report;

import java.util.Locale;

/** Writes long times for people. */
public final class Durations {
    private Durations() {}

    /** Returns a time such as "40 s", "12 min" or "1.5 h". */
    public static String rounded(double seconds) {
        if (seconds > 0 && seconds < 1) {
            return String.format(Locale.ROOT, "%.1f s", seconds);
        }
        if (seconds < 90) {
            return String.format(Locale.ROOT, "%.0f s", seconds);
        }
        return seconds < 90 * 60
                ? String.format(Locale.ROOT, "%.0f min", seconds / 60)
                : String.format(Locale.ROOT, "%.1f h", seconds / 3600);
    }
}
