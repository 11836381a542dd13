package raft.harness.virtual.bin;

import raft.harness.clients.program.Message;
import raft.harness.faults.ActiveFault;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;

/**
 * A scheduled event in a {@link ProgramCluster}.
 *
 * @param sequence number of the event; events at the same time happen in this order
 * @param cause the event that caused this one: n for the n-th event that happened, or 0
 */
record Event(long timeNanos, long sequence, long cause, What what) implements Comparable<Event> {
    sealed interface What {}

    /**
     * A message reaches a node.
     *
     * @param electionCount how many leaders had been elected when it was sent
     */
    record Delivery(ProgramNode to, Message message, long electionCount) implements What {}

    /** A request reaches a node, unless the client has given up. */
    record Ask(Request request, long id, Message message) implements What {}

    /** An answer reaches a client. */
    record Reply(Request request, long id, String from, JsonNode body) implements What {}

    /** A client's timeout expires. */
    record GiveUp(Request request) implements What {}

    /** A copy of a write reaches a node. */
    record Repeat(Request request) implements What {}

    /** A program's timer expires, and the lab wakes the program. */
    record Wake(ProgramNode node, int life, long timer) implements What {}

    /** The deadline for a program's answer to its first message, {@code init}. */
    record InitDue(ProgramNode node, int life) implements What {}

    /** The next step of injecting or healing a fault. */
    record Change(FaultChange change) implements What {}

    /** Work of the lab that is due at a time; only in real time. */
    record Chore(Runnable work) implements What {}

    /** The harness observes the nodes. */
    record Look() implements What {}

    /** A fault that is being injected or healed. */
    static final class FaultChange {
        final ActiveFault fault;
        final boolean inject;

        final List<String> evidence = new ArrayList<>();

        /** Progress of a rolling restart: each node stops in one phase and starts in the next. */
        int phase;

        /** Whether the change, or the current phase of a rolling restart, has begun. */
        boolean begun;

        long sinceNanos;

        FaultChange(ActiveFault fault, boolean inject) {
            this.fault = fault;
            this.inject = inject;
        }
    }

    /** Returns this event, moved to another time. */
    Event at(long nanos) {
        return new Event(nanos, sequence, cause, what);
    }

    @Override
    public int compareTo(Event other) {
        int byTime = Long.compare(timeNanos, other.timeNanos);
        return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
    }
}
