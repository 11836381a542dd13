package raft.harness.support.files;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Removes secrets from commands and settings before they get a checksum, which would otherwise let
 * others test guesses. Unlike a mask of {@link Secrets}, the result does not show their lengths.
 *
 * <p>A secret is the password of a URL, a private key, or a value whose name {@link
 * SecretVariables} considers secret. A text without secrets stays as it is.
 */
public final class SecretFreeText {
    private static final int FILE_BYTES_MAX = 1 << 20;

    /** In "tcp://a:7000,n2@b:7000", the port is not a password. */
    private static final Pattern URL_PASSWORD =
            Pattern.compile(
                    "(://[^\\s/:@]*+:)(?!\\d++[,;])[^\\s/@]*+(?:@[^\\s/@,;:]*+(?=@)){0,9}(?=@)");

    private static final List<String> REDIS_PASSWORDS = List.of("requirepass", "masterauth");

    private static final Pattern PRIVATE_KEY =
            Pattern.compile("(-----BEGIN [A-Z ]*PRIVATE KEY-----)[\\w\\s+/=\\\\]++");

    /**
     * A name and what separates it from its value, as in {@code --a b}, {@code a=b}, {@code a = b},
     * {@code a: b}, {@code "a":"b"}, {@code ${a:-b}} and {@code <a>b}.
     */
    private static final Pattern NAME =
            Pattern.compile(
                    """
                    (?x) (?<![\\w.-]) --?([A-Za-z][\\w.-]*+) (?: = | \\h++(?!-) )
                       | (?<![\\w.-]) ([A-Za-z_][\\w.-]*+)
                           (?: ["']?\\h++=\\h*+ | = | ["']:\\h*+ | :- | :\\h++ )
                       | <([A-Za-z][\\w.-]*+)>
                    """);

    /** A value without quotes ends at a space, or before the next setting. */
    private static final Pattern VALUE =
            Pattern.compile(
                    """
                    (?x) (?: "((?: [^"\\\\\\n]++ | \\\\. ){0,99}+)" | '([^'\\n]*+)' ) (?![\\w$])
                       | (?: (?:Bearer|Basic)\\h )?+
                           ((?: [^\\s"'&;,<]++ | [&;,](?! [\\s"&] | [\\w.-]++[=:] ) ){1,99}+)
                    """);

    /** A setting whose value fills the rest of its line. */
    private static final Pattern LINE =
            Pattern.compile(
                    """
                    (?xm) ^( \\h*+ (?:-\\h["']?)? ([A-Za-z_][\\w.-]*+) (?> \\h*+=\\h*+ | :?\\h++ ) )
                           ([^"'\\s].*)
                    """);

    private static final Pattern VARIABLE =
            Pattern.compile("\\s*(?:export\\s+)?([\\w.-]+)\\s*=(.*)");

    /** Such a value refers to a secret elsewhere, or begins a list of other settings. */
    private static final Pattern NO_LITERAL =
            Pattern.compile("(?s)(?:\\$\\$?[{(]|[{\\[`]).*|\\$\\$?[A-Z_][A-Z_0-9]*|[=|>][-+]?");

    private static final Pattern SETTINGS_FILE =
            Pattern.compile(
                    ".*\\.(?:ya?ml|toml|ini|conf|cfg|cnf|properties|json|xml)(?:\\.(?:tmpl|template|example))?");
    private static final Pattern VARIABLES_FILE = Pattern.compile(".*\\.(?:env|vars)|\\.env\\..*");
    private static final Pattern KEY_FILE =
            Pattern.compile(".*\\.(?:key|pem|p12|pfx|jks|keystore|secret)|\\.(?:netrc|pgpass)");
    private static final Pattern SCRIPT_FILE = Pattern.compile("(?:Docker|Make)file.*|.*\\.sh");
    private static final Pattern SCRIPT_START = Pattern.compile("#!.*\\b(?:ba|da)?sh\\b");

    private SecretFreeText() {}

    /** Returns a command line, a script or a single value without its secrets. */
    public static String ofCommand(String command) {
        String text = URL_PASSWORD.matcher(withoutKeys(command)).replaceAll("$1");
        StringBuilder kept = new StringBuilder();
        Matcher name = NAME.matcher(text);
        Matcher value = VALUE.matcher(text);
        int at = 0;
        while (name.find(at)) {
            kept.append(text, at, name.end());
            at = name.end();
            if (value.region(at, text.length()).lookingAt()
                    && isSecret(matchedGroup(name), matchedGroup(value))) {
                at = value.end();
            }
        }
        return kept.append(text, at, text.length()).toString();
    }

    /** Returns the words of a command without its secrets. */
    public static List<String> ofWords(List<String> words) {
        List<String> kept = new ArrayList<>();
        String previous = "";
        for (String word : words) {
            String[] parts = word.split("=", 2);
            if (isOption(previous) && !word.startsWith("-") && isSecret(previous, word)) {
                kept.add("");
            } else if (parts.length == 2 && isOption(parts[0]) && isSecret(parts[0], parts[1])) {
                kept.add(parts[0] + "=");
            } else {
                kept.add(ofCommand(word));
            }
            previous = word;
        }
        return kept;
    }

    /** Returns a variable as NAME=VALUE, or only the name of a secret one. */
    public static String ofVariable(String name, String value) {
        return SecretVariables.isSecret(name, unquoted(value))
                ? name
                : name + "=" + ofCommand(value);
    }

    /** Returns the text of a configuration file without its secrets. */
    public static String ofSettings(String text) {
        return ofCommand(
                replaced(
                        LINE,
                        withoutKeys(text),
                        line ->
                                isSecret(line.group(2), line.group(3).strip())
                                        ? line.group(1)
                                        : line.group()));
    }

    /**
     * Returns a file of settings or variables, or a shell script, without its secrets. Other source
     * code counts as it is, because a line such as {@code token = next()} may be the fix.
     *
     * @return null if the file has no secret; "" if it has only secret variables
     */
    public static @Nullable String ofFile(Path file) throws IOException {
        if (Files.size(file) > FILE_BYTES_MAX) {
            return null;
        }
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        String kept = ofFile(file, text);
        return kept.equals(text) ? null : kept;
    }

    /**
     * Returns whether a whole file is a secret: a key, or a file such as db_password.txt. A program
     * may have such a name too.
     */
    public static boolean isSecretFile(Path file) {
        String name = String.valueOf(file.getFileName());
        return KEY_FILE.matcher(name).matches()
                || (isPlainText(file)
                        && SecretVariables.isSecret(name.replace(".txt", ""), "any value"));
    }

    /** Returns whether a file's name and rights suggest neither code nor settings. */
    public static boolean isPlainText(Path file) {
        String name = String.valueOf(file.getFileName());
        return name.endsWith(".txt") || (name.lastIndexOf('.') <= 0 && !Files.isExecutable(file));
    }

    private static String ofFile(Path file, String text) {
        String name = String.valueOf(file.getFileName());
        if (SCRIPT_FILE.matcher(name).matches() || SCRIPT_START.matcher(text).lookingAt()) {
            return ofCommand(text);
        }
        if (VARIABLES_FILE.matcher(name).matches()) {
            return ofVariables(text);
        }
        if (SETTINGS_FILE.matcher(name).matches()) {
            return ofSettings(text);
        }
        // The env_file of a service may have any name.
        return isPlainText(file)
                        && statements(text).stream()
                                .allMatch(line -> line.matches("(?:export )?\\w+=.*"))
                ? ofVariables(text)
                : text;
    }

    private static String ofVariables(String file) {
        String text = withoutKeys(file);
        List<String> lines = statements(text);
        Map<String, String> variables = variables(text);
        if (!lines.isEmpty()
                && lines.size() == variables.size()
                && variables.entrySet().stream()
                        .allMatch(one -> SecretVariables.isSecret(one.getKey(), one.getValue()))) {
            return "";
        }
        return replaced(
                Pattern.compile(".+"),
                text,
                line -> {
                    Matcher variable = VARIABLE.matcher(line.group());
                    return variable.matches()
                                    && SecretVariables.isSecret(
                                            variable.group(1), unquoted(variable.group(2)))
                            ? variable.group(1)
                            : ofCommand(line.group());
                });
    }

    /** Returns the variables that the text of a file such as .env sets. */
    public static Map<String, String> variables(String text) {
        Map<String, String> variables = new LinkedHashMap<>();
        text.lines()
                .map(VARIABLE::matcher)
                .filter(Matcher::matches)
                .forEach(line -> variables.put(line.group(1), unquoted(line.group(2))));
        return variables;
    }

    /** Removes the values of secret variables also where no name gives them away. */
    public static String withoutValuesOf(Map<String, String> variables, String text) {
        var secrets = new Secrets();
        secrets.addVariables(variables);
        return secrets.tokens().stream().reduce(text, (rest, token) -> rest.replace(token, ""));
    }

    private static List<String> statements(String text) {
        return text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    private static String withoutKeys(String text) {
        return PRIVATE_KEY.matcher(text).replaceAll("$1");
    }

    private static String unquoted(String value) {
        return value.strip().replaceAll("^[\"']|[\"']$", "");
    }

    private static boolean isOption(String word) {
        return word.matches("--?[A-Za-z][\\w.-]*");
    }

    private static boolean isSecret(String name, String value) {
        String word = name.replaceFirst("^-+", "");
        return (SecretVariables.isSecret(word, value) || REDIS_PASSWORDS.contains(word))
                && !NO_LITERAL.matcher(value).matches();
    }

    private static String matchedGroup(MatchResult match) {
        int group = 1;
        while (match.group(group) == null) {
            group++;
        }
        return match.group(group);
    }

    private static String replaced(
            Pattern pattern, String text, Function<MatchResult, String> replacement) {
        return pattern.matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(replacement.apply(match)));
    }
}
