package raft.checker.history;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;

/**
 * One line of a history.
 *
 * <p>An invocation is recorded before it is sent, and a completion after it was received. So
 * recorded intervals are never shorter than the real ones.
 *
 * @param index position in the history: 0, 1, 2, …
 * @param timeNanos time since the run began, by one monotonic clock; never decreases
 * @param process the logical client, ≥ 0, or {@link #NEMESIS}
 * @param type what the line reports
 * @param f the operation: "read", "write", "cas", …, or the fault's name
 * @param key the object that the operation uses; NIL if there is only one
 * @param value the request (invocation) or the result (completion). A completion without a result
 *     keeps the invocation's value
 * @param node the node that received the request or answered it, if known
 * @param error the reason for {@code FAIL} or {@code INFO}
 * @param term the term in which the request was answered; 0 if unknown
 * @param logIndex the log index at which the operation took effect; 0 if unknown
 * @param client the name that the history's file has for the client; null if that is {@code
 *     process}. Several processes may have the same client
 */
public record HistoryEvent(
        long index,
        long timeNanos,
        long process,
        Type type,
        String f,
        Value key,
        Value value,
        @Nullable String node,
        @Nullable String error,
        long term,
        long logIndex,
        @Nullable String client) {

    /** Process number of the fault injector; written as "nemesis" in files. */
    public static final long NEMESIS = -1;

    /** Prefix of the error if a cas did not find the expected value. */
    public static final String COMPARE_FAILED = "compare-failed";

    /** Prefix of the error if the client or the store has no such operation. */
    public static final String NOT_SUPPORTED = "not-supported";

    /** The error that marks an invocation as {@link #isImplied implied}. */
    public static final String NOT_RECORDED = "not-recorded";

    /**
     * The error that marks an event as {@link #isFinal final}. Files have a field for that instead.
     */
    private static final String FINAL = "final";

    /** Jepsen's four types. */
    public enum Type {
        INVOKE,
        /** The operation took effect exactly once, between invocation and completion. */
        OK,
        /** The operation did not take effect and never will. */
        FAIL,
        /** Unknown: the operation may have taken effect, may do so later, or never. */
        INFO
    }

    /** Creates an event whose client is known by the number of its process. */
    public HistoryEvent(
            long index,
            long timeNanos,
            long process,
            Type type,
            String f,
            Value key,
            Value value,
            @Nullable String node,
            @Nullable String error,
            long term,
            long logIndex) {
        this(index, timeNanos, process, type, f, key, value, node, error, term, logIndex, null);
    }

    /** Names the client as the history's file does, for example "process 3" or "client c1". */
    public String who() {
        return client == null ? "process " + process : "client " + Value.shortened(client);
    }

    /** Returns whether one client has caused both events. */
    public boolean hasClientOf(HistoryEvent other) {
        return client == null ? process == other.process : client.equals(other.client);
    }

    /**
     * Returns whether this event ends a cas that did not find the expected value. Unlike other
     * failures, this one reveals something about the key's value. The error must begin with {@link
     * #COMPARE_FAILED} or be missing. The readers of Jepsen's formats give other failures an error.
     */
    public boolean refusedCas() {
        return type == Type.FAIL
                && f.equals("cas")
                && (error == null || error.startsWith(COMPARE_FAILED));
    }

    /** Returns whether this event ends an operation that the client or the store does not have. */
    public boolean isUnsupported() {
        return type == Type.FAIL && error != null && error.startsWith(NOT_SUPPORTED);
    }

    /** Returns whether this event ends a read that found no value. */
    public boolean isReadOfNil() {
        return type == Type.OK && f.equals("read") && value instanceof Value.Nil;
    }

    /**
     * Returns whether this is the invocation of a transaction of which only the completion was
     * recorded. The transaction may have begun at any time after the previous one of its process.
     */
    public boolean isImplied() {
        return type == Type.INVOKE && NOT_RECORDED.equals(error);
    }

    /**
     * Returns whether the test ran this operation at its end, after the store had time to recover.
     */
    public boolean isFinal() {
        return (type == Type.INVOKE || type == Type.OK) && FINAL.equals(error);
    }

    /**
     * Returns an invocation or a success with the mark of {@link #isFinal}, and any other event as
     * it is.
     */
    public HistoryEvent asFinal() {
        var marked =
                new HistoryEvent(
                        index, timeNanos, process, type, f, key, value, node, FINAL, term, logIndex,
                        client);
        return error == null && marked.isFinal() ? marked : this;
    }

    /** Returns the error that the client recorded, which is never the mark of {@link #isFinal}. */
    public @Nullable String recordedError() {
        return isFinal() ? null : error;
    }

    /** Returns whether the time is a recorded one. A file without times gets 1 ms per event. */
    public boolean hasTime() {
        return timeNanos != standInNanos(index);
    }

    /** Returns the time that an event gets if its file has none. */
    static long standInNanos(long index) {
        return index * 1_000_000;
    }

    /** Returns the index of the event that has this time in a file without times. */
    public static long standInIndex(long nanos) {
        return nanos / standInNanos(1);
    }

    /** Returns whether these events of one history have recorded times, which may be shown. */
    public static boolean haveTimes(List<HistoryEvent> events) {
        return events.stream().anyMatch(event -> event.hasTime() && event.timeNanos != 0);
    }

    /** Returns the error for a format in which a cas without an error says nothing. */
    @Nullable String statedError() {
        return error == null && refusedCas() ? COMPARE_FAILED : error;
    }

    HistoryEvent at(long newIndex, long newNanos) {
        return new HistoryEvent(
                newIndex, newNanos, process, type, f, key, value, node, error, term, logIndex,
                client);
    }

    /** Returns this event as another operation. */
    public HistoryEvent as(String newF, Value newKey, Value newValue) {
        return new HistoryEvent(
                index, timeNanos, process, type, newF, newKey, newValue, node, error, term,
                logIndex, client);
    }

    HistoryEvent as(Type newType) {
        return new HistoryEvent(
                index, timeNanos, process, newType, f, key, value, node, error, term, logIndex,
                client);
    }

    /** Describes the time from this event to a later one, for example "12 ms". */
    public String apartFrom(HistoryEvent later) {
        long nanos = later.timeNanos() - timeNanos;
        if (nanos == 0 || (!hasTime() && !later.hasTime())) {
            long count = later.index() - index;
            return count == 1 ? "one event" : count + " events";
        }
        if (nanos >= 1_000_000_000) {
            return String.format(
                    Locale.ROOT, nanos < 10_000_000_000L ? "%.1f s" : "%.0f s", nanos / 1e9);
        }
        if (nanos >= 1_000_000) {
            return nanos / 1_000_000 + " ms";
        }
        return nanos >= 1_000
                ? nanos / 1000 + " µs"
                : String.format(Locale.ROOT, "%d ns", Math.max(0, nanos));
    }

    /** Returns the value to show to users. */
    public String shownValue() {
        return switch (f) {
            case TxnStep.FUNCTION -> TxnStep.shown(value);
            case EtcdTxn.FUNCTION -> EtcdTxn.shown(this);
            default -> Value.shown(value);
        };
    }
}
