package raft.core;

import java.util.Comparator;

/**
 * Where a log ends: term and index of its last entry, both 0 for an empty log. A greater {@code
 * LogEnd} means a more up-to-date log (§5.4.1). Terms are compared first, then indexes.
 *
 * <p>A follower's {@code LogEnd} can decrease, because a leader may replace the follower's entries
 * with entries of an earlier term (Figure 8).
 */
public record LogEnd(long term, long index) implements Comparable<LogEnd> {
    public static final LogEnd EMPTY = new LogEnd(0, 0);

    private static final Comparator<LogEnd> BY_TERM_THEN_INDEX =
            Comparator.comparingLong(LogEnd::term).thenComparingLong(LogEnd::index);

    @Override
    public int compareTo(LogEnd other) {
        return BY_TERM_THEN_INDEX.compare(this, other);
    }

    public LogEnd max(LogEnd other) {
        return compareTo(other) >= 0 ? this : other;
    }

    LogEnd min(LogEnd other) {
        return compareTo(other) <= 0 ? this : other;
    }

    @Override
    public String toString() {
        return "index " + index + ", term " + term;
    }
}
