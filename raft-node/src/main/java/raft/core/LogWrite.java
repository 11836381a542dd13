package raft.core;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * One record in the write-ahead log. Records are written in the order given, to one append-only
 * stream.
 */
public sealed interface LogWrite {
    /** currentTerm and votedFor (Figure 2, persistent state). */
    record HardState(long term, @Nullable NodeId votedFor) implements LogWrite {
        public static final HardState INITIAL = new HardState(0, null);
    }

    /** Adds entries with consecutive indexes after the last entry of the log. */
    record Append(List<Entry> entries) implements LogWrite {
        public Append {
            entries = List.copyOf(entries);
        }
    }

    /**
     * Removes all entries from {@code fromIndex} on. This needs a record because the stream is
     * append-only.
     */
    record Truncate(long fromIndex) implements LogWrite {}

    /**
     * Removes the entries up to {@code index}, which a snapshot on the disk covers (§7).
     *
     * @param term term of the entry at {@code index}
     * @param keepsSuffix whether the entries after {@code index} stay. False if the log has no
     *     entry with this index and term; then the whole log is removed
     */
    record StartAfter(long index, long term, boolean keepsSuffix) implements LogWrite {}
}
