package raft.harness.judge;

import com.google.common.base.Splitter;

import raft.harness.cluster.Exit;
import raft.harness.judge.Traces.Reach;
import raft.harness.judge.Traces.Trace;
import raft.harness.support.files.OutputFile;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Judges the exceptions and the forbidden lines that an {@link OutputScan} has found.
 *
 * <p>An exception is a crash only if its process ended. Many correct servers print one whenever a
 * peer hangs up, which the lab's own probes and faults provoke. Such exceptions are warnings.
 */
public final class NodeLogs {

    private static final int LAST_REPORTS = 8;

    private final boolean strict;
    private final List<Judgment> crashes = new ArrayList<>();
    private final List<Judgment> matches = new ArrayList<>();
    private final List<Judgment> doubts = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, String> lastExceptions = new TreeMap<>();
    private String lastOutput = "";

    private NodeLogs(boolean strict) {
        this.strict = strict;
    }

    /**
     * @param exits the processes that ended without a signal from the lab
     * @param ends for some nodes, the offset from which their output does not count
     * @param strict whether every uncaught exception is a crash, as in our own node, which needs
     *     all its threads
     */
    public static NodeLogs of(
            OutputScan scan, List<Exit> exits, Map<String, Long> ends, boolean strict) {
        var logs = new NodeLogs(strict);
        for (OutputScan.Node node : scan.finish()) {
            logs.judge(
                    node,
                    exits.stream().filter(exit -> exit.node().equals(node.name)).toList(),
                    ends.getOrDefault(node.name, Long.MAX_VALUE));
            if (node.output.hasHoles()) {
                logs.doubt(node.name, strict || scan.hasPatterns());
            }
        }
        return logs;
    }

    /**
     * @param isEvidence whether a single line could be a violation
     */
    private void doubt(String node, boolean isEvidence) {
        String words =
                "the lab may have missed some output of "
                        + node
                        + ", which came faster than it could be read; print less";
        if (isEvidence) {
            doubts.add(new Judgment(Outcome.INSUFFICIENT_EVIDENCE, Rules.EVIDENCE, words));
        } else {
            warnings.add(words);
        }
    }

    /** Returns at most 20 crashes and 20 lines that match a pattern, and then unread output. */
    public List<Judgment> findings() {
        return Stream.of(crashes, matches, doubts)
                .flatMap(some -> some.stream().limit(OutputScan.LINES_MAX))
                .toList();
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

    /**
     * Returns the last few lines with their indented frames. The process has survived earlier
     * exceptions.
     */
    private static String lastReports(String output) {
        List<String> reports = Splitter.onPattern("\\n(?=\\S)").splitToList(output);
        return String.join(
                "\n", reports.subList(Math.max(0, reports.size() - LAST_REPORTS), reports.size()));
    }

    private void judge(OutputScan.Node node, List<Exit> exits, long end) {
        for (Exit exit : exits) {
            if (!exit.provoked()) {
                long from = Math.max(exit.logFrom(), exit.logTo() - OutputScan.TRACE_BYTES_MAX);
                lastOutput = lastReports(node.output.text(from, exit.logTo()));
            }
        }
        for (String line : node.matching.headMap(end).values()) {
            matches.add(
                    Judgment.violation(Rules.LOG_LINE, node.name + " " + line)
                            .by(node.name)
                            .withTrace(line));
        }
        var uncaught = new Uncaught(node, exits);
        for (Trace trace : node.traces()) {
            if (trace.offset() < end) {
                lastExceptions.put(node.name, trace.words());
                uncaught.add(trace);
            }
        }
        uncaught.end();
    }

    /** Sorts the uncaught exceptions of one node into crashes and a warning. */
    private final class Uncaught {
        private final String node;
        private final OutputFile output;
        private final List<Exit> exits;

        /** For each exit, the last exception so far that may have caused it. */
        private final Map<Exit, Trace> causes = new HashMap<>();

        private long survivedCount;
        private Trace survived = new Trace("", Reach.LOGGED, -1);

        Uncaught(OutputScan.Node printed, List<Exit> exits) {
            this.node = printed.name;
            this.output = printed.output;
            this.survivedCount = strict ? 0 : printed.forgottenCount;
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
            if (crashes.size() < OutputScan.LINES_MAX) {
                long end = trace.offset() + OutputScan.TRACE_BYTES_MAX;
                crashes.add(
                        Judgment.violation(Rules.CRASH, node + " " + trace.words())
                                .by(node)
                                .withTrace(output.text(trace.offset(), end)));
            }
        }

        void end() {
            exits.stream().map(causes::get).filter(Objects::nonNull).forEach(this::crashed);
            if (survived.offset() >= 0) {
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
