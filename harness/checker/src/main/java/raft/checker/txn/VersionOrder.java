package raft.checker.txn;

import raft.checker.collect.IntList;
import raft.checker.collect.LongIntMap;
import raft.checker.model.Isolation.Order;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Which version of a register precedes which. A register does not show that, so only what snapshot
 * isolation and the level's order guarantee is inferred:
 *
 * <ul>
 *   <li>The initial version precedes all others.
 *   <li>A transaction's write follows the version that it has read there.
 *   <li>If one transaction must follow another, so does the version that it writes or reads.
 * </ul>
 */
final class VersionOrder {
    private static final int NONE = Transactions.NONE;

    /**
     * How much is inferred.
     *
     * @param usesLaterReads whether a later transaction's read counts, and not only its write
     */
    record Scope(Order order, boolean usesLaterReads) {}

    private final Transactions txns;
    private final Registers registers;
    private final Scope scope;
    private final Limits limits;
    private final IntList earlier = new IntList();
    private final IntList later = new IntList();

    VersionOrder(Transactions txns, Registers registers, Scope scope, Limits limits) {
        this.txns = txns;
        this.registers = registers;
        this.scope = scope;
        this.limits = limits;
        for (int write = 0; write < txns.stepCount(); write++) {
            limits.step();
            if (registers.installs(write)) {
                add(registers.initial(txns.key(write)), write);
                int read = registers.readBefore(write);
                if (read != NONE && !registers.isInitial(registers.version(read))) {
                    add(registers.version(read), write);
                }
            }
        }
        if (scope.order == Order.SESSION) {
            addSessions();
        } else if (scope.order == Order.REAL_TIME) {
            addRealTime();
        }
    }

    int pairCount() {
        return earlier.length();
    }

    int earlier(int pair) {
        return earlier.at(pair);
    }

    int later(int pair) {
        return later.at(pair);
    }

    private void add(int first, int second) {
        if (first != second) {
            earlier.add(first);
            later.add(second);
        }
    }

    /** Returns whether a step shows that its transaction has met a written version. */
    private boolean meets(int step) {
        return registers.installs(step)
                || (registers.isFirstRead(step) && !registers.isInitial(registers.version(step)));
    }

    /** Returns whether such a step's version is no older than those of earlier transactions. */
    private boolean follows(int step) {
        return scope.usesLaterReads || txns.isAppend(step);
    }

    private void addSessions() {
        var sessions = new LongIntMap();
        var lastVersions = new LongIntMap();
        for (int step = 0; step < txns.stepCount(); step++) {
            limits.step();
            int txn = txns.owner(step);
            if (!meets(step)) {
                continue;
            }
            if (sessions.lookup(txns.process(txn)) == NONE) {
                sessions.put(txns.process(txn), txn);
            }
            long place = Transactions.pair(txns.key(step), sessions.lookup(txns.process(txn)));
            if (lastVersions.lookup(place) != NONE && follows(step)) {
                add(lastVersions.lookup(place), registers.version(step));
            }
            if (txns.isOk(txn)) {
                lastVersions.put(place, registers.version(step));
            }
        }
    }

    /**
     * One version precedes another if a transaction that met it had ended before one began that met
     * the other.
     */
    private void addRealTime() {
        int[] firstEnds = new int[txns.stepCount()];
        int[] lastBegins = new int[txns.stepCount()];
        Arrays.fill(firstEnds, Integer.MAX_VALUE);
        List<IntList> versionsOfKeys = new ArrayList<>();
        while (versionsOfKeys.size() < txns.lists().keyCount()) {
            versionsOfKeys.add(new IntList(0));
        }
        for (int step = 0; step < txns.stepCount(); step++) {
            limits.step();
            int txn = txns.owner(step);
            if (!meets(step)) {
                continue;
            }
            int version = registers.version(step);
            if (follows(step)) {
                lastBegins[version] = Math.max(lastBegins[version], txns.endedBefore(txn));
            }
            if (txns.isOk(txn) && firstEnds[version] == Integer.MAX_VALUE) {
                firstEnds[version] = txn;
                versionsOfKeys.get(txns.key(step)).add(version);
            }
        }
        versionsOfKeys.forEach(versions -> addRealTime(versions, firstEnds, lastBegins));
    }

    /**
     * Leaves out the pairs that follow from others, so each version keeps only a few predecessors.
     *
     * @param byEnd the versions of one key, by their first ends
     */
    private void addRealTime(IntList byEnd, int[] firstEnds, int[] lastBegins) {
        List<Integer> byBegin = new ArrayList<>(Arrays.stream(byEnd.toArray()).boxed().toList());
        byBegin.sort(Comparator.comparingInt(version -> lastBegins[version]));
        int endedCount = 0;
        for (int version : byBegin) {
            while (endedCount < byEnd.length()
                    && firstEnds[byEnd.at(endedCount)] < lastBegins[version]) {
                endedCount++;
            }
            int coveredUntil = 0;
            for (int i = endedCount - 1; i >= 0 && firstEnds[byEnd.at(i)] >= coveredUntil; i--) {
                limits.step();
                int other = byEnd.at(i);
                if (other != version) {
                    add(other, version);
                    coveredUntil = Math.max(coveredUntil, lastBegins[other]);
                }
            }
        }
        limits.holds(txns.sizeBytes() + Graph.sizeBytes(txns) + 3 * earlier.sizeBytes());
    }
}
