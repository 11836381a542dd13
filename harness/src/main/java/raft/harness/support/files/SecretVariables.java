package raft.harness.support.files;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Decides which values of {@code --env} are secret, and keeps them out of commands. */
public final class SecretVariables {
    private static final String OPTION = "--env";
    private static final Pattern SECRET_NAME =
            Pattern.compile(
                    "PASS(WORD|WD|PHRASE)|TOKEN(?!I[SZ])|SECRET|CREDENTIAL|(API|ACCESS|PRIVATE)KEY"
                        + "|(^|_)(PASS|PW|AUTH|AUTHORIZATION|COOKIE)(_|$)|_(PWD|KEY)(_N?[0-9]+)?$");

    /** Such a variable only says something about a secret. */
    private static final Pattern SETTING_NAME =
            Pattern.compile("_(FILE|PATH|DIR|TTL|TIMEOUT|METHOD|MODE|TYPE|LENGTH)$");

    private static final Pattern SWITCH = Pattern.compile("(?i)(true|false|yes|no|on|off)?");

    private SecretVariables() {}

    public static boolean isSecret(String name, String value) {
        String words = name.replaceAll("(?<=[a-z])(?=[A-Z])|[.-]", "_").toUpperCase(Locale.ROOT);
        return SECRET_NAME.matcher(words).find()
                && !SETTING_NAME.matcher(words).find()
                && !SWITCH.matcher(value).matches();
    }

    /** Returns a command that takes its secret variables from the environment. */
    public static List<String> withoutValues(List<String> words) {
        List<String> shown = new ArrayList<>();
        for (String word : words) {
            if (!shown.isEmpty() && shown.getLast().equals(OPTION)) {
                shown.add(withoutValue(word));
            } else if (word.startsWith(OPTION + "=")) {
                shown.add(OPTION + "=" + withoutValue(word.substring(OPTION.length() + 1)));
            } else {
                shown.add(word);
            }
        }
        return shown;
    }

    private static String withoutValue(String assignment) {
        String[] parts = assignment.split("=", 2);
        return parts.length == 2 && isSecret(parts[0], parts[1]) ? parts[0] : assignment;
    }
}
