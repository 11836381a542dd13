package raft.harness.explain.report;

import org.jspecify.annotations.Nullable;

import raft.harness.support.files.FileTools;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * All runs and searches below a folder, newest first.
 *
 * <p>The summaries are cached in the file {@code .runs.index} in that folder. So even with
 * thousands of runs, only runs whose files changed are opened, and only the requested summaries are
 * parsed.
 */
public final class RunList {
    private static final String INDEX = ".runs.index";
    private static final int DEPTH_MAX = 8;
    private final Path root;

    /**
     * @param root the folder of all runs, usually histories/
     */
    public RunList(Path root) {
        this.root = root;
    }

    /**
     * One entry of the index. The stamp holds the sizes and times of the run's files. If those
     * change, the entry is out of date.
     *
     * @param json the {@link RunSummary}
     */
    private record Line(String stamp, String json) {
        static Line of(RunSummary run) {
            return new Line(run.stamp(), JsonMapper.shared().writeValueAsString(run));
        }

        RunSummary run() {
            return RunSummary.parse(json);
        }
    }

    /** A run's folder: its start time, used for sorting, and its name relative to the root. */
    private record Found(String started, String name) {}

    /**
     * The newest runs.
     *
     * @param runs newest first
     * @param allCount total number of runs, including those that are not in the list
     */
    public record Newest(List<RunSummary> runs, int allCount) {}

    /**
     * Returns all runs, newest first.
     *
     * @throws IOException if the folder cannot be listed
     */
    public List<RunSummary> read() throws IOException {
        return newest(Integer.MAX_VALUE).runs();
    }

    /**
     * Returns the newest runs, which is faster than {@link #read}.
     *
     * @param count maximum number of runs
     * @throws IOException if the folder cannot be listed
     */
    public Newest newest(int count) throws IOException {
        try {
            return newest(count, load());
        } catch (JacksonException e) {
            // The index is damaged or from another version, so rebuild it.
            return newest(count, new HashMap<>());
        }
    }

    /**
     * Looks for changed files only in the runs that it returns. With thousands of runs, looking in
     * all of them would be slow.
     */
    private Newest newest(int count, Map<String, Line> kept) throws IOException {
        List<Found> found = found(kept);
        List<RunSummary> runs = new ArrayList<>();
        boolean changed = false;
        for (Found run : found.subList(0, Math.min(count, found.size()))) {
            Path folder = root.resolve(run.name());
            String stamp = SavedRun.stamp(folder);
            Line line = kept.get(run.name());
            if (line != null && line.stamp().equals(stamp)) {
                runs.add(line.run());
            } else {
                RunSummary summary =
                        SearchSummary.isSearch(folder)
                                ? SearchSummary.of(folder, run.name(), stamp)
                                : new SavedRun(folder).summary(run.name(), stamp);
                kept.put(run.name(), Line.of(summary));
                runs.add(summary);
                changed = true;
            }
        }
        Set<String> names = found.stream().map(Found::name).collect(Collectors.toSet());
        if (kept.keySet().retainAll(names) || changed) {
            save(kept);
        }
        return new Newest(runs, found.size());
    }

    /** All runs, newest first. */
    private List<Found> found(Map<String, Line> kept) throws IOException {
        List<Found> found = new ArrayList<>();
        if (Files.isDirectory(root)) {
            find(root, "", 1, kept.keySet(), found);
        }
        found.sort(Comparator.comparing(Found::started).thenComparing(Found::name).reversed());
        return found;
    }

    /** Searches subfolders for runs. To save time, it does not search inside a run's folder. */
    private void find(Path folder, String prefix, int depth, Set<String> known, List<Found> found)
            throws IOException {
        List<Path> below = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
            for (Path entry : entries) {
                String name = prefix + entry.getFileName();
                // Symbolic links such as "latest" are not runs of their own.
                if (known.contains(name)
                        || ((isRun(entry) || SearchSummary.isSearch(entry))
                                && !Files.isSymbolicLink(entry))) {
                    found.add(new Found(SavedRun.started(entry), name));
                } else if (depth < DEPTH_MAX) {
                    below.add(entry);
                }
            }
        } catch (DirectoryIteratorException e) {
            // The folder was deleted just now, or this user may not read it.
            if (depth == 1) {
                throw e.getCause();
            }
        } catch (IOException e) {
            if (depth == 1) {
                throw e;
            }
        }
        for (Path entry : below) {
            String name = entry.getFileName().toString();
            boolean corpus = depth == 1 && name.equals("corpus");
            if (!corpus && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                find(entry, prefix + name + "/", depth + 1, known, found);
            }
        }
    }

    /** Returns whether a folder belongs to a run, even to one that has only just started. */
    private static boolean isRun(Path folder) {
        File file = folder.toFile();
        return SavedRun.isOne(folder)
                || (SavedRun.isDated(file.getName()) && new File(file, "nodes").exists());
    }

    private Map<String, Line> load() {
        Map<String, Line> kept = new HashMap<>();
        try {
            for (String line : Files.readAllLines(root.resolve(INDEX))) {
                String[] parts = line.split("\t", 3);
                if (parts.length == 3) {
                    kept.put(parts[0], new Line(parts[1], parts[2]));
                }
            }
        } catch (IOException e) {
            // The index does not exist yet or is damaged. It will be rebuilt.
            return new HashMap<>();
        }
        return kept;
    }

    private void save(Map<String, Line> runs) {
        StringBuilder text = new StringBuilder();
        runs.forEach((name, line) ->
                text.append(String.join("\t", name, line.stamp, line.json)).append('\n'));
        try {
            FileTools.replace(root.resolve(INDEX), text.toString());
        } catch (IOException e) {
            // The disk is full or the folder is not writable. The next listing is slower, but still
            // correct.

        }
    }

    /**
     * Finds the file or folder that a user means.
     *
     * @param word a path, "latest", or a run's name or any part of it that matches only one run
     * @throws IOException if no run or several runs match; its message says which
     */
    public Path find(String word) throws IOException {
        Path path = Path.of(word);
        if (Files.isRegularFile(path) || isRun(path)) {
            return path;
        }
        Path below = root.resolve(word);
        if (below.normalize().startsWith(root.normalize())
                && (Files.isRegularFile(below) || isRun(below))) {
            return below.toRealPath();
        }
        List<String> names = namesWith(word, false);
        if (names.size() == 1) {
            return root.resolve(names.getFirst());
        }
        List<String> ending = names.stream().filter(n -> n.endsWith(word)).toList();
        if (ending.size() == 1) {
            return root.resolve(ending.getFirst());
        }
        Path moved = names.isEmpty() ? findMoved(path) : null;
        if (moved != null) {
            return moved;
        }
        if (names.isEmpty() && findSearch(word) != null) {
            throw new IOException(
                    "'"
                            + word
                            + "' is a search, which has no history of its own; 'why' and 'history"
                            + " open' show its findings");
        }
        throw new IOException(
                names.isEmpty()
                        ? "no run or file is called '"
                                + word
                                + "'; './raft history list' lists the runs"
                        : "'"
                                + word
                                + "' matches "
                                + names.size()
                                + " runs: "
                                + String.join(", ", names.subList(0, Math.min(4, names.size())))
                                + (names.size() > 4 ? ", …" : ""));
    }

    /**
     * Returns the search that a path or a part of a name means, or null if it means a run, or none
     * or several searches.
     */
    public @Nullable Path findSearch(String word) throws IOException {
        for (Path path : List.of(Path.of(word), root.resolve(word))) {
            if (Files.isRegularFile(path) || isRun(path)) {
                return null;
            }
            if (SearchSummary.isSearch(path)) {
                return path;
            }
        }
        List<String> names = namesWith(word, true);
        return names.size() == 1 && namesWith(word, false).isEmpty()
                ? root.resolve(names.getFirst())
                : null;
    }

    /**
     * Finds a run by the path that it had elsewhere, as the commands of an artifact of CI name it.
     * The time and seed in its name identify it.
     */
    private @Nullable Path findMoved(Path old) throws IOException {
        int count = old.getNameCount();
        if (count < 3
                || Files.exists(old)
                || !SavedRun.isDated(old.getName(count - 1).toString())) {
            return null;
        }
        Path tail = old.subpath(count - 2, count);
        for (RunList list : List.of(this, new RunList(Path.of("").toAbsolutePath()))) {
            for (String name : list.namesWith(tail.toString(), false)) {
                if (Path.of(name).endsWith(tail)) {
                    return list.root.resolve(name);
                }
            }
        }
        return null;
    }

    private List<String> namesWith(String word, boolean ofSearches) throws IOException {
        return found(load()).stream()
                .map(Found::name)
                .filter(name ->
                        name.contains(word)
                                && SearchSummary.isSearch(root.resolve(name)) == ofSearches)
                .toList();
    }
}
