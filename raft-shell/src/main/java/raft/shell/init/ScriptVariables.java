package raft.shell.init;

import com.google.common.primitives.Ints;

import org.jspecify.annotations.Nullable;

import raft.harness.support.files.ShellWords;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The variables of a script or a Makefile. A reference to an unknown value stays as it is. */
final class ScriptVariables {
    private static final int LENGTH_MAX = 2_000;
    private static final int NESTING_MAX = 4;

    private static final Pattern REFERENCE =
            Pattern.compile(
                    "\\$(?:(?<bare>\\w+)|[{(](?<name>\\w+)(?:\\[(?<index>[\\w@*]+)])?(?::?[-=](?<usual>[^$}]*))?[})])");
    private static final Pattern ARITHMETIC = Pattern.compile("\\$\\(\\(([-+*\\w ]+)\\)\\)");
    private static final Pattern RANGE =
            Pattern.compile("(?:\\$\\(seq |\\{)(\\d{1,5})(?: |\\.\\.)(\\d{1,5})[})]");
    private static final int RANGE_MAX = 10;

    private final Map<String, List<String>> values =
            new HashMap<>(
                    Map.of(
                            "HOME",
                            List.of("~"),
                            "GOPATH",
                            List.of("~/go"),
                            "PWD",
                            List.of("."),
                            "CURDIR",
                            List.of(".")));

    private final TextAllowance allowance = new TextAllowance();
    private boolean hasDroppedText;

    /** Returns whether a text has grown so long that it was treated as unknown. */
    boolean hasDroppedText() {
        return hasDroppedText;
    }

    void set(String name, String value) {
        values.put(name, List.of(value));
    }

    /** Takes the right side of an assignment as it is written. */
    void assign(String name, String written) {
        String value = expand(written);
        if (written.matches(".*\\$([{(]" + name + "[})]|" + name + "\\b).*")) {
            forget(name); // A list that grows depends on conditions, which the reader skips.
        } else if (value.matches(".*\\b(dirname|pwd)\\b.*")) {
            set(name, "." + value.replaceAll(".*[)`]|\"|/\\.\\.", ""));
        } else if (value.contains("mktemp")) {
            set(name, "/tmp");
        } else if (value.startsWith("(") && value.endsWith(")")) {
            values.put(name, words(value.substring(1, value.length() - 1)));
        } else if (!value.contains("$") || !values.containsKey(name)) {
            set(name, String.join(" ", words(value)));
        }
    }

    void forget(String name) {
        values.remove(name);
    }

    /** Returns no words if a quote is open, as in prose. */
    static List<String> words(String text) {
        try {
            return ShellWords.split(text);
        } catch (IllegalArgumentException e) {
            return List.of();
        }
    }

    String expand(String written) {
        String text = allowance.spend(written);
        for (int i = 0; i < NESTING_MAX && text.length() <= LENGTH_MAX; i++) {
            text = allowance.replace(text, REFERENCE, this::value);
            text = allowance.replace(text, ARITHMETIC, this::sum);
            text =
                    allowance.replace(
                            text.replaceAll("seq (\\d+\\))", "seq 1 $1"),
                            RANGE,
                            ScriptVariables::range);
        }
        hasDroppedText |= text.length() > Math.max(LENGTH_MAX, written.length());
        return text.length() <= LENGTH_MAX ? text : "$";
    }

    private String value(MatchResult reference) {
        List<String> elements =
                values.get(
                        Objects.requireNonNullElse(
                                reference.group("bare"), reference.group("name")));
        String index = reference.group("index");
        if (elements == null) {
            return Objects.requireNonNullElse(reference.group("usual"), reference.group());
        }
        if (index == null || index.matches("[@*]")) {
            return String.join(" ", elements);
        }
        Integer at = number(index);
        return at != null && at >= 0 && at < elements.size() ? elements.get(at) : reference.group();
    }

    private String sum(MatchResult arithmetic) {
        long total = 0;
        for (String term : arithmetic.group(1).replace(" ", "").split("(?=[-+])", -1)) {
            long product = term.startsWith("-") ? -1 : 1;
            for (String factor : term.replaceFirst("^[-+]", "").split("\\*", -1)) {
                Integer number = number(factor);
                if (number == null) {
                    return arithmetic.group();
                }
                product *= number;
            }
            total += product;
        }
        return Long.toString(total);
    }

    private @Nullable Integer number(String word) {
        Integer literal = Ints.tryParse(word);
        return literal != null
                ? literal
                : Ints.tryParse(String.join(" ", values.getOrDefault(word, List.of())));
    }

    private static String range(MatchResult range) {
        return IntStream.rangeClosed(
                        Integer.parseInt(range.group(1)), Integer.parseInt(range.group(2)))
                .limit(RANGE_MAX)
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(" "));
    }
}
