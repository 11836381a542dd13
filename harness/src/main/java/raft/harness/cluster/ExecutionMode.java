package raft.harness.cluster;

/** What decides when a node runs, and what its clock shows. */
public enum ExecutionMode {
    /** The lab steps its own node, or a program of {@code --bin}, in virtual time. */
    SIMULATED,

    /** The scheduler runs unchanged programs in virtual time. */
    SCHEDULED,

    /** The kernel runs the nodes in real time. */
    REAL;

    /** Returns whether time is virtual, so that the same seed and program give the same run. */
    public boolean repeatsExactly() {
        return this != REAL;
    }

    /** Returns whether a scenario can run in one thread of the lab, without a folder. */
    public boolean runsInMemory() {
        return this == SIMULATED;
    }

    /** Returns whether the lab traces the nodes' system calls, so that computing takes no time. */
    public boolean usesScheduler() {
        return this == SCHEDULED;
    }
}
