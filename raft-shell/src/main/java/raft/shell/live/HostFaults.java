package raft.shell.live;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.explain.report.FaultFile;
import raft.harness.explain.why.FaultSpan;
import raft.harness.faults.FaultEffect;
import raft.harness.subject.follow.GrowingHistory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Reads the faults of a run that another process writes, or that has ended. Thread-safe. */
final class HostFaults {
    private final Path folder;
    private final Consumer<String> warnings;
    private final GrowingHistory history;
    private final Map<String, FaultSpan> spans = new LinkedHashMap<>();
    private Map<String, FaultEffect> effects = Map.of();
    private boolean hasWarned;

    HostFaults(Path folder, Consumer<String> warnings) {
        this.folder = folder;
        this.warnings = warnings;
        this.history = new GrowingHistory(folder);
    }

    /** Returns all faults that the history has so far. */
    synchronized List<FaultSpan> read() {
        try {
            history.readNew(this::add);
        } catch (IOException e) {
            if (!hasWarned) {
                warnings.accept("the list of faults may be incomplete: " + e.getMessage());
            }
            hasWarned = true;
        }
        return List.copyOf(spans.values());
    }

    private void add(HistoryEvent event) {
        if (event.process() != HistoryEvent.NEMESIS) {
            return;
        }
        String name = Value.plain(event.key());
        if (!spans.containsKey(name) && !effects.containsKey(name)) {
            effects = FaultFile.read(folder);
        }
        FaultSpan.add(spans, event, effects);
    }
}
