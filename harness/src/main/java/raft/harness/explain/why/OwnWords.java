package raft.harness.explain.why;

import raft.harness.explain.why.Diagnosis.Line;
import raft.harness.explain.why.Facts.Printed;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Chooses what to quote from the nodes' output. */
final class OwnWords {
    private static final int LINES_MAX = 8;

    private static final long BEFORE_NANOS = 2_000_000_000L;

    /** A line is stamped a little after it was printed, and fast clocks stretch that. */
    static final long AFTER_NANOS = 100_000_000;

    private static final Pattern OWN_TIME =
            Pattern.compile(
                    "^\\[?(?:\\d{4}[-/]\\d\\d[-/]\\d\\d[T"
                            + " ])?\\d\\d:\\d\\d:\\d\\d[\\d.,]*(?:Z|[+-]\\d\\d:?\\d\\d)?\\]? *");
    private static final Pattern JSON_MESSAGE =
            Pattern.compile("\"(?:msg|message)\": ?\"([^\"]+)\"");

    private static final Pattern TELLING =
            Pattern.compile(
                    "(?i)leader|primary|vot|elect|candidate|error|warn|fail|trunc|roll"
                            + " ?back|recover|start");

    private OwnWords() {}

    /**
     * Returns a few different lines around a moment, without those of exceptions. Lines about roles
     * and errors are preferred.
     */
    static List<Line> around(Facts facts, Set<String> nodes, long nanos) {
        Set<String> ofTraces =
                facts.exceptions().stream()
                        .flatMap(
                                thrown ->
                                        (thrown.trace() + "\n" + thrown.words())
                                                .lines()
                                                .map(line -> thrown.node() + line))
                        .collect(Collectors.toSet());
        List<Printed> near =
                facts.output().stream()
                        .filter(line -> nodes.contains(line.node()) && !line.text().isBlank())
                        .filter(
                                line ->
                                        line.nanos() >= nanos - BEFORE_NANOS
                                                && line.nanos() <= nanos + AFTER_NANOS)
                        .filter(line -> !ofTraces.contains(line.node() + line.text()))
                        .map(line -> new Printed(line.nanos(), line.node(), gist(line.text())))
                        .toList();
        Set<String> seen = new HashSet<>();
        Set<Printed> chosen =
                near.stream()
                        .sorted(
                                Comparator.comparing(
                                                (Printed line) ->
                                                        !TELLING.matcher(line.text()).find())
                                        .thenComparingLong(line -> Math.abs(line.nanos() - nanos)))
                        .filter(line -> seen.add(line.node() + line.text()))
                        .limit(LINES_MAX)
                        .collect(Collectors.toSet());
        return near.stream()
                .filter(chosen::contains)
                .distinct()
                .sorted(Comparator.comparingLong(Printed::nanos))
                .map(line -> new Line(line.nanos() / 1e9, line.node(), line.text()))
                .toList();
    }

    /** Returns a line without its own time. Of a line in JSON, only the message remains. */
    private static String gist(String line) {
        Matcher message = JSON_MESSAGE.matcher(line);
        return line.startsWith("{") && message.find()
                ? Words.harmless(message.group(1))
                : OWN_TIME.matcher(Words.harmless(line)).replaceFirst("");
    }
}
