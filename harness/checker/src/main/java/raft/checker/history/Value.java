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

    static String shortened(String text) {
        return text.length() <= SHOWN_MOST
                ? text
                : text.substring(0, SHOWN_MOST) + "… (" + text.length() + " characters)";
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
