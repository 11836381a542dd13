package raft.checker.txn;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Which version of a register each step has read or written. The number of a version is that of the
 * step which wrote it. The keys' initial versions follow after all steps.
 *
 * <p>A value that nobody wrote is taken for the initial one. If a key has several, that is an
 * anomaly, which {@link RegisterChecks} finds.
 */
final class Registers {
    private static final int NONE = Transactions.NONE;

    private final Transactions txns;

    /** For each read with an answer: its version. */
    private final int[] sources;

    /** For each key: a read of its initial value, or NONE. One of nil is preferred. */
    private final int[] initialReads;

    /** The writes that another write of the same transaction to the same key follows. */
    private final BitSet intermediate = new BitSet();

    private final BitSet seen = new BitSet();

    Registers(Transactions txns, Limits limits) {
        this.txns = txns;
        sources = new int[txns.stepCount()];
        initialReads = new int[txns.lists().keyCount()];
        Arrays.fill(initialReads, NONE);
        for (int step = 0; step < txns.stepCount(); step++) {
            limits.step();
            if (txns.isAnswer(step)) {
                noteRead(step);
            } else if (txns.isAppend(step) && txns.previousAppend(step) != NONE) {
                intermediate.set(txns.previousAppend(step));
            }
        }
    }

    private void noteRead(int read) {
        int key = txns.key(read);
        boolean isNil = txns.value(read) == Transactions.NIL;
        int write = isNil ? NONE : txns.appendOf(key, txns.value(read));
        sources[read] = write == NONE ? initial(key) : write;
        if (write != NONE) {
            seen.set(txns.owner(write));
        } else if (initialReads[key] == NONE
                || (isNil && txns.value(initialReads[key]) != Transactions.NIL)) {
            initialReads[key] = read;
        }
    }

    int versionCount() {
        return txns.stepCount() + initialReads.length;
    }

    int initial(int key) {
        return txns.stepCount() + key;
    }

    boolean isInitial(int version) {
        return version >= txns.stepCount();
    }

    int initialRead(int key) {
        return initialReads[key];
    }

    /** Returns the version that a step has read or written. */
    int version(int step) {
        return txns.isAppend(step) ? step : sources[step];
    }

    boolean committed(int txn) {
        return seen.get(txn) || txns.isOk(txn);
    }

    boolean isIntermediate(int write) {
        return intermediate.get(write);
    }

    /** Returns whether a step is the last write of a committed transaction to its key. */
    boolean installs(int step) {
        return txns.isAppend(step) && !intermediate.get(step) && committed(txns.owner(step));
    }

    /** Returns whether a step shows what its transaction has found in its key. */
    boolean isFirstRead(int step) {
        return txns.isAnswer(step) && txns.previous(step) == NONE;
    }

    /** Returns the first read of a write's key by its own transaction, or NONE. */
    int readBefore(int write) {
        int first = write;
        while (txns.previous(first) != NONE) {
            first = txns.previous(first);
        }
        return txns.isAnswer(first) ? first : NONE;
    }
}
