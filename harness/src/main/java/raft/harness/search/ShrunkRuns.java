package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.SavedRun;
import raft.harness.support.files.FileFormat;

import java.io.IOException;
import java.nio.file.Path;

/** Remembers which run is the shrunk form of another, so that no failure is shrunk twice. */
public final class ShrunkRuns {
    private static final String FILE = "shrunk.jsonl";

    /**
     * @param run relative to the folder of the file
     */
    record Line(String run) {}

    private ShrunkRuns() {}

    /** Both arguments are folders of runs. They may be the same one. */
    public static void note(Path original, Path shrunk) {
        try {
            String relative = original.toRealPath().relativize(shrunk.toRealPath()).toString();
            FileFormat.SHRUNK_LINES.append(original.resolve(FILE), new Line(relative));
        } catch (IOException e) {
            // The original may be read-only. It is then shrunk again next time.
        }
    }

    /** Returns the folder of a failure's shrunk run, which may be its own; null if none exists. */
    public static @Nullable Path of(Path run) throws IOException {
        if (SavedFailure.ofRun(new SavedRun(run)).wasShrunkBySearch()) {
            return run;
        }
        return FileFormat.SHRUNK_LINES.readLines(run.resolve(FILE), Line.class).reversed().stream()
                .map(line -> run.resolve(line.run.replace("\0", "")).normalize())
                .filter(SavedRun::isOne)
                .findFirst()
                .orElse(null);
    }
}
