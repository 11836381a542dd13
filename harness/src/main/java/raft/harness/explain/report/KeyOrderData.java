package raft.harness.explain.report;

import org.jspecify.annotations.Nullable;

import raft.checker.KeyOrder;
import raft.checker.PartRules;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryIndex;
import raft.checker.history.HistoryPart;
import raft.checker.model.Invariant;
import raft.checker.model.Isolation;
import raft.checker.model.Model;
import raft.checker.model.Models;

import tools.jackson.core.JsonGenerator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The linearization points of each key, for the report's script "order.js". */
final class KeyOrderData {
    /** Every run writes a report, so all keys together get only this much time. */
    private static final Duration TIME = Duration.ofSeconds(2);

    /** The checker needs all events of a key in memory. */
    private static final int KEY_EVENTS_MAX = 200_000;

    private static final int STATE_LENGTH_MAX = 32;

    private final HistoryIndex history;
    private final int first;
    private final int last;
    private final int accusedKey;
    private final long deadlineNanos = System.nanoTime() + TIME.toNanos();

    /**
     * @param first the position of the page's first event
     * @param last the position after its last one
     */
    KeyOrderData(HistoryIndex history, int first, int last, @Nullable Counterexample why) {
        this.history = history;
        this.first = first;
        this.last = last;
        this.accusedKey =
                why == null || why.events().isEmpty()
                        ? -1
                        : history.keys().indexOf(why.events().getLast().key());
    }

    /** Writes "orders", by the number of a key. It is null if the model has no such orders. */
    void write(JsonGenerator json) {
        Model model = model(history.header());
        if (model == null) {
            json.writeNullProperty("orders");
            return;
        }
        json.writeObjectPropertyStart("orders");
        Map<Integer, List<Integer>> events = eventsByKey();
        List<Integer> keys = new ArrayList<>(events.keySet());
        keys.sort(
                Comparator.comparing((Integer key) -> key != accusedKey).thenComparing(key -> key));
        // In a part of a history, a misfit may be a read of a value that is not in the part.
        HistoryPart part = history.part();
        boolean mayAccuse = part == null || PartRules.keepsEveryViolation(part, model);
        for (int key : keys) {
            KeyOrder order = order(events.getOrDefault(key, List.of()), model);
            // Only the run's verdict accuses. It may allow more than the model, such as old reads.
            if (order != null && (order.misfit() == null || (mayAccuse && key == accusedKey))) {
                json.writeObjectPropertyStart(Integer.toString(key));
                write(json, order);
                json.writeEndObject();
            }
        }
        json.writeEndObject();
    }

    private static @Nullable Model model(HistoryHeader header) {
        if (!Models.names().contains(header.model())) {
            return null;
        }
        Model model = Models.named(header.model());
        if (Isolation.of(model) != null
                || Invariant.of(model) != null
                || model.equals(Models.ECHO)) {
            return null;
        }
        return Models.hasInitialValue(model) ? Models.startingWith(model, header.initial()) : model;
    }

    /** Returns all events of the keys that the page shows. */
    private Map<Integer, List<Integer>> eventsByKey() {
        Map<Integer, List<Integer>> events = new HashMap<>();
        for (int i = first; i < last; i++) {
            if (history.isOperation(i)) {
                events.computeIfAbsent(history.key(i), _ -> new ArrayList<>());
            }
        }
        for (int i = 0; i < history.size(); i++) {
            int invocation = history.isOperation(i) ? i : history.partner(i);
            List<Integer> own = invocation < 0 ? null : events.get(history.key(invocation));
            if (own != null && own.size() <= KEY_EVENTS_MAX) {
                own.add(i);
            }
        }
        return events;
    }

    private @Nullable KeyOrder order(List<Integer> positions, Model model) {
        if (positions.size() > KEY_EVENTS_MAX || !timeLeft().isPositive()) {
            return null;
        }
        List<HistoryEvent> events = positions.stream().map(history::event).toList();
        try {
            return KeyOrder.of(new History(history.header(), events), model, timeLeft());
        } catch (IllegalArgumentException e) {
            // The page also shows histories that are damaged, or do not fit their model.
            return null;
        }
    }

    private Duration timeLeft() {
        return Duration.ofNanos(deadlineNanos - System.nanoTime());
    }

    /** Each event's index is relative to the one before. An unchanged state is 0. */
    private void write(JsonGenerator json, KeyOrder order) {
        json.writeNumberProperty("misfit", order.misfit() == null ? -1 : order.misfit().index());
        json.writeArrayPropertyStart("events");
        long previous = 0;
        for (KeyOrder.Point point : order.points()) {
            json.writeNumber(point.invocation().index() - previous);
            previous = point.invocation().index();
        }
        json.writeEndArray();
        json.writeArrayPropertyStart("states");
        Set<Object> before = Set.of();
        for (KeyOrder.Point point : order.points()) {
            if (point.states().equals(before)) {
                json.writeNumber(0);
            } else {
                json.writeString(text(point.states()));
            }
            before = point.states();
        }
        json.writeEndArray();
    }

    /** Keeps the end of a long state, because a list grows there. */
    private static String text(Set<Object> states) {
        String text = states.stream().map(String::valueOf).collect(Collectors.joining(" or "));
        return text.length() <= STATE_LENGTH_MAX
                ? text
                : "…" + text.substring(text.length() - STATE_LENGTH_MAX);
    }
}
