package raft.checker.history;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Reads the subset of EDN, Clojure's data format, that histories use. A symbol or a keyword
 * (without its colon) becomes a {@link Value.Text}. A set, list or vector becomes a {@link
 * Value.Seq}, and a map becomes a Seq of [key, value] pairs. Tags are dropped. Only {@link
 * Cursor#isUnordered} tells a set from a list.
 */
final class Edn {

    private Edn() {}

    static void skipSpace(Cursor in) throws HistoryFormatException {
        while (!in.atEnd()) {
            char c = in.peek();
            if (c == ';') {
                while (!in.atEnd() && in.peek() != '\n' && in.peek() != '\r') {
                    in.next();
                }
            } else if (isSpace(c) || c == '\ufeff') {
                in.next();
            } else if (c != '#' || !discarded(in)) {
                return;
            }
        }
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isSpace(char c) {
        return c == ' ' || c == ',' || c == '\n' || c == '\t' || c == '\r' || c == '\f';
    }

    private static boolean isDelimiter(char c) {
        return switch (c) {
            case ';', '"', '(', ')', '[', ']', '{', '}' -> true;
            default -> isSpace(c);
        };
    }

    /** Skips a value that is commented out with "#_". Returns false if no such value is next. */
    private static boolean discarded(Cursor in) throws HistoryFormatException {
        int start = in.position();
        in.next();
        if (in.next() != '_') {
            in.moveTo(start);
            return false;
        }
        in.enter();
        value(in);
        in.leave();
        return true;
    }

    /** Skips a tag such as #jepsen.history.Op, and the space after it. */
    static void skipTag(Cursor in) throws HistoryFormatException {
        word(in);
        skipSpace(in);
    }

    static Value value(Cursor in) throws HistoryFormatException {
        skipSpace(in);
        return valueHere(in);
    }

    private static Value valueHere(Cursor in) throws HistoryFormatException {
        char c = in.peek();
        return switch (c) {
            case '"' -> Value.of(in.quoted());
            case '[' -> many(in, ']');
            case '(' -> many(in, ')');
            case '{' -> inOneOrder(map(in));
            case '#' -> tagged(in);
            default -> atom(in);
        };
    }

    /**
     * Sorts the entries of a set or a map. Equal sets or maps must become equal values, in whatever
     * order the file lists their entries.
     */
    private static Value inOneOrder(List<Value> values) {
        return new Value.Seq(values.stream().sorted(ValueOrder::compare).toList());
    }

    private static List<Value> map(Cursor in) throws HistoryFormatException {
        List<Value> pairs = new ArrayList<>();
        entries(in, (key, value) -> pairs.add(Value.of(key, value)));
        return pairs;
    }

    /** Reads the entries of a map, in order; the cursor must be at the opening brace. */
    static void entries(Cursor in, BiConsumer<Value, Value> entries) throws HistoryFormatException {
        in.enter();
        in.next();
        while (true) {
            skipSpace(in);
            if (in.atEnd()) {
                throw in.error("the closing '}' of a map is missing");
            }
            if (in.peek() == '}') {
                in.next();
                in.leave();
                return;
            }
            int at = in.position();
            Value key = valueHere(in);
            skipSpace(in);
            if (in.peek() == '}') {
                throw in.errorAt(at, "this key has no value");
            }
            entries.accept(key, valueHere(in));
        }
    }

    /** Returns the value of {@code name} in a map's pairs, or null if the map lacks it. */
    static @Nullable Value lookup(List<Value> pairs, String name) {
        for (Value pair : pairs) {
            if (pair instanceof Value.Seq(List<Value> entry)
                    && entry.size() == 2
                    && entry.getFirst() instanceof Value.Text(String text)
                    && text.equals(name)) {
                return entry.get(1);
            }
        }
        return null;
    }

    private static Value many(Cursor in, char close) throws HistoryFormatException {
        int start = in.position();
        in.enter();
        in.next();
        List<Value> values = new ArrayList<>();
        while (true) {
            skipSpace(in);
            if (in.atEnd()) {
                throw in.errorAt(start, "the closing '" + close + "' is missing");
            }
            if (in.peek() == close) {
                in.next();
                in.leave();
                return new Value.Seq(values);
            }
            values.add(valueHere(in));
        }
    }

    private static Value tagged(Cursor in) throws HistoryFormatException {
        in.next();
        if (in.peek() == '{') {
            Value set = inOneOrder(((Value.Seq) many(in, '}')).values());
            in.markAsSet(set);
            return set;
        }
        if (in.peek() == '#') {
            // A special number: ##NaN or ##Inf.
            return Value.of("#" + word(in));
        }
        in.enter();
        word(in);
        Value value = value(in);
        in.leave();
        return value;
    }

    private static Value atom(Cursor in) throws HistoryFormatException {
        int start = in.position();
        char c = in.peek();
        boolean number = isDigit(c);
        if (c == '-' || c == '+') {
            in.next();
            number = isDigit(in.peek());
            in.moveTo(start);
        }
        if (number) {
            Value value = in.number();
            if (in.atEnd() || isDelimiter(in.peek())) {
                return value;
            }
            // A ratio or a number in another base: keep it as text.
            in.moveTo(start);
            return Value.of(word(in));
        }
        if (c == '\\') {
            in.next();
            in.next();
            word(in);
            return Value.of(in.between(start, in.position()));
        }
        if (c == ':') {
            in.next();
        }
        String word = word(in);
        if (word.isEmpty()) {
            throw in.errorAt(start, "expected an EDN value, not " + in.here());
        }
        if (c == ':') {
            return Value.of(word);
        }
        return switch (word) {
            case "nil" -> Value.NIL;
            case "true" -> new Value.Bool(true);
            case "false" -> new Value.Bool(false);
            default -> Value.of(word);
        };
    }

    private static String word(Cursor in) {
        int start = in.position();
        while (!in.atEnd() && !isDelimiter(in.peek())) {
            in.next();
        }
        return in.between(start, in.position());
    }

    static void write(StringBuilder out, Value value) {
        switch (value) {
            case Value.Nil ignored -> out.append("nil");
            case Value.Int(long number) -> out.append(number);
            case Value.Bool(boolean truth) -> out.append(truth);
            case Value.Text(String text) -> Json.write(out, text);
            case Value.Seq(List<Value> values) -> {
                out.append('[');
                for (int i = 0; i < values.size(); i++) {
                    if (i > 0) {
                        out.append(' ');
                    }
                    write(out, values.get(i));
                }
                out.append(']');
            }
        }
    }
}
