package raft.checker.txn;

import raft.checker.collect.IntList;
import raft.checker.model.Isolation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Finds a shortest cycle of one kind, with a breadth-first search from each transaction that is on
 * such a cycle. A search only visits transactions that ended before its start. Every cycle is still
 * found, from its last transaction, and a search stays in a small part of a long history.
 */
final class CycleSearch {

    /** After this many edges, the shortest cycle so far is good enough. */
    private static final long EDGES_MOST = 20_000_000;

    /** A step of a cycle: {@code from} must precede the transaction of the next step. */
    record Hop(int from, Dependency dependency) {}

    private final Graph graph;
    private final CycleKind kind;
    private final Components all;
    private final Components suspects;
    private final Limits limits;

    /** For each vertex (see {@link Components}): the last search that reached it. */
    private final int[] reachedIn;

    /**
     * The vertices of transactions that this search has reached. For each: its predecessor in this
     * list, and the edge out of that.
     */
    private final IntList queue = new IntList();

    private final IntList parents = new IntList();
    private final IntList edges = new IntList();
    private final IntList junctions = new IntList();
    private int search;
    private long edgeCount;
    private int start;
    private int latest;
    private int closingState;

    private CycleSearch(
            Graph graph, CycleKind kind, Components all, Components suspects, Limits limits) {
        this.graph = graph;
        this.kind = kind;
        this.all = all;
        this.suspects = suspects;
        this.limits = limits;
        reachedIn = new int[2 * graph.nodeCount()];
    }

    /**
     * Returns a shortest cycle of the most serious kind, or an empty list if the level forbids none
     * of the graph's cycles.
     *
     * @param all the components of {@link CycleKind#ANY}
     */
    static List<Hop> worst(Graph graph, Components all, Isolation level, Limits limits) {
        if (!all.haveCycle()) {
            return List.of();
        }
        for (CycleKind kind : CycleKind.forbiddenBy(level)) {
            var suspects = new Components(graph, kind.withComponents(), all, limits);
            List<Hop> cycle =
                    suspects.haveCycle()
                            ? new CycleSearch(graph, kind, all, suspects, limits).shortest()
                            : List.of();
            if (!cycle.isEmpty()) {
                return cycle;
            }
        }
        return List.of();
    }

    private List<Hop> shortest() {
        List<Hop> best = List.of();
        for (int txn = 0; txn < graph.transactionCount() && best.size() != 2; txn++) {
            if (!suspects.isOnCycle(txn)) {
                continue;
            }
            if (edgeCount > EDGES_MOST) {
                return best.isEmpty() && kind.hasComponents()
                        ? through(txn, Integer.MAX_VALUE, best)
                        : best;
            }
            best = through(txn, txn, best);
        }
        return best;
    }

    /**
     * Returns a cycle through {@code txn} among the transactions up to {@code last} if it is better
     * than {@code best}.
     */
    private List<Hop> through(int txn, int last, List<Hop> best) {
        start = txn;
        latest = last;
        List<Hop> shortest = best;
        for (int state = 0; state < (kind.hasComponents() ? kind.stateCount() : 1); state++) {
            closingState = kind.hasComponents() ? state : 1;
            if (search(state, shortest.isEmpty() ? Integer.MAX_VALUE : shortest.size() - 1)) {
                shortest = path();
            }
        }
        return shortest;
    }

    private boolean search(int state, int mostHops) {
        search++;
        queue.clear();
        parents.clear();
        edges.clear();
        enqueue(2 * start + state, 0, 0);
        int at = 0;
        for (int hops = 1; hops <= mostHops && at < queue.length(); hops++) {
            for (int end = queue.length(); at < end; at++) {
                int vertex = queue.at(at);
                for (int edge = graph.firstEdge(vertex / 2);
                        edge < graph.firstEdge(vertex / 2 + 1);
                        edge++) {
                    if (follow(at, edge)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /** Follows an edge, and goes on through junctions. Returns whether that closes the cycle. */
    private boolean follow(int parent, int first) {
        int state = kind.next(queue.at(parent) % 2, graph.dependency(first));
        if (state == CycleKind.FORBIDDEN) {
            return false;
        }
        junctions.clear();
        boolean closed = reach(graph.target(first), state, parent, first);
        for (int i = 0; !closed && i < junctions.length(); i++) {
            int junction = junctions.at(i);
            for (int edge = graph.firstEdge(junction);
                    !closed && edge < graph.firstEdge(junction + 1);
                    edge++) {
                closed = reach(graph.target(edge), state, parent, first);
            }
        }
        return closed;
    }

    private boolean reach(int node, int state, int parent, int edge) {
        limits.step();
        edgeCount++;
        int vertex = 2 * node + state;
        if (node == start) {
            if (state <= closingState) {
                enqueue(vertex, parent, edge);
            }
            return state <= closingState;
        }
        if (reachedIn[vertex] != search
                && suspects.isOnCycle(node)
                && all.together(start, node)
                && !graph.endsAfter(node, latest)) {
            reachedIn[vertex] = search;
            if (node < graph.transactionCount()) {
                enqueue(vertex, parent, edge);
            } else {
                junctions.add(node);
            }
        }
        return false;
    }

    private void enqueue(int vertex, int parent, int edge) {
        queue.add(vertex);
        parents.add(parent);
        edges.add(edge);
    }

    /**
     * Returns the cycle that the last entry of the queue closes. If that visits a transaction in
     * both states, the part between them is a cycle too.
     */
    private List<Hop> path() {
        List<Hop> backwards = new ArrayList<>();
        Map<Integer, Integer> visits = new HashMap<>();
        for (int at = queue.length() - 1; at > 0; at = parents.at(at)) {
            int from = queue.at(parents.at(at)) / 2;
            backwards.add(new Hop(from, Objects.requireNonNull(graph.dependency(edges.at(at)))));
            Integer again = visits.put(from, backwards.size());
            if (again != null) {
                return backwards.subList(again, backwards.size()).reversed();
            }
        }
        return backwards.reversed();
    }
}
