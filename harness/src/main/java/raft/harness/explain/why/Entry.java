package raft.harness.explain.why;

import java.util.Comparator;

/**
 * Identifies a log entry by its index and term. In a correct Raft, entries with the same index and
 * term are equal.
 */
record Entry(long index, long term) {
    /** Orders the last entries of logs as a voter must (§5.4.1). */
    static final Comparator<Entry> BY_AGE =
            Comparator.comparingLong(Entry::term).thenComparingLong(Entry::index);

    @Override
    public String toString() {
        return "entry " + index + " of term " + term;
    }
}
