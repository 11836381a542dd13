package raft.harness.cluster;

import raft.checker.history.Value;
import raft.harness.workload.LargeValue;

/**
 * Converts values of a history to text for a store that keeps only text. Numbers become decimal
 * text and are read back as numbers. So {@code 7} and {@code "7"} are the same value, and a
 * workload with numbers must not use texts that look like numbers.
 */
public final class StoredText {
    private static final int LONG_DIGITS_MAX = 20;

    private StoredText() {}

    /**
     * Converts a number or a text to its stored form.
     *
     * @throws IllegalArgumentException for any other value
     */
    public static String of(Value value) {
        return switch (value) {
            case Value.Int(long number) -> Long.toString(number);
            case Value.Text(String text) -> LargeValue.expanded(text);
            case Value.Nil(), Value.Bool(_), Value.Seq(_) ->
                    throw new IllegalArgumentException("a store of texts cannot keep " + value);
        };
    }

    /** Converts a stored text back to a value. */
    public static Value value(String text) {
        return isCanonicalLong(text)
                ? Value.of(Long.parseLong(text))
                : Value.of(LargeValue.shortened(text));
    }

    /** Accepts "7" and "-7", but not "07", "+7", "-0" or digits of other scripts. */
    private static boolean isCanonicalLong(String text) {
        if (text.isEmpty() || text.length() > LONG_DIGITS_MAX) {
            return false;
        }
        for (int i = text.charAt(0) == '-' ? 1 : 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        try {
            return Long.toString(Long.parseLong(text)).equals(text);
        } catch (NumberFormatException e) {
            return false;
        }
    }
}
