package raft.harness.workload;

import com.google.common.base.Ascii;

import raft.checker.history.Value;

import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A value of many kilobytes. Workloads and histories have only its short name, such as {@code
 * 17_64kB}. A store gets that name, followed by letters that depend on it and do not compress.
 */
public final class LargeValue {
    static final int KILOBYTES_MAX = 4_096;

    private static final Pattern NAME = Pattern.compile("[0-9]{1,18}_([0-9]{1,4})kB");
    private static final int LETTER_COUNT = 26;

    /** A history shows this much of a damaged value. */
    private static final int SHOWN_LENGTH = 32;

    private LargeValue() {}

    static Value of(long number, int kilobytes) {
        return Value.of(number + "_" + kilobytes + "kB");
    }

    /** Returns whether this is the name of a large value. */
    public static boolean isName(Value value) {
        return value instanceof Value.Text(String text) && NAME.matcher(text).matches();
    }

    /** Returns the whole value for a name, and any other text as it is. */
    public static String expanded(String text) {
        Matcher name = NAME.matcher(text);
        if (!name.matches()) {
            return text;
        }
        int length = Math.min(KILOBYTES_MAX, Integer.parseInt(name.group(1))) * 1_000;
        byte[] letters = new byte[Math.max(0, length - text.length() - 1)];
        new SplittableRandom(text.hashCode()).nextBytes(letters);
        for (int i = 0; i < letters.length; i++) {
            letters[i] = (byte) ('a' + Byte.toUnsignedInt(letters[i]) % LETTER_COUNT);
        }
        return text + "_" + new String(letters, StandardCharsets.US_ASCII);
    }

    /**
     * Undoes {@link #expanded}. A value that the store has changed becomes one that nobody wrote.
     */
    public static String shortened(String text) {
        Matcher name = NAME.matcher(text);
        if (!name.lookingAt()) {
            return text;
        }
        return text.strip().equals(expanded(name.group()))
                ? name.group()
                : "%s (damaged, %d bytes)"
                        .formatted(Ascii.truncate(text, SHOWN_LENGTH, "…"), text.length());
    }
}
