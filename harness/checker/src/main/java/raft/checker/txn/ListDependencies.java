package raft.checker.txn;

import raft.checker.model.Isolation;

import java.util.Arrays;
import java.util.Set;

/**
 * The dependencies that lists show. Each key has a junction. It leads from the readers of its
 * longest list to the appends that nobody read.
 */
final class ListDependencies implements DataDependencies {
    private final Transactions txns;
    private final Versions versions;
    private final Isolation level;
    private final Set<UnseenAppends.Pair> assumed;
    private final Limits limits;

    /**
     * For each key: the transaction that read the longest list and then appended to it, or NONE.
     */
    private final int[] updaters;

    /**
     * The history must have passed {@link ReadChecks}.
     *
     * @param assumed write-write dependencies that the history does not show
     */
    ListDependencies(
            Transactions txns,
            Versions versions,
            Isolation level,
            Set<UnseenAppends.Pair> assumed,
            Limits limits) {
        this.txns = txns;
        this.versions = versions;
        this.level = level;
        this.assumed = assumed;
        this.limits = limits;
        updaters = new int[txns.lists().keyCount()];
        Arrays.fill(updaters, Transactions.NONE);
        for (int step = 0; step < txns.stepCount(); step++) {
            int read = txns.previous(step);
            int key = txns.key(step);
            if (countsMisses()
                    && txns.isAppend(step)
                    && read != Transactions.NONE
                    && txns.isAnswer(read)
                    && versions.foreignLength(read) == versions.length(key)) {
                updaters[key] = txns.owner(step);
            }
        }
    }

    @Override
    public boolean committed(int txn) {
        return versions.committed(txn);
    }

    @Override
    public int junctionCount() {
        return updaters.length;
    }

    @Override
    public void each(int firstJunction, Edges edges) {
        assumed.forEach(pair -> edges.add(pair.first(), pair.second(), Dependency.WRITE_WRITE));
        for (int step = 0; step < txns.stepCount(); step++) {
            limits.step();
            if (level == Isolation.READ_UNCOMMITTED) {
                ofDirtyAppend(step, edges);
            } else if (txns.isAppend(step) && committed(txns.owner(step))) {
                ofAppend(step, firstJunction, edges);
            } else if (txns.isAnswer(step)) {
                ofRead(step, firstJunction, edges);
            }
        }
    }

    /** A list may have appends that were rolled back, so only acknowledged neighbours count. */
    private void ofDirtyAppend(int step, Edges edges) {
        int position = txns.isAppend(step) ? versions.position(step) : Versions.UNSEEN;
        if (position == Versions.UNSEEN || !txns.isOk(txns.owner(step))) {
            return;
        }
        for (int before = position - 1; before >= 0; before--) {
            int writer = versions.writerAt(txns.key(step), before);
            if (txns.isOk(writer)) {
                edges.add(writer, txns.owner(step), Dependency.WRITE_WRITE);
                return;
            }
        }
    }

    private boolean countsMisses() {
        return level.isAtLeast(Isolation.SNAPSHOT_ISOLATION);
    }

    private void ofAppend(int append, int firstJunction, Edges edges) {
        int txn = txns.owner(append);
        int key = txns.key(append);
        int before = Math.min(versions.position(append), versions.length(key));
        if (before > 0) {
            edges.add(versions.writerAt(key, before - 1), txn, Dependency.WRITE_WRITE);
        }
        if (versions.position(append) == Versions.UNSEEN && countsMisses()) {
            edges.add(firstJunction + key, txn, null);
            // Through the junction, the updater would precede itself.
            if (updaters[key] != Transactions.NONE) {
                edges.add(updaters[key], txn, Dependency.READ_WRITE);
            }
        }
    }

    private void ofRead(int read, int firstJunction, Edges edges) {
        int txn = txns.owner(read);
        int key = txns.key(read);
        int length = versions.foreignLength(read);
        if (length > 0) {
            edges.add(versions.writerAt(key, length - 1), txn, Dependency.WRITE_READ);
        }
        if (!countsMisses()) {
            return;
        }
        if (length < versions.length(key)) {
            edges.add(txn, versions.writerAt(key, length), Dependency.READ_WRITE);
        } else if (updaters[key] != txn) {
            edges.add(txn, firstJunction + key, Dependency.READ_WRITE);
        }
    }
}
