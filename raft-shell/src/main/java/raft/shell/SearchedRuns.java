package raft.shell;

import raft.harness.search.CampaignFolder;
import raft.shell.repl.LineWords;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Connects the findings of a search in real time with their runs. Every release names the run as
 * the last argument of the command that explains it.
 */
final class SearchedRuns {
    private SearchedRuns() {}

    /**
     * Returns the runs of a search's findings, the most serious first; none for any other folder.
     */
    static List<Path> of(Path search) throws IOException {
        List<Path> runs = new ArrayList<>();
        for (CampaignFolder.Failure failure : CampaignFolder.failuresInRealTime(search)) {
            Path named = named(failure);
            Path beside =
                    search.toAbsolutePath()
                            .normalize()
                            .resolve("../..")
                            .resolve(inStore(named))
                            .normalize();
            runs.add(Files.isDirectory(beside) ? beside : named);
        }
        return runs;
    }

    /**
     * Returns the command with which a search repeats this run, or "" if it is no finding of one.
     */
    static String repeat(Path run) {
        try {
            Path real = run.toRealPath();
            for (CampaignFolder search :
                    CampaignFolder.newestFirst(real.resolve("../..").normalize())) {
                for (CampaignFolder.Failure failure :
                        CampaignFolder.failuresInRealTime(search.path())) {
                    if (real.endsWith(inStore(named(failure)))) {
                        return failure.repeat();
                    }
                }
            }
        } catch (IOException | RuntimeException e) {
            // A damaged search must not hide the explanation. The run has a command of its own.
        }
        return "";
    }

    private static Path named(CampaignFolder.Failure failure) {
        return Path.of(
                LineWords.commands(failure.explain()).stream()
                        .flatMap(List::stream)
                        .reduce("-", (_, last) -> last));
    }

    /** A store may have been moved, but keeps each run in the folder of its workload. */
    private static Path inStore(Path run) {
        return run.subpath(Math.max(0, run.getNameCount() - 2), run.getNameCount());
    }
}
