package raft.harness.explain.report;

import raft.harness.explain.report.RecordedNodeActivity.LogLine;
import raft.harness.explain.why.RecordedFacts.Thrown;
import raft.harness.judge.DeliveryRules;
import raft.harness.judge.Traces;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.OutputTimes;
import raft.harness.support.files.OutputWatch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads what one node printed, with the run's time for each line. The time comes from {@link
 * OutputTimes}, or else from the line itself if it begins as those of our node do.
 */
final class NodeOutput {

    private static final int EXCEPTIONS_MAX = 500;
    private static final int TRACE_LINES_MAX = 80;
    private static final int TEXT_MAX = 400;
    private static final long UNKNOWN = Long.MIN_VALUE;

    private static final Pattern LOG =
            Pattern.compile("^(\\d{4}-\\d\\d-\\d\\dT[0-9:.]+Z)\\s+(\\w+)\\s+(.*)$");

    /** The level of an error near the start of a line, as a field, or in the form of glog. */
    private static final Pattern ERROR =
            Pattern.compile(
                    "^.{0,100}?\\b(?:ERROR|FATAL|SEVERE|CRITICAL|PANIC)\\b|(?i:level\"?[=:]"
                            + " ?\"?(?:error|fatal|panic))|^[EF]\\d{4} ");

    /** Matches the lines of a stack trace after its first. */
    private static final Pattern IN_TRACE =
            Pattern.compile(
                    "(?:\\s.*|goroutine \\d+.*|\\[signal .*|created by .*|Caused by:"
                            + " .*|[\\w./*()-]+\\(.*\\))?");

    private final String node;

    /** The run's time at which the log had each size. */
    private final NavigableMap<Long, Long> stamps = new TreeMap<>();

    private final LongUnaryOperator ownClock;
    private final NearFailure<LogLine> plain;
    private final List<LogLine> warnings = new ArrayList<>();
    private final List<Thrown> exceptions = new ArrayList<>();

    /** The newest lines by their offsets, among which a stack trace is looked up. */
    private final NavigableMap<Long, String> recent = new TreeMap<>();

    private final List<Traces.Trace> unread = new ArrayList<>();
    private long ownMicros = UNKNOWN;
    private int level;

    /**
     * @param ownClock turns a time on the node's clock into the run's, or into Long.MIN_VALUE
     * @param failureMicros of a long log, only the lines near this time are kept, and its warnings
     */
    NodeOutput(String node, LongUnaryOperator ownClock, long failureMicros, int linesMax) {
        this.node = node;
        this.ownClock = ownClock;
        this.plain = new NearFailure<>(failureMicros, linesMax);
    }

    static Path file(Path runFolder, String node) {
        return OutputWatch.log(runFolder, node);
    }

    /**
     * @param beginMicros when the run began on the cluster's clock; Long.MIN_VALUE if unknown
     */
    void read(Path runFolder, long beginMicros, Consumer<String> problems) {
        Path file = file(runFolder, node);
        if (!Files.exists(file)) {
            return;
        }
        if (beginMicros != UNKNOWN) {
            RecordedNodeActivity.lines(
                    runFolder,
                    "nodes/" + node + "/" + OutputTimes.FILE,
                    FileFormat.OUTPUT_LINES,
                    problems,
                    line ->
                            stamps.putIfAbsent(
                                    line.path("bytes").asLong(0),
                                    line.path("utc").asLong(0) - beginMicros));
        }
        try {
            Traces.scan(file, unread::add, this::see);
        } catch (IOException | DateTimeParseException e) {
            problems.accept(file + " cannot be read: " + e.getMessage());
        }
        unread.forEach(this::keep);
        if (plain.startsLate() || plain.endsEarly()) {
            problems.accept("some lines of " + node + "'s log are not on this page");
        }
    }

    /** Returns the lines whose time is known. */
    List<LogLine> lines() {
        return Stream.concat(plain.items().stream(), warnings.stream())
                .sorted(
                        Comparator.comparingLong(LogLine::micros)
                                .thenComparingLong(LogLine::offset))
                .toList();
    }

    List<Thrown> exceptions() {
        return exceptions;
    }

    private void see(String line, long offset) {
        if (DeliveryRules.isReport(line)) {
            return;
        }
        recent.put(offset, line);
        if (recent.size() > 2 * TRACE_LINES_MAX) {
            long oldest = recent.firstKey();
            unread.stream().filter(trace -> trace.offset() <= oldest).forEach(this::keep);
            unread.removeIf(trace -> trace.offset() <= oldest);
            recent.pollFirstEntry();
        }
        Matcher matcher = LOG.matcher(line);
        String text = line;
        if (matcher.matches()) {
            Instant time = Instant.parse(matcher.group(1));
            ownMicros =
                    ownClock.applyAsLong(time.getEpochSecond() * 1_000_000 + time.getNano() / 1000);
            level = level(matcher.group(2));
            text = matcher.group(3);
            text = text.startsWith(node + " ") ? text.substring(node.length() + 1) : text;
        }
        long micros = micros(offset);
        LogLine kept =
                new LogLine(
                        micros,
                        !matcher.matches() && ERROR.matcher(line).find() ? LogLine.ERROR : level,
                        text.length() <= TEXT_MAX ? text : text.substring(0, TEXT_MAX) + "…",
                        offset);
        if (micros != UNKNOWN && level > 0) {
            warnings.add(kept);
        } else if (micros != UNKNOWN) {
            plain.add(kept, micros);
        }
    }

    private long micros(long offset) {
        Map.Entry<Long, Long> stamp = stamps.higherEntry(offset);
        return stamp != null
                ? stamp.getValue()
                : stamps.isEmpty() ? ownMicros : stamps.lastEntry().getValue();
    }

    private void keep(Traces.Trace trace) {
        if (exceptions.size() >= EXCEPTIONS_MAX && trace.reach() == Traces.Reach.LOGGED) {
            return;
        }
        List<String> lines = new ArrayList<>();
        for (String line : recent.tailMap(trace.offset()).values()) {
            if (lines.size() == TRACE_LINES_MAX
                    || !(lines.isEmpty() || IN_TRACE.matcher(line).matches())) {
                break;
            }
            lines.add(line);
        }
        long micros = stamps.isEmpty() ? UNKNOWN : micros(trace.offset());
        if (exceptions.size() < 2 * EXCEPTIONS_MAX) {
            exceptions.add(
                    new Thrown(
                            micros == UNKNOWN ? Thrown.UNKNOWN_TIME : micros * 1000,
                            node,
                            trace.words(),
                            trace.reach() != Traces.Reach.LOGGED,
                            String.join("\n", lines)));
        }
    }

    private static int level(String word) {
        return switch (word.toUpperCase(Locale.ROOT)) {
            case "WARN", "WARNING" -> 1;
            case "ERROR", "FATAL", "SEVERE" -> LogLine.ERROR;
            default -> 0;
        };
    }
}
