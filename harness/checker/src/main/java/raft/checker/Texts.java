package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Turns the gets, puts, appends and deletes of one key into the history of a register. This
 * requires that each append adds a different text. The answer of a get then shows the order of the
 * appends.
 *
 * <p>An append that some get saw becomes a cas. For example, if a get returned "ab", the append of
 * "b" is a cas from "a" to "ab". An append that no get saw becomes a write of a value that no
 * client reads. This is correct because no get can come between that append and the next put or
 * delete: such a get would have seen the append. If no get saw an append and its outcome is
 * unknown, the append is left out.
 *
 * <p>There must be only one way to split an answer into pieces, which are the texts of single puts
 * and appends. So no text that a client appends or puts may be a prefix of another one.
 */
final class Texts {
    private static final int NONE = -1;
    private static final int PUT = -2;

    private final Part part;
    private final List<HistoryEvent> events;
    private final Meter.Gauge gauge;

    /** For each text: the append that adds it, or {@link #PUT} if a put writes it. */
    private final Map<String, Integer> pieces = new HashMap<>();

    private final Map<String, Integer> putValues = new HashMap<>();
    private int[] lengths = new int[0];
    private final int[] first;
    private final int[] second;
    private int valueCount = 1;

    private Texts(Part part, List<HistoryEvent> events, Meter.Gauge gauge) {
        this.part = part;
        this.events = events;
        this.gauge = gauge;
        first = new int[part.operationCount()];
        second = new int[part.operationCount()];
        Arrays.fill(second, NONE);
    }

    /** Returns the register's history, or null if the part cannot be converted. */
    static @Nullable RegisterPart register(
            Part part, List<HistoryEvent> events, Meter.Gauge gauge) {
        var texts = new Texts(part, events, gauge);
        return texts.collect() ? texts.register() : null;
    }

    /**
     * Collects the texts that clients appended or put. Returns false if they are ambiguous, if a
     * value is not a text, or if the part has a cas.
     */
    private boolean collect() {
        for (int i = 0; i < part.operationCount(); i++) {
            gauge.check();
            HistoryEvent call = events.get(part.invocations()[i]);
            boolean append = call.f().equals("append");
            if (call.f().equals("cas")) {
                return false;
            }
            if (!append && !isPut(call)) {
                continue;
            }
            String text = text(call.value());
            if (text == null || (append && text.isEmpty())) {
                return false;
            }
            if (!text.isEmpty()) {
                Integer known = pieces.put(text, append ? i : PUT);
                if (known != null && (append || known != PUT)) {
                    return false;
                }
            }
        }
        String before = null;
        for (String piece : new TreeSet<>(pieces.keySet())) {
            if (before != null && piece.startsWith(before)) {
                return false;
            }
            before = piece;
        }
        lengths = pieces.keySet().stream().mapToInt(String::length).distinct().sorted().toArray();
        return true;
    }

    private static boolean isPut(HistoryEvent call) {
        return call.f().equals("put") || call.f().equals("write");
    }

    private static @Nullable String text(Value value) {
        return switch (value) {
            case Value.Nil ignored -> "";
            case Value.Text(String text) -> text;
            default -> null;
        };
    }

    private @Nullable RegisterPart register() {
        int count = part.operationCount();
        byte[] kinds = new byte[count];
        List<Integer> appends = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            gauge.check();
            HistoryEvent call = events.get(part.invocations()[i]);
            if (call.f().equals("append")) {
                appends.add(i);
            } else if (isPut(call)) {
                kinds[i] = RegisterPart.WRITE;
                first[i] = put(text(call.value()));
            } else if (call.f().equals("delete")) {
                kinds[i] = RegisterPart.WRITE;
            } else {
                String answer = text(events.get(part.completions()[i]).value());
                if (answer == null) {
                    return null;
                }
                first[i] = spelled(answer);
            }
        }
        for (int append : appends) {
            if (second[append] != NONE) {
                kinds[append] = RegisterPart.CAS;
            } else {
                kinds[append] = part.crashed(append) ? RegisterPart.NOTHING : RegisterPart.WRITE;
                first[append] = valueCount++;
            }
        }
        return RegisterPart.of(part, kinds, first, second, valueCount);
    }

    private int put(@Nullable String text) {
        return text == null || text.isEmpty()
                ? 0
                : putValues.computeIfAbsent(text, t -> valueCount++);
    }

    /**
     * Returns the register value that stands for the answer of a get. If the puts and appends
     * cannot produce the answer, returns a new value that no operation writes.
     */
    private int spelled(String answer) {
        int value = 0;
        int at = 0;
        while (at < answer.length()) {
            gauge.check();
            String piece = pieceAt(answer, at);
            int operation = piece == null ? NONE : pieces.getOrDefault(piece, NONE);
            if (piece == null || operation == NONE || (operation == PUT && at > 0)) {
                return valueCount++;
            }
            if (operation == PUT) {
                value = put(piece);
            } else if (second[operation] == NONE) {
                first[operation] = value;
                second[operation] = valueCount++;
                value = second[operation];
            } else if (first[operation] == value) {
                value = second[operation];
            } else {
                return valueCount++;
            }
            at += piece.length();
        }
        return value;
    }

    private @Nullable String pieceAt(String answer, int at) {
        for (int length : lengths) {
            if (at + length > answer.length()) {
                return null;
            }
            String piece = answer.substring(at, at + length);
            if (pieces.containsKey(piece)) {
                return piece;
            }
        }
        return null;
    }
}
