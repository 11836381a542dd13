package raft.harness.report;

import org.jspecify.annotations.Nullable;

import raft.checker.Verdict;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryIndex;

import tools.jackson.databind.JsonNode;

import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The part of a history that shows a violation, with an explanation.
 *
 * @param summary full sentences that name the operations that contradict each other
 * @param events invocations and completions, in order. They include the completions of operations
 *     that were still open at the violation
 * @param toNanos the time of the wrong answer, or else of the event that proves the violation, in
 *     nanoseconds since the start of the run
 * @param node the node that gave the wrong answer, or "" if it is unknown
 */
public record Counterexample(String summary, List<HistoryEvent> events, long toNanos, String node) {
    private static final Pattern NUMBER = Pattern.compile("^\\s*(\\d{1,18})\\s.*");

    public Counterexample {
        events = List.copyOf(events);
    }

    /** Reads the counterexample from a run's results; null if they contain no explanation. */
    public static @Nullable Counterexample of(RunFiles run, HistoryIndex history) {
        String explanation = run.explanation();
        if (explanation == null) {
            return null;
        }
        BitSet numbers = new BitSet();
        for (JsonNode line : run.results().path("counterexample")) {
            Matcher matcher = NUMBER.matcher(line.asString(""));
            if (matcher.matches()) {
                add(numbers, history, Long.parseLong(matcher.group(1)));
            }
        }
        JsonNode wrong = run.results().path("wrongAnswer");
        int position = wrong.isNumber() ? history.positionOf(wrong.asLong()) : -1;
        return of(explanation, numbers, history, position < 0 ? null : history.event(position));
    }

    /** Returns the counterexample of a violation that was just found in the history. */
    public static Counterexample of(Verdict.Explanation explanation, HistoryIndex history) {
        BitSet numbers = new BitSet();
        for (HistoryEvent event : explanation.events()) {
            add(numbers, history, event.index());
        }
        return of(explanation.summary(), numbers, history, explanation.wrongAnswer());
    }

    /** In an excerpt or another tool's history, an event's index differs from its position. */
    private static void add(BitSet numbers, HistoryIndex history, long index) {
        int position = history.positionOf(index);
        if (position >= 0) {
            numbers.set(position);
        }
    }

    private static Counterexample of(
            String summary,
            BitSet numbers,
            HistoryIndex history,
            @Nullable HistoryEvent wrongAnswer) {
        long provenNanos = numbers.isEmpty() ? 0 : history.timeNanos(numbers.length() - 1);
        return new Counterexample(
                summary,
                IntStream.of(Exports.wholeOperations(history, numbers))
                        .mapToObj(history::event)
                        .toList(),
                wrongAnswer == null ? provenNanos : wrongAnswer.timeNanos(),
                wrongAnswer == null || wrongAnswer.node() == null ? "" : wrongAnswer.node());
    }

    /** When the first operation began, in nanoseconds since the start of the run. */
    public long fromNanos() {
        return events.isEmpty() ? 0 : events.getFirst().timeNanos();
    }
}
