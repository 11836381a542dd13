package raft.checker;

import raft.checker.history.HistoryEvent;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Formats an explanation for a terminal: the summary, the events, and the states that were possible
 * just before the violation.
 */
public final class ExplanationText {
    /** Text is wrapped at this width, to fit a terminal of 80 columns. */
    private static final int COLUMNS = 78;

    private static final int EVENTS_SHOWN = 40;
    private static final int ORDER_SHOWN = 12;

    private ExplanationText() {}

    /** Returns lines without line breaks. They fit into 80 columns unless a value is long. */
    public static List<String> lines(Verdict.Explanation explanation) {
        List<String> lines = new ArrayList<>();
        for (String part : explanation.summary().split("\n", -1)) {
            lines.addAll(
                    lines.isEmpty() || explanation.anomaly() == null
                            ? wrapped(part, COLUMNS)
                            : hanging("- ", part));
        }
        List<HistoryEvent> events = explanation.events();
        if (!events.isEmpty()) {
            lines.add("");
            lines.add("The operations that matter:");
            lines.addAll(EventLine.all(events.subList(0, Math.min(EVENTS_SHOWN, events.size()))));
            if (events.size() > EVENTS_SHOWN) {
                lines.add("… and " + (events.size() - EVENTS_SHOWN) + " more events");
            }
        }
        Verdict.DeadEnd end = explanation.deadEnd();
        if (end != null && !end.isShortened()) {
            lines.add("");
            lines.add(
                    "Before event "
                            + end.at().index()
                            + (end.possibleCount() == 1
                                    ? ", only this state was possible:"
                                    : ", only these states were possible:"));
            for (Verdict.Possible possible : end.possible()) {
                lines.addAll(hanging(possible.state() + "  ", way(possible.order())));
            }
            int more = end.possibleCount() - end.possible().size();
            if (more > 0) {
                lines.add("  … and " + more + " more");
            }
        }
        return lines;
    }

    private static String way(List<HistoryEvent> order) {
        if (order.isEmpty()) {
            return "at the beginning";
        }
        int from = Math.max(0, order.size() - ORDER_SHOWN);
        return (from > 0 ? "after " + from + " other operations, then " : "after ")
                + order.subList(from, order.size()).stream()
                        .map(e -> e.f() + " (event " + e.index() + ")")
                        .collect(Collectors.joining(", "));
    }

    private static List<String> hanging(String first, String text) {
        List<String> lines = new ArrayList<>();
        String indent = " ".repeat(Math.min(first.length(), 20) + 2);
        List<String> words = wrapped(text, COLUMNS - indent.length());
        lines.add("  " + first + words.getFirst());
        words.subList(1, words.size()).forEach(line -> lines.add(indent + line));
        return lines;
    }

    /** Wraps text at spaces only, so a long value is never split. */
    static List<String> wrapped(String text, int columns) {
        List<String> lines = new ArrayList<>();
        var line = new StringBuilder();
        for (String word : text.split(" ", -1)) {
            if (!line.isEmpty() && line.length() + 1 + word.length() > columns) {
                lines.add(line.toString());
                line.setLength(0);
            }
            line.append(line.isEmpty() ? "" : " ").append(word);
        }
        lines.add(line.toString());
        return lines;
    }
}
