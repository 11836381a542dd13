package raft.checker.invariant;

import raft.checker.history.Value;

import java.util.List;

/** What the checks of counters share: the numbers of their operations, and which adds to show. */
final class CounterCalls {
    private static final int SHOWN_MAX = 6;

    private CounterCalls() {}

    /** As in the model counter, nil adds 1. */
    static long amount(Call add) {
        return add.argument() instanceof Value.Nil ? 1 : add.number(add.argument());
    }

    /** A store may answer nil before the first add. */
    static long total(Call read) {
        return read.result() instanceof Value.Nil ? 0 : read.number(read.result());
    }

    /** Returns the last few of the adds behind a sum. If there are more, a detail says so. */
    static List<Call> shown(List<Call> adds, List<String> details) {
        if (adds.size() <= SHOWN_MAX) {
            return adds;
        }
        details.add("Only the last " + SHOWN_MAX + " of " + adds.size() + " adds are shown.");
        return adds.subList(adds.size() - SHOWN_MAX, adds.size());
    }
}
