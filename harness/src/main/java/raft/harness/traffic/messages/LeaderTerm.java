package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * One leader in one term, and what its AppendEntries requests show of its log. A leader's log only
 * grows.
 */
final class LeaderTerm {
    /** The lowest and the highest index that is known to have a certain term. */
    private static final class Run {
        long low;
        long high;

        Run(long index) {
            low = index;
            high = index;
        }
    }

    final ObservedNode leader;
    final long term;
    final Rpc first;

    /** The highest index that each follower may have acknowledged. */
    final Map<ObservedNode, Long> acknowledged = new HashMap<>();

    /** The highest index of the appends that have reached each follower. */
    final Map<ObservedNode, Long> delivered = new HashMap<>();

    /** The append with the highest commit index. */
    @Nullable Rpc committing;

    /** The highest index that the leader has sent or named. */
    long highest = Rpc.NONE;

    private final TreeMap<Long, Run> runs = new TreeMap<>();

    LeaderTerm(Rpc first) {
        this.leader = first.from;
        this.term = first.term;
        this.first = first;
    }

    /** Learns from an append. Returns false if it contradicts an earlier one. */
    boolean learn(Rpc append) {
        if (append.prevIndex == Rpc.NONE) {
            return true;
        }
        highest = Math.max(highest, append.end());
        boolean fits = learn(append.prevIndex, append.prevTerm);
        for (int i = 0; fits && i < append.entryTerms.length; i++) {
            fits = learn(append.prevIndex + 1 + i, append.entryTerms[i]);
        }
        return fits;
    }

    /** Programs write the term 0 for "no entry", and for an entry inside a snapshot. */
    private boolean learn(long index, long entryTerm) {
        if (entryTerm <= 0) {
            return true;
        }
        var before = runs.lowerEntry(entryTerm);
        var after = runs.higherEntry(entryTerm);
        if (entryTerm > term
                || (before != null && before.getValue().high >= index)
                || (after != null && after.getValue().low <= index)) {
            return false;
        }
        Run run = runs.computeIfAbsent(entryTerm, _ -> new Run(index));
        run.low = Math.min(run.low, index);
        run.high = Math.max(run.high, index);
        return true;
    }

    /** Returns the term of an entry, or 0 if it is unknown. */
    long termAt(long index) {
        long least = leastTermAt(index);
        Run run = runs.get(least);
        return run != null && index <= run.high ? least : 0;
    }

    /** Returns the lowest term that an entry can have. */
    long leastTermAt(long index) {
        for (var run : runs.descendingMap().entrySet()) {
            if (run.getValue().low <= index) {
                return run.getKey();
            }
        }
        return 0;
    }

    /** Returns whether an entry is known to be of an earlier term. */
    boolean isInherited(long index) {
        var earlier = runs.lowerEntry(term);
        return earlier != null && index <= earlier.getValue().high;
    }

    /** Returns the index at which the log ended before this term, or {@link Rpc#NONE}. */
    long inheritedEnd() {
        Run own = runs.get(term);
        return own != null && isInherited(own.low - 1) ? own.low - 1 : Rpc.NONE;
    }

    /**
     * Returns an index up to which two logs are surely equal, or {@link Rpc#NONE}. Logs that share
     * an entry share all before it (§5.3).
     */
    long sharedWith(LeaderTerm other) {
        for (var run : runs.descendingMap().entrySet()) {
            Run same = other.runs.get(run.getKey());
            if (same != null) {
                return Math.min(run.getValue().high, same.high);
            }
        }
        return Rpc.NONE;
    }
}
