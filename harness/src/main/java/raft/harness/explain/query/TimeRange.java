package raft.harness.explain.query;

import raft.harness.support.text.DurationSyntax;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A range of times or durations in a filter. It counts microseconds, as the report does.
 *
 * @param from inclusive
 * @param to exclusive
 */
record TimeRange(long from, long to) {
    private static final long ENDLESS = Long.MAX_VALUE;
    private static final Pattern BOUND = Pattern.compile("([<>])=?(.*)");
    private static final Pattern BOTH = Pattern.compile("(.*?)(?:\\.\\.|-)(.*)");

    /** Reads a range, or a moment. A moment lasts until its last digit changes. */
    static TimeRange ofTime(String text) throws FilterException {
        if (isRange(text)) {
            return range(text);
        }
        long from = micros(text);
        String lastNumber = text.replaceFirst("^.*?([\\d.]+[a-z]*)$", "$1");
        String lastDigit = lastNumber.replaceAll("\\d", "0").replaceFirst("0([a-z]*)$", "1$1");
        return new TimeRange(from, from + Math.max(1, micros(lastDigit)));
    }

    /** Reads a range, or a minimum. */
    static TimeRange ofDuration(String text) throws FilterException {
        return isRange(text) ? range(text) : new TimeRange(micros(text), ENDLESS);
    }

    private static boolean isRange(String text) {
        return BOUND.matcher(text).matches() || BOTH.matcher(text).matches();
    }

    private static TimeRange range(String text) throws FilterException {
        Matcher bound = BOUND.matcher(text);
        if (bound.matches()) {
            long limit = micros(bound.group(2));
            boolean isLower = bound.group(1).equals(">");
            long step = text.contains("=") == isLower ? 0 : 1;
            return isLower ? new TimeRange(limit + step, ENDLESS) : new TimeRange(0, limit + step);
        }
        String from = BOTH.matcher(text).replaceFirst("$1");
        String to = BOTH.matcher(text).replaceFirst("$2");
        // In "100..500ms", the unit counts for both ends.
        String unit = from.matches("[\\d.]+") ? to.replaceFirst("^[\\d.]+([a-z]*).*", "$1") : "";
        var range =
                new TimeRange(
                        from.isEmpty() ? 0 : micros(from + unit),
                        to.isEmpty() ? ENDLESS : micros(to));
        if (range.from >= range.to) {
            throw new FilterException("the range '" + text + "' must begin before it ends");
        }
        return range;
    }

    private static long micros(String text) throws FilterException {
        try {
            return DurationSyntax.parse(text).toNanos() / 1000;
        } catch (IllegalArgumentException e) {
            throw new FilterException(
                    "'" + text + "' is not a time; write 500ms, 20s or a range such as 20s..25s");
        }
    }

    boolean contains(long micros) {
        return from <= micros && micros < to;
    }

    /** Returns whether anything between two moments, both inclusive, is in this range. */
    boolean overlaps(long firstMicros, long lastMicros) {
        return firstMicros < to && lastMicros >= from;
    }
}
