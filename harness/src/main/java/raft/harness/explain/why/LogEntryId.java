package raft.harness.explain.why;

import java.util.Comparator;

/**
 * Identifies a log entry by its index and term. In a correct Raft, entries with the same index and
 * term are equal.
 */
record LogEntryId(long index, long term) {
    /** Orders the last entries of logs as a voter must (§5.4.1). */
    static final Comparator<LogEntryId> BY_AGE =
            Comparator.comparingLong(LogEntryId::term).thenComparingLong(LogEntryId::index);

    @Override
    public String toString() {
        return "entry " + index + " of term " + term;
    }
}
