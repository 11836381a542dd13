package raft.harness.explain.why;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The lines of a file of source code, each with its function. It knows no grammar: a function
 * begins with a line that looks like its head, and ends where the indentation does.
 */
record SourceFile(Path path, List<Line> lines) {
    /** Longer lines are generated. */
    private static final int LINE_CHARS_MAX = 400;

    private static final Pattern HEAD =
            Pattern.compile(
                    "\\b(?:defp?|fn|fun|function\\*?|func(?: \\([^)]*\\))?)"
                            + " +(?:[\\w]+[.:])?(\\w+)|(\\w+) *[=:] *(?:async"
                            + " *)?(?:function\\b|\\([^()]*\\) *(?::[^=]+)?=> *\\{)");

    /** A head in Java, C++, C# or a class of JavaScript has no keyword. */
    private static final Pattern BARE_HEAD =
            Pattern.compile(
                    "((?:[\\w<>\\[\\],.?*&:@~]+ +)*+)[*&]?(?:\\w+::)*+#?(\\w+)"
                            + " *\\((?!.*(?:->|=>|function\\b|func\\())[^;]*");

    private static final Pattern STATEMENT =
            Pattern.compile(
                    "(?:if|else|for|while|switch|catch|try|do|return|new|throw|await|case|synchronized(?="
                        + " *\\()|using|lock|assert)\\b.*");

    /** A label or a directive stands at the margin, but ends no function. */
    private static final Pattern UNINDENTED =
            Pattern.compile("(?!try|else|except|finally)\\w+:|#.*");

    private static final Pattern ARGUMENT = Pattern.compile("([(,] *\\w+)=(?!=)");
    private static final Pattern ARGUMENT_AT_START = Pattern.compile("((?:^|[(,] *)\\w+)=(?!=)");

    private static final Pattern COMMENT =
            Pattern.compile("^(?:#(?!\\w)|//|/\\*|\\*(?: |$|/)|-- ).*| (?:# |// (?![\\d(])).*");
    private static final Pattern MESSAGE =
            Pattern.compile(
                    "(?:[\\w.]*\\.)?(?:\\w*print\\w*|\\w*debug\\w*|info\\w*|warn\\w*|log\\w*\\.error\\w*|trace|dbg|console\\.log)!?\\((?!.*file:"
                        + " (?!sys)).*");

    /** The text of a message may have a line of its own. */
    private static final Pattern FORMAT = Pattern.compile("\"[^\"]*%[^\"]*\",?");

    /**
     * @param number from 1
     * @param code the {@link #plain} text; "" for a comment, or a line that only prints
     * @param function "" outside of functions
     * @param indent how many characters of white space it begins with
     * @param head the number of the function's first line
     */
    record Line(int number, String text, String code, String function, int indent, int head) {}

    private record Open(String name, int indent, int number) {}

    static SourceFile of(Path path, String text) {
        boolean hasKeyword =
                path.toString().matches(".*\\.(?:py|go|rs|rb|exs?|lua)") || text.startsWith("#!");
        List<Line> lines = new ArrayList<>();
        Deque<Open> open = new ArrayDeque<>();
        boolean inText = false;
        boolean continues = false;
        for (String whole : text.lines().toList()) {
            int number = lines.size() + 1;
            String line = whole.length() > LINE_CHARS_MAX ? "" : whole.strip();
            int quoteCount = line.split("\"\"\"", -1).length - 1;
            String code = inText || quoteCount > 0 ? "" : COMMENT.matcher(line).replaceFirst("");
            inText ^= quoteCount % 2 == 1;
            int indent = whole.length() - whole.stripLeading().length();
            while (!code.isEmpty()
                    && !(indent == 0 && UNINDENTED.matcher(code).matches())
                    && "{)}".indexOf(code.charAt(0)) < 0
                    && !open.isEmpty()
                    && open.getLast().indent >= indent) {
                open.removeLast();
            }
            String name = head(code, hasKeyword, indent);
            if (!name.isEmpty()) {
                open.addLast(new Open(name, indent, number));
            }
            Open function = open.isEmpty() ? new Open("", 0, 0) : open.getLast();
            // A named argument sets no variable.
            String plain =
                    (continues ? ARGUMENT_AT_START : ARGUMENT)
                            .matcher(plain(code))
                            .replaceAll("$1: ");
            continues = code.endsWith(",") || code.endsWith("(");
            lines.add(
                    new Line(
                            number,
                            line,
                            MESSAGE.matcher(plain).matches() || FORMAT.matcher(plain).matches()
                                    ? ""
                                    : plain,
                            function.name,
                            indent,
                            function.number));
        }
        return new SourceFile(path, lines);
    }

    /** Returns the name of the function that a line begins, or "". */
    private static String head(String code, boolean hasKeyword, int indent) {
        Matcher head = HEAD.matcher(code);
        if (head.find()) {
            return head.group(1) != null ? head.group(1) : head.group(2);
        }
        Matcher bare = BARE_HEAD.matcher(code);
        if (hasKeyword || !bare.matches() || STATEMENT.matcher(code).matches()) {
            return "";
        }
        boolean isDeclared =
                code.matches("(?:public|private|protected|static|void) .*")
                        || (indent == 0 && !bare.group(1).isEmpty());
        return isDeclared || code.matches(".*\\)[^()]*\\{") ? bare.group(2) : "";
    }

    /** Makes the spellings of a name equal: votedFor, voted_for and VotedFor. */
    static String plain(String code) {
        return code.toLowerCase(Locale.ROOT).replace("_", "");
    }
}
