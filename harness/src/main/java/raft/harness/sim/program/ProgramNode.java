package raft.harness.sim.program;

import raft.harness.judge.RaftRules;

/** A node of a cluster of programs. It outlives its processes. */
final class ProgramNode {
    final String name;
    final int number;
    final NodeState state;

    /**
     * Number of faults that keep the node down; {@link #pauseCount} counts those that freeze it.
     */
    int killCount;

    int pauseCount;

    /** Number of processes that the node has had. */
    int life;

    /** Whether the current process has answered init. */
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
