package raft.harness.sim.world;

import org.jspecify.annotations.Nullable;

/**
 * A future event of the simulation. Events are ordered by time. Events at the same time happen in
 * the order in which they were planned.
 *
 * @param sequence unique number in the order of planning
 * @param node the node where it happens; null if it concerns no single node
 * @param life the node's process that the event belongs to; null if the event survives a restart
 * @param payload data that depends on the kind
 * @param from number of the sending node, or -1
 * @param cause the event that planned this one, as n for the n-th event that happened; 0 if this
 *     event came from outside the simulation
 */
record Happening(
        long timeNanos,
        long sequence,
        Kind kind,
        @Nullable SimNode node,
        SimNode.@Nullable Life life,
        @Nullable Object payload,
        int from,
        long cause) {
    enum Kind {
        MESSAGE,
        TURN,
        TIMER,
        FSYNC,
        REQUEST,
        REPLY,
        CLIENT_TIMEOUT,
        FAULT_CHANGE,
        OBSERVE,
        SNAPSHOT,
        UPKEEP,
        LONE_CLIENT,
        DISK_WORK
    }

    /** Returns the same event at another time, with the given sequence number. */
    Happening at(long newTimeNanos, long newSequence) {
        return new Happening(newTimeNanos, newSequence, kind, node, life, payload, from, cause);
    }

    boolean before(Happening other) {
        return timeNanos < other.timeNanos
                || (timeNanos == other.timeNanos && sequence < other.sequence);
    }
}
