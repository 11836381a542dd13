package raft.harness.virtual.sim;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryWriter;
import raft.checker.history.TemporaryFiles;
import raft.harness.clients.program.ProgramFiles;
import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.FaultFile;
import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.judge.RunRecord;
import raft.harness.run.JudgedRun;
import raft.harness.run.RunResults;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.FileTools;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Explains a simulated run that has saved nothing. The run is repeated with {@link #code}, which
 * records it in a temporary folder as a test would.
 */
public final class RecordedReplay implements Closeable {
    private final NodeCode original;
    private final Path folder;

    public RecordedReplay(NodeCode original) throws IOException {
        this.original = original;
        this.folder = TemporaryFiles.folder("raft-why");
    }

    /** Returns the code for exactly one run. */
    public NodeCode code() {
        return original.recordingIn(folder);
    }

    /**
     * Explains that run, after its cluster was closed.
     *
     * @return null if it has no violation
     */
    public @Nullable DiagnosedRun explain(SimRun.Result run) throws IOException {
        JudgedRun judged = run.judged();
        if (judged == null || !run.failed()) {
            return null;
        }
        HistoryWriter.write(
                folder.resolve(SavedRun.HISTORY),
                Objects.requireNonNull(judged.evidence().history()));
        for (RunRecord.FaultRecord fault : run.faults()) {
            FaultFile.append(folder, fault.resolved);
        }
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
                        RunParameters.Source.here(arguments)));
        save(
                SavedRun.RESULTS,
                FileFormat.RESULTS,
                RunResults.ofMemory(judged, folder, run.messages()));
        return DiagnosedRun.of(folder);
    }

    private void save(String name, FileFormat format, Object content) throws IOException {
        FileTools.writeText(folder.resolve(name), format.stamped(content).toString());
    }

    @Override
    public void close() throws IOException {
        FileTools.deleteTree(folder);
    }
}
