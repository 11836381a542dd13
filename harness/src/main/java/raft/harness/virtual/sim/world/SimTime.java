package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.core.Message;
import raft.harness.virtual.sim.world.Happening.Kind;
import raft.harness.virtual.sim.world.SimNode.Life;

import java.util.List;

/** The virtual time of a simulation, and the events that are planned in it. */
final class SimTime {
    private static final int NO_SENDER = -1;

    private final Agenda agenda = new Agenda();
    private long nowNanos;
    private long nextSequence;
    private long eventCount;

    /** Number of the current event; 0 between two events. */
    private long happeningNow;

    long nowNanos() {
        return nowNanos;
    }

    /** Returns how many events have begun. */
    long eventCount() {
        return eventCount;
    }

    /** Returns the sequence number that the next planned event will get. */
    long nextSequence() {
        return nextSequence;
    }

    // ---- Planning ----

    /** Plans an event that concerns no single node. A time in the past means now. */
    void plan(long atNanos, Kind kind, @Nullable Object payload) {
        planOnNode(atNanos, kind, null, payload);
    }

    /** Plans an event that happens even if the node restarts before it. */
    void planOnNode(long atNanos, Kind kind, @Nullable SimNode node, @Nullable Object payload) {
        add(atNanos, kind, node, null, payload, NO_SENDER);
    }

    /** Plans an event that happens only if this process still runs. */
    void planInProcess(long atNanos, Kind kind, SimNode node, Life life, @Nullable Object payload) {
        add(atNanos, kind, node, life, payload, NO_SENDER);
    }

    void planMessage(long atNanos, SimNode from, SimNode to, Message message) {
        add(atNanos, Kind.MESSAGE, to, null, message, from.number);
    }

    private void add(
            long atNanos,
            Kind kind,
            @Nullable SimNode node,
            @Nullable Life life,
            @Nullable Object payload,
            int from) {
        agenda.add(
                new Happening(
                        Math.max(atNanos, nowNanos),
                        nextSequence++,
                        kind,
                        node,
                        life,
                        payload,
                        from,
                        happeningNow));
    }

    // ---- Changing the plan ----

    /** Returns all planned events, in no particular order. */
    List<Happening> pending() {
        return agenda.all();
    }

    /**
     * Removes and returns the event with this sequence number, or returns null if there is none.
     */
    @Nullable Happening cancel(long sequence) {
        return agenda.remove(sequence);
    }

    /** Moves an event, and returns it with its new time. Returns null if there is no such event. */
    @Nullable Happening delay(long sequence, long nanos) {
        Happening found = agenda.remove(sequence);
        if (found == null) {
            return null;
        }
        Happening delayed = found.at(found.timeNanos() + nanos, sequence);
        agenda.add(delayed);
        return delayed;
    }

    /** Plans a copy of an event, {@code laterNanos} after the original. */
    void duplicate(Happening original, long laterNanos) {
        agenda.add(original.at(original.timeNanos() + laterNanos, nextSequence++));
    }

    /** Removes the next events as long as they belong to processes that have ended. */
    void skipEndedProcesses() {
        for (Happening next = agenda.first();
                next != null && next.isOfEndedProcess();
                next = agenda.first()) {
            agenda.remove();
        }
    }

    // ---- Running ----

    boolean hasEvents() {
        return !agenda.isEmpty();
    }

    /** Returns the time of the next event, or Long.MAX_VALUE if there is none. */
    long nextNanos() {
        return agenda.nextNanos();
    }

    /** Removes and returns the next event. There must be one. */
    Happening takeNext() {
        return agenda.remove();
    }

    /**
     * Moves the time to an event, which is the cause of all that is planned until {@link #end}.
     *
     * @return false if the event does not happen, because its process has ended
     */
    boolean begin(Happening happening) {
        nowNanos = happening.timeNanos();
        if (happening.isOfEndedProcess()) {
            return false;
        }
        happeningNow = ++eventCount;
        return true;
    }

    void end() {
        happeningNow = 0;
    }

    /** Lets time pass without an event. Does nothing if {@code nanos} is in the past. */
    void advanceTo(long nanos) {
        nowNanos = Math.max(nowNanos, nanos);
    }
}
