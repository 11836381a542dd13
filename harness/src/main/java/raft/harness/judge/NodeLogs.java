package raft.harness.judge;

import com.google.common.base.Splitter;

import raft.harness.cluster.Exit;
import raft.harness.judge.Traces.Reach;
import raft.harness.judge.Traces.Trace;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Searches the nodes' log files for exceptions and for lines that match given patterns.
 *
 * <p>An exception is a crash only if its process ended. Many correct servers print one whenever a
 * peer hangs up, which the lab's own probes and faults provoke. Such exceptions are warnings.
 */
public final class NodeLogs {
    private static final int LINES_MAX = 20;
    private static final int LAST_REPORTS = 8;
    private static final int TRACE_BYTES_MAX = 1 << 14;

    private final List<Pattern> failures;
    private final boolean strict;
    private final List<Judgment> crashes = new ArrayList<>();
    private final List<Judgment> matches = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, String> lastExceptions = new TreeMap<>();
    private String lastOutput = "";

    private NodeLogs(List<String> failures, boolean strict) {
        this.failures = failures.stream().map(Pattern::compile).toList();
        this.strict = strict;
    }

    /**
     * @param runFolder folder with nodes/ID/node.log
     * @param failures regular expressions for lines that count as violations
     * @param exits the processes that ended without a signal from the lab
     * @param strict whether every uncaught exception is a crash, as in our own node, which needs
     *     all its threads
     */
    public static NodeLogs read(
            Path runFolder, List<String> failures, List<Exit> exits, boolean strict)
            throws IOException {
        var logs = new NodeLogs(failures, strict);
        try (Stream<Path> nodes = Files.list(runFolder.resolve("nodes"))) {
            for (Path folder : nodes.sorted().toList()) {
                String node = folder.getFileName().toString();
                Path log = folder.resolve("node.log");
                if (Files.exists(log)) {
                    logs.scan(
                            node,
                            log,
                            exits.stream().filter(exit -> exit.node().equals(node)).toList());
                }
            }
        }
        return logs;
    }

    /** Returns the crashes, then the lines that match a pattern; at most 20 of each. */
    public List<Judgment> findings() {
        return Stream.concat(crashes.stream().limit(LINES_MAX), matches.stream()).toList();
    }

    /** Returns one sentence for each node that printed exceptions without crashing. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Returns the last exception of each node that printed one. */
    public Map<String, String> lastExceptions() {
        return Map.copyOf(lastExceptions);
    }

    /** Returns the last output of a process that ended by itself, or "" if none did. */
    public String lastOutput() {
        return lastOutput;
    }

    private static String text(Path log, long from, long to) {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(from);
            return new String(
                    in.readNBytes(Math.clamp(to - from, 0, TRACE_BYTES_MAX)),
                    StandardCharsets.UTF_8);
        } catch (IOException e) {
            return ""; // A crash also counts without its place.
        }
    }

    /**
     * Returns the last few lines with their indented frames. The process has survived earlier
     * exceptions.
     */
    private static String lastReports(String output) {
        List<String> reports = Splitter.onPattern("\\n(?=\\S)").splitToList(output);
        return String.join(
                "\n", reports.subList(Math.max(0, reports.size() - LAST_REPORTS), reports.size()));
    }

    private void scan(String node, Path log, List<Exit> exits) throws IOException {
        for (Exit exit : exits) {
            if (!exit.provoked()) {
                long from = Math.max(exit.logFrom(), exit.logTo() - TRACE_BYTES_MAX);
                lastOutput = lastReports(text(log, from, exit.logTo()));
            }
        }
        var uncaught = new Uncaught(node, log, exits);
        Map<Long, String> matching = new TreeMap<>();
        Traces.scan(
                log,
                trace -> {
                    lastExceptions.put(node, trace.words());
                    uncaught.add(trace);
                    // The first line of a traceback does not name the exception.
                    matching.computeIfPresent(
                            trace.offset(),
                            (_, line) ->
                                    line.contains(trace.words())
                                            ? line
                                            : trace.words().contains(line)
                                                    ? trace.words()
                                                    : line + " … " + trace.words());
                },
                (line, offset) -> {
                    if (matches.size() + matching.size() < LINES_MAX
                            && failures.stream().anyMatch(one -> one.matcher(line).find())) {
                        matching.put(offset, Traces.cut(line));
                    }
                });
        matching.values()
                .forEach(line ->
                        matches.add(
                                Judgment.violation(Rules.LOG_LINE, node + " " + line)
                                        .by(node)
                                        .withTrace(line)));
        uncaught.end();
    }

    /** Sorts the uncaught exceptions of one node into crashes and a warning. */
    private final class Uncaught {
        private final String node;
        private final Path log;
        private final List<Exit> exits;

        /** For each exit, the last exception so far that may have caused it. */
        private final Map<Exit, Trace> causes = new HashMap<>();

        private long survivedCount;
        private Trace survived = new Trace("", Reach.LOGGED, -1);

        Uncaught(String node, Path log, List<Exit> exits) {
            this.node = node;
            this.log = log;
            this.exits = exits;
        }

        void add(Trace trace) {
            if (trace.reach() == Reach.LOGGED) {
                return;
            }
            if (!strict
                    && exits.stream()
                            .anyMatch(exit -> exit.provoked() && exit.printed(trace.offset()))) {
                return;
            }
            if (strict || trace.reach() == Reach.BUG) {
                crashed(trace);
                return;
            }
            Trace harmless = trace;
            for (Exit exit : exits) {
                if (trace.reach() == Reach.PROCESS && exit.printed(trace.offset())) {
                    harmless = causes.put(exit, trace);
                }
            }
            if (harmless != null) {
                survivedCount++;
                survived = harmless.offset() > survived.offset() ? harmless : survived;
            }
        }

        private void crashed(Trace trace) {
            if (crashes.size() < LINES_MAX) {
                crashes.add(
                        Judgment.violation(Rules.CRASH, node + " " + trace.words())
                                .by(node)
                                .withTrace(text(log, trace.offset(), Long.MAX_VALUE)));
            }
        }

        void end() {
            exits.stream().map(causes::get).filter(Objects::nonNull).forEach(this::crashed);
            if (survivedCount > 0) {
                warnings.add(
                        node
                                + (survivedCount == 1
                                        ? " printed an exception that did not end its process: "
                                        : " printed "
                                                + survivedCount
                                                + " exceptions that did not end its process; the"
                                                + " last: ")
                                + survived.words());
            }
        }
    }
}
