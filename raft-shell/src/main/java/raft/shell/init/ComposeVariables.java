package raft.shell.init;

import org.jspecify.annotations.Nullable;

import raft.harness.support.files.SecretVariables;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The variables of a Compose file. One that is unknown or may be a secret stays as it is written,
 * so that it never gets into a draft.
 */
record ComposeVariables(Map<String, String> values, TextAllowance allowance) {
    /** The last group may hold one more reference, as in <code>${A:-${B}}</code>. */
    private static final Pattern REFERENCE =
            Pattern.compile(
                    "\\$(?:\\$|(\\w+)|\\{(\\w+)(?:(:?)([-+?])((?:\\$\\{[^{}]*+}|[^}])*+))?})");

    private static final Pattern ASSIGNMENT =
            Pattern.compile(
                    "\\s*(?:export\\s+)?(\\w+)\\s*[=:]\\s*(?:'([^']*)'|\"([^\"]*)\"|(.*?))\\s*(?:\\s#.*)?");

    /** Returns these variables and those of a file such as .env, which replace none. */
    ComposeVariables with(String file) {
        // Each copy of the variables takes time, however short the file is.
        values.keySet().forEach(allowance::spend);
        Map<String, String> all = new HashMap<>(values);
        var result = new ComposeVariables(all, allowance);
        for (String line : allowance.spend(file).lines().toList()) {
            Matcher found = ASSIGNMENT.matcher(line);
            if (found.matches() && !values.containsKey(found.group(1))) {
                String text = found.group(3) != null ? found.group(3) : found.group(4);
                all.put(found.group(1), text == null ? found.group(2) : result.filledIn(text));
            }
        }
        return result;
    }

    String filledIn(String text) {
        return allowance.replace(allowance.spend(text), REFERENCE, this::replacement);
    }

    private String replacement(MatchResult found) {
        String name = found.group(1) != null ? found.group(1) : found.group(2);
        String value =
                name == null
                        ? null
                        : value(name, ":".equals(found.group(3)), found.group(4), found.group(5));
        return value == null ? found.group() : value;
    }

    private @Nullable String value(
            String name, boolean isEmptyUnset, @Nullable String operator, String other) {
        String value = values.get(name);
        boolean isSet = value != null && !(isEmptyUnset && value.isEmpty());
        if ("+".equals(operator)) {
            return isSet ? filledIn(other) : "";
        }
        if (!isSet && "-".equals(operator)) {
            return filledIn(other);
        }
        // A URL may have a password before its '@'.
        return value == null || SecretVariables.isSecret(name, value) || value.contains("@")
                ? null
                : value;
    }
}
