package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.core.Effect;
import raft.core.Message;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Transition;
import raft.harness.virtual.sim.SimulatedCluster.NodeLog;
import raft.harness.virtual.sim.SimulatedCluster.Trace;

/**
 * Passes a run's events to its {@link Trace}, and the nodes' output, changes and messages to its
 * {@link NodeLog}. Both are off by default, because the texts cost time.
 */
final class SimRecorder {
    private final SimCluster world;
    private @Nullable Trace trace;
    private @Nullable NodeLog nodeLog;

    SimRecorder(SimCluster world) {
        this.world = world;
    }

    /** Turns tracing on, or off with null. */
    void traceTo(@Nullable Trace newTrace) {
        trace = newTrace;
    }

    void logTo(NodeLog log) {
        nodeLog = log;
    }

    void close() {
        trace = null;
        if (nodeLog != null) {
            nodeLog.close();
            nodeLog = null;
        }
    }

    // ---- The trace ----

    void event(Happening happening) {
        if (trace != null) {
            trace.event(
                    world.eventCount(),
                    world.nowNanos(),
                    world.digest(),
                    Words.of(world, happening));
        }
    }

    /** Adds a change of a node's role, term or leader to the trace. */
    void note(SimNode node, Effect.Transition transition) {
        if (trace != null) {
            trace.event(
                    world.eventCount(),
                    world.nowNanos(),
                    world.digest(),
                    "  "
                            + node.id
                            + " "
                            + transition.from()
                            + " -> "
                            + transition.to()
                            + ", term "
                            + transition.term()
                            + ": "
                            + transition.reason());
        }
    }

    // ---- The nodes' log ----

    /** Returns whether the nodes' log output is recorded. */
    boolean isLogged() {
        return nodeLog != null;
    }

    void changed(Transition change) {
        if (nodeLog != null) {
            nodeLog.changed(change);
        }
    }

    /** Adds a line to a node's log output. */
    void log(SimNode node, NodeLog.Level level, String text) {
        if (nodeLog != null) {
            nodeLog.line(node.id.name(), world.nowNanos(), level, text);
        }
    }

    void invoked(Invocation invocation) {
        if (nodeLog != null) {
            long nowNanos = world.nowNanos();
            String client = "c" + invocation.process();
            nodeLog.sent(nowNanos, client, invocation.node(), invocation.f(), nowNanos);
        }
    }

    /**
     * @param arrivesNanos -1 if the message is lost
     */
    void sent(SimNode from, SimNode receiver, Message message, long arrivesNanos) {
        if (nodeLog != null) {
            nodeLog.sent(
                    world.nowNanos(),
                    from.id.name(),
                    receiver.id.name(),
                    Words.message(message),
                    arrivesNanos);
        }
    }
}
