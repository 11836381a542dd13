package raft.harness.clients.go;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides by a file's name and its {@code //go:build} line whether Go compiles the file. It needs
 * no Go, because 'raft init' and reports also read a solution. It assumes the newest version of Go.
 *
 * @param tags the user's build tags
 */
public record BuildConstraints(List<String> tags) {
    private static final String ARCHITECTURE =
            System.getProperty("os.arch").equals("aarch64") ? "arm64" : "amd64";
    private static final Set<String> OF_MACHINE = Set.of("linux", "unix", "gc", ARCHITECTURE);

    private static final String SYSTEMS =
            "aix|android|darwin|dragonfly|illumos|ios|js|linux|plan9|solaris|wasip1|windows"
                    + "|(?:free|net|open)bsd";
    private static final String ARCHITECTURES =
            "386|amd64|arm|arm64|loong64|mips(?:64)?(?:le)?|ppc64(?:le)?|riscv64|s390x|wasm";
    private static final Pattern NAME =
            Pattern.compile(
                    ".+?(?:_(" + SYSTEMS + "))?(?:_(" + ARCHITECTURES + "))?(?:_test)?\\.go");

    private static final Pattern PACKAGE = Pattern.compile("(?m)^package\\s");
    private static final Pattern LINE = Pattern.compile("(?m)^//go:build\\s(.*)");

    /** The form before Go 1.17. It counts only before an empty line. */
    private static final Pattern OLD_LINE =
            Pattern.compile("(?m)^// *\\+build\\s(.*)(?=(?s:.*)\\n\\r?\\n)");

    private static final Pattern TOKEN = Pattern.compile("[\\w.]+|&&|\\|\\||[!()]");
    private static final Pattern TAGS_FLAG = Pattern.compile("(?<!\\S)--?tags=(\\S*)");

    /** Takes the tags from GOFLAGS, as {@code go test} does. */
    public static BuildConstraints ofUser() {
        Matcher flag = TAGS_FLAG.matcher(System.getenv().getOrDefault("GOFLAGS", ""));
        return new BuildConstraints(flag.find() ? List.of(flag.group(1).split(",")) : List.of());
    }

    /** Returns the flag that gives these tags to Go. */
    public String flag() {
        return "-tags=" + String.join(",", tags);
    }

    public boolean allow(String name, String text) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches() || name.startsWith(".") || name.startsWith("_")) {
            return false;
        }
        Matcher clause = PACKAGE.matcher(text);
        return Stream.of(parts.group(1), parts.group(2)).allMatch(tag -> tag == null || isSet(tag))
                && allowHead(clause.find() ? text.substring(0, clause.start()) : "");
    }

    private boolean allowHead(String head) {
        Matcher line = LINE.matcher(head);
        if (line.find()) {
            return isTrue(line.group(1));
        }
        return OLD_LINE.matcher(head)
                .results()
                .map(old -> old.group(1).strip().replaceAll("\\s+", "||").replace(",", "&&"))
                .allMatch(this::isTrue);
    }

    private boolean isTrue(String expression) {
        return any(
                new ArrayDeque<>(
                        TOKEN.matcher(expression).results().map(MatchResult::group).toList()));
    }

    private boolean any(Deque<String> tokens) {
        boolean result = all(tokens);
        while (accept(tokens, "||")) {
            result |= all(tokens);
        }
        return result;
    }

    private boolean all(Deque<String> tokens) {
        boolean result = operand(tokens);
        while (accept(tokens, "&&")) {
            result &= operand(tokens);
        }
        return result;
    }

    private boolean operand(Deque<String> tokens) {
        if (accept(tokens, "!")) {
            return !operand(tokens);
        }
        if (accept(tokens, "(")) {
            boolean result = any(tokens);
            return accept(tokens, ")") && result;
        }
        return !tokens.isEmpty() && isSet(tokens.pop());
    }

    private static boolean accept(Deque<String> tokens, String token) {
        return token.equals(tokens.peek()) && tokens.remove(token);
    }

    private boolean isSet(String tag) {
        return OF_MACHINE.contains(tag) || tags.contains(tag) || tag.startsWith("go1.");
    }
}
