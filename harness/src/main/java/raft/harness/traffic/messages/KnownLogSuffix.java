package raft.harness.traffic.messages;

import raft.harness.cluster.LogLine;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The suffix of a node's log that the lab knows, without gaps. The node has the earlier entries
 * too, usually in a snapshot.
 */
final class KnownLogSuffix {
    private final List<LogLine> lines = new ArrayList<>();

    /** The index before the first known entry. */
    private long before;

    /** The term at {@link #before}, or -1 if it is unknown. */
    private long beforeTerm = -1;

    List<LogLine> lines() {
        return Collections.unmodifiableList(lines);
    }

    /** Returns the index of the first known entry, or of the next entry if none is known. */
    long firstIndex() {
        return before + 1;
    }

    long lastIndex() {
        return before + lines.size();
    }

    /** Returns the term of the last entry; 0 if the log is empty or the term is unknown. */
    long lastTerm() {
        return Math.max(0, termAt(lastIndex()));
    }

    /** Returns the term of an entry, or -1 if it is unknown or the log does not have it. */
    long termAt(long index) {
        if (index <= before || index > lastIndex()) {
            return index == before ? beforeTerm : -1;
        }
        return lines.get((int) (index - firstIndex())).term();
    }

    /**
     * Forgets all entries, and lets the log end at this index.
     *
     * @param term the term at that index, or -1
     */
    void restartAfter(long index, long term) {
        lines.clear();
        before = index;
        beforeTerm = term;
    }

    /** Lets the log end just before this index, even if it is shorter now. */
    void endBefore(long index) {
        if (index < firstIndex() || index > lastIndex() + 1) {
            restartAfter(index - 1, -1);
        } else {
            lines.subList((int) (index - firstIndex()), lines.size()).clear();
        }
    }

    /** Forgets old entries, but keeps at least this many. */
    void keepNewest(int count) {
        if (lines.size() > 2 * count) {
            List<LogLine> old = lines.subList(0, lines.size() - count);
            before += old.size();
            beforeTerm = old.getLast().term();
            old.clear();
        }
    }

    void add(LogLine line) {
        lines.add(line);
    }
}
