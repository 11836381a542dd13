package raft.harness.judge;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Judges the durability of transactions, at any level of isolation.
 *
 * <p>Below strict serializability a read may be old, so a missing element proves nothing. But a
 * list that has an element from after the last heal is not old. It must have every element that was
 * acknowledged before that one was sent.
 *
 * <p>The other workloads need no such judge, because their models allow no old read.
 */
final class LostAppends {
    private record Append(Value key, Value element) {}

    private record Acknowledged(Append append, HistoryEvent answer) {}

    /**
     * The newest list of a key that is known not to be old.
     *
     * @param sinceIndex the list covers the acknowledgements before this event
     */
    private record FinalList(Set<Value> elements, long sinceIndex, HistoryEvent answer) {}

    private final List<Acknowledged> acknowledged = new ArrayList<>();

    /** The appends after the last heal, with the indexes of their invocations. */
    private final Map<Append, Long> late = new HashMap<>();

    private final Map<Value, FinalList> finalLists = new HashMap<>();

    private LostAppends() {}

    /**
     * @param healedNanos when the last fault was gone
     * @param startMillis when the history began, on the clock of {@link Judgment#millis}
     */
    static Judgment judge(History history, long healedNanos, long startMillis) {
        var appends = new LostAppends();
        for (HistoryEvent event : history.events()) {
            if (!event.f().equals(TxnStep.FUNCTION)) {
                continue;
            }
            if (event.type() == Type.OK) {
                appends.answered(event);
            } else if (event.type() == Type.INVOKE && event.timeNanos() >= healedNanos) {
                appends.invokedLate(event);
            }
        }
        return appends.judgment(startMillis);
    }

    private void invokedLate(HistoryEvent invocation) {
        for (TxnStep step : TxnStep.of(invocation.value())) {
            if (!step.isRead()) {
                late.put(new Append(step.key(), step.value()), invocation.index());
            }
        }
    }

    private void answered(HistoryEvent answer) {
        for (TxnStep step : TxnStep.of(answer.value())) {
            if (!step.isRead()) {
                acknowledged.add(new Acknowledged(new Append(step.key(), step.value()), answer));
            } else if (!late.isEmpty()) {
                noteList(step, answer);
            }
        }
    }

    private void noteList(TxnStep read, HistoryEvent answer) {
        long sinceIndex =
                read.elements().stream()
                        .mapToLong(one -> late.getOrDefault(new Append(read.key(), one), -1L))
                        .max()
                        .orElse(-1);
        if (sinceIndex >= 0) {
            finalLists.put(
                    read.key(), new FinalList(new HashSet<>(read.elements()), sinceIndex, answer));
        }
    }

    private Judgment judgment(long startMillis) {
        long lostCount = 0;
        String first = "";
        long millis = -1;
        for (Acknowledged one : acknowledged) {
            FinalList list = finalLists.get(one.append.key);
            if (list == null
                    || one.answer.index() >= list.sinceIndex
                    || list.elements.contains(one.append.element)) {
                continue;
            }
            if (lostCount++ == 0) {
                first = words(one, list);
                millis = startMillis + list.answer.timeNanos() / 1_000_000;
            }
        }
        if (lostCount == 0) {
            return Judgment.VALID;
        }
        return Judgment.violation(
                        Rules.DURABLE_WRITES,
                        "The store lost %d of %d acknowledged appends. %s"
                                .formatted(lostCount, acknowledged.size(), first))
                .at(millis)
                .named();
    }

    private static String words(Acknowledged lost, FinalList list) {
        return String.format(
                Locale.ROOT,
                "The first is %s of key %s, which T%d appended at %.1f s. After the last heal, T%d"
                        + " appended to that key and read it without %s.",
                lost.append.element,
                lost.append.key,
                lost.answer.index(),
                lost.answer.timeNanos() / 1e9,
                list.answer.index(),
                lost.append.element);
    }
}
