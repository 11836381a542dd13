package raft.checker.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Collects the writes that are recorded as failed. That means that a write never takes effect, so a
 * client that records a timeout like this makes a correct store look wrong.
 */
public final class FailedWrites {
    public static final String ADVICE =
            "A failed write that takes effect is usually a timeout that the client records as"
                    + " :fail. If an operation may have happened, it must be recorded as :info.";

    private static final int KEPT_MAX = 10_000;

    private final Map<Long, HistoryEvent> open = new HashMap<>();
    private final List<List<HistoryEvent>> writes = new ArrayList<>();

    /** Returns an event's error in parentheses after a space, or "" if it has none. */
    public static String error(HistoryEvent event) {
        return event.error() == null
                ? ""
                : " (" + Value.shortened(event.error().lines().findFirst().orElse("")) + ")";
    }

    /** Returns whether an event is a failure whose error says that the outcome is unknown. */
    public static boolean isTimeout(HistoryEvent event) {
        return event.type() == HistoryEvent.Type.FAIL
                && event.error() != null
                && ErrorWords.of(event.error()) == ErrorWords.UNKNOWN;
    }

    /** Returns a failure as an unknown outcome, and any other event as it is. */
    public static HistoryEvent asUnknown(HistoryEvent event) {
        return event.type() == HistoryEvent.Type.FAIL ? event.as(HistoryEvent.Type.INFO) : event;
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
                && writes.size() < KEPT_MAX
                && !event.refusedCas()) {
            writes.add(List.of(invocation, event));
        }
    }

    /**
     * Returns the two events of the failed write that most likely explains an answer: the last
     * earlier one on its key, with its value if possible. Returns none if there is no such write.
     */
    public List<HistoryEvent> before(HistoryEvent answer, Predicate<HistoryEvent> hasError) {
        return writes.stream()
                .filter(write -> hasError.test(write.getLast()))
                .filter(write ->
                        write.getFirst().index() < answer.index()
                                && write.getFirst().key().equals(answer.key()))
                .max(
                        Comparator.comparing((List<HistoryEvent> write) ->
                                        write.getFirst().value().equals(answer.value()))
                                .thenComparingLong(write -> write.getFirst().index()))
                .orElse(List.of());
    }
}
