package raft.harness.sim.program;

import raft.harness.judge.RaftRules;

/**
 * One node of a cluster that runs the user's program. This object stays the same when the node's
 * process restarts.
 */
final class ProgramNode {
    final String name;
    final int number;
    final NodeState state;

    /**
     * Number of faults that keep the node down; {@link #pauseCount} counts those that freeze it.
     */
    int killCount;

    int pauseCount;

    /** Number of faults that make its syncs fail. */
    int failingCount;

    /** Whether the current process is right if it ends, because a sync may have failed. */
    boolean mayEnd;

    final NodeClock clock = new NodeClock();

    /** Number of processes that the node has had. */
    int life;

    /** Whether the current process has answered the message "init". */
    boolean ready;

    ProgramNode(String name, int number, RaftRules rules) {
        this.name = name;
        this.number = number;
        this.state = new NodeState(name, rules);
    }

    @Override
    public String toString() {
        return name;
    }
}
