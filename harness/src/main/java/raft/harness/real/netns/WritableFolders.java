package raft.harness.real.netns;

import org.jspecify.annotations.Nullable;

import raft.harness.real.netns.Layer.Use;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides in which folders the nodes may write. All others are read-only for them. */
public final class WritableFolders {
    /** A command or a link names paths in these, but a program keeps no state there. */
    private static final List<Path> SYSTEM =
            Stream.of(
                            "/bin", "/boot", "/dev", "/etc", "/lib", "/lib64", "/nix", "/proc",
                            "/sbin", "/snap", "/sys", "/usr")
                    .map(Path::of)
                    .toList();

    private static final List<String> VARIABLES =
            List.of(
                    "XDG_CACHE_HOME",
                    "XDG_CONFIG_HOME",
                    "XDG_DATA_HOME",
                    "XDG_RUNTIME_DIR",
                    "XDG_STATE_HOME");

    /** A word that starts with "/" or "../", or the same in quotes, where it may have spaces. */
    private static final Pattern PATH_IN_TEXT =
            Pattern.compile(
                    "(?<=['\"])(?:\\.\\.)?/[^'\"]*+(?=['\"])"
                            + "|(?<![^\\s=:,<>;('\"])(?:\\.\\.)?/[^\\s:,<>;&|)'\"]*+");

    /** The search for links ends after so many files; it takes the upper folders first. */
    private static final int SEARCHED_MAX = 10_000;

    private static final int GUESSES_MAX = 50;

    private final Map<Path, Use> folders = new TreeMap<>();
    private final Path work;
    private int guessCount;

    /**
     * @param data a further folder that the user has named, or null
     * @throws IOException with one sentence for the user
     */
    WritableFolders(Path workingFolder, @Nullable Path data) throws IOException {
        this.work = workingFolder.toRealPath();
        require(work, "run the command in your project's folder, or name that with --workdir");
        if (data != null) {
            if (!Files.isDirectory(data)) {
                throw new IOException(data + " is not a folder; create it, or correct --data");
            }
            require(data.toRealPath(), "name a folder below it with --data");
        }
    }

    /** Returns whether a path is in a folder of the operating system. */
    public static boolean isOfSystem(Path path) {
        return SYSTEM.stream().anyMatch(path::startsWith);
    }

    Path work() {
        return work;
    }

    private void require(Path folder, String remedy) throws IOException {
        // The lab keeps each node's layers in /dev/shm.
        if (Path.of(LocalDisk.SCRATCH).startsWith(folder) || folder.startsWith(LocalDisk.SCRATCH)) {
            throw new IOException(
                    "the lab cannot give the nodes their own copy of " + folder + "; " + remedy);
        }
        folders.put(folder, Use.STATE);
    }

    /** Adds the folders for temporary files, the home folder, and their like. */
    void addUsual(Map<String, String> environment) {
        offer("/tmp", Use.TEMPORARY);
        offer("/var/tmp", Use.OTHER);
        offer(environment.get("HOME"), Use.OTHER);
        offer(environment.get("TMPDIR"), Use.TEMPORARY);
        VARIABLES.forEach(name -> offer(environment.get(name), Use.OTHER));
    }

    /** Adds a folder if it exists, and if no other one holds it. */
    void offer(@Nullable String name, Use use) {
        try {
            if (name != null && name.startsWith("/")) {
                Path folder = Path.of(name).toRealPath();
                if (Files.isDirectory(folder)
                        && !Path.of(LocalDisk.SCRATCH).startsWith(folder)
                        && !isWritable(folder)) {
                    folders.put(folder, use);
                }
            }
        } catch (IOException | InvalidPathException e) { // The nodes cannot use it either.
        }
    }

    /** Adds the folders of the paths in a command, or in the value of a variable. */
    void addPathsIn(String text) {
        for (MatchResult word : PATH_IN_TEXT.matcher(text).results().toList()) {
            try {
                guess(work.resolve(word.group()), Use.STATE);
            } catch (InvalidPathException e) { // It is no path.
            }
        }
    }

    /** Adds the places to which links lead, from the working folder and from the top of others. */
    void addTargetsOfLinks() {
        Map<Path, Use> known = new TreeMap<>(folders);
        Queue<Path> unsearched = new ArrayDeque<>(List.of(work));
        int searchedCount = 0;
        while (!unsearched.isEmpty() && searchedCount < SEARCHED_MAX) {
            for (Path entry : entries(unsearched.remove())) {
                searchedCount++;
                if (Files.isSymbolicLink(entry)) {
                    unsearched.addAll(guess(entry, Use.STATE));
                } else if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                    unsearched.add(entry);
                }
            }
        }
        known.values().removeIf(use -> use != Use.OTHER);
        known.keySet().stream()
                .flatMap(folder -> entries(folder).stream())
                .filter(Files::isSymbolicLink)
                .forEach(link -> guess(link, Use.OTHER));
    }

    /** Returns the files and folders in a folder; none if it cannot be read. */
    static List<Path> entries(Path folder) {
        List<Path> entries = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(folder)) {
            all.forEach(entries::add);
        } catch (IOException | DirectoryIteratorException e) { // The nodes cannot read it either.
        }
        entries.sort(null);
        return entries;
    }

    /** Adds the folder in which a program would change or create this path, and returns it. */
    private List<Path> guess(Path path, Use use) {
        Path folder = existingPart(path);
        if (folder != null && !Files.isDirectory(folder)) {
            folder = Files.isExecutable(folder) ? null : folder.getParent();
        }
        if (folder == null
                || folder.getParent() == null
                || isOfSystem(folder)
                || isWritable(folder)
                || !Files.isWritable(folder)
                || ++guessCount > GUESSES_MAX) {
            return List.of();
        }
        folders.put(folder, use);
        return List.of(folder);
    }

    /** Follows the links in a path, also one that leads to nothing yet, as far as files exist. */
    private static @Nullable Path existingPart(Path path) {
        Path rest = path;
        for (int steps = 0; rest != null && steps < 100; steps++) {
            try {
                if (Files.exists(rest)) {
                    return rest.toRealPath();
                }
                rest =
                        Files.isSymbolicLink(rest)
                                ? rest.resolveSibling(Files.readSymbolicLink(rest))
                                : rest.getParent();
            } catch (IOException e) {
                return null;
            }
        }
        return null;
    }

    private boolean isWritable(Path folder) {
        return folders.keySet().stream().anyMatch(folder::startsWith);
    }

    Collection<Layer> layers() {
        return folders.entrySet().stream()
                .map(folder -> new Layer(folder.getKey(), folder.getValue()))
                .toList();
    }
}
