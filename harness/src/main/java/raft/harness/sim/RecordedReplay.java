package raft.harness.sim;

import org.jspecify.annotations.Nullable;

import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.history.HistoryWriter;
import raft.harness.files.FileFormat;
import raft.harness.files.FileTools;
import raft.harness.judge.Judgment;
import raft.harness.program.ProgramFiles;
import raft.harness.report.Explained;
import raft.harness.report.Parameters;
import raft.harness.report.Results;
import raft.harness.report.SavedRun;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Explains a simulated run that has saved nothing. The run is repeated with {@link #code}, which
 * records it in a temporary folder as a test would.
 */
public final class RecordedReplay implements Closeable {
    private final NodeCode original;
    private final Path folder;

    public RecordedReplay(NodeCode original) throws IOException {
        this.original = original;
        this.folder = Files.createTempDirectory("raft-why");
    }

    /** Returns the code for exactly one run. */
    public NodeCode code() {
        return original.recordingIn(folder);
    }

    /**
     * Explains that run, after its cluster was closed.
     *
     * @return null if the judgment is no violation
     */
    public @Nullable Explained explain(History history, Judgment judgment) throws IOException {
        if (!judgment.isViolation()) {
            return null;
        }
        HistoryWriter.write(folder.resolve(SavedRun.HISTORY), history);
        ProgramFiles program = original.program();
        List<String> arguments =
                program == null
                        ? List.of()
                        : List.of("--bin", String.join(" ", program.program().command()));
        save(
                SavedRun.TEST,
                FileFormat.TEST,
                Map.of(
                        "cluster",
                        program == null ? "sim" : "bin",
                        "source",
                        Parameters.Source.here(arguments)));
        save(SavedRun.RESULTS, FileFormat.RESULTS, results(judgment));
        return Explained.of(folder);
    }

    private static Map<String, @Nullable Object> results(Judgment judgment) {
        Map<String, @Nullable Object> results = new HashMap<>();
        results.put("verdict", judgment.outcome().label());
        if (judgment.checked() instanceof Verdict.Violation(long _, Verdict.Explanation why)) {
            results.put("explanation", why.summary());
            results.put("counterexampleEvents", Results.eventsOf(why));
            results.put("wrongAnswer", Results.wrongAnswer(why));
            results.put("anomaly", Results.AnomalyResult.of(why));
        } else {
            results.put("brokenRules", List.of(Results.BrokenRule.of(judgment, judgment.millis())));
        }
        return results;
    }

    private void save(String name, FileFormat format, Object content) throws IOException {
        Files.writeString(folder.resolve(name), format.stamped(content).toString());
    }

    @Override
    public void close() throws IOException {
        FileTools.deleteTree(folder);
    }
}
