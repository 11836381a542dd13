package raft.shell.init;

import java.io.Serial;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Limits the text that the variables of one file expand to. Ten lines that each repeat the previous
 * variable ten times would otherwise fill any memory.
 */
final class TextAllowance {
    /** The clause that tells the user why a file was skipped. */
    static final String REASON = "its variables expand to too much text";

    private static final int TOTAL_MAX = 4_000_000;

    /** The most characters that the variables of one value may add to it. */
    private static final int GROWTH_MAX = 32_000;

    /** Ends the reading of the file. */
    static final class ExceededException extends RuntimeException {
        @Serial private static final long serialVersionUID = 1L;

        ExceededException() {
            super(REASON);
        }
    }

    private long total;

    /** Counts a text, and returns it. */
    String spend(String text) {
        total += text.length() + 1;
        if (total > TOTAL_MAX) {
            throw new ExceededException();
        }
        return text;
    }

    /** Replaces each reference by its value, and counts these values. */
    String replace(String text, Pattern reference, Function<MatchResult, String> value) {
        Matcher found = reference.matcher(text);
        var result = new StringBuilder();
        while (found.find()) {
            found.appendReplacement(result, Matcher.quoteReplacement(spend(value.apply(found))));
            if (result.length() - found.end() > GROWTH_MAX) {
                throw new ExceededException();
            }
        }
        return found.appendTail(result).toString();
    }
}
