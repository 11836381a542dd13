package raft.harness.search.nightly;

import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.LinkTraffic;
import raft.harness.explain.report.SavedRun;
import raft.harness.support.files.FileTools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Deletes data of nightly tests that is no longer needed.
 *
 * <p>A canary is a test with a planted bug, which the lab must find. A cell is one combination of
 * workload, faults, kind of cluster and number of nodes.
 *
 * <p>Canaries are always kept completely, and so are the first few tests of a night that fail
 * alike. A valid test loses its history, node logs and report when it ends, unless it is the first
 * valid test of its cell. {@link #thinOldNights} deletes the valid tests of old nights, except
 * canaries.
 */
public final class Retention {
    private static final List<String> THIN =
            List.of(
                    SavedRun.HISTORY,
                    SavedRun.FAULTS,
                    "history.jsonl.index",
                    "messages.jsonl",
                    LinkTraffic.FILE,
                    "raft.jsonl",
                    "report.html");

    /** These are most of a simulated run, and its replay writes them again. */
    private static final List<String> TRACES =
            List.of("messages.jsonl", "raft.jsonl", "history.jsonl.index");

    private static final int RUNS_PER_FAILURE = 3;
    private static final long FURTHER_RUN_BYTES_MAX = 1_000_000;

    private Retention() {}

    /**
     * Removes what is not needed of a test that has just ended. It touches no other test.
     *
     * @param before the earlier tests of this night
     * @return the record to keep
     */
    static NightRun afterTest(NightFolder night, NightRun run, List<NightRun> before)
            throws IOException {
        if (run.isCanary() || !isInside(Path.of(run.run()), night.path())) {
            return run;
        }
        List<NightRun> alike =
                before.stream()
                        .filter(other -> !other.run().isEmpty() && run.endedLike(other))
                        .toList();
        if (run.isValid() && !alike.isEmpty()) {
            thin(Path.of(run.run()));
        } else if (!run.isValid() && isSurplus(run, alike)) {
            discard(night, Path.of(run.run()));
            return run.representedBy(alike.getFirst());
        } else if (run.isValid() && ClusterKind.ofLabel(run.cluster()).isSimulation()) {
            for (String name : TRACES) {
                Files.deleteIfExists(Path.of(run.run(), name));
            }
        }
        return run;
    }

    /** A simulated run repeats exactly, so further runs of its finding are worth little space. */
    private static boolean isSurplus(NightRun run, List<NightRun> alike) throws IOException {
        if (alike.size() >= RUNS_PER_FAILURE) {
            return true;
        }
        return !alike.isEmpty()
                && ClusterKind.ofLabel(run.cluster()).isSimulation()
                && bytesOf(run) > FURTHER_RUN_BYTES_MAX;
    }

    private static long bytesOf(NightRun run) throws IOException {
        try (Stream<Path> files = Files.walk(Path.of(run.run()))) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    /** Deletes the folder of a run that has just ended. */
    static void discard(NightFolder night, Path run) throws IOException {
        if (isInside(run, night.path())) {
            FileTools.deleteTree(run);
        }
    }

    /**
     * Nothing outside the night's folder may be deleted, even if a run's recorded path points
     * there.
     */
    private static boolean isInside(Path run, Path night) {
        Path folder = run.toAbsolutePath().normalize();
        return !run.toString().isEmpty()
                && folder.startsWith(night.toAbsolutePath().normalize())
                && Files.isDirectory(folder);
    }

    /** A valid canary is kept: the lab missed its planted bug, and only the history shows why. */
    private static boolean isExpendable(NightRun run) {
        return run.isValid() && !run.isCanary();
    }

    private static void thin(Path folder) throws IOException {
        for (String name : THIN) {
            Files.deleteIfExists(folder.resolve(name));
        }
        FileTools.deleteTree(folder.resolve("nodes"));
        FileTools.writeText(
                folder.resolve(SavedRun.THINNED),
                "This run was valid. Its history and logs were removed; the command in test.json"
                        + " repeats it.\n");
    }

    /**
     * Deletes the valid runs of old nights, except canaries.
     *
     * @param root the folder of all runs
     * @param nightsKept number of newest nights that stay unchanged, at least 1
     * @return number of deleted runs
     */
    public static int thinOldNights(Path root, int nightsKept) throws IOException {
        List<Path> nights = NightFolder.nights(root);
        int removed = 0;
        for (Path night : nights.subList(0, Math.max(0, nights.size() - nightsKept))) {
            for (NightRun run : NightFolder.at(night).done()) {
                if (isExpendable(run) && isInside(Path.of(run.run()), night)) {
                    FileTools.deleteTree(Path.of(run.run()));
                    removed++;
                }
            }
        }
        return removed;
    }
}
