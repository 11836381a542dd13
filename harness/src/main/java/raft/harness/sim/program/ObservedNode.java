package raft.harness.sim.program;

import raft.harness.judge.RaftRules;

/** A node as its messages show it. This object stays the same when the node's process restarts. */
class ObservedNode {
    final String name;
    final int number;
    final NodeState state;

    /** Number of processes that the node has had. */
    int life;

    ObservedNode(String name, int number, RaftRules rules) {
        this.name = name;
        this.number = number;
        this.state = new NodeState(name, rules);
    }

    /** Returns the term in which the node leads; -1 if it does not lead. */
    final long termAsLeader() {
        return state.role().equals("leader") ? state.term() : -1;
    }

    /** Notes that the node gets a new process. */
    final void started(long millis) {
        life++;
        state.restarted(millis);
    }

    @Override
    public final String toString() {
        return name;
    }
}
