package raft.checker.history;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the writes that are recorded as failed, although their error is a timeout. "Failed"
 * means that a write never takes effect, so such a record can make a correct store look wrong.
 */
public final class FailedWrites {
    public static final String ADVICE =
            "The usual cause is a timeout that the client records as :fail. If an operation may"
                    + " have happened, it must be recorded as :info.";

    private static final int KEPT_MAX = 100_000;

    private final Map<Long, HistoryEvent> open = new HashMap<>();
    private final List<List<HistoryEvent>> timeouts = new ArrayList<>();

    /** Returns an event's error in parentheses after a space, or "" if it has none. */
    public static String error(HistoryEvent event) {
        return event.error() == null
                ? ""
                : " (" + Value.shortened(event.error().lines().findFirst().orElse("")) + ")";
    }

    static boolean isTimeout(@Nullable String error) {
        return error != null && ErrorWords.of(error) == ErrorWords.UNKNOWN;
    }

    /** Takes the next event of a write. */
    public void add(HistoryEvent event) {
        if (event.type() == HistoryEvent.Type.INVOKE) {
            open.put(event.process(), event);
            return;
        }
        HistoryEvent invocation = open.remove(event.process());
        if (invocation != null
                && event.type() == HistoryEvent.Type.FAIL
                && timeouts.size() < KEPT_MAX
                && isTimeout(event.error())) {
            timeouts.add(List.of(invocation, event));
        }
    }

    /**
     * Returns the two events of the timeout that most likely explains an answer: the last earlier
     * one on its key, with its value if possible. Returns none if there is no such timeout.
     */
    public List<HistoryEvent> timeoutBefore(HistoryEvent answer) {
        return timeouts.stream()
                .filter(
                        write ->
                                write.getFirst().index() < answer.index()
                                        && write.getFirst().key().equals(answer.key()))
                .max(
                        Comparator.comparing(
                                        (List<HistoryEvent> write) ->
                                                write.getFirst().value().equals(answer.value()))
                                .thenComparingLong(write -> write.getFirst().index()))
                .orElse(List.of());
    }
}
