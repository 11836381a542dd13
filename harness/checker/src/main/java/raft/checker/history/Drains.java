package raft.checker.history;

import raft.checker.history.HistoryEvent.Type;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Replaces each of Jepsen's drains by one dequeue per element, and a last dequeue that finds the
 * queue empty.
 *
 * <p>A drain is a loop, not one atomic step. If no other client acts during a drain, its dequeues
 * follow each other. Otherwise their times are unknown, so each lasts as long as the whole drain.
 * Events are held back while a drain is open, because its elements are known only at its end.
 */
final class Drains {
    /** Number of the first process that is made up for a concurrent dequeue. */
    private static final long FIRST_HELPER = 1_500_000_000;

    private static final Remarks.Kind UNORDERED =
            new Remarks.Kind(
                    "did not check the order of the elements in %s, which is not known", "drain");

    /**
     * @param position where the invocation is in {@link #held}
     * @param clientEvents the number of events of clients up to the invocation
     */
    private record Open(int position, long clientEvents, HistoryFormatException unended) {}

    private final Remarks remarks;
    private final Consumer<HistoryEvent> events;
    private final Map<Long, Open> open = new LinkedHashMap<>();
    private final List<HistoryEvent> held = new ArrayList<>();
    private final Map<Integer, List<HistoryEvent>> replaced = new HashMap<>();
    private long clientEvents;
    private long nextHelper = FIRST_HELPER;
    private long nextIndex = Long.MIN_VALUE;
    private long latestNanos;

    Drains(Remarks remarks, Consumer<HistoryEvent> events) {
        this.remarks = remarks;
        this.events = events;
    }

    /** Takes an event that is not part of a drain. */
    void other(HistoryEvent event) {
        clientEvents += event.process() == HistoryEvent.NEMESIS ? 0 : 1;
        if (open.isEmpty()) {
            pass(event);
        } else {
            held.add(event);
        }
    }

    /** Takes the invocation or the completion of a drain. */
    void drain(Cursor in, int at, HistoryEvent event) throws HistoryFormatException {
        clientEvents++;
        Open began = open.remove(event.process());
        if (began == null) {
            open.put(event.process(), new Open(held.size(), clientEvents, unknown(in, at)));
            held.add(event);
            return;
        }
        HistoryEvent call = held.get(began.position());
        List<HistoryEvent> calls = new ArrayList<>();
        replaced.put(began.position(), calls);
        if (event.type() == Type.INFO) {
            throw unknown(in, at);
        }
        List<Value> answers =
                event.type() == Type.OK ? answers(in, at, call, event) : List.of(call.value());
        boolean inOrder =
                !UnorderedValues.isOrHas(in, event.value())
                        && began.clientEvents() + 1 == clientEvents;
        if (!inOrder && answers.size() > 2) {
            remarks.count(UNORDERED, in, at);
        }
        for (int i = 0; i < answers.size(); i++) {
            long process = inOrder || i + 1 == answers.size() ? event.process() : nextHelper++;
            if (inOrder && i > 0) {
                held.add(dequeue(event, process, Type.INVOKE, call.value()));
            } else {
                calls.add(dequeue(call, process, Type.INVOKE, call.value()));
            }
            held.add(dequeue(event, process, event.type(), answers.get(i)));
        }
        if (open.isEmpty()) {
            for (int i = 0; i < held.size(); i++) {
                replaced.getOrDefault(i, List.of(held.get(i))).forEach(this::pass);
            }
            held.clear();
            replaced.clear();
        }
    }

    void end() throws HistoryFormatException {
        if (!open.isEmpty()) {
            throw open.values().iterator().next().unended();
        }
    }

    private static HistoryFormatException unknown(Cursor in, int at) {
        return in.errorAt(
                at,
                "the outcome of this drain is unknown, so it may have taken any element; record"
                        + " each dequeue separately");
    }

    /** Returns the answers of the dequeues. With many queues, each is a pair [key element]. */
    private static List<Value> answers(Cursor in, int at, HistoryEvent call, HistoryEvent end)
            throws HistoryFormatException {
        List<Value> asked = KeyPairs.of(call.value());
        List<Value> pair = asked == null ? null : KeyPairs.of(end.value());
        Value taken = pair == null ? end.value() : pair.get(1);
        if (!(taken instanceof Value.Seq)) {
            throw in.errorAt(
                    at, "a drain must return the list of its elements, not " + Value.shown(taken));
        }
        List<Value> answers = new ArrayList<>(Json.elements(taken));
        answers.add(Value.NIL);
        if (asked != null) {
            answers.replaceAll(element -> Value.of(asked.getFirst(), element));
        }
        return answers;
    }

    private static HistoryEvent dequeue(HistoryEvent like, long process, Type type, Value value) {
        return new HistoryEvent(
                like.index(),
                like.timeNanos(),
                process,
                type,
                "dequeue",
                like.key(),
                value,
                null,
                type == Type.FAIL ? like.error() : null,
                0,
                0,
                like.client());
    }

    /** Passes an event on. The added events push later indexes up, which must keep growing. */
    private void pass(HistoryEvent event) {
        long index = Math.max(nextIndex, event.index());
        nextIndex = index + 1;
        latestNanos =
                Math.max(
                        latestNanos,
                        event.hasTime() ? event.timeNanos() : HistoryEvent.standInNanos(index));
        events.accept(
                index == event.index() && latestNanos == event.timeNanos()
                        ? event
                        : event.at(index, latestNanos));
    }
}
