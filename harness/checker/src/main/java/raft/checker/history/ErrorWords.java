package raft.checker.history;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/** What the error text of another tool says about an operation. */
enum ErrorWords {
    /** The text reports success, as "OK" does. */
    NONE,
    /** A comparison found another value or version. */
    MISMATCH,
    /** The key does not exist. */
    NOT_FOUND,
    /** The client does not know the outcome. */
    UNKNOWN,
    /** The operation did not succeed, but the text does not say whether it may have happened. */
    UNCLEAR;

    private static final Set<String> SUCCESSES =
            Set.of("", "ok", "nil", "null", "none", "success", "succeeded", "noerror");

    /** "cas-failed" is not here, because some tests report every failure of a cas with it. */
    private static final List<String> MISMATCHES =
            List.of(
                    "comparefailed",
                    "comparisonfailed",
                    "preconditionfailed",
                    "mismatch",
                    "casmismatch",
                    "valuemismatch",
                    "casvaluemismatch",
                    "wrongvalue",
                    "errversion");

    private static final Set<String> ABSENCES =
            Set.of(
                    "nokey",
                    "nosuchkey",
                    "notfound",
                    "keynotfound",
                    "notexist",
                    "doesnotexist",
                    "keydoesnotexist");

    private static final List<String> UNKNOWNS =
            List.of(
                    "timeout",
                    "timedout",
                    "deadline",
                    "maybe",
                    "unknown",
                    "indeterminate",
                    "cancel");

    private static final int READ_MOST = 200;

    static ErrorWords of(String text) {
        var letters = new StringBuilder();
        text.chars().limit(READ_MOST).filter(Character::isLetter).forEach(letters::appendCodePoint);
        String words = letters.toString().toLowerCase(Locale.ROOT);
        if (SUCCESSES.contains(words) && (!words.isEmpty() || text.isBlank())) {
            return NONE;
        }
        if (MISMATCHES.stream().anyMatch(words::startsWith)) {
            return MISMATCH;
        }
        if (ABSENCES.contains(words.startsWith("err") ? words.substring(3) : words)) {
            return NOT_FOUND;
        }
        return words.equals("info") || UNKNOWNS.stream().anyMatch(words::contains)
                ? UNKNOWN
                : UNCLEAR;
    }

    /** Returns the error of a cas that found another value, as {@link HistoryEvent} needs it. */
    static String refusal(String text) {
        return text.startsWith(HistoryEvent.COMPARE_FAILED)
                ? text
                : HistoryEvent.COMPARE_FAILED + ": " + text;
    }
}
