package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.LongNode;

import java.util.Locale;
import java.util.regex.Pattern;

/** Parses numbers and booleans, in the forms that different encodings give them. */
final class ScalarParser {
    private static final Pattern DIGITS = Pattern.compile("-?\\d{1,15}");

    private ScalarParser() {}

    /** Returns {@link Rpc#NONE} if the value is no whole number. */
    static long number(JsonNode value) {
        if (value.isBigInteger() && value.bigIntegerValue().bitLength() == Long.SIZE) {
            // An unsigned field holds a negative number, usually -1 for "none".
            return number(LongNode.valueOf(value.bigIntegerValue().longValue()));
        }
        boolean isWhole =
                value.isString()
                        ? DIGITS.matcher(value.asString()).matches()
                        : value.canConvertToExactIntegral() && Math.abs(value.asDouble()) < 1e15;
        return isWhole ? value.asLong() : Rpc.NONE;
    }

    static @Nullable Boolean truth(JsonNode value) {
        return switch (value.asString("").toLowerCase(Locale.ROOT)) {
            case "true", "1", "yes" -> true;
            case "false", "0", "no" -> false;
            default -> null;
        };
    }

    /** Returns whether a value has more than the defaults that an encoding fills in. */
    static boolean isSet(JsonNode value) {
        if (value.isContainer()) {
            return value.valueStream().anyMatch(ScalarParser::isSet);
        }
        long number = number(value);
        return number != Rpc.NONE
                ? number > 0
                : !value.isNull() && !value.asString("").isEmpty() && value.asBoolean(true);
    }
}
