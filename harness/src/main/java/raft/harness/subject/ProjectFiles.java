package raft.harness.subject;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Streams;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.SavedRun;
import raft.harness.real.netns.WritableFolders;
import raft.harness.support.files.Git;
import raft.harness.support.files.SecretFreeText;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lists the files that make a program.
 *
 * <p>In a folder, only code, settings and the files in Git count. The rest may be logs, which
 * change while the program stays the same. Documents, the lab's own files and interpreters never
 * count.
 */
public final class ProjectFiles {

    public static final String OPTIONS_FILE = "raft.options";
    public static final String FINDINGS_FOLDER = "raft-findings";

    private static final int VISITS_MAX = 100_000;

    private static final Pattern CODE =
            Pattern.compile(
                    "(?:Docker|Make)file.*|raft\\.names|package(?:-lock)?\\.json|requirements.*\\.txt"
                        + "|.*\\.(?:py|go|java|kts?|scala|clj|[cm]?js|ts|rs|[ch](?:c|pp)?|[cf]s|rb|exs?|erl|hs|ml|swift|zig|lua|php|pl|sh"
                        + "|jar|class|so|dll|beam|wasm|proto|mod|lock|gradle|ya?ml|toml|ini|conf|cfg|env|properties)|pom\\.xml"
                        + "|.*(?:conf|setting|cluster|peers).*\\.(?:json|xml)");

    /** The options of raft.options count as options, and only if they name the nodes. */
    private static final Pattern NO_PROGRAM =
            Pattern.compile(
                    "(?i).*\\.(?:md|rst|adoc|pdf|png|jpe?g|gif|svg|log)|(?:readme|licen[cs]e|changelog|\\.git).*|raft\\.options");

    private static final Pattern INTERPRETER =
            Pattern.compile("python[0-9.]*|node|ruby|perl|php|lua|java|(?:ba|da)?sh|env");

    /** The lab's runs and nights may hold copies of the program's files. */
    private static final Pattern SKIPPED_FOLDER =
            Pattern.compile(
                    "(?!\\.venv$)\\..*|histories|"
                            + FINDINGS_FOLDER
                            + "|node_modules|__pycache__|\\d{8}T\\d{6}.*");

    /** How a saved plan, scenario or session begins. */
    private static final Pattern LAB_FILE =
            Pattern.compile(
                    "\\W*schema\"\\s*:\\s*\\d+\\s*,\\s*\"(?:storm|electionMillis|brokenRule|faults|showed|kind)\"");

    private ProjectFiles() {}

    /**
     * Returns the files of each of the program's paths.
     *
     * @param asksGit false for only those files that a copy without Git has too
     */
    static SetMultimap<Path, Path> of(ProgramParts program, boolean asksGit) {
        SetMultimap<Path, Path> all = LinkedHashMultimap.create();
        for (Path root : roots(program)) {
            for (Path file : Files.isDirectory(root) ? inFolder(root, asksGit) : Set.of(root)) {
                if (Files.isRegularFile(file)) {
                    all.put(root, file);
                }
            }
        }
        return all;
    }

    /**
     * Returns whether one of these files must get no checksum, because it is a secret or its
     * content counts among the settings.
     */
    static boolean isLeftOut(ProgramParts program, Path file) {
        Path folder = file.resolveSibling("");
        boolean isAmongSecrets =
                folder.endsWith("secrets")
                        && !top(program).startsWith(folder)
                        && SecretFreeText.isPlainText(file);
        return program.leftOut().stream().anyMatch(file::startsWith)
                || (!hasNameOfCode(file.toString())
                        && (isAmongSecrets || SecretFreeText.isSecretFile(file)));
    }

    /** Returns whether these paths have a secret that the lab knows of. */
    static boolean haveSecrets(ProgramParts program) throws IOException {
        for (Path file : of(program, true).values()) {
            if (isLeftOut(program, file)
                    || (Files.isReadable(file) && SecretFreeText.ofFile(file) != null)) {
                return true;
            }
        }
        return program.leftOut().stream()
                .anyMatch(file -> roots(program).stream().anyMatch(file::startsWith));
    }

    /**
     * Returns the files and folders of a program that are outside a folder, and are no part of the
     * operating system.
     */
    public static List<Path> outside(ProgramParts program, Path folder) {
        return roots(program).stream()
                .filter(path -> !path.startsWith(folder) && !WritableFolders.isOfSystem(path))
                .toList();
    }

    /**
     * Returns the folder of raft.options, which may be above the program's; otherwise that folder.
     */
    public static Path top(ProgramParts program) {
        Path project =
                Objects.requireNonNullElse(program.project(), Path.of(""))
                        .toAbsolutePath()
                        .normalize();
        return Stream.iterate(project, Objects::nonNull, Path::getParent)
                .filter(ProjectFiles::hasOptions)
                .findFirst()
                .orElse(project);
    }

    static boolean hasOptions(Path folder) {
        return Files.isRegularFile(folder.resolve(OPTIONS_FILE));
    }

    /** Returns the interpreters that a program's commands name. */
    static List<Path> interpreters(ProgramParts program) throws IOException {
        SortedSet<Path> all = new TreeSet<>();
        for (Path path : program.paths()) {
            if (isInterpreter(path) && Files.exists(path)) {
                all.add(path.toRealPath());
            }
        }
        return List.copyOf(all);
    }

    static List<Path> roots(ProgramParts program) {
        return program.paths().stream()
                .map(path -> path.toAbsolutePath().normalize())
                .distinct()
                .filter(path -> !isInterpreter(path))
                .toList();
    }

    /** An update of Python or Java does not change the user's program. */
    private static boolean isInterpreter(Path path) {
        return INTERPRETER.matcher(String.valueOf(path.getFileName())).matches()
                && List.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                        .contains(String.valueOf(path.getParent()));
    }

    private static Set<Path> inFolder(Path folder, boolean asksGit) {
        Set<Path> files = new TreeSet<>();
        (asksGit ? Git.files(folder) : List.<Path>of())
                .stream()
                        .filter(file ->
                                !isSkipped(folder.relativize(file).getParent()) && !isOfLab(file))
                        .forEach(files::add);
        Deque<File> waiting = new ArrayDeque<>(entries(folder.toFile()));
        for (int visits = 0; visits < VISITS_MAX && !waiting.isEmpty(); visits++) {
            File entry = waiting.remove();
            if (entry.isFile() && isCode(entry) && !isOfLab(entry.toPath())) {
                files.add(entry.toPath());
            } else if (Files.isDirectory(entry.toPath(), LinkOption.NOFOLLOW_LINKS)
                    && !SKIPPED_FOLDER.matcher(entry.getName()).matches()
                    && !isRun(entry)) {
                waiting.addAll(entries(entry));
            }
        }
        files.removeIf(file ->
                NO_PROGRAM.matcher(file.getFileName().toString()).matches()
                        && !hasNameOfCode(file.toString()));
        return files;
    }

    /** A download of a run may have any name. */
    private static boolean isRun(File folder) {
        return new File(folder, SavedRun.TEST).exists() && new File(folder, SavedRun.PLAN).exists();
    }

    private static boolean isSkipped(@Nullable Path folders) {
        return folders != null
                && Streams.stream(folders)
                        .anyMatch(name -> SKIPPED_FOLDER.matcher(name.toString()).matches());
    }

    static boolean hasNameOfCode(String path) {
        return CODE.matcher(path.substring(path.lastIndexOf('/') + 1)).matches();
    }

    /** Some filesystems mark every file as executable. */
    private static boolean isCode(File file) {
        return hasNameOfCode(file.getName())
                || (file.canExecute()
                        && !file.getName().matches(".*\\.(?:txt|jsonl?|html|index|orig|bak)|.*~"));
    }

    private static boolean isOfLab(Path file) {
        if (!file.toString().endsWith(".json") || !Files.isRegularFile(file)) {
            return false;
        }
        try (InputStream content = Files.newInputStream(file)) {
            return LAB_FILE.matcher(
                            new String(content.readNBytes(100), StandardCharsets.ISO_8859_1))
                    .lookingAt();
        } catch (IOException e) {
            return false;
        }
    }

    private static List<File> entries(File folder) {
        return Stream.of(Objects.requireNonNullElse(folder.listFiles(), new File[0]))
                .sorted()
                .toList();
    }
}
