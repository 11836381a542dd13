package raft.shell.init;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Guesses the lines of all nodes, if a project shows only that of the first. */
final class OtherNodes {
    static final int USUAL_COUNT = 3;

    private static final Pattern OWN_NAME =
            Pattern.compile(
                    "(?i)|(?!.*(leader|join|seed)).*(id|index|name|node|-[a-z]|me|port|addr|address|listen|bind|http|rpc|raft|api|url|config|conf|dir|data|self)=?");

    /** A port or a first ID, but no part of an IP address, a version or a duration. */
    private static final Pattern OWN_NUMBER =
            Pattern.compile("(?<!\\d|\\d\\.)([1-9]\\d{3,4}|[01])(?![a-z\\d]|\\.\\d)");

    /** The members that one argument lists. */
    private record Members(Series series, String separator, int count, boolean hasOwn) {
        String at(int index) {
            List<String> all = IntStream.range(0, count).mapToObj(series::at).toList();
            return String.join(separator, hasOwn ? all : RunTemplate.without(all, index));
        }
    }

    private OtherNodes() {}

    /** Returns the size of the cluster that a line lists, or 0. */
    static int listedCount(StartLine line) {
        return lists(line).mapToInt(Members::count).findFirst().orElse(0);
    }

    static List<StartLine> of(StartLine line) {
        int count = Math.max(USUAL_COUNT, listedCount(line));
        return IntStream.range(0, count)
                .mapToObj(index ->
                        line.withAllWords(
                                line.arguments().stream()
                                        .map(argument ->
                                                argument.prefix() + value(line, argument, index))
                                        .toList()))
                .toList();
    }

    private static String value(StartLine line, StartLine.Argument argument, int index) {
        Optional<Members> list =
                members(line, argument.value()).filter(members -> index < members.count);
        if (list.isPresent()) {
            return list.get().at(index);
        }
        if (!OWN_NAME.matcher(argument.name()).matches()
                || argument.word().equals(line.words().getFirst())) {
            return argument.value();
        }
        return OWN_NUMBER
                .matcher(argument.value())
                .replaceAll(found -> {
                    long start = Long.parseLong(found.group());
                    return Long.toString(start + index * step(line, start));
                });
    }

    /** A port that is in a list of members grows as it does there. */
    private static long step(StartLine line, long start) {
        return lists(line)
                .map(Members::series)
                .filter(series -> start > 1 && series.starts().contains(start))
                .map(series -> series.steps().get(series.starts().indexOf(start)))
                .findFirst()
                .orElse(1L);
    }

    private static Stream<Members> lists(StartLine line) {
        return line.arguments().stream()
                .flatMap(argument -> members(line, argument.value()).stream());
    }

    private static Optional<Members> members(StartLine line, String value) {
        String separator = value.contains(";") ? ";" : ",";
        List<String> items = List.of(value.split(separator, -1));
        // Most clusters have an odd size, so an even list lacks the node, unless it has its port.
        List<Long> own = Series.numbers(ClientPort.settings(line));
        boolean isListed =
                Series.of(items, 0)
                        .filter(series -> series.ports().stream().anyMatch(own::contains))
                        .isPresent();
        int missing = isListed ? 0 : 1 - items.size() % 2;
        return Series.of(items, missing)
                .filter(Series::grows)
                .map(series ->
                        new Members(series, separator, items.size() + missing, missing == 0));
    }
}
