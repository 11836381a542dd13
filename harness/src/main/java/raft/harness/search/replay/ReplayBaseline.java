package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.checker.history.Value;
import raft.harness.cluster.ExecutionMode;
import raft.harness.explain.report.ReplayDivergence;
import raft.harness.explain.report.SavedRun;
import raft.harness.judge.FindingSignature;
import raft.harness.plan.FailureRate;
import raft.harness.plan.ReplayMetadata;
import raft.harness.plan.SavedNodeEnvironment;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFailure;
import raft.harness.subject.Subject;
import raft.harness.virtual.sim.Showed;

import java.io.IOException;
import java.util.List;

/**
 * What the runs of a replay are compared with.
 *
 * @param finding null if any violation counts as the saved one
 * @param mode that of the replay
 * @param today what nodes inherit now; null unless the scheduler runs them
 */
public record ReplayBaseline(
        SavedFailure source,
        @Nullable FindingSignature finding,
        FailureRate rate,
        ProgramChange change,
        ExecutionMode mode,
        @Nullable SavedNodeEnvironment today) {

    /** How the exact run of a replay relates to the original. */
    enum Likeness {
        SAME,
        DIFFERENT,
        UNKNOWN
    }

    /**
     * @param subject prepared, in the mode of the replay
     */
    public static ReplayBaseline of(SavedFailure source, Subject subject) throws IOException {
        return new ReplayBaseline(
                source,
                source.finding(),
                source.rate(),
                ProgramChange.of(source, subject),
                subject.mode(),
                subject.environment());
    }

    /** Returns false if the original has passed, or does not say. */
    boolean hasFailed() {
        return source.hasFailed();
    }

    boolean isOfOtherSimulation() {
        return mode.runsInMemory() && source.showed().isFailureElsewhere();
    }

    /** Returns whether the original had other paths or variables, which a run can restore. */
    boolean hasOtherEnvironment() {
        return then() != null
                && today != null
                && !today.withoutImages().equals(then().withoutImages());
    }

    /** Returns a sentence for each image that is not the original's. */
    List<String> otherImages() {
        SavedNodeEnvironment then = then();
        if (then == null || today == null) {
            return List.of();
        }
        return then.otherImages(today).stream()
                .map(name ->
                        "the image %s is not that of the saved run: it was %.19s, and is %.19s"
                                .formatted(
                                        Value.shortened(name),
                                        then.images().get(name),
                                        today.images().get(name)))
                .toList();
    }

    /** Returns what the nodes of the original inherited, or null. */
    @Nullable SavedNodeEnvironment then() {
        return source.environment();
    }

    Likeness likeness(ReplayRun exact) throws IOException {
        RunResult saved = exact.saved();
        if (saved == null || !saved.mode().repeatsExactly()) {
            return Likeness.UNKNOWN;
        }
        SavedRun replay = new SavedRun(saved.folder());
        ReplayMetadata replayMetadata = source.recording();
        if (isComparable(replay)) {
            return difference(exact) == null ? Likeness.SAME : Likeness.DIFFERENT;
        }
        if (replayMetadata != null
                && replayMetadata.history() != null
                && replay.isWhole()
                && saved.mode().usesScheduler()) {
            return replayMetadata.history().equals(ReplayDivergence.historyChecksum(replay))
                    ? Likeness.SAME
                    : Likeness.DIFFERENT;
        }
        return Likeness.UNKNOWN;
    }

    /** Returns null if the runs are the same, or if the files of one are missing. */
    @Nullable ReplayDivergence difference(ReplayRun exact) throws IOException {
        RunResult saved = exact.saved();
        SavedRun original = original();
        SavedRun replay = saved == null ? null : new SavedRun(saved.folder());
        return original != null && replay != null && isComparable(replay)
                ? ReplayDivergence.of(original, replay)
                : null;
    }

    @Nullable SavedRun original() {
        return source.run();
    }

    private boolean isComparable(SavedRun replay) {
        SavedRun original = original();
        return original != null
                && original.isWhole()
                && replay.isWhole()
                && original.parameters().kind() == replay.parameters().kind()
                && !source.showed().simulation().equals(Showed.REAL_TIME);
    }
}
