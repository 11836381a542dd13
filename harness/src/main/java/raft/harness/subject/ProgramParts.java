package raft.harness.subject;

import org.jspecify.annotations.Nullable;

import raft.harness.run.PlantedBug;
import raft.harness.support.files.FileTools;
import raft.harness.support.files.Git;
import raft.harness.support.files.SecretVariables;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a subject runs, as far as the user can change it.
 *
 * @param project the folder whose Git commit names the program; null if it is not the user's
 * @param paths files, and folders with sources or build results
 * @param settings any other text that defines the nodes, without secrets
 * @param leftOut the full paths of files that are secrets, or whose content is in the settings
 * @param olderSettings the settings for {@link OlderProgramDigest}, which may hold secrets
 */
public record ProgramParts(
        @Nullable Path project,
        List<Path> paths,
        List<String> images,
        String settings,
        Set<Path> leftOut,
        String olderSettings) {

    /** As in "DB_PASSWORD_FILE=db.txt" or "--token-file t". */
    private static final Pattern FILE_SETTING =
            Pattern.compile(
                    "(?i)(?<![\\w.-])-*([\\w.-]+)[_.-](?:FILE|PATH)[= ]['\"]?([^\\s'\";\\x00]+)");

    public ProgramParts(
            @Nullable Path project, List<Path> paths, List<String> images, String settings) {
        this(project, paths, images, settings, Set.of(), settings);
    }

    /** Returns the files that commands or variables name as the place of a secret. */
    static Set<Path> secretsNamedIn(Path folder, Stream<String> texts) {
        return texts.flatMap(text -> FILE_SETTING.matcher(text).results())
                .filter(setting -> SecretVariables.isSecret(setting.group(1), setting.group(2)))
                .flatMap(setting -> named(folder, setting.group(2)))
                .filter(Files::isRegularFile)
                .collect(Collectors.toSet());
    }

    /** Returns the sources of our own node, and the user's planted bug. */
    static ProgramParts ofOwnNode(Choice choice, Installation lab) {
        String bug = choice.bug();
        return new ProgramParts(
                null,
                bug != null && PlantedBug.isFile(bug)
                        ? List.of(lab.nodeSources(), Path.of(bug))
                        : List.of(lab.nodeSources()),
                List.of(),
                "");
    }

    /**
     * Returns the files and folders in variables such as PYTHONPATH, from which a program loads its
     * libraries.
     */
    static List<Path> onSearchPaths(Path folder, Map<String, String> variables) {
        return variables.entrySet().stream()
                .filter(one -> one.getKey().matches("(PYTHON|CLASS|NODE_|LD_LIBRARY_)PATH"))
                .flatMap(one -> Stream.of(one.getValue().split(":")))
                .filter(entry -> !entry.isEmpty())
                .flatMap(entry -> named(folder, entry.replaceFirst("(/\\*)?$", "/*")))
                .toList();
    }

    /** Returns the project's commit, with a "+" if files were changed, or "". */
    public String commit() {
        return project == null ? "" : Git.commit(project);
    }

    /** Returns the files that the words of a command name, also in a class path or after "=". */
    static List<Path> namedIn(Path folder, List<String> words) {
        return words.stream()
                .flatMap(word ->
                        Stream.concat(Stream.of(word), Stream.of(word.split("[\\s'\";:=]+"))))
                .filter(word -> !word.isEmpty() && word.indexOf('\0') < 0)
                .flatMap(word -> named(folder, word))
                .distinct()
                .toList();
    }

    private static Stream<Path> named(Path folder, String word) {
        try {
            Path path = folder.resolve(word.replaceFirst("/\\*$", "")).normalize();
            // An absolute folder is more often one for data than one of code.
            boolean isCode =
                    Files.isDirectory(path) && (word.startsWith("../") || word.endsWith("/*"));
            if (isCode || Files.isRegularFile(path)) {
                return Stream.of(path);
            }
            return word.contains("/")
                    ? Stream.empty()
                    : FileTools.program(word, System.getenv().getOrDefault("PATH", "")).stream();
        } catch (InvalidPathException e) {
            return Stream.empty();
        }
    }
}
