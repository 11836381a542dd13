package raft.harness.subject.follow;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryReader;
import raft.harness.explain.report.SavedRun;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Reads a history that another process may still be writing. */
public final class GrowingHistory {
    private final GrowingFile file;
    private boolean isAfterHeader;

    public GrowingHistory(Path runFolder) {
        this.file = new GrowingFile(runFolder.resolve(SavedRun.HISTORY));
    }

    /** Passes on the events that were written since the last call. */
    public void readNew(Consumer<HistoryEvent> reader) throws IOException {
        for (String line : file.newLines()) {
            if (isAfterHeader) {
                reader.accept(HistoryReader.event(line));
            }
            isAfterHeader = true;
        }
    }
}
