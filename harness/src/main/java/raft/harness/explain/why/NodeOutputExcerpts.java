package raft.harness.explain.why;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;

import raft.harness.explain.why.Diagnosis.Line;
import raft.harness.explain.why.RecordedFacts.Printed;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses the lines of the nodes' output that a diagnosis quotes. */
final class NodeOutputExcerpts {
    private static final int LINES_MAX = 8;
    private static final int RARE_COUNT_MAX = 10;

    private static final long BEFORE_NANOS = 2_000_000_000L;

    /** A line is stamped a little after it was printed, and fast clocks stretch that. */
    static final long AFTER_NANOS = 100_000_000;

    private static final Pattern OWN_TIME =
            Pattern.compile(
                    "^\\[?(?:\\d{4}[-/]\\d\\d[-/]\\d\\d[T"
                            + " ])?\\d\\d:\\d\\d:\\d\\d[\\d.,]*(?:Z|[+-]\\d\\d:?\\d\\d)?\\]? *");

    /** The thread and the class in a line of a Java logger. */
    private static final Pattern LOGGER = Pattern.compile("^\\[[^\\]]*\\] +([A-Z]+) +[\\w.$]+ +- ");

    private static final Pattern JSON_MESSAGE =
            Pattern.compile("\"(?:msg|message)\": ?\"([^\"]+)\"");

    private static final Pattern TELLING =
            Pattern.compile(
                    "(?i)leader|primary|vot|elect|candidate|error|warn|fail|trunc|roll"
                            + " ?back|recover|start");

    /** A line is usually stamped this soon after the message that caused it. */
    static final long STAMP_NANOS = 30_000_000;

    private static final Pattern ALARMING =
            Pattern.compile(
                    "(?i)error|warn|fail|fatal|cannot|can't|unable|reject|refus|invalid|ignor|drop");
    private static final Pattern OF_NETWORK =
            Pattern.compile(
                    "(?i)connect|contact|dial|unreachable|broken ?pipe|i/o timeout|timed"
                            + " out|deadline|\\bEOF\\b");
    private static final Pattern NUMBER =
            Pattern.compile("\\b[0-9a-f]{6,}\\b|\\d[\\d.]*(?:[nµum]?s\\b)?");

    private NodeOutputExcerpts() {}

    /** Returns some lines without their own times, but none of an exception. */
    static List<Printed> plain(RecordedFacts facts, Predicate<Printed> fits) {
        Set<String> ofTraces =
                facts.exceptions().stream()
                        .flatMap(thrown ->
                                (thrown.trace() + "\n" + thrown.words())
                                        .lines()
                                        .map(line -> thrown.node() + line))
                        .collect(Collectors.toSet());
        return facts.output().stream()
                .filter(fits)
                .filter(line ->
                        !line.text().isBlank() && !ofTraces.contains(line.node() + line.text()))
                .map(line ->
                        new Printed(line.nanos(), line.node(), gist(line.text()), line.isError()))
                .toList();
    }

    /** Returns a line without its numbers. */
    static String template(String text) {
        return NUMBER.matcher(text).replaceAll("#");
    }

    static boolean isAlarming(String text) {
        return ALARMING.matcher(text).find();
    }

    static boolean isOfNetwork(String text) {
        return OF_NETWORK.matcher(text).find();
    }

    /**
     * Returns when the lines are stamped that a node prints while it sends or gets these messages.
     */
    static RangeSet<Long> momentsOf(String node, List<SentMessage> messages) {
        RangeSet<Long> moments = TreeRangeSet.create();
        for (SentMessage sent : messages) {
            if (sent.from().equals(node) || (sent.to().equals(node) && sent.hasArrived())) {
                long nanos = sent.from().equals(node) ? sent.nanos() : sent.arrivedNanos();
                moments.add(Range.closed(nanos - STAMP_NANOS / 10, nanos + STAMP_NANOS));
            }
        }
        return moments;
    }

    /**
     * Returns a few different lines around a moment, without those of exceptions. Rare errors of
     * any time before the failure are preferred, and then lines about roles and faults.
     */
    static List<Line> around(
            RecordedFacts facts, Set<String> nodes, long nanos, long failureNanos) {
        List<Printed> near =
                plain(
                        facts,
                        line ->
                                nodes.contains(line.node())
                                        && line.nanos() >= nanos - BEFORE_NANOS
                                        && line.nanos() <= nanos + AFTER_NANOS);
        Set<String> seen = new HashSet<>();
        Stream<Printed> telling =
                near.stream()
                        .sorted(
                                Comparator.comparing((Printed line) ->
                                                !TELLING.matcher(line.text()).find())
                                        .thenComparingLong(line -> Math.abs(line.nanos() - nanos)));
        List<Printed> errors = rareErrors(facts, nodes, failureNanos);
        Set<Printed> chosen =
                Stream.concat(errors.stream(), telling)
                        .filter(line -> seen.add(line.node() + line.text()))
                        .limit(LINES_MAX)
                        .collect(Collectors.toSet());
        return Stream.concat(near.stream(), errors.stream())
                .filter(chosen::contains)
                .distinct()
                .sorted(Comparator.comparingLong(Printed::nanos))
                .map(line -> new Line(line.nanos() / 1e9, line.node(), line.text()))
                .toList();
    }

    /**
     * Returns the last line of each kind that is rare: first those of these nodes, then the rarest,
     * then the latest.
     */
    private static List<Printed> rareErrors(
            RecordedFacts facts, Set<String> nodes, long untilNanos) {
        Map<String, List<Printed>> byTemplate =
                plain(facts, line -> line.isError() && line.nanos() <= untilNanos + AFTER_NANOS)
                        .stream()
                        .filter(line -> !isOfNetwork(line.text()))
                        .collect(
                                Collectors.groupingBy(
                                        line -> line.node() + template(line.text()),
                                        TreeMap::new,
                                        Collectors.toList()));
        return byTemplate.values().stream()
                .filter(same -> same.size() <= RARE_COUNT_MAX)
                .sorted(
                        Comparator.comparing((List<Printed> same) ->
                                        !nodes.contains(same.getLast().node()))
                                .thenComparingInt(List::size)
                                .thenComparingLong(same -> -same.getLast().nanos()))
                .map(List::getLast)
                .limit(LINES_MAX / 2)
                .toList();
    }

    /**
     * Returns a line without its own time and logger. Of a line in JSON, only the message remains.
     */
    private static String gist(String line) {
        Matcher message = JSON_MESSAGE.matcher(line);
        return line.startsWith("{") && message.find()
                ? SentenceFormat.harmless(message.group(1))
                : LOGGER.matcher(OWN_TIME.matcher(SentenceFormat.harmless(line)).replaceFirst(""))
                        .replaceFirst("$1 ");
    }
}
