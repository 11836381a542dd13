package raft.core;

import java.util.ArrayList;
import java.util.List;

/**
 * The log in memory (§5.3). Indexes are contiguous and terms never decrease. The log begins after
 * its base, which is the last compacted entry (§7). Only the index and term of the base are kept.
 *
 * <p>This class does not know what is durable or committed. Callers of {@link #truncate} pass the
 * commit index, so that no committed entry is removed.
 */
final class RaftLog {
    private final ArrayList<Entry> entries = new ArrayList<>();
    private long baseIndex;
    private long baseTerm;
    private long sizeBytes;

    RaftLog(long baseIndex, long baseTerm, List<Entry> recovered) {
        this.baseIndex = baseIndex;
        this.baseTerm = baseTerm;
        recovered.forEach(this::append);
    }

    void append(Entry entry) {
        if (entry.index() != lastIndex() + 1 || entry.term() < lastTerm()) {
            throw new IllegalStateException(
                    "log indexes must be consecutive and terms must not decrease: the last entry"
                            + " has index "
                            + lastIndex()
                            + ", term "
                            + lastTerm()
                            + "; the new entry has index "
                            + entry.index()
                            + ", term "
                            + entry.term());
        }
        entries.add(entry);
        sizeBytes += entry.sizeBytes();
    }

    /**
     * Removes all entries from {@code fromIndex} on.
     *
     * @param commitIndex entries up to this index must stay
     */
    void truncate(long fromIndex, long commitIndex) {
        if (fromIndex <= commitIndex) {
            throw new IllegalStateException(
                    "committed entries must stay (§5.3): asked to truncate from index "
                            + fromIndex
                            + ", but index "
                            + commitIndex
                            + " is committed");
        }
        clear(entries.subList(position(fromIndex), entries.size()));
    }

    /** Removes all entries up to {@code index}, which a snapshot covers (§7). */
    void compact(long index) {
        if (index <= baseIndex) {
            return;
        }
        long term = termAt(index);
        clear(entries.subList(0, position(index) + 1));
        baseIndex = index;
        baseTerm = term;
    }

    /**
     * Removes all entries and sets a new base. Used for a snapshot whose last entry is not in this
     * log.
     */
    void restart(long index, long term) {
        clear(entries);
        baseIndex = index;
        baseTerm = term;
    }

    private void clear(List<Entry> gone) {
        for (Entry entry : gone) {
            sizeBytes -= entry.sizeBytes();
        }
        gone.clear();
    }

    /** Returns the index of the last compacted entry; 0 if there is none. */
    long baseIndex() {
        return baseIndex;
    }

    long lastIndex() {
        return baseIndex + entries.size();
    }

    long lastTerm() {
        return termAt(lastIndex());
    }

    /** Returns the size of the entries after {@code index}. */
    long bytesBehind(long index) {
        int from = Math.clamp(index - baseIndex, 0, entries.size());
        boolean most = from < entries.size() / 2;
        long bytes = 0;
        // Add up the entries before or after the index, whichever are fewer. For a follower that is
        // far behind, almost the whole log comes after the index.
        for (Entry entry :
                most ? entries.subList(0, from) : entries.subList(from, entries.size())) {
            bytes += entry.sizeBytes();
        }
        return most ? sizeBytes - bytes : bytes;
    }

    /** Returns the size of all entries in memory. */
    long sizeBytes() {
        return sizeBytes;
    }

    /**
     * Returns the term of an entry or of the base; 0 for index 0. {@code index} must not be below
     * the base.
     */
    long termAt(long index) {
        return index == baseIndex ? baseTerm : entry(index).term();
    }

    Entry entry(long index) {
        return entries.get(position(index));
    }

    private int position(long index) {
        return Math.toIntExact(index - 1 - baseIndex);
    }

    /**
     * Returns whether this log holds an entry with this index and term, or has it as its base. By
     * log matching (§5.3) it is then the same entry.
     */
    boolean matches(long index, long term) {
        return index >= baseIndex && index <= lastIndex() && termAt(index) == term;
    }

    /**
     * Returns whether a log that ends with this index and term is at least as up-to-date as this
     * one (§5.4.1).
     */
    boolean isUpToDate(long otherLastIndex, long otherLastTerm) {
        return otherLastTerm > lastTerm()
                || (otherLastTerm == lastTerm() && otherLastIndex >= lastIndex());
    }

    /**
     * Returns the greatest index ≤ {@code index} whose term is ≤ {@code term}. Leader and follower
     * use this to skip whole terms when they look for their last matching entry (§5.3).
     *
     * <p>This method stops at the base, because everything up to there is committed and therefore
     * equal in all logs.
     */
    long lastIndexWithTermAtMost(long index, long term) {
        long candidate = Math.min(index, lastIndex());
        while (candidate > baseIndex && termAt(candidate) > term) {
            candidate--;
        }
        return candidate;
    }

    /**
     * Returns entries from {@code fromIndex} on, as many as fit into {@code bytesMax}. The first
     * entry is returned even if it does not fit.
     */
    List<Entry> slice(long fromIndex, int bytesMax) {
        int from = position(fromIndex);
        int end = from;
        long sliceBytes = 0;
        while (end < entries.size()) {
            sliceBytes += entries.get(end).sizeBytes();
            if (end > from && sliceBytes > bytesMax) {
                break;
            }
            end++;
        }
        return List.copyOf(entries.subList(from, end));
    }

    /**
     * Goes back from {@code index} over as many entries as fit into {@code keptBytes}. Returns the
     * index just before those entries, so compacting to that index keeps them.
     */
    long indexBehind(long index, long keptBytes) {
        long at = index;
        long bytes = 0;
        while (at > baseIndex && (bytes += entry(at).sizeBytes()) <= keptBytes) {
            at--;
        }
        return at;
    }
}
