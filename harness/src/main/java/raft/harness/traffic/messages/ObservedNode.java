package raft.harness.traffic.messages;

import raft.harness.judge.RaftRules;

/** A node as its messages show it. This object stays the same when the node's process restarts. */
public class ObservedNode {
    final String name;
    final int number;
    final NodeState state;

    /** Number of processes that the node has had. */
    int life;

    public ObservedNode(String name, int number, RaftRules rules) {
        this.name = name;
        this.number = number;
        this.state = new NodeState(name, rules);
    }

    public final String name() {
        return name;
    }

    /** Returns the node's position in the cluster, from 0. */
    public final int number() {
        return number;
    }

    public final NodeState state() {
        return state;
    }

    public final int life() {
        return life;
    }

    /** Returns the term in which the node leads; -1 if it does not lead. */
    public final long termAsLeader() {
        return state.role().equals("leader") ? state.term() : -1;
    }

    /** Notes that the node gets a new process. */
    public final void started(long millis) {
        life++;
        state.restarted(millis);
    }

    @Override
    public final String toString() {
        return name;
    }
}
