package raft.checker.txn;

import org.jspecify.annotations.Nullable;

import raft.checker.model.Isolation;

import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * Which transaction must precede which. The first nodes are the transactions. The others are
 * <em>junctions</em>: one junction replaces the edges from many transactions to many others, so the
 * graph stays as small as the history. An edge into a junction has a {@link Dependency}, and an
 * edge out of it has none.
 *
 * <ul>
 *   <li>Each key has a junction. It leads from the readers of its longest list to the appends that
 *       nobody read.
 *   <li>For real time, each end of a transaction has a junction. It leads to the next end, and to
 *       the transactions that begin before that.
 * </ul>
 */
final class Graph {

    private static final List<Dependency> DEPENDENCIES = List.of(Dependency.values());

    private interface Edges {
        void add(int from, int to, @Nullable Dependency dependency);
    }

    private final Transactions txns;
    private final Versions versions;
    private final Isolation level;
    private final Set<UnseenAppends.Pair> assumed;
    private final Limits limits;
    private final int firstOfKeys;
    private final int nodeCount;

    /**
     * For each key: the transaction that read the longest list and then appended to it, or NONE.
     */
    private final int[] updaters;

    private final int[] firstEdges;
    private final int[] targets;
    private final byte[] dependencies;

    /**
     * The history must have passed {@link ReadChecks}.
     *
     * @param assumed write-write dependencies that the history does not show
     */
    Graph(
            Transactions txns,
            Versions versions,
            Isolation level,
            Set<UnseenAppends.Pair> assumed,
            Limits limits) {
        this.assumed = assumed;
        this.txns = txns;
        this.versions = versions;
        this.level = level;
        this.limits = limits;
        firstOfKeys = txns.count() * (level.order() == Isolation.Order.REAL_TIME ? 2 : 1);
        nodeCount = firstOfKeys + txns.lists().keyCount();
        updaters = updaters();
        firstEdges = new int[nodeCount + 1];
        each((from, to, dependency) -> firstEdges[from]++);
        for (int node = 1; node <= nodeCount; node++) {
            firstEdges[node] += firstEdges[node - 1];
        }
        targets = new int[firstEdges[nodeCount]];
        dependencies = new byte[targets.length];
        each(
                (from, to, dependency) -> {
                    int edge = --firstEdges[from];
                    targets[edge] = to;
                    dependencies[edge] = (byte) DEPENDENCIES.size();
                    if (dependency != null) {
                        dependencies[edge] = (byte) DEPENDENCIES.indexOf(dependency);
                    }
                });
    }

    /** Returns an upper limit for the memory of a graph, and of the searches in it. */
    static long sizeBytes(Transactions txns) {
        long nodes = 2L * txns.count() + txns.lists().keyCount();
        long edges = 3L * txns.count() + 3L * txns.stepCount();
        return 5 * edges + 48 * nodes;
    }

    private int[] updaters() {
        int[] found = new int[txns.lists().keyCount()];
        Arrays.fill(found, Transactions.NONE);
        for (int step = 0; step < txns.stepCount(); step++) {
            int read = txns.previous(step);
            int key = txns.key(step);
            if (txns.isAppend(step)
                    && read != Transactions.NONE
                    && txns.isAnswer(read)
                    && versions.foreignLength(read) == versions.length(key)) {
                found[key] = txns.owner(step);
            }
        }
        return found;
    }

    private void each(Edges all) {
        Edges edges =
                (from, to, dependency) -> {
                    if (from != to) {
                        all.add(from, to, dependency);
                    }
                };
        assumed.forEach(pair -> edges.add(pair.first(), pair.second(), Dependency.WRITE_WRITE));
        for (int txn = 0; txn < txns.count(); txn++) {
            switch (level.order()) {
                case ANY -> {}
                case SESSION -> ofSession(txn, edges);
                case REAL_TIME -> ofTime(txn, edges);
            }
            int end = versions.committed(txn) ? txns.firstStep(txn + 1) : 0;
            for (int step = txns.firstStep(txn); step < end; step++) {
                limits.step();
                if (txns.isAppend(step)) {
                    ofAppend(step, edges);
                } else if (txns.isAnswer(step)) {
                    ofRead(step, edges);
                }
            }
        }
    }

    private void ofSession(int txn, Edges edges) {
        int before = txns.previousOfProcess(txn);
        if (before != Transactions.NONE && versions.committed(txn)) {
            edges.add(before, txn, Dependency.PROCESS);
        }
    }

    private void ofTime(int txn, Edges edges) {
        int firstEnd = txns.count();
        if (txns.isOk(txn)) {
            edges.add(txn, firstEnd + txn, Dependency.REAL_TIME);
        }
        if (txn > 0) {
            edges.add(firstEnd + txn - 1, firstEnd + txn, null);
        }
        if (txns.endedBefore(txn) > 0 && versions.committed(txn)) {
            edges.add(firstEnd + txns.endedBefore(txn) - 1, txn, null);
        }
    }

    private void ofAppend(int append, Edges edges) {
        int txn = txns.owner(append);
        int key = txns.key(append);
        int before = Math.min(versions.position(append), versions.length(key));
        if (before > 0) {
            edges.add(versions.writerAt(key, before - 1), txn, Dependency.WRITE_WRITE);
        }
        if (versions.position(append) == Versions.UNSEEN
                && level.base() != Isolation.READ_COMMITTED) {
            edges.add(firstOfKeys + key, txn, null);
            // Through the junction, the updater would precede itself.
            if (updaters[key] != Transactions.NONE) {
                edges.add(updaters[key], txn, Dependency.READ_WRITE);
            }
        }
    }

    private void ofRead(int read, Edges edges) {
        int txn = txns.owner(read);
        int key = txns.key(read);
        int length = versions.foreignLength(read);
        if (length > 0) {
            edges.add(versions.writerAt(key, length - 1), txn, Dependency.WRITE_READ);
        }
        if (level.base() == Isolation.READ_COMMITTED) {
            return;
        }
        if (length < versions.length(key)) {
            edges.add(txn, versions.writerAt(key, length), Dependency.READ_WRITE);
        } else if (updaters[key] != txn) {
            edges.add(txn, firstOfKeys + key, Dependency.READ_WRITE);
        }
    }

    int nodeCount() {
        return nodeCount;
    }

    int transactionCount() {
        return txns.count();
    }

    /**
     * Returns whether a node is a transaction, or the end of one, that is later than the end of
     * {@code txn}.
     */
    boolean endsAfter(int node, int txn) {
        return node < firstOfKeys && (node < txns.count() ? node : node - txns.count()) > txn;
    }

    /** The edges of a node go up to the first edge of the next node. */
    int firstEdge(int node) {
        return firstEdges[node];
    }

    int target(int edge) {
        return targets[edge];
    }

    /** Returns null for an edge out of a junction. */
    @Nullable Dependency dependency(int edge) {
        return dependencies[edge] == DEPENDENCIES.size()
                ? null
                : DEPENDENCIES.get(dependencies[edge]);
    }
}
