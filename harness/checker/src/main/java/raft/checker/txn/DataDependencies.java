package raft.checker.txn;

import org.jspecify.annotations.Nullable;

/** The edges of a {@link Graph} that come from what the transactions have read and written. */
interface DataDependencies {
    /** Takes edges. One out of a junction has no dependency. */
    interface Edges {
        void add(int from, int to, @Nullable Dependency dependency);
    }

    /** Returns whether a transaction was acknowledged, or something that it wrote was read. */
    boolean committed(int txn);

    int junctionCount();

    /**
     * Gives the same edges at each call.
     *
     * @param firstJunction the node of junction 0
     */
    void each(int firstJunction, Edges edges);
}
