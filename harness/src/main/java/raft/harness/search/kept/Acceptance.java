package raft.harness.search.kept;

import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * A team's decision that an open finding does not fail its tests.
 *
 * @param log a regular expression that a line of some node's log must have, or null
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Acceptance(String reason, @Nullable String log) {
    public Acceptance {
        if (reason == null || reason.isBlank()) {
            throw new IllegalArgumentException(
                    "an acceptance needs a reason, such as the link to your issue");
        }
        try {
            if (log != null && Pattern.compile(log).matcher("").find()) {
                throw new IllegalArgumentException(
                        "the pattern '" + log + "' fits every line; name words of the log");
            }
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "'" + log + "' is no regular expression: " + e.getDescription(), e);
        }
    }
}
