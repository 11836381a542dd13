package raft.harness.real.mit;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.go.GoFile;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The package with the user's Raft: which files are the user's own, and how far the work is. */
public final class MitSolution {
    /** Names the package in the command of {@code --run}. */
    public static final Pattern PLACEHOLDER = Pattern.compile("(?<!\\$)\\{mit:([^{}]++)}");

    private static final int DEPTH_MAX = 6;
    private static final int FOLDERS_MAX = 5_000;

    private static final Pattern MAKE =
            Pattern.compile("\\bfunc\\s+Make\\s*\\(\\s*\\w+\\s+\\[]\\*\\w+\\.ClientEnd\\b");

    /** A store that grew out of the labs may keep Make, but have an RPC of its own. */
    private static final Pattern USES_LABRPC = Pattern.compile("\\blabrpc\\b");

    /** The course puts its test harness into the same package, under names that change. */
    private static final Pattern OF_HARNESS =
            Pattern.compile(
                    "\\btype\\s+(?:rfsrv|Rfproxy|TesterProxy)\\s+struct\\b"
                            + "|\\blabrpc\\.MakeNetwork\\(|\\btester\\.MakeConfig\\(");

    static final Pattern PERSISTER = Pattern.compile("\\btype\\s+Persister\\s+struct\\b");
    private static final Pattern METHOD_OF_RAFT = Pattern.compile("\\bfunc\\s*\\(\\w+ \\*Raft\\)");

    private static final Pattern SAVES = Pattern.compile("\\.\\w*Save");

    /** Only a Raft that delivers snapshots can help a follower behind its own snapshot. */
    private static final Pattern DELIVERS_SNAPSHOTS =
            Pattern.compile("\\bSnapshotValid\\s*+[:=](?!=)\\s*+(?!false)|\\bApplyMsg\\{\\s*false");

    private final Path folder;
    private final List<GoFile> own = new ArrayList<>();

    /** The tests, and the course's files that they run on. */
    private final List<GoFile> harness = new ArrayList<>();

    private MitSolution(Path folder) throws IOException {
        this.folder = folder;
        for (GoFile file : GoFile.withTests(folder)) {
            if (file.isTest() || (file.has(OF_HARNESS) && !file.has(MAKE))) {
                harness.add(file);
            } else if (!file.has(PERSISTER) || file.has(METHOD_OF_RAFT)) {
                own.add(file);
            }
        }
    }

    /**
     * Returns the solution that a command names, or null if it names none.
     *
     * @throws IOException with one sentence for the user
     */
    public static @Nullable MitSolution namedIn(String command, Path workingFolder)
            throws IOException {
        Matcher named = PLACEHOLDER.matcher(command);
        if (!named.find()) {
            return null;
        }
        MitSolution solution;
        try {
            solution = in(workingFolder.resolve(named.group(1)).toAbsolutePath().normalize());
        } catch (InvalidPathException e) {
            solution = null;
        }
        if (solution == null) {
            throw new IOException(
                    named.group()
                            + " names no folder with the function Make of MIT's Raft lab; correct"
                            + " the path, or remove raft.options and run 'raft init'");
        }
        return solution;
    }

    private static @Nullable MitSolution in(Path folder) {
        try {
            MitSolution solution = new MitSolution(folder);
            return solution.has(MAKE) ? solution : null;
        } catch (IOException e) {
            return null; // It is no folder, or one that the user cannot read.
        }
    }

    /** Returns the solutions in and below a folder. The one that is most likely meant is first. */
    public static List<MitSolution> below(Path top) throws IOException {
        List<MitSolution> found = new ArrayList<>();
        Files.walkFileTree(
                top,
                Set.of(),
                DEPTH_MAX,
                new SimpleFileVisitor<>() {
                    private int count;

                    @Override
                    public FileVisitResult preVisitDirectory(Path one, BasicFileAttributes facts) {
                        if (count++ > 0
                                && name(one).matches("\\..*|histories|node_modules|vendor")) {
                            return FileVisitResult.SKIP_SUBTREE;
                        }
                        Stream.ofNullable(in(one))
                                .filter(solution -> solution.has(USES_LABRPC))
                                .forEach(found::add);
                        return count < FOLDERS_MAX
                                ? FileVisitResult.CONTINUE
                                : FileVisitResult.TERMINATE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException cause) {
                        return FileVisitResult.CONTINUE;
                    }
                });
        // The others are backups, or the skeleton of another year.
        found.sort(
                Comparator.comparing((MitSolution one) -> !name(one.folder).matches("raft1?"))
                        .thenComparing(one -> !one.hasPersistence())
                        .thenComparing(one -> !one.hasSnapshots())
                        .thenComparingInt(one -> one.folder.getNameCount())
                        .thenComparing(one -> one.folder, Comparator.reverseOrder()));
        return found;
    }

    private static String name(Path path) {
        return String.valueOf(path.getFileName());
    }

    public Path folder() {
        return folder;
    }

    /** Returns the user's own files. */
    public List<Path> files() {
        return own.stream().map(GoFile::path).toList();
    }

    List<GoFile> own() {
        return own;
    }

    List<GoFile> harness() {
        return harness;
    }

    boolean has(Pattern pattern) {
        return own.stream().anyMatch(file -> file.has(pattern));
    }

    /** Returns the first group of a pattern, preferably from the file with Make; or null. */
    @Nullable String first(Pattern pattern) {
        return own.stream()
                .sorted(Comparator.comparing(file -> !file.has(MAKE)))
                .map(file -> file.first(pattern))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    public boolean hasPersistence() {
        return has(SAVES);
    }

    boolean hasSnapshots() {
        return has(DELIVERS_SNAPSHOTS);
    }

    /** Without tests that run a Raft, the lab assumes those of today's course. */
    boolean takesSnapshots() {
        return hasSnapshots() && (testsCall("Snapshot") || !testsCall("Start"));
    }

    /** The method belongs to the labs of 2021 and 2022, but later solutions often still have it. */
    boolean asksBeforeInstalling() {
        return testsCall("CondInstallSnapshot");
    }

    private boolean testsCall(String method) {
        Pattern call = Pattern.compile("\\.\\s*" + method + "\\s*\\(");
        return harness.stream().anyMatch(file -> file.has(call));
    }

    /** Returns a sentence for each part that the lab leaves out, because it is not written. */
    public List<String> unfinished() {
        List<String> parts = new ArrayList<>();
        if (!hasPersistence()) {
            parts.add(
                    "your Raft has no persistence yet (it never calls Save), so no node restarts");
        }
        if (!hasSnapshots()) {
            parts.add(
                    "your Raft has no snapshots yet (it never sets SnapshotValid), so the lab asks"
                            + " for none");
        } else if (!takesSnapshots()) {
            parts.add("your tests never call Snapshot, so the lab asks for no snapshots");
        }
        return parts;
    }
}
