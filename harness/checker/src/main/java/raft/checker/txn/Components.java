package raft.checker.txn;

import org.jspecify.annotations.Nullable;

import raft.checker.collect.IntList;

import java.util.BitSet;

/**
 * The strongly connected components of the paths that a {@link CycleKind} allows. This is Pearce's
 * form of Tarjan's algorithm, without recursion. A <em>vertex</em> is a node of the graph in one of
 * the kind's states.
 */
final class Components {

    private final Graph graph;
    private final CycleKind kind;
    private final @Nullable Components within;
    private final Limits limits;
    private final int states;

    /**
     * For each vertex: 0 at first, then its lowest known depth, at last the number of its
     * component. Components are numbered from the top down, so no edge leads to a lower number.
     */
    private final int[] numbers;

    private final BitSet onCycle = new BitSet();
    private final IntList path = new IntList();
    private final IntList nextEdges = new IntList();
    private final IntList depths = new IntList();
    private final IntList waiting = new IntList();
    private int depth;
    private int nextComponent = Integer.MAX_VALUE;

    /**
     * @param within the components of all cycles, to search only inside them; null to search the
     *     whole graph
     */
    Components(Graph graph, CycleKind kind, @Nullable Components within, Limits limits) {
        this.graph = graph;
        this.kind = kind;
        this.within = within;
        this.limits = limits;
        states = kind.stateCount();
        numbers = new int[graph.nodeCount() * states];
        // Most edges lead to later transactions. Starting with those keeps the path short.
        for (int txn = graph.transactionCount() - 1; txn >= 0; txn--) {
            if (numbers[txn * states] == 0 && (within == null || within.isOnCycle(txn))) {
                visit(txn * states);
            }
        }
    }

    private void visit(int start) {
        enter(start);
        while (path.length() > 0) {
            limits.step();
            int top = path.length() - 1;
            int vertex = path.at(top);
            int edge = nextEdges.at(top);
            if (edge == graph.firstEdge(vertex / states + 1)) {
                leave(top);
                continue;
            }
            int node = graph.target(edge);
            int state = kind.next(vertex % states, graph.dependency(edge));
            if (state != CycleKind.FORBIDDEN
                    && (within == null || within.together(vertex / states, node))) {
                int target = node * states + state;
                if (numbers[target] == 0) {
                    enter(target);
                    continue;
                }
                numbers[vertex] = Math.min(numbers[vertex], numbers[target]);
            }
            nextEdges.set(top, edge + 1);
        }
    }

    private void enter(int vertex) {
        numbers[vertex] = ++depth;
        path.add(vertex);
        depths.add(depth);
        nextEdges.add(graph.firstEdge(vertex / states));
    }

    private void leave(int top) {
        int vertex = path.at(top);
        if (numbers[vertex] < depths.at(top)) {
            waiting.add(vertex);
        } else {
            while (waiting.length() > 0
                    && numbers[waiting.at(waiting.length() - 1)] >= numbers[vertex]) {
                int member = waiting.at(waiting.length() - 1);
                waiting.truncate(waiting.length() - 1);
                numbers[member] = nextComponent;
                onCycle.set(member / states);
                onCycle.set(vertex / states);
            }
            numbers[vertex] = nextComponent--;
        }
        path.truncate(top);
        depths.truncate(top);
        nextEdges.truncate(top);
    }

    boolean haveCycle() {
        return !onCycle.isEmpty();
    }

    boolean isOnCycle(int node) {
        return onCycle.get(node);
    }

    /** For a kind with one state: returns whether two nodes are in the same component. */
    boolean together(int one, int other) {
        return numbers[one] == numbers[other];
    }

    /**
     * For a kind with one state: returns a number that grows along every edge between components.
     */
    int rank(int node) {
        return numbers[node];
    }
}
