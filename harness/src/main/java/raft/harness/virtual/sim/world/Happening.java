package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

/**
 * A future event of the simulation. Events are ordered by time. Events at the same time happen in
 * the order in which they were scheduled.
 *
 * @param sequence unique number; an event that was scheduled later has a higher one
 * @param node the node where it happens; null if it concerns no single node
 * @param life the process that the event is meant for (each restart of a node creates a new one);
 *     null if the event survives a restart
 * @param payload data that depends on the kind
 * @param from number of the sending node, or -1
 * @param cause the event that scheduled this one, as its position in the order of execution (from
 *     1); 0 if there is none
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

    /**
     * Returns whether the event is meant for a process that has ended, so that it has no effect.
     */
    boolean isOfEndedProcess() {
        return life != null && node != null && node.life != life;
    }

    boolean before(Happening other) {
        return timeNanos < other.timeNanos
                || (timeNanos == other.timeNanos && sequence < other.sequence);
    }
}
