package raft.checker;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryPart;
import raft.checker.history.HistoryPart.Missing;
import raft.checker.history.Value;
import raft.checker.model.Model;
import raft.checker.model.Models;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Reduces a part of a history to what it says about the values that it writes itself.
 *
 * <ul>
 *   <li>A read of a register is left out if it returns another value.
 *   <li>A cas becomes a write if it expects another value. A refused cas is left out.
 *   <li>A read of a list or a set loses all other elements.
 * </ul>
 *
 * <p>The missing operations must write only other values; see {@link PartRules}. Then each
 * linearization of the whole history also fits the result: the last write before a remaining read
 * has that read's value, so it is in the part.
 */
public final class OwnValues {
    private final Set<WrittenValue> written = new HashSet<>();
    private final boolean hasElements;
    private final boolean lacksDeletes;

    private OwnValues(History history, HistoryPart part, Model model) {
        hasElements = model.equals(Models.LIST_APPEND) || model.equals(Models.SET);
        lacksDeletes = part.missing().contains(Missing.DELETES);
        history.events().stream()
                .filter(event -> event.type() == Type.INVOKE && isOfClient(event))
                .map(WrittenValue::of)
                .filter(Objects::nonNull)
                .forEach(written::add);
    }

    /** Returns the reduced history. Its events keep their indexes. */
    public static History of(History history, HistoryPart part, Model model) {
        return new History(
                history.header(), new OwnValues(history, part, model).reduced(history.events()));
    }

    private static boolean isOfClient(HistoryEvent event) {
        return event.process() != HistoryEvent.NEMESIS;
    }

    private List<HistoryEvent> reduced(List<HistoryEvent> events) {
        List<HistoryEvent> reduced = new ArrayList<>();
        Map<Long, HistoryEvent> open = new HashMap<>();
        Set<Long> leftOut = new HashSet<>();
        for (HistoryEvent event : events) {
            if (!isOfClient(event)) {
                continue;
            }
            if (event.type() == Type.INVOKE) {
                open.put(event.process(), event);
            }
            HistoryEvent call = open.getOrDefault(event.process(), event);
            if (isExplainedElsewhere(call, event)) {
                leftOut.add(call.index());
            } else {
                reduced.add(reduced(call, event));
            }
        }
        reduced.removeIf(event -> leftOut.contains(event.index()));
        return reduced;
    }

    private boolean isExplainedElsewhere(HistoryEvent call, HistoryEvent event) {
        return event.refusedCas()
                || (!hasElements && isAnswerOfRead(event) && !isOwn(call.key(), event.value()));
    }

    private HistoryEvent reduced(HistoryEvent call, HistoryEvent event) {
        if (call.f().equals("cas") && !isOwn(call.key(), WrittenValue.expectedBy(call))) {
            Value stored = Objects.requireNonNull(WrittenValue.of(call)).value();
            return event.as("write", event.key(), stored);
        }
        if (hasElements
                && isAnswerOfRead(event)
                && event.value() instanceof Value.Seq(List<Value> elements)) {
            List<Value> own = elements.stream().filter(one -> isOwn(call.key(), one)).toList();
            return event.as(event.f(), event.key(), new Value.Seq(own));
        }
        return event;
    }

    private static boolean isAnswerOfRead(HistoryEvent event) {
        return event.type() == Type.OK && Mistake.isRead(event);
    }

    /** Returns whether no missing operation can have stored this value. */
    private boolean isOwn(Value key, Value value) {
        var seen = new WrittenValue(key, value, hasElements);
        return seen.isEmptyRegister() ? !lacksDeletes : written.contains(seen);
    }
}
