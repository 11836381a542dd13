package raft.shell.subject;

import raft.harness.support.files.ShellWords;
import raft.shell.command.TypedPaths;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lets options that were written for another folder work in the working folder. */
final class RelativePaths {
    private static final Set<String> PATHS =
            Set.of("--workdir", "--compose", "--plan", "--store", "--nodes-file");

    /** Options whose value may be a path, or a command line with paths in it. */
    private static final Set<String> COMMANDS = Set.of("--bin", "--client", "--leader", "--bug");

    private static final String CLASS_PATH = "(.*:)?[^:]*(/\\*|\\.jar)(:.*)?";

    private RelativePaths() {}

    static boolean takesPath(String option) {
        return PATHS.contains(option);
    }

    /** Expands the home folder in an option's value, if that value is a path. */
    static String withHome(String option, String value) {
        String expanded = TypedPaths.expanded(value);
        boolean mayBePath = COMMANDS.contains(option) || option.equals("--system");
        return takesPath(option) || (mayBePath && new File(expanded).exists()) ? expanded : value;
    }

    /**
     * @param words options, each followed by its value
     */
    static List<String> rebased(List<String> words, Path folder) {
        Path way = Path.of("").toAbsolutePath().relativize(folder.toAbsolutePath().normalize());
        List<String> rebased = new ArrayList<>(words);
        for (int i = 1; i < words.size() && !way.toString().isEmpty(); i++) {
            String option = words.get(i - 1);
            String value = words.get(i);
            if (PATHS.contains(option)) {
                rebased.set(i, way.resolve(value).toString());
            } else if (COMMANDS.contains(option)) {
                rebased.set(i, command(value, way));
            } else if (option.equals("--system")) {
                rebased.set(
                        i,
                        Stream.of(value.split(":", -1))
                                .map(part -> file(part, way))
                                .collect(Collectors.joining(":")));
            }
        }
        if (words.contains("--run") && !words.contains("--workdir") && !way.toString().isEmpty()) {
            rebased.addAll(List.of("--workdir", way.toString()));
        }
        return rebased;
    }

    /**
     * Changes only the words that name files, so that the rest of a shell command stays as it is.
     */
    private static String command(String command, Path way) {
        if (Files.exists(way.resolve(command))) {
            return file(command, way);
        }
        return Pattern.compile("[^\\s'\"]+")
                .matcher(command)
                .replaceAll(word -> {
                    String moved =
                            word.group().matches(CLASS_PATH)
                                    ? classPath(word.group(), way)
                                    : file(word.group(), way);
                    return Matcher.quoteReplacement(
                            moved.equals(word.group()) ? moved : ShellWords.quoted(moved));
                });
    }

    private static String classPath(String word, Path way) {
        return Stream.of(word.split(":", -1))
                .map(part ->
                        Files.exists(way.resolve(part.replaceFirst("\\*$", "")))
                                ? way.resolve(part).toString()
                                : part)
                .collect(Collectors.joining(":"));
    }

    /**
     * A folder counts only if it is written as a path, because it may have the name of a program or
     * of a built-in store.
     */
    private static String file(String word, Path way) {
        Path moved = way.resolve(word);
        return Files.isRegularFile(moved) || (Files.isDirectory(moved) && word.matches("\\.|.*/.*"))
                ? moved.toString()
                : word;
    }
}
