package raft.harness.subject.follow;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryIndex;
import raft.harness.explain.query.ClientNames;
import raft.harness.explain.report.Counterexample;
import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.why.DetectedFailure;
import raft.harness.explain.why.RecordedFacts;
import raft.harness.judge.Rules;
import raft.harness.virtual.sim.travel.Moment;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/** Moves the {@link Playhead} of a recorded run from event to event. Not thread-safe. */
public final class EventCursor {
    private final Playhead playhead;
    private final Path folder;
    private final RecordedFacts facts;
    private final List<Moment> moments;

    /** Several events may share a time, so the playhead alone does not tell this. */
    private int count;

    private long countedNanos;

    EventCursor(Path folder, Playhead playhead) throws IOException {
        this.folder = folder;
        this.playhead = playhead;
        SavedRun run = new SavedRun(folder);
        ClientNames clients;
        try (HistoryIndex history = HistoryIndex.open(run.history())) {
            clients = run.clients(history);
            Counterexample example = Counterexample.of(run, history);
            this.facts =
                    DiagnosedRun.facts(
                            run,
                            history,
                            history.header(),
                            example,
                            DiagnosedRun.failures(run, history, example));
        }
        this.moments =
                RecordedEvents.of(facts, clients).stream()
                        .takeWhile(moment -> moment.occurrence().timeNanos() <= playhead.endNanos())
                        .toList();
    }

    public Path folder() {
        return folder;
    }

    public int size() {
        return moments.size();
    }

    public long nanos() {
        return playhead.nanos();
    }

    /** Returns how many events have happened. */
    public int eventCount() {
        if (nanos() != countedNanos) {
            goToTime(nanos());
        }
        return count;
    }

    /** Returns the newest event that has happened, or null at the start. */
    public @Nullable Moment last() {
        return eventCount() == 0 ? null : moments.get(count - 1);
    }

    /** Goes to the moment after an event. Returns false if the run ends before it. */
    public boolean goTo(long number) {
        count = Math.clamp(number, 0, moments.size());
        stopAt(count == 0 ? 0 : moments.get(count - 1).occurrence().timeNanos());
        return number <= count;
    }

    /** The time of a broken rule has only whole milliseconds. */
    public void goTo(DetectedFailure failure) {
        goToTime(failure.toNanos() + (failure.rule().equals(Rules.NONE) ? 0 : 999_999));
    }

    public void goToTime(long nanos) {
        count =
                (int)
                        moments.stream()
                                .takeWhile(moment -> moment.occurrence().timeNanos() <= nanos)
                                .count();
        stopAt(nanos);
    }

    private void stopAt(long nanos) {
        playhead.setSpeed(0);
        playhead.goTo(nanos);
        countedNanos = playhead.nanos();
    }

    /** Returns the earliest failure of the run, or null. */
    public @Nullable DetectedFailure failure() {
        return facts.failures().stream()
                .min(Comparator.comparingLong(DetectedFailure::toNanos))
                .orElse(null);
    }

    /** Returns the lines that a node has printed so far. */
    public List<String> output(String node) {
        long until = nanos();
        return facts.output().stream()
                .filter(line -> line.node().equals(node) && line.nanos() <= until)
                .map(RecordedFacts.Printed::text)
                .toList();
    }
}
