package raft.harness.support.text;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads "500ms", "60s", "1.5m", "8h", a sum such as "1m30s", or a bare number of seconds. */
public final class DurationSyntax {
    private static final String NUMBER = "\\d{1,9}(?:\\.\\d{1,9})?";
    private static final Pattern PART = Pattern.compile("\\G(" + NUMBER + ") ?(ms|s|min|m|h) ?");

    private DurationSyntax() {}

    /**
     * @throws IllegalArgumentException if the text is not a duration
     */
    public static Duration parse(String text) {
        String withUnit = text.matches(NUMBER) ? text + "s" : text;
        Matcher part = PART.matcher(withUnit);
        double nanos = 0;
        double previousUnit = Double.MAX_VALUE;
        int end = 0;
        while (part.find() && unitNanos(part.group(2)) < previousUnit) {
            previousUnit = unitNanos(part.group(2));
            nanos += Double.parseDouble(part.group(1)) * previousUnit;
            end = part.end();
        }
        if (end == 0 || end < withUnit.length()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a duration; write 500ms, 60s, 1m30s or 8h");
        }
        return Duration.ofNanos(Math.round(nanos));
    }

    private static double unitNanos(String unit) {
        return switch (unit) {
            case "ms" -> 1e6;
            case "m", "min" -> 60e9;
            case "h" -> 3600e9;
            default -> 1e9;
        };
    }
}
