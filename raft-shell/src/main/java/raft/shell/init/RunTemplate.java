package raft.shell.init;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;

import raft.harness.support.files.ShellWords;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Turns the differences between the lines of the nodes into placeholders. */
final class RunTemplate {
    private static final Pattern DATA_FOLDER =
            Pattern.compile(
                    "(?i)(.*(data|stor(ag)?e|state|raft|vol)[-_.]?(dir|folder)|-+data|-+dir)=?");

    /** A README expects the founder to lead before the next node starts. Restarts do not wait. */
    private static final String PAUSE = "mkdir /tmp/joined 2>/dev/null && sleep {3+index}; ";

    private final List<StartLine> lines;
    private final List<List<StartLine.Argument>> arguments;

    /** The index of the first line's node. */
    private final int first;

    private RunTemplate(List<StartLine> lines, int first) {
        this.lines = lines;
        this.arguments = lines.stream().map(StartLine::arguments).toList();
        this.first = first;
    }

    /** Returns the value of {@code --run}. Lines that follow no pattern stay as they are. */
    static String of(List<StartLine> lines) {
        return pattern(lines)
                .orElseGet(() ->
                        cases(IntStream.range(0, lines.size()).mapToObj(i -> ownCase(lines, i))));
    }

    /** Returns one command for all nodes, or one for the founder and one for those that join. */
    static Optional<String> pattern(List<StartLine> lines) {
        Optional<String> forAll = new RunTemplate(lines, 0).command(false);
        if (forAll.isPresent() || lines.size() < 3) {
            return forAll;
        }
        return new RunTemplate(lines.subList(1, lines.size()), 1)
                .command(true)
                .map(others ->
                        cases(
                                Stream.of(
                                        ownCase(lines, 0),
                                        "*) "
                                                + (others.matches("(?is).*join.*") ? PAUSE : "")
                                                + others)));
    }

    private static String ownCase(List<StartLine> lines, int index) {
        return index
                + ") "
                + new RunTemplate(List.of(lines.get(index)), index).command(true).orElseThrow();
    }

    private static String cases(Stream<String> cases) {
        return cases.collect(Collectors.joining(" ;; ", "case {index} in ", " ;; esac"));
    }

    private Optional<String> command(boolean isInCase) {
        int length = arguments.getFirst().size();
        Optional<Series> folder = Series.of(lines.stream().map(StartLine::folder).toList(), first);
        if (folder.isEmpty() || arguments.stream().anyMatch(other -> other.size() != length)) {
            return Optional.empty();
        }
        List<String> words = new ArrayList<>();
        for (int at = 0; at < length; ) {
            Optional<Part> part = part(at);
            if (part.isEmpty()) {
                return Optional.empty();
            }
            words.add(part.get().template);
            at += part.get().wordCount;
        }
        String place = folder.get().template();
        if (isInCase || !place.isEmpty()) {
            // With exec, a signal reaches the node and not its shell.
            words.add(lines.getFirst().variables().size(), "exec");
        }
        return Optional.of(
                (place.isEmpty() ? "" : "cd " + quoted(place, folder.get().at(0)) + " && ")
                        + String.join(" ", words));
    }

    private record Part(String template, int wordCount) {}

    private Optional<Part> part(int at) {
        return peersAsWords(at, 1)
                .or(() -> peersAsWords(at, 2))
                .or(() -> word(at).map(word -> new Part(word, 1)));
    }

    /** Recognises "b c" with the width 1, and "--peer b --peer c" with the width 2. */
    private Optional<Part> peersAsWords(int at, int width) {
        int count = width * (lines.size() - 1);
        if (at <= lines.getFirst().variables().size() || at + count > arguments.getFirst().size()) {
            return Optional.empty();
        }
        List<List<String>> items = new ArrayList<>();
        for (StartLine line : lines) {
            List<String> words =
                    line.allWords().subList(at, at + count).stream()
                            .map(word -> quoted(word, word))
                            .toList();
            items.add(
                    Lists.partition(words, width).stream()
                            .map(item -> String.join(" ", item))
                            .toList());
        }
        return list(items, " ").map(template -> new Part(template, count));
    }

    private Optional<String> word(int at) {
        StartLine.Argument sample = arguments.getFirst().get(at);
        if (arguments.stream().anyMatch(other -> !other.get(at).prefix().equals(sample.prefix()))) {
            return Optional.empty();
        }
        if (arguments.stream().allMatch(line -> dataFolderAt(line) == at)) {
            // With the slash, a program that appends its ID stays inside the folder.
            return Optional.of(sample.prefix() + "{data}/");
        }
        List<String> values = arguments.stream().map(line -> line.get(at).value()).toList();
        return Stream.of(",", ";", " ")
                .flatMap(separator ->
                        list(
                                values.stream()
                                        .map(value -> List.of(value.split(separator, -1)))
                                        .toList(),
                                separator)
                                .stream())
                .findFirst()
                .or(() -> Series.of(values, first).map(Series::template))
                .map(template ->
                        sample.prefix()
                                + quoted(template, sample.value()).replaceFirst("^~/", "\\$HOME/"));
    }

    /** The folder of a README may be missing, or hold the state of earlier trials. */
    private static int dataFolderAt(List<StartLine.Argument> line) {
        return Iterables.indexOf(
                line,
                argument ->
                        DATA_FOLDER.matcher(argument.name()).matches()
                                && !argument.value().matches(".*\\w\\.[a-z]+"));
    }

    /** Recognises that each node lists all nodes, or all others, in their order. */
    private Optional<String> list(List<List<String>> items, String separator) {
        int count = items.size();
        if (first > 0 || count < 3 || items.get(1).isEmpty()) {
            return Optional.empty();
        }
        boolean hasAll = items.getFirst().size() == count;
        List<String> all = new ArrayList<>(items.getFirst());
        if (!hasAll) {
            all.addFirst(items.get(1).getFirst());
        }
        if (all.size() != count
                || IntStream.range(0, count)
                        .anyMatch(i -> !items.get(i).equals(hasAll ? all : without(all, i)))) {
            return Optional.empty();
        }
        return Series.of(all, 0)
                .filter(Series::grows)
                .map(series ->
                        "{%s%s:%s}"
                                .formatted(
                                        hasAll ? "all" : "peers",
                                        separator.equals(",") ? "" : separator,
                                        series.template()));
    }

    static List<String> without(List<String> all, int index) {
        List<String> others = new ArrayList<>(all);
        others.remove(index);
        return others;
    }

    /** Quotes a template if its sample needs quotes. A shell must still expand ~ and *.jar. */
    private static String quoted(String template, String sample) {
        return sample.matches("[\\w./:=,@%+~-]+(\\*[\\w.-]*\\.jar)?")
                ? template
                : ShellWords.doubleQuoted(template);
    }
}
