package raft.shell.live;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.Inspection;
import raft.harness.cluster.NodeStatus;
import raft.harness.virtual.sim.travel.Travel;

import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps the last known status of the nodes. Any thread may call {@link #latest} and {@link
 * #seenNanos}; the rest is for the {@link OwnerThread}.
 */
final class Lookout {
    /** Timeout of the periodic status requests. */
    static final long STATUS_MILLIS = 150;

    private static final long LOOK_EVERY_NANOS = 250_000_000;

    private final Cluster cluster;
    private final Consumer<List<NodeStatus>> sampled;
    private volatile List<NodeStatus> latest;
    private volatile long seenNanos;
    private long nextLookNanos;
    private boolean looking;

    /**
     * @param sampled gets each sample of a cluster in real time; a simulation reports every change
     *     by itself
     */
    Lookout(Cluster cluster, Consumer<List<NodeStatus>> sampled) {
        this.cluster = cluster;
        this.sampled = sampled;
        this.latest = cluster.nodes().stream().map(NodeStatus::unreachable).toList();
    }

    List<NodeStatus> latest() {
        return latest;
    }

    long seenNanos() {
        return seenNanos;
    }

    /** Asks the nodes if that is due. Real nodes answer later, through the owner thread. */
    void look(OwnerThread owner) {
        seenNanos = cluster.nowNanos();
        if (cluster instanceof Travel travel) {
            read(travel);
        } else if (!looking
                && System.nanoTime() - nextLookNanos >= 0
                && cluster instanceof Inspection inspected) {
            looking = true;
            nextLookNanos = System.nanoTime() + LOOK_EVERY_NANOS;
            var _ =
                    inspected
                            .statuses(STATUS_MILLIS)
                            .thenAccept(seen -> owner.post(() -> answered(seen)));
        }
    }

    /** Reads the status of simulated or recorded nodes, which takes no time. */
    void read(Inspection nodes) {
        latest = nodes.statuses(STATUS_MILLIS).join();
    }

    private void answered(List<NodeStatus> seen) {
        looking = false;
        latest = seen;
        sampled.accept(seen);
    }
}
