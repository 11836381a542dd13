package raft.shell.init;

import com.google.common.collect.Iterables;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The commands that start one cluster, in the order of its nodes.
 *
 * @param build the command that must run first, or ""
 * @param isWritten false if only the first line is in the project
 */
record StartLines(List<StartLine> lines, String build, boolean isWritten) {
    private static final String FILES =
            "readme.*|.*\\.(md|rst|sh|bash|bat|ps1)|makefile|justfile|procfile.*";
    private static final int FILES_MAX = 100;
    private static final int LINES_MAX = 40;
    private static final int NODES_MAX = 9;

    /** A letter that counts the nodes, as in "nodeA" or "a.json". */
    private static final Pattern LETTER = Pattern.compile("(?<![A-Z])[A-G]\\b|(?<!^-)\\b[a-g]\\b");

    /** Such a host does not exist in the lab's network. */
    private static final Pattern OTHER_MACHINE =
            Pattern.compile(
                    "(?<![\\w.-])(?!localhost:|127\\.|0\\.0|n(ode)?\\d:|\\d+:)\\w[\\w.-]*+:\\d{4}");

    /**
     * Returns the lines in the project's documents and scripts that most likely start a cluster.
     *
     * @param skipped receives each file that could not be read, with the reason
     */
    static Optional<StartLines> find(
            Project project, Launchers launchers, BiConsumer<String, String> skipped) {
        List<StartLines> candidates = new ArrayList<>();
        for (String file : Iterables.limit(project.files(FILES), FILES_MAX)) {
            ScriptReader.Script script = ScriptReader.read(project, file, project.text(file));
            Map<String, List<Launchers.Launch>> byProgram =
                    script.commands().stream()
                            .flatMap(line -> launchers.recognise(line).stream())
                            .limit(LINES_MAX)
                            .collect(
                                    Collectors.groupingBy(
                                            launch -> withoutNumbers(launch.program()),
                                            LinkedHashMap::new,
                                            Collectors.toList()));
            if (byProgram.isEmpty() && script.isPartial()) {
                skipped.accept(file, TextAllowance.REASON);
            }
            byProgram.values().forEach(launches -> candidates.addAll(candidates(launches)));
        }
        return candidates.stream()
                .filter(StartLines::countsUp)
                .max(Comparator.comparingInt(StartLines::rank));
    }

    /** A README may show several clusters, so each run of neighbours is a candidate. */
    private static List<StartLines> candidates(List<Launchers.Launch> launches) {
        List<StartLine> lines = launches.stream().map(Launchers.Launch::line).toList();
        List<StartLines> candidates = new ArrayList<>();
        for (int from = 0; from < lines.size(); from++) {
            String build = launches.get(from).build();
            candidates.add(new StartLines(OtherNodes.of(lines.get(from)), build, false));
            for (int to = from + 2; to <= Math.min(lines.size(), from + NODES_MAX); to++) {
                candidates.add(new StartLines(lines.subList(from, to), build, true));
            }
        }
        return candidates;
    }

    private static String withoutNumbers(String text) {
        return text.replaceAll("\\d+", "#");
    }

    /** Returns whether one argument, such as an ID or a port, grows from line to line. */
    private boolean countsUp() {
        Map<String, List<String>> values = new HashMap<>();
        for (StartLine line : lines) {
            Map<String, String> ofLine = new HashMap<>();
            for (StartLine.Argument argument : line.arguments()) {
                String value =
                        LETTER.matcher(argument.value())
                                .replaceAll(letter -> Integer.toString(letter.group().charAt(0)));
                ofLine.putIfAbsent(argument.name() + withoutNumbers(value), value);
            }
            ofLine.forEach((name, value) ->
                    values.computeIfAbsent(name, _ -> new ArrayList<>()).add(value));
        }
        return values.values().stream()
                .filter(all -> all.size() == lines.size())
                .anyMatch(all -> Series.of(all, 0).filter(Series::grows).isPresent());
    }

    /**
     * The weights put three written lines before one with a list of members, and that before two.
     */
    private int rank() {
        StartLine first = lines.getFirst();
        String last = String.join(" ", lines.getLast().allWords());
        int listed = OtherNodes.listedCount(first);
        int evidence;
        if (isWritten) {
            evidence = lines.size() >= OtherNodes.USUAL_COUNT && lines.size() >= listed ? 40 : 20;
        } else {
            evidence = listed > 0 ? 25 : 0;
        }
        return evidence
                + lines.size()
                + (RunTemplate.pattern(lines).isPresent() ? 4 : 0)
                + (last.matches(".*\\d{4}.*") ? 6 : 0)
                + (first.origin().matches("(?i)readme.*") ? 3 : 0)
                - (MainProgram.isTool(first.origin()) ? 6 : 0)
                - (OTHER_MACHINE.matcher(last).find() ? 12 : 0);
    }
}
