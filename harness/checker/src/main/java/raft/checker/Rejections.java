package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.Outcome.Impossible;

import java.util.Arrays;

/**
 * Finds simple contradictions in a register's history, without a search: a read or cas saw a value
 * that was never written, was written only later, or had been overwritten for good. Each of these
 * proves that the history is not linearizable, even if values are written more than once.
 */
final class Rejections {
    private Rejections() {}

    /** Returns the earliest such contradiction, or null. */
    static @Nullable Outcome of(RegisterPart part) {
        int[] events = part.part().events();
        int valueCount = part.valueCount();
        // For each value: its producer (write or cas) that ends last, among those invoked so far.
        int[] lastEnding = new int[valueCount];
        Arrays.fill(lastEnding, NONE);
        // 'latest' is the completed producer that was invoked last. 'latestOther' is the last one
        // that produced a different value.
        int latest = NONE;
        int latestOther = NONE;
        // For each operation: the last-invoked producer that ended before the operation began.
        // Producers of the value that the operation saw are ignored.
        int[] latestAtCall = new int[part.operationCount()];
        for (int event : events) {
            int operation = event >> 1;
            int produced = part.produced(operation);
            if ((event & 1) == 0) {
                if (produced >= 0
                        && (lastEnding[produced] == NONE
                                || part.returns()[operation]
                                        > part.returns()[lastEnding[produced]])) {
                    lastEnding[produced] = operation;
                }
                int needed = part.needed(operation);
                latestAtCall[operation] =
                        latest != NONE && part.produced(latest) == needed ? latestOther : latest;
            } else {
                int needed = part.needed(operation);
                if (needed >= 0) {
                    Outcome outcome =
                            rejected(part, operation, lastEnding[needed], latestAtCall[operation]);
                    if (outcome != null) {
                        return outcome;
                    }
                }
                if (produced >= 0 && later(part, operation, latest)) {
                    if (latest != NONE && part.produced(latest) != produced) {
                        latestOther = latest;
                    }
                    latest = operation;
                } else if (produced >= 0
                        && part.produced(latest) != produced
                        && later(part, operation, latestOther)) {
                    latestOther = operation;
                }
            }
        }
        return null;
    }

    private static final int NONE = -1;

    private static boolean later(RegisterPart part, int operation, int than) {
        return than == NONE || part.calls()[operation] > part.calls()[than];
    }

    private static @Nullable Outcome rejected(
            RegisterPart part, int operation, int producer, int overwriter) {
        boolean initial = part.first()[operation] == 0;
        int at = part.returns()[operation];
        if (producer == NONE && !initial) {
            boolean ever = false;
            for (int i = 0; i < part.operationCount(); i++) {
                ever |= part.produced(i) == part.first()[operation];
            }
            return new Impossible(
                    at,
                    ever ? Contradiction.WAS_WRITTEN_ONLY_LATER : Contradiction.WAS_NEVER_WRITTEN,
                    new int[] {operation});
        }
        boolean crashedOrOpen = producer != NONE && part.crashed(producer);
        if (overwriter == NONE || crashedOrOpen) {
            return null;
        }
        if (producer == operation) {
            return null;
        }
        if (producer == NONE || part.returns()[producer] < part.calls()[overwriter]) {
            return new Impossible(
                    at,
                    Contradiction.HAD_BEEN_OVERWRITTEN,
                    new int[] {operation, producer, overwriter});
        }
        return null;
    }
}
