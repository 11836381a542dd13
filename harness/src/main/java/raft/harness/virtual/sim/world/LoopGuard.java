package raft.harness.virtual.sim.world;

/**
 * Ends infinite loops in nodes with a planted bug.
 *
 * <p>{@link raft.harness.virtual.sim.NodeCode} inserts a call of {@link #tick} at every backward
 * jump in the code of such a node. The counter is not synchronized, because each class loader for
 * the node's code has its own counter, and normally only one thread uses it.
 */
public final class LoopGuard {
    /**
     * Maximum number of jumps in one step, such as starting up or handling a batch of inputs. A
     * correct node needs a few thousand.
     */
    private static final int TICKS_MAX = 4_000_000;

    private static int tickCount;

    private LoopGuard() {}

    /** Resets the counter when the node begins a new step. */
    static void reset() {
        tickCount = 0;
    }

    /**
     * Counts one backward jump.
     *
     * @throws IllegalStateException if there were too many in this step
     */
    public static void tick() {
        if (++tickCount > TICKS_MAX) {
            tickCount = 0;
            throw new IllegalStateException("a loop in the node does not end");
        }
    }
}
