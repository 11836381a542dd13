package raft.shell.watch;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryIndex;
import raft.checker.history.Reading;
import raft.harness.explain.report.Counterexample;
import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.why.DetectedFailure;
import raft.harness.subject.follow.FollowedCluster;
import raft.harness.subject.follow.Playhead;
import raft.shell.live.LiveCluster;
import raft.shell.view.TextLines;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** What the keys do while a recorded real-time run plays. */
final class Playback {
    private static final long STEP_NANOS = 1_000_000_000;
    private final Playhead playhead;
    private final Path folder;
    private double speed = 1;
    private List<String> answer = List.of();

    private Playback(Playhead playhead, Path folder) {
        this.playhead = playhead;
        this.folder = folder;
    }

    /** Returns null unless the cluster is played from its files. */
    static @Nullable Playback of(LiveCluster up) {
        FollowedCluster played = up.played();
        return played == null || played.playhead() == null
                ? null
                : new Playback(played.playhead(), Path.of(played.host().record()));
    }

    /** Returns false if the key has no meaning of its own here. */
    boolean press(Watch.Key key) {
        answer = List.of();
        switch (key) {
            case SPACE -> {
                boolean plays = playhead.speed() > 0;
                if (playhead.nanos() == playhead.endNanos()) {
                    playhead.goTo(0);
                }
                playhead.setSpeed(plays ? 0 : speed);
            }
            case FORWARD -> stopAt(playhead.nanos() + STEP_NANOS);
            case BACK -> stopAt(playhead.nanos() - STEP_NANOS);
            case FASTER, SLOWER -> {
                int at =
                        Arrays.binarySearch(Watch.SPEEDS, speed)
                                + (key == Watch.Key.FASTER ? 1 : -1);
                speed = Watch.SPEEDS[Math.clamp(at, 0, Watch.SPEEDS.length - 1)];
                playhead.setSpeed(speed);
            }
            case VIOLATION, WHY -> explain(key == Watch.Key.VIOLATION);
            case PARTITION, KILL, HEAL, MESSAGES ->
                    answer = List.of("this run is over; you are looking at its recording");
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Adds what the last key has to say. */
    View answer(View view) {
        return answer.size() > 1
                ? view.withPanel(answer)
                : view.withAnswer(answer.isEmpty() ? "" : answer.getFirst());
    }

    private void stopAt(long nanos) {
        playhead.setSpeed(0);
        playhead.goTo(nanos);
    }

    private void explain(boolean goesThere) {
        try {
            SavedRun run = new SavedRun(folder);
            HistoryIndex history =
                    HistoryIndex.open(folder.resolve(SavedRun.HISTORY), Reading.PLAIN);
            List<DetectedFailure> failures =
                    DiagnosedRun.failures(run, history, Counterexample.of(run, history));
            if (failures.isEmpty()) {
                answer = List.of("this run has recorded no violation");
            } else if (goesThere) {
                stopAt(failures.getFirst().toNanos());
                answer = List.of("the violation is here; w explains it");
            } else {
                answer =
                        TextLines.wrap(
                                "",
                                failures.getFirst().headline(run.results().promise())
                                        + ". "
                                        + failures.getFirst().words(),
                                76);
            }
        } catch (IOException e) {
            answer = List.of("the run cannot be read: " + e.getMessage());
        }
    }
}
