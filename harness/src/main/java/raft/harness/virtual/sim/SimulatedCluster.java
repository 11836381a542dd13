package raft.harness.virtual.sim;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.Transition;
import raft.harness.judge.SelfChecking;
import raft.harness.plan.coverage.Coverage;

/** A cluster in virtual time, with functions that only a simulation can offer. Not thread-safe. */
public interface SimulatedCluster extends Cluster, SelfChecking {
    /** Receives a description of every event. This costs time and memory. */
    @FunctionalInterface
    interface Trace {
        /**
         * @param digest fingerprint of all events up to this one
         */
        void event(long number, long timeNanos, long digest, String what);
    }

    /**
     * Receives the nodes' log lines, state changes and messages. This costs time, so it is off by
     * default.
     *
     * <p>All times are on the run's clock, whatever the node's own clock shows.
     */
    interface NodeLog extends AutoCloseable {
        /** The level in the node's own log. */
        enum Level {
            INFO,
            WARN,
            ERROR
        }

        void line(String node, long timeNanos, Level level, String text);

        void changed(Transition change);

        /**
         * A message was sent. A message that arrives twice is reported twice.
         *
         * @param from a node, or a client such as "c7"
         * @param words the type of the message, then its content in brackets if there is any
         * @param arrivesNanos when it arrives; -1 if it is lost
         */
        void sent(long timeNanos, String from, String to, String words, long arrivesNanos);

        @Override
        void close();
    }

    /** Returns a fingerprint of all events so far. Equal runs have equal digests. */
    long digest();

    /** Returns the number of events so far. */
    long eventCount();

    /** Turns tracing on, or off with null. */
    void trace(@Nullable Trace trace);

    /**
     * Reports everything from now on to {@code log}, beginning with the lines that the nodes logged
     * at startup. Closing the cluster also closes {@code log}. A cluster that runs a user's program
     * ignores this call.
     */
    void nodeLog(NodeLog log);

    /**
     * Returns which cases of the Raft protocol the run has covered so far. This is the cluster's
     * own object, not a copy.
     */
    Coverage coverage();

    /**
     * Checks liveness after the workload.
     *
     * <p>A cluster of our nodes first heals all faults. It must then elect a leader, reach the same
     * state on all nodes, serve clients, and keep its term. Then a random minority is killed, and
     * the remaining nodes must agree and serve clients again. Each failure is added to {@link
     * #brokenRules}.
     */
    @Override
    void demandLiveness() throws InterruptedException;
}
