package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.history.FailedWrites;
import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;

import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Names the mistake behind a violation in one sentence without event numbers, for example "Stale
 * read: n2 returned 1336, but 1357 had been written 147 ms earlier."
 */
final class Mistake {
    private static final int VALUE_LENGTH = 60;

    private final List<HistoryEvent> events;
    private final Part part;
    private final int[] culprits;

    private Mistake(List<HistoryEvent> events, Part part, int[] culprits) {
        this.events = events;
        this.part = part;
        this.culprits = culprits;
    }

    /**
     * Names a contradiction.
     *
     * @param culprits the operations that contradict each other, as numbered in {@code part}
     */
    static String of(List<HistoryEvent> events, Part part, Contradiction reason, int[] culprits) {
        return new Mistake(events, part, culprits).sentence(reason);
    }

    /**
     * Names a violation for which no {@link Contradiction} is known.
     *
     * @param stuck the operation whose answer cannot be explained
     * @param possible the states that were possible; empty if there are too many to name
     */
    static String of(List<HistoryEvent> events, Part part, int stuck, List<String> possible) {
        var mistake = new Mistake(events, part, new int[] {stuck});
        if (mistake.call(0).f().equals("echo")) {
            return "Wrong echo: %s sent %s, but got %s back."
                    .formatted(
                            mistake.client(0),
                            shortened(Value.shown(mistake.call(0).value())),
                            shortened(Value.shown(mistake.answer(0))));
        }
        return mistake.kind("Impossible answer")
                + mistake.did(0)
                + (possible.isEmpty()
                        ? ""
                        : ", but the state could only be " + String.join(" or ", possible))
                + ".";
    }

    /**
     * Names an answer with an old value.
     *
     * @param newer an operation that had written or read a newer one before
     */
    static String ofOldValue(List<HistoryEvent> events, Part part, int late, int newer) {
        return new Mistake(events, part, new int[] {late, newer}).stale(0, 1);
    }

    /** Returns the culprit whose answer {@link #of} calls wrong. */
    static int subject(Contradiction reason, int[] culprits) {
        return culprits[
                switch (reason) {
                    case STAND_APART -> 3;
                    case OVERTOOK -> 2;
                    case ENDED_TOO_EARLY -> 1;
                    default -> 0;
                }];
    }

    private String sentence(Contradiction reason) {
        return switch (reason) {
            case HAD_BEEN_OVERWRITTEN -> stale(0, 2);
            case STAND_APART -> stale(3, 2);
            case WAS_NEVER_WRITTEN, WAS_NEVER_ADDED, WAS_NEVER_ENQUEUED -> unwritten(reason);
            case WAS_WRITTEN_ONLY_LATER ->
                    kind("Value from the future") + did(0) + " before it was written.";
            case BOTH_TOOK_THE_SAME_VALUE ->
                    kind("Lost update") + "two cas operations replaced the same value.";
            case COULD_ONLY_COME_FROM_ITSELF -> kind("Impossible cas") + did(0) + ".";
            case WAS_TAKEN_TWICE ->
                    kind("Duplicate") + did(0) + ", but " + who(1) + " took the same element.";
            case OVERTOOK ->
                    kind("Wrong order") + did(2) + ", but an older element was still in the queue.";
            case WAS_NOT_EMPTY ->
                    kind(Losses.ofQueue(events, part, culprits))
                            + who(0)
                            + " found the queue empty, but it was not.";
            case WAS_HELD ->
                    kind("Broken lock")
                            + client(0)
                            + " and "
                            + client(1)
                            + " held the lock at the same time.";
            case RELEASED_WITHOUT_HOLDING ->
                    kind("Broken lock") + client(0) + " released the lock without holding it.";
            case NAMED_ANOTHER_TOKEN, GOT_ANOTHER_TOKEN, TOKEN_FELL ->
                    kind("Wrong fencing token") + did(0) + ".";
            case HOLDS_IT_TOO_OFTEN ->
                    kind("Duplicate") + who(0) + " read an element more often than it was added.";
            case DO_NOT_EXTEND_EACH_OTHER ->
                    kind("Contradicting reads")
                            + who(0)
                            + " and "
                            + who(1)
                            + " returned incompatible answers.";
            case COUNTS_TOO_FEW, WENT_BACK ->
                    kind(Losses.ofCounter(events, part, culprits[0], countsDown()))
                            + wrongTotal(countsDown());
            case COUNTS_TOO_MANY -> kind("Invented value") + wrongTotal(!countsDown());
            case IS_NO_SUM -> kind("Invented value") + did(0) + ".";
            case ENDED_TOO_EARLY -> endedTooEarly();
        };
    }

    private String unwritten(Contradiction reason) {
        WrongAnswer.Call failed = failedWrite(events, part, reason, culprits[0]);
        if (failed != null) {
            return kind("Failed write")
                    + did(0)
                    + ", but the write of "
                    + (reason == Contradiction.WAS_NEVER_ADDED ? "one element" : "that value")
                    + " is recorded as failed"
                    + FailedWrites.error(failed.end())
                    + ".";
        }
        return kind("Invented value")
                + did(0)
                + switch (reason) {
                    case WAS_NEVER_ADDED -> ", with an element that no client had added.";
                    case WAS_NEVER_ENQUEUED -> ", which no client had enqueued.";
                    default -> ", which was never written.";
                };
    }

    private String wrongTotal(boolean tooHigh) {
        return did(0) + ", which is too " + (tooHigh ? "high." : "low.");
    }

    /**
     * Returns whether the clients add a negative amount to the counter. {@link Counters} only
     * checks counters whose changes all have the same amount.
     */
    private boolean countsDown() {
        return Arrays.stream(part.invocations())
                .mapToObj(events::get)
                .filter(call -> !isRead(call))
                .anyMatch(call -> call.value() instanceof Value.Int(long amount) && amount < 0);
    }

    private String endedTooEarly() {
        if (answer(1) instanceof Value.Seq) {
            return kind(Losses.ofElement(events, part, culprits[0], culprits[1]))
                    + who(1)
                    + " missed what "
                    + who(0)
                    + " had added "
                    + earlier(0, 1)
                    + ".";
        }
        if (isRead(call(1)) && !isRead(call(0))) {
            return kind("Stale read")
                    + did(1)
                    + ", but "
                    + asked(0)
                    + " had ended "
                    + earlier(0, 1)
                    + ".";
        }
        if (isRead(call(1))) {
            return (part.name() instanceof Value.Nil
                            ? "The value"
                            : "Key " + Value.shown(part.name()))
                    + " went back in time: a client read "
                    + shortened(Value.shown(answer(0)))
                    + ", and "
                    + apart(0, 1)
                    + " later "
                    + (call(0).hasClientOf(call(1)) ? "it" : "another one")
                    + " read the older "
                    + shortened(Value.shown(answer(1)))
                    + ".";
        }
        return kind("Wrong order")
                + asked(1)
                + " began "
                + apart(0, 1)
                + " after "
                + (isRead(call(0))
                        ? "a client had read " + shortened(Value.shown(answer(0)))
                        : asked(0) + " had ended")
                + ", but must have come first.";
    }

    /**
     * Returns a failed attempt to write what an operation has found, or null if there is none.
     *
     * @param reason why the answer of {@code reader} is wrong
     */
    static WrongAnswer.@Nullable Call failedWrite(
            List<HistoryEvent> events, Part part, Contradiction reason, int reader) {
        if (reader < 0 || part.crashed(reader)) {
            return null;
        }
        int end = part.completions()[reader];
        var read = new WrongAnswer.Call(events.get(part.invocations()[reader]), events.get(end));
        Set<Value> unwritten =
                switch (reason) {
                    case WAS_NEVER_WRITTEN, WAS_NEVER_ENQUEUED -> Set.of(read.found());
                    case WAS_NEVER_ADDED -> unadded(events, part, reader);
                    default -> Set.of();
                };
        Map<Long, HistoryEvent> open = new HashMap<>();
        for (int i = 0; !unwritten.isEmpty() && i < events.size(); i++) {
            HistoryEvent event = events.get(i);
            HistoryEvent call = open.remove(event.process());
            if (event.type() == HistoryEvent.Type.INVOKE && i < end) {
                open.put(event.process(), event);
            } else if (call != null
                    && event.type() == HistoryEvent.Type.FAIL
                    // Such a request has usually not even reached a node.
                    && !event.isUnsupported()
                    && call.key().equals(read.invocation().key())
                    && !isRead(call)
                    && unwritten.contains(written(call))) {
                return new WrongAnswer.Call(call, event);
            }
        }
        return null;
    }

    /** Returns the elements of a read that no operation of the part had begun to add. */
    static Set<Value> unadded(List<HistoryEvent> events, Part part, int read) {
        int end = part.completions()[read];
        Set<Value> elements = new LinkedHashSet<>();
        if (events.get(end).value() instanceof Value.Seq(List<Value> returned)) {
            elements.addAll(returned);
        }
        for (int invocation : part.invocations()) {
            if (invocation < end && !isRead(events.get(invocation))) {
                elements.remove(events.get(invocation).value());
            }
        }
        return elements;
    }

    /** Returns the value that a write or cas tried to write. */
    static Value written(HistoryEvent call) {
        return call.f().equals("cas")
                        && call.value() instanceof Value.Seq(var pair)
                        && !pair.isEmpty()
                ? pair.getLast()
                : call.value();
    }

    private String stale(int late, int newer) {
        HistoryEvent change = call(newer);
        boolean read = isRead(change);
        String what = Value.shown(read ? answer(newer) : written(change));
        return kind(isRead(call(late)) ? "Stale read" : "Stale " + call(late).f())
                + did(late)
                + ", but "
                + shortened(what)
                + " had been "
                + (read ? "read " : change.f().equals("append") ? "appended " : "written ")
                + earlier(newer, late)
                + ".";
    }

    private String kind(String name) {
        return name
                + (part.name() instanceof Value.Nil ? "" : " of key " + Value.shown(part.name()))
                + ": ";
    }

    private String who(int culprit) {
        HistoryEvent end = end(culprit);
        String node = end.node() == null ? call(culprit).node() : end.node();
        return node == null ? client(culprit) : Value.shortened(node);
    }

    private String client(int culprit) {
        return call(culprit).who();
    }

    /** Returns what a client asked for, for example "append 5". */
    private String asked(int culprit) {
        HistoryEvent call = call(culprit);
        return call.value() instanceof Value.Nil
                ? call.f()
                : call.f() + " " + shortened(Value.shown(call.value()));
    }

    private String did(int culprit) {
        HistoryEvent call = call(culprit);
        if (end(culprit).type() == HistoryEvent.Type.FAIL) {
            return who(culprit) + " refused " + asked(culprit);
        }
        boolean answered = isAnswered(call, end(culprit)) || !call.value().equals(answer(culprit));
        return answered
                ? who(culprit) + " returned " + shortened(Value.shown(answer(culprit)))
                : who(culprit) + " accepted " + asked(culprit);
    }

    static String shortened(String text) {
        return text.length() <= VALUE_LENGTH
                ? text
                : "…" + text.substring(text.length() - VALUE_LENGTH);
    }

    /** Returns whether the result of an operation says more about it than its argument. */
    static boolean isAnswered(HistoryEvent call, HistoryEvent end) {
        boolean locks = call.f().equals("acquire") || call.f().equals("release");
        return isRead(call)
                || (call.value() instanceof Value.Nil
                        && !(locks && end.value() instanceof Value.Nil));
    }

    static boolean isRead(HistoryEvent call) {
        return call.f().equals("read") || call.f().equals("get");
    }

    private HistoryEvent call(int culprit) {
        return events.get(part.invocations()[culprits[culprit]]);
    }

    private HistoryEvent end(int culprit) {
        int end = part.completions()[culprits[culprit]];
        return end < 0 ? call(culprit) : events.get(end);
    }

    private Value answer(int culprit) {
        return end(culprit).value();
    }

    private String earlier(int from, int to) {
        return apart(from, to) + " earlier";
    }

    private String apart(int from, int to) {
        return end(from).apartFrom(call(to));
    }
}
