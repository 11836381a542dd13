package raft.harness.virtual.bin;

import raft.harness.judge.RaftRules;
import raft.harness.traffic.messages.ObservedNode;

/**
 * One node of a cluster that runs the user's program: the state of its process, and the faults that
 * affect it.
 */
final class ProgramNode extends ObservedNode {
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

    /** Whether the current process has answered the message "init". */
    boolean ready;

    ProgramNode(String name, int number, RaftRules rules) {
        super(name, number, rules);
    }

    /** Returns whether the node has a process that handles messages now. */
    boolean isResponsive() {
        return ready && pauseCount == 0;
    }
}
