package raft.shell.history;

import org.jspecify.annotations.Nullable;

import raft.checker.history.EtcdReport;
import raft.harness.explain.report.RunList;
import raft.harness.explain.report.SavedRun;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the history files in a folder. */
public final class HistoryFiles {
    private static final Pattern HISTORY =
            Pattern.compile("(?is).*\\.(log|txt|edn|json|jsonl|ndjson)(\\.gz)?");

    /** The names under which the lab and Jepsen save a run's history, the most exact first. */
    private static final List<String> OF_A_RUN =
            List.of(SavedRun.HISTORY, "history.edn", "history.edn.gz");

    private HistoryFiles() {}

    /** As {@link #in(Path, Consumer)}, without telling which files were skipped. */
    public static List<Path> in(Path given) {
        return in(given, file -> {});
    }

    /**
     * Returns the history files at a path. A run's folder has one, and so has a report of etcd's
     * robustness tests; any other folder is searched recursively. Returns the path itself if it is
     * a file or contains no history.
     *
     * @param skipped receives the files whose names are not those of histories
     */
    static List<Path> in(Path given, Consumer<Path> skipped) {
        if (!Files.isDirectory(given)) {
            return List.of(given);
        }
        List<Path> found = new ArrayList<>();
        try (Stream<Path> inside = Files.list(given)) {
            List<Path> all = inside.sorted().toList();
            Path ofRun = ofRun(given);
            if (ofRun != null) {
                return List.of(ofRun);
            }
            for (Path one : all) {
                if (!Files.isDirectory(one)) {
                    if (HISTORY.matcher(one.toString()).matches()) {
                        found.add(one);
                    } else if (!one.getFileName().toString().startsWith(".")) {
                        skipped.accept(one);
                    }
                } else if (!Files.isSymbolicLink(one)) {
                    found.addAll(in(one, skipped));
                }
            }
        } catch (IOException e) {
            return List.of(given);
        }
        found.removeIf(Files::isDirectory);
        return found.isEmpty() ? List.of(given) : found;
    }

    /** Returns the history of a folder that is one run of the lab or another tool, or else null. */
    static @Nullable Path ofRun(Path folder) throws IOException {
        Map<String, Path> files = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        try (Stream<Path> inside = Files.list(folder)) {
            inside.sorted().forEach(file -> files.putIfAbsent(file.getFileName().toString(), file));
        }
        List<String> names = new ArrayList<>(OF_A_RUN);
        if (files.containsKey("results.edn")) {
            // People leave the large history.edn out of their repositories.
            names.addAll(List.of("history.txt", "jepsen.log"));
        }
        return Stream.concat(
                        names.stream().map(files::get).filter(Objects::nonNull),
                        EtcdReport.files(folder).stream())
                .findFirst()
                .orElse(null);
    }

    /**
     * Resolves a name as a file or folder, or else as the name of a run. If it is none of them, the
     * path does not exist.
     */
    static Path find(String name, RunList runs) {
        Path path = Path.of(name);
        try {
            return name.equals("-") || Files.exists(path) ? path : runs.find(name);
        } catch (IOException e) {
            return path;
        }
    }
}
