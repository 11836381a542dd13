package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Cluster;
import raft.harness.judge.RunRecord;
import raft.harness.plan.Load;
import raft.harness.plan.Scenario;

/**
 * Lets a search steer a run: it appends episodes to the plan, and sets the speed of the clocks. All
 * episodes share one history and one folder, so they are judged and explained like any other run.
 * Only the run's thread calls these methods.
 */
public interface Steering {
    /**
     * The cluster has started, and its client has passed the self-test.
     *
     * @param load what the run has found to fit the nodes
     */
    void begin(Cluster cluster, Load load);

    /**
     * The plan is played out, and the cluster takes writes. Returns the next episode, or null to
     * end the run. Its plan, rate, timeout and time limit count. One without faults lasts for that
     * time.
     */
    @Nullable Scenario next(RunRecord record);

    /**
     * The run calls this in each turn of its loop.
     *
     * @param isNetworkSlow whether a fault delays or loses some packets, or adds a burst of writes
     * @param outageNanos how long the cluster has taken no write although no fault prevents that
     */
    void look(boolean isRestarting, boolean isNetworkSlow, long outageNanos);

    /** The live check has found that the history is wrong. */
    void sawWrongAnswer();

    /** Returns whether the run should heal all faults now, and do its final reads. */
    boolean isOver();

    /** Returns how much of the nodes' time an outage must last at least to be a stall. */
    long stallNanosMin();

    boolean hadFastClocks();

    /** Returns whether the leader need be known only within a part of an election. */
    default boolean allowsRareSamples() {
        return false;
    }

    /**
     * Returns how long the nodes have flooded the network without a write, if the run should end
     * for that as stalled; otherwise 0.
     */
    default long loopNanos() {
        return 0;
    }

    /**
     * Returns how long an election takes, if the last episode had to guess that to measure it;
     * otherwise 0.
     */
    default long measuredElectionMillis() {
        return 0;
    }
}
