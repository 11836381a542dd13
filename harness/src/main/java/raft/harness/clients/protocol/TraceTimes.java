package raft.harness.clients.protocol;

import raft.harness.cluster.SkewedClock;
import raft.harness.cluster.Transition;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;

/**
 * Puts the events of one node's trace on the run's timeline. An event gets its time when the lab
 * first reads it, so all views agree. Thread-safe.
 */
final class TraceTimes {
    /** Twice as many events as our node keeps. */
    private static final int EVENTS_MAX = 32_768;

    /** A node numbers its events from 1 after each restart. */
    private record Stamp(long number, long shownMillis) {}

    final SkewedClock clock = new SkewedClock();

    private final LinkedHashMap<Stamp, Long> placed = new LinkedHashMap<>();

    /** No event that is still unknown can be older. */
    private long earliestMillis;

    /** How far the node's machine is ahead of ours, as the virtual machine of an engine may be. */
    private long machineOffsetMillis;

    /** Takes a time that the node has read between two times of the lab. */
    synchronized void compare(long shownMillis, long askedMillis, long answeredMillis) {
        if (!clock.wasEverWrong() && askedMillis <= answeredMillis) {
            machineOffsetMillis =
                    Math.clamp(
                            machineOffsetMillis,
                            shownMillis - answeredMillis,
                            shownMillis - askedMillis);
        }
    }

    /**
     * Returns the events of one answer with the lab's times.
     *
     * @param events must include all that the lab has not read yet
     */
    synchronized List<Transition> place(
            List<Transition> events, long askedMillis, long answeredMillis) {
        List<Transition> moved = new ArrayList<>();
        for (Transition event : events) {
            long millis =
                    placed.computeIfAbsent(
                            new Stamp(event.number(), event.millis()),
                            stamp ->
                                    clock.trueMillis(
                                            stamp.shownMillis - machineOffsetMillis,
                                            earliestMillis,
                                            answeredMillis));
            earliestMillis = Math.max(earliestMillis, millis);
            moved.add(event.at(millis));
        }
        earliestMillis = Math.max(earliestMillis, askedMillis);
        while (placed.size() > Math.max(EVENTS_MAX, events.size())) {
            placed.pollFirstEntry();
        }
        return moved;
    }

    /**
     * Returns whether an event with the node's own stamp is one that {@link #place} has returned.
     */
    synchronized boolean isSame(Transition stamped, Transition known) {
        Long millis = placed.get(new Stamp(stamped.number(), stamped.millis()));
        return stamped.at(Objects.requireNonNullElse(millis, stamped.millis())).equals(known);
    }
}
