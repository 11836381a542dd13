package raft.checker.txn;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Where each append is in the order of its key, and so which transactions are known to have
 * committed.
 */
final class Versions {

    /**
     * The position of an append that nobody read. If it took effect, it follows all that were read.
     */
    static final int UNSEEN = Integer.MAX_VALUE;

    private final Transactions txns;
    private final int[] positions;
    private final int[][] appends;
    private final BitSet seen = new BitSet();

    Versions(Transactions txns, Limits limits) {
        this.txns = txns;
        Lists lists = txns.lists();
        positions = new int[txns.stepCount()];
        Arrays.fill(positions, UNSEEN);
        appends = new int[lists.keyCount()][];
        for (int key = 0; key < appends.length; key++) {
            int length = lists.longest(key);
            appends[key] = new int[length];
            for (int position = 0; position < length; position++) {
                limits.step();
                int step = txns.appendOf(key, lists.at(key, length, position));
                appends[key][position] = step;
                if (step != Transactions.NONE && positions[step] == UNSEEN) {
                    positions[step] = position;
                    seen.set(txns.owner(step));
                }
            }
        }
    }

    /** Returns whether a transaction was acknowledged, or one of its appends was read. */
    boolean committed(int txn) {
        return seen.get(txn) || txns.isOk(txn);
    }

    int position(int append) {
        return positions[append];
    }

    /** Returns how many elements of a key were read. */
    int length(int key) {
        return appends[key].length;
    }

    /** Returns the step that appended the element at a position, or NONE. */
    int appendAt(int key, int position) {
        return appends[key][position];
    }

    int writerAt(int key, int position) {
        return txns.owner(appendAt(key, position));
    }

    /**
     * Returns the length of the list that a read returned, without its transaction's own appends at
     * the end.
     */
    int foreignLength(int read) {
        int length = txns.value(read);
        while (length > 0 && writerAt(txns.key(read), length - 1) == txns.owner(read)) {
            length--;
        }
        return length;
    }

    /** Returns the first read that saw this position of a key's order. */
    int firstRead(int key, int position) {
        int step = 0;
        while (txns.key(step) != key || !txns.isAnswer(step) || txns.value(step) <= position) {
            step++;
        }
        return step;
    }
}
