package raft.harness.judge;

import java.util.List;

/** A cluster that can see the state of its nodes and checks rules across them after every step. */
public interface SelfChecking {
    /**
     * Returns the broken rules, oldest first. If the list is not empty, the run ends early, because
     * later results would mean nothing.
     */
    List<Judgment> brokenRules();

    /** Decides the findings that have waited for more evidence. Call it when the run is over. */
    default void conclude() {}

    /** Lets the cluster run on after the workload, to check that it recovers. */
    default void demandLiveness() throws InterruptedException {}
}
