package raft.shell.live;

import raft.checker.history.Value;

/** Converts keys and values from and to the text that users type and read. */
public final class DataText {
    private DataText() {}

    /** Returns a number for a plain integer such as -7, otherwise a text (also for 007 and 1.5). */
    public static Value parse(String word) {
        try {
            long number = Long.parseLong(word);
            return Long.toString(number).equals(word) ? Value.of(number) : Value.of(word);
        } catch (NumberFormatException e) {
            return Value.of(word);
        }
    }

    public static String of(Value value) {
        return Value.plain(value);
    }
}
