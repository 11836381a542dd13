package raft.checker.txn;

import org.jspecify.annotations.Nullable;

import raft.checker.collect.LongIntMap;
import raft.checker.model.Isolation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;

/** Finds the anomalies that the lists show without a search for cycles. */
final class ReadChecks {

    private static final int NONE = Transactions.NONE;

    private final Transactions txns;
    private final Lists lists;
    private final Versions versions;
    private final Isolation level;
    private final Limits limits;
    private final Sentences say;

    /** For each key: how much of its order {@link #wrongElement} has checked. */
    private final int[] checked;

    /** The appends that another append of the same transaction to the same key follows. */
    private final BitSet intermediate = new BitSet();

    /** For a key and a version: the read of a transaction that then appended to the key. */
    private final LongIntMap updates = new LongIntMap();

    /** For each key: among the appends that were read, the one whose transaction began last. */
    private final int[] youngest;

    ReadChecks(Transactions txns, Versions versions, Isolation level, Limits limits) {
        this.txns = txns;
        this.versions = versions;
        this.level = level;
        this.limits = limits;
        lists = txns.lists();
        say = new Sentences(txns, versions);
        checked = new int[lists.keyCount()];
        youngest = new int[lists.keyCount()];
        Arrays.fill(youngest, NONE);
        for (int step = 0; step < txns.stepCount(); step++) {
            limits.step();
            if (txns.isAppend(step)) {
                note(step);
            }
        }
    }

    private void note(int append) {
        int before = txns.previousAppend(append);
        if (before != NONE) {
            intermediate.set(before);
        }
        int key = txns.key(append);
        if (versions.position(append) != Versions.UNSEEN
                && (youngest[key] == NONE || began(append) > began(youngest[key]))) {
            youngest[key] = append;
        }
    }

    private int began(int step) {
        return txns.endedBefore(txns.owner(step));
    }

    /**
     * Returns the first anomaly, or null. Each check may assume that those before it found nothing.
     */
    @Nullable Anomaly first() {
        List<IntFunction<@Nullable Anomaly>> checks = new ArrayList<>();
        checks.add(reads(this::wrongElement));
        if (Anomaly.Kind.INTERNAL.breaks(level)) {
            checks.add(reads(this::internal));
        }
        if (Anomaly.Kind.INCOMPATIBLE_ORDER.breaks(level)) {
            checks.add(reads(this::incompatibleOrder));
            checks.add(appends(this::ownOrder));
        }
        checks.add(appends(this::futureRead));
        if (Anomaly.Kind.G1B.breaks(level)) {
            checks.add(reads(this::intermediateRead));
        }
        if (Anomaly.Kind.LOST_UPDATE.breaks(level)) {
            checks.add(appends(this::lostUpdate));
        }
        if (level.order() == Isolation.Order.REAL_TIME) {
            checks.add(appends(this::lostAppend));
        }
        for (IntFunction<@Nullable Anomaly> check : checks) {
            for (int step = 0; step < txns.stepCount(); step++) {
                limits.step();
                Anomaly found = check.apply(step);
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    private IntFunction<@Nullable Anomaly> reads(IntFunction<@Nullable Anomaly> check) {
        return step -> txns.isAnswer(step) ? check.apply(step) : null;
    }

    private IntFunction<@Nullable Anomaly> appends(IntFunction<@Nullable Anomaly> check) {
        return step -> txns.isAppend(step) ? check.apply(step) : null;
    }

    /** Each element must be in the list once, and come from a transaction that did not fail. */
    private @Nullable Anomaly wrongElement(int read) {
        int key = txns.key(read);
        int version = txns.value(read);
        Set<Integer> met = version < 0 ? new HashSet<>() : null;
        for (int position = met == null ? checked[key] : 0;
                position < lists.length(version);
                position++) {
            int append =
                    met == null
                            ? versions.appendAt(key, position)
                            : txns.appendOf(key, lists.at(key, version, position));
            if (append == NONE) {
                return say.unknownElement(read, position);
            }
            if (txns.failed(txns.owner(append)) && Anomaly.Kind.G1A.breaks(level)) {
                return say.abortedRead(read, position, append);
            }
            if (met == null ? versions.position(append) != position : !met.add(append)) {
                return say.duplicate(read, position, append);
            }
        }
        checked[key] = Math.max(checked[key], version);
        return null;
    }

    /**
     * A read must return the transaction's previous read of the key, followed by its appends since
     * then.
     */
    private @Nullable Anomaly internal(int read) {
        int length = txns.value(read);
        if (length < 0) {
            return null;
        }
        int before = txns.previous(read);
        for (; before != NONE && txns.isAppend(before); before = txns.previous(before)) {
            if (versions.position(before) != --length) {
                return say.internal(read, before);
            }
        }
        return before == NONE || txns.value(before) < 0 || txns.value(before) == length
                ? null
                : say.internal(read, before);
    }

    private @Nullable Anomaly incompatibleOrder(int read) {
        int key = txns.key(read);
        int version = txns.value(read);
        if (version >= 0) {
            return null;
        }
        int position = 0;
        while (lists.at(key, version, position) == lists.at(key, lists.longest(key), position)) {
            position++;
        }
        return say.incompatible(versions.firstRead(key, position), read, position);
    }

    /** The appends of one transaction to a key must all be there, in their order. */
    private @Nullable Anomaly ownOrder(int append) {
        int before = txns.previousAppend(append);
        int position = versions.position(append);
        if (before == NONE || versions.position(before) <= position) {
            return null;
        }
        return versions.position(before) == Versions.UNSEEN
                ? say.partlyLost(before, append)
                : say.swapped(before, append);
    }

    private @Nullable Anomaly futureRead(int append) {
        for (int read = txns.previous(append);
                read != NONE && !txns.isAppend(read);
                read = txns.previous(read)) {
            if (txns.value(read) > versions.position(append)) {
                return say.futureRead(read, append);
            }
        }
        return null;
    }

    private @Nullable Anomaly intermediateRead(int read) {
        int length = versions.foreignLength(read);
        int last = length == 0 ? NONE : versions.appendAt(txns.key(read), length - 1);
        return last != NONE && intermediate.get(last) ? say.intermediateRead(read, last) : null;
    }

    /** Two transactions must not both read the same list and then append to it. */
    private @Nullable Anomaly lostUpdate(int append) {
        int read = txns.previous(append);
        if (read == NONE || !txns.isAnswer(read) || txns.previousAppend(append) != NONE) {
            return null;
        }
        long version = Transactions.pair(txns.key(read), txns.value(read));
        int other = updates.lookup(version);
        updates.put(version, read);
        return other == NONE ? null : say.lostUpdate(other, read);
    }

    /** An acknowledged append must be in a list that has an append which began later. */
    private @Nullable Anomaly lostAppend(int append) {
        int later = youngest[txns.key(append)];
        return later != NONE
                        && versions.position(append) == Versions.UNSEEN
                        && txns.precedes(txns.owner(append), txns.owner(later))
                ? say.lost(append, later)
                : null;
    }
}
