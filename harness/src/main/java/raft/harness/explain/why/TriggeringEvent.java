package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Breakpoint;

import java.util.Set;

/**
 * The event that set off a node's mistake: the delivery, request, restart or change of a file just
 * before it. A debugger stops there.
 *
 * @param words what the node has just done
 * @param message null unless the node reads a message of another node
 * @param peer see {@link Breakpoint}, as for the number
 * @param isLast whether it is the last such call before the moment, and not the first after it
 */
public record TriggeringEvent(
        String node,
        long nanos,
        String words,
        @Nullable SentMessage message,
        Set<Breakpoint.Call> calls,
        String peer,
        long number,
        boolean isLast) {
    /** A run records its times in microseconds. */
    private static final long ROUNDING_NANOS = 1_000;

    /** Returns the first thing that a node loads, reads or sends from a moment on. */
    public static TriggeringEvent from(String node, long nanos) {
        return new TriggeringEvent(
                node,
                nanos,
                "%s has loaded, read or sent something for the first time since %s."
                        .formatted(node, SentenceFormat.time(nanos)),
                null,
                Set.of(Breakpoint.Call.LOAD, Breakpoint.Call.READ, Breakpoint.Call.SEND),
                Breakpoint.ANY_NODE,
                0,
                false);
    }

    TriggeringEvent saying(String other) {
        return new TriggeringEvent(node, nanos, other, message, calls, peer, number, isLast);
    }

    /**
     * @param beginNanos when the run began, since 1970
     */
    public Breakpoint breakpoint(long beginNanos) {
        // Its number alone finds a change.
        long utcNanos =
                isLast
                        ? beginNanos + nanos - FailureDiagnoser.JUDGES_LAG_NANOS
                        : calls.contains(Breakpoint.Call.CHANGE)
                                ? 0
                                : beginNanos + nanos - ROUNDING_NANOS;
        return new Breakpoint(node, calls, peer, utcNanos, number, nanos);
    }
}
