package raft.shell.watch;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryReader;
import raft.checker.history.Value;
import raft.harness.explain.report.FaultFile;
import raft.harness.explain.why.FaultSpan;
import raft.harness.faults.FaultEffect;
import raft.harness.subject.follow.GrowingFile;
import raft.shell.watch.Snapshot.Fault;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the requests and faults from a history that another process is still writing. */
final class HistoryTail {
    /** The start or the end of a fault, at a time since the start of the run. */
    record FaultChange(long nanos, String name, boolean isInjected) {}

    private final Path folder;
    private final List<FaultChange> changes = new ArrayList<>();
    private final GrowingFile file;

    /** Events that were read, but lie after the moment that is shown. */
    private final ArrayDeque<HistoryEvent> ahead = new ArrayDeque<>();

    private final ArrayDeque<HistoryEvent> recent = new ArrayDeque<>();
    private final Map<String, Fault> faults = new LinkedHashMap<>();

    private Map<String, FaultEffect> effects = Map.of();
    private long lineCount;
    private long newestAtNanos;

    HistoryTail(Path file) {
        this.folder = file.resolveSibling("");
        this.file = new GrowingFile(file);
    }

    /** Takes the events up to a time since the start of the run. */
    void read(long untilNanos) throws IOException {
        for (String line : file.newLines()) {
            // The first line is the header.
            if (lineCount++ > 0) {
                ahead.add(HistoryReader.event(line));
            }
        }
        while (!ahead.isEmpty() && ahead.getFirst().timeNanos() <= untilNanos) {
            add(ahead.removeFirst());
        }
    }

    /** Returns the traffic at a moment of a playback. */
    @Nullable Traffic traffic(long nanos) {
        return Traffic.of(List.copyOf(recent), nanos);
    }

    private void add(HistoryEvent event) {
        newestAtNanos = System.nanoTime();
        if (event.process() == HistoryEvent.NEMESIS) {
            fault(event);
            return;
        }
        recent.addLast(event);
        while (recent.getFirst().timeNanos() < event.timeNanos() - Traffic.LONGEST_NANOS) {
            recent.removeFirst();
        }
    }

    private void fault(HistoryEvent event) {
        String name = text(event.key());
        boolean inject = event.f().equals("inject");
        if (inject && event.type() == Type.INVOKE) {
            if (!effects.containsKey(name)) {
                effects = FaultFile.read(folder);
            }
            faults.put(name, new Fault(name, FaultSpan.effectOf(event, effects)));
            changes.add(new FaultChange(event.timeNanos(), name, true));
        } else if (inject ? event.type() == Type.FAIL : event.type() == Type.OK) {
            if (faults.remove(name) != null) {
                changes.add(new FaultChange(event.timeNanos(), name, false));
            }
        }
    }

    /** Returns the changes of faults since the last call. */
    List<FaultChange> takeChanges() {
        List<FaultChange> taken = List.copyOf(changes);
        changes.clear();
        return taken;
    }

    private static String text(Value value) {
        return value instanceof Value.Text(String text) ? text : value.toString();
    }

    List<Fault> faults() {
        return List.copyOf(faults.values());
    }

    /** Returns null if no request ended in the last five seconds. */
    @Nullable Traffic traffic() {
        if (recent.isEmpty()) {
            return null;
        }
        long silentNanos = System.nanoTime() - newestAtNanos;
        return Traffic.of(List.copyOf(recent), recent.getLast().timeNanos() + silentNanos);
    }
}
