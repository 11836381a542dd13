package raft.checker.history;

import java.util.List;

/** A key or a value in a history: nil, an integer, a text, a boolean, or a list of values. */
public sealed interface Value {
    Nil NIL = new Nil();

    /** Maximum characters to show, because longer texts fill a terminal. */
    int SHOWN_MOST = 400;

    /** No value: a key that was never written, or the result of a read that is still open. */
    record Nil() implements Value {
        @Override
        public String toString() {
            return "nil";
        }
    }

    record Int(long number) implements Value {
        @Override
        public String toString() {
            return Long.toString(number);
        }
    }

    record Text(String text) implements Value {
        @Override
        public String toString() {
            return '"' + text + '"';
        }
    }

    record Bool(boolean truth) implements Value {
        @Override
        public String toString() {
            return Boolean.toString(truth);
        }
    }

    /** Several values in order; a cas is {@code [expected, new]}. */
    record Seq(List<Value> values) implements Value {
        public Seq {
            values = List.copyOf(values);
        }

        @Override
        public String toString() {
            return values.toString();
        }
    }

    /** Returns the text to show to users: if it is very long, only its beginning and its length. */
    static String shown(Value value) {
        return shortened(value.toString());
    }

    /** Returns a text of the user as {@link #shown} does: shortened and {@link #printable}. */
    static String shortened(String text) {
        return printable(
                text.length() <= SHOWN_MOST
                        ? text
                        : text.substring(0, SHOWN_MOST) + "… (" + text.length() + " characters)");
    }

    /**
     * Writes control characters as JSON does. Otherwise a terminal would obey them. The same goes
     * for half of a surrogate pair, which would be printed as '?'.
     */
    static String printable(String raw) {
        String text = Surrogates.encodable(raw);
        if (text.chars().noneMatch(Value::isControl)) {
            return text;
        }
        var out = new StringBuilder();
        text.chars()
                .forEach(c -> out.append(isControl(c) ? "\\u%04x".formatted(c) : (char) c + ""));
        return out.toString();
    }

    /** Returns whether a character controls the terminal or the direction of the text. */
    static boolean isControl(int c) {
        return Character.isISOControl(c)
                || (c >= 0x202a && c <= 0x202e)
                || (c >= 0x2066 && c <= 0x2069);
    }

    /** Returns a text without its quotes, and any other value as {@code toString} does. */
    static String plain(Value value) {
        return value instanceof Text(String text) ? text : value.toString();
    }

    /**
     * Reads a value that a user typed, as EDN or JSON. A word without quotes is a text.
     *
     * @throws IllegalArgumentException if the text is not one value
     */
    static Value parse(String typed) {
        if (typed.isEmpty() || typed.equals("null")) {
            return typed.isEmpty() ? of("") : NIL;
        }
        try {
            var in = new Cursor("", typed, 1);
            Value value = typed.startsWith("{\"") ? Json.value(in) : Edn.value(in);
            Edn.skipSpace(in);
            if (in.atEnd()) {
                return value;
            }
        } catch (HistoryFormatException e) {
            // The error below names the remedy.
        }
        throw new IllegalArgumentException(
                "'"
                        + shortened(typed)
                        + "' is not a value; write, for example, 0, '\"a b\"' or '[1 2]'");
    }

    static Value of(long number) {
        return new Int(number);
    }

    static Value of(String text) {
        return new Text(text);
    }

    static Value of(Value... values) {
        return new Seq(List.of(values));
    }
}
