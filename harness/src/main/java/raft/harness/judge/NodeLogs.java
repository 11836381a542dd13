package raft.harness.judge;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Searches the nodes' log files for crashes and for lines that match given patterns. */
public final class NodeLogs {
    /**
     * Matches the first line of a crash report from our node or from a program in Java, Go, Rust,
     * Python or C. It does not match when our node stops because its disk fails or its memory runs
     * out. These are not bugs.
     */
    private static final Pattern LAST_WORDS =
            Pattern.compile(
                    "stopped by a bug: .*"
                            + "|^Exception in thread \".*"
                            + "|^panic: .*|\"level\":\"panic\".*"
                            + "|^thread '.*' panicked at .*"
                            + "|^Traceback \\(most recent call last\\).*"
                            + "|^(Segmentation fault|# A fatal error has been detected).*"
                            + "|AddressSanitizer: .*");

    private static final int LINES_MAX = 20;
    private static final int LINE_LENGTH_MAX = 500;

    private NodeLogs() {}

    /**
     * Returns the lines in which nodes report a crash, then the lines that match {@code failures},
     * at most {@value #LINES_MAX} of each. For a crash of a program other than our node, the next
     * line is appended, because it often names the cause.
     *
     * @param runFolder folder with nodes/ID/node.log
     * @param failures regular expressions for further lines that count as violations
     */
    public static List<Judgment> findings(Path runFolder, List<String> failures)
            throws IOException {
        List<Pattern> patterns = failures.stream().map(Pattern::compile).toList();
        List<String> crashes = new ArrayList<>();
        List<String> matches = new ArrayList<>();
        try (Stream<Path> nodes = Files.list(runFolder.resolve("nodes"))) {
            for (Path node : nodes.sorted().toList()) {
                Path log = node.resolve("node.log");
                if (Files.exists(log)) {
                    scan(node.getFileName().toString(), log, patterns, crashes, matches);
                }
            }
        }
        return Stream.concat(
                        crashes.stream().map(line -> Judgment.violation(Judgment.CRASH, line)),
                        matches.stream().map(line -> Judgment.violation(Judgment.LOG_LINE, line)))
                .toList();
    }

    private static void scan(
            String node,
            Path log,
            List<Pattern> failures,
            List<String> crashes,
            List<String> matches)
            throws IOException {
        // A log may contain any bytes, and ISO 8859-1 can decode all of them.
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            boolean[] causeFollows = {false};
            lines.forEach(
                    line -> {
                        if (matches.size() < LINES_MAX
                                && failures.stream().anyMatch(one -> one.matcher(line).find())) {
                            matches.add(node + " " + cut(line));
                        }
                        if (crashes.size() >= LINES_MAX) {
                            return;
                        }
                        Matcher words = LAST_WORDS.matcher(line);
                        if (words.find()) {
                            crashes.add(node + " " + cut(words.group()));
                            // Our node names the cause in the same line. Other programs often name
                            // it in the next line.
                            causeFollows[0] = !words.group().startsWith("stopped by a bug");
                        } else if (causeFollows[0]) {
                            crashes.set(crashes.size() - 1, crashes.getLast() + " | " + cut(line));
                            causeFollows[0] = false;
                        }
                    });
        }
    }

    private static String cut(String line) {
        return line.length() <= LINE_LENGTH_MAX ? line : line.substring(0, LINE_LENGTH_MAX) + "…";
    }
}
