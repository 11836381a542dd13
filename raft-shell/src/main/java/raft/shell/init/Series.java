package raft.shell.init;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Texts that differ only in numbers, each of which grows by a fixed step from node to node.
 *
 * @param pieces the texts around the numbers
 * @param starts the numbers of the node with the index 0
 */
record Series(List<String> pieces, List<Long> starts, List<Long> steps) {
    /** A leading zero is a number of its own, so that "node01" keeps it. */
    static final Pattern NUMBER = Pattern.compile("[1-9]\\d{0,8}|0");

    /**
     * @param first the index of the node that has the first text
     */
    static Optional<Series> of(List<String> texts, int first) {
        List<Long> one = numbers(texts.getFirst());
        List<Long> next = numbers(texts.get(Math.min(1, texts.size() - 1)));
        if (one.size() != next.size()) {
            return Optional.empty();
        }
        List<Long> starts = new ArrayList<>();
        List<Long> steps = new ArrayList<>();
        for (int i = 0; i < one.size(); i++) {
            steps.add(next.get(i) - one.get(i));
            starts.add(one.get(i) - first * steps.getLast());
        }
        var series = new Series(List.of(NUMBER.split(texts.getFirst(), -1)), starts, steps);
        boolean fits =
                starts.stream().allMatch(start -> start >= 0)
                        && IntStream.range(0, texts.size())
                                .allMatch(i -> series.at(first + i).equals(texts.get(i)));
        return fits ? Optional.of(series) : Optional.empty();
    }

    static List<Long> numbers(String text) {
        return NUMBER.matcher(text).results().map(found -> Long.valueOf(found.group())).toList();
    }

    boolean grows() {
        return steps.stream().anyMatch(step -> step > 0)
                && steps.stream().noneMatch(step -> step < 0);
    }

    /**
     * Returns the first node's numbers that are large enough for ports, and differ between the
     * nodes.
     */
    List<Long> ports() {
        return IntStream.range(0, starts.size())
                .filter(i -> steps.get(i) != 0 && starts.get(i) >= 1_000)
                .mapToObj(starts::get)
                .toList();
    }

    /** Returns the text of one node. */
    String at(int index) {
        return text(i -> Long.toString(starts.get(i) + index * steps.get(i)));
    }

    /** Returns the text with placeholders. */
    String template() {
        return text(i -> placeholder(starts.get(i), steps.get(i)));
    }

    private String text(IntFunction<String> number) {
        StringBuilder text = new StringBuilder(pieces.getFirst());
        for (int i = 0; i < starts.size(); i++) {
            text.append(number.apply(i)).append(pieces.get(i + 1));
        }
        return text.toString();
    }

    private static String placeholder(long start, long step) {
        if (step == 0) {
            return Long.toString(start);
        }
        if (step == 1 && start <= 1) {
            return start == 0 ? "{index}" : "{number}";
        }
        return "{"
                + start
                + (step < 0 ? "-" : "+")
                + (Math.abs(step) == 1 ? "" : Math.abs(step) + "*")
                + "index}";
    }
}
