package raft.harness.judge;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Finds writes that were acknowledged and then lost, using only their positions in the log.
 *
 * <p>Every acknowledged write is committed at its log index. So two writes never share an index,
 * and terms never decrease from one index to the next (Leader Completeness, §5.4).
 *
 * <p>This complements the linearizability check: it names the cause, and it also finds losses that
 * no read revealed.
 */
public final class Acknowledged {
    private static final int LINES_MAX = 5;

    private Acknowledged() {}

    /**
     * Returns one violation for each contradiction, at most {@value #LINES_MAX}.
     *
     * @param history the history of a system that reports the term and log index of each write
     * @param startMillis when the history began, on the clock of {@link Judgment#millis}
     */
    public static List<Judgment> lost(History history, long startMillis) {
        List<HistoryEvent> writes = new ArrayList<>();
        for (HistoryEvent event : history.events()) {
            if (event.type() == Type.OK
                    && event.process() != HistoryEvent.NEMESIS
                    && event.logIndex() > 0
                    && !event.f().equals("read")) {
                writes.add(event);
            }
        }
        writes.sort(
                Comparator.comparingLong(HistoryEvent::logIndex)
                        .thenComparingLong(HistoryEvent::index));
        List<Judgment> lost = new ArrayList<>();
        for (int i = 1; i < writes.size() && lost.size() < LINES_MAX; i++) {
            HistoryEvent before = writes.get(i - 1);
            HistoryEvent after = writes.get(i);
            long millis = startMillis + Math.max(before.timeNanos(), after.timeNanos()) / 1_000_000;
            if (before.logIndex() == after.logIndex()) {
                lost.add(
                        contradiction(
                                        words(before)
                                                + " and "
                                                + words(after)
                                                + " were both acknowledged at index "
                                                + after.logIndex())
                                .at(millis));
            } else if (before.term() > after.term()) {
                lost.add(
                        contradiction(
                                        words(before)
                                                + " at index "
                                                + before.logIndex()
                                                + " cannot come before "
                                                + words(after)
                                                + " at index "
                                                + after.logIndex()
                                                + ", because terms in a log never decrease")
                                .at(millis));
            }
        }
        return lost;
    }

    private static Judgment contradiction(String words) {
        return Judgment.violation(Rules.ACKNOWLEDGED_WRITES, words).named();
    }

    private static String words(HistoryEvent event) {
        return event.f()
                + " "
                + event.value()
                + " of key "
                + event.key()
                + " (event "
                + event.index()
                + ", term "
                + event.term()
                + ")";
    }
}
