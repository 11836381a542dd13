package raft.shell.watch;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.harness.subject.follow.GrowingHistory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;

/** Reads the recent requests from a history that another process is still writing. */
final class HistoryTail {
    private final GrowingHistory history;

    /** Events that were read, but lie after the moment that is shown. */
    private final ArrayDeque<HistoryEvent> ahead = new ArrayDeque<>();

    private final ArrayDeque<HistoryEvent> recent = new ArrayDeque<>();
    private long newestAtNanos;

    HistoryTail(Path runFolder) {
        this.history = new GrowingHistory(runFolder);
    }

    /** Takes the events up to a time since the start of the run. */
    void read(long untilNanos) throws IOException {
        history.readNew(ahead::add);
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
            return;
        }
        recent.addLast(event);
        while (recent.getFirst().timeNanos() < event.timeNanos() - Traffic.LONGEST_NANOS) {
            recent.removeFirst();
        }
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
