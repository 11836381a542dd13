package raft.harness.nightly;

import raft.harness.files.FileTools;
import raft.harness.report.RunFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Deletes data of nightly tests that is no longer needed.
 *
 * <p>A canary is a test with a planted bug, which the lab must find. A cell is one combination of
 * workload, faults, kind of cluster and number of nodes.
 *
 * <p>All canaries, and all tests that were not valid, are always kept completely. Any other test
 * loses its history, node logs and report when it ends, unless it is the first valid test of its
 * cell. {@link #thinOldNights} deletes the valid tests of old nights, except canaries.
 */
public final class Retention {
    private static final List<String> THIN =
            List.of(
                    "history.jsonl",
                    "history.jsonl.index",
                    "messages.jsonl",
                    "raft.jsonl",
                    "report.html");

    private Retention() {}

    /**
     * Removes the history and logs of a test that has just ended, if it is valid and not the first
     * valid one of its cell. Canaries stay complete.
     */
    static void afterTest(NightRun run, List<NightRun> all) throws IOException {
        boolean first =
                all.stream()
                        .filter(other -> other.cell().equals(run.cell()) && other.isValid())
                        .findFirst()
                        .filter(other -> other.equals(run))
                        .isPresent();
        if (isExpendable(run) && !first && !run.run().isEmpty()) {
            thin(Path.of(run.run()));
        }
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
        Files.writeString(
                folder.resolve(RunFiles.THINNED),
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
                Path folder = run.run().isEmpty() ? null : Path.of(run.run());
                // Never delete anything outside this night's folder, even if a run's recorded path
                // points there.
                if (isExpendable(run)
                        && folder != null
                        && folder.toAbsolutePath()
                                .normalize()
                                .startsWith(night.toAbsolutePath().normalize())
                        && Files.isDirectory(folder)) {
                    FileTools.deleteTree(folder);
                    removed++;
                }
            }
        }
        return removed;
    }
}
