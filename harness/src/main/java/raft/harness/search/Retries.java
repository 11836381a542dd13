package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.RunDifference;
import raft.harness.explain.report.SavedRun;
import raft.harness.judge.FindingKind;
import raft.harness.judge.Outcome;
import raft.harness.plan.PlanFile;
import raft.harness.plan.Reproducer;
import raft.harness.virtual.sim.Divergence;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Plays saved failures on new clusters, each in the kind of time in which it was found. */
final class Retries {
    /** The other seeds for a saved failure at the start of a search. */
    private static final int BRIEF_COUNT = 6;

    /** More failures would only repeat that the bug is still there. */
    private static final int FAILURES_MAX = 3;

    private final SearchOptions options;
    private final ClusterPool pool;
    private final SearchStatistics statistics;
    private final SearchListener listener;
    private final List<Finding> returned = new ArrayList<>();
    private final List<RunResult> errors = new ArrayList<>();

    Retries(
            SearchOptions options,
            ClusterPool pool,
            SearchStatistics statistics,
            SearchListener listener) {
        this.options = options;
        this.pool = pool;
        this.statistics = statistics;
        this.listener = listener;
    }

    /** Returns what the runs have shown, the most serious first. */
    List<Finding> returned() {
        return returned.stream().sorted(Comparator.comparing(Finding::kind)).toList();
    }

    /** Returns the runs of the user's own plan that ended with an error. */
    List<RunResult> errors() {
        return errors;
    }

    /** See {@link SearchLoop#retry}. */
    SavedFailure.Result retry(SavedFailure saved, Deadline share, Deadline end)
            throws IOException, InterruptedException {
        if (saved.virtualPlan() != null && pool.hasVirtualTime()) {
            SavedFailure.Result result = inVirtualTime(saved, saved.virtualPlan(), share, end);
            noteEnd(result);
            return result;
        }
        boolean knewStaleReads = sawStaleRead();
        SavedFailure.Result result = inRealTime(saved, share, end);
        boolean wasHidden =
                result.retry() == SavedFailure.Retry.UNCHECKED && sawStaleRead() && !knewStaleReads;
        if (!wasHidden || end.hasPassed() || listener.isStopped()) {
            return result;
        }
        return result.followedBy(inRealTime(saved, share, end));
    }

    private boolean sawStaleRead() {
        return returned.stream().anyMatch(one -> one.kind() == FindingKind.STALE_READ);
    }

    private SavedFailure.Result inRealTime(SavedFailure saved, Deadline share, Deadline end)
            throws IOException, InterruptedException {
        RetryFeed feed = new RetryFeed(saved, options, share, sawStaleRead());
        RunPool.Job job =
                pool.start(
                        feed.empty,
                        feed,
                        feed.conditions(),
                        run -> {
                            Stream.ofNullable(feed.ended(run)).forEach(returned::add);
                            note(run, feed.roundCount());
                            noteEnd(feed.result());
                        });
        while (pool.isRunning(job)
                && !listener.isStopped()
                && !end.plus(WarmClusterLoop.GRACE).hasPassed()) {
            if (end.hasPassed()) {
                job.handle.finish();
            }
            listener.progress(progress(saved));
            pool.poll();
        }
        pool.abortAll();
        return feed.result();
    }

    private static String progress(SavedFailure saved) {
        return "trying saved failure " + saved.seed();
    }

    /**
     * A changed program may take another path with the same seed. So if that passes, other seeds
     * follow.
     */
    private SavedFailure.Result inVirtualTime(
            SavedFailure saved, Path plan, Deadline share, Deadline end)
            throws IOException, InterruptedException {
        Playback playback = Objects.requireNonNull(Playback.read(plan));
        Reproducer before = Objects.requireNonNull(PlanFile.content(plan).reproducer());
        var conditions = new Runner.Conditions(options.waived(), false, false, false, false);
        RunResult exact = pool.playToEnd(playback, conditions, end, progress(saved));
        if (exact == null) {
            return SavedFailure.Result.NO_TIME;
        }
        note(exact, 1);
        if (exact.outcome() == Outcome.ERROR) {
            return new SavedFailure.Result(SavedFailure.Retry.UNCHECKED, null);
        }
        SavedRun original = exact.results().operations() == 0 ? null : original(plan);
        RunDifference difference =
                original == null ? null : RunDifference.of(original, new SavedRun(exact.folder()));
        String likeness = original == null ? "" : Divergence.ofScheduled(difference);
        if (saved.finding().isAmong(exact.results().signatures())) {
            returned.add(shown(saved, exact).seenIn(before.failures(), before.runs(), 1));
            return new SavedFailure.Result(SavedFailure.Retry.CAME_BACK, null, likeness);
        }
        var trials = new SeedTrials(pool, saved.finding(), listener);
        int most =
                options.plan() == null
                        ? BRIEF_COUNT
                        : options.budget().isZero() ? SeedTrials.USUAL_COUNT : Integer.MAX_VALUE;
        trials.play(
                playback,
                conditions,
                options.virtualWidth(),
                count ->
                        count < most && !share.hasPassed() && trials.failed().size() < FAILURES_MAX,
                end);
        trials.all().forEach(run -> note(run, 1));
        var counts =
                new SeedTrials.Comparison(
                        before.failures(),
                        before.runs(),
                        trials.failed().size(),
                        trials.runCount());
        String evidence = (likeness + " " + counts.words()).strip();
        if (!trials.failed().isEmpty()) {
            returned.add(
                    shown(saved, trials.failed().getFirst())
                            .seenIn(trials.failed().size(), trials.runCount(), 1));
            return new SavedFailure.Result(SavedFailure.Retry.CAME_BACK, null, evidence);
        }
        Finding other =
                Finding.of(
                        Stream.concat(Stream.of(exact), trials.all().stream())
                                .filter(run -> run.outcome() == Outcome.VIOLATION)
                                .findFirst()
                                .orElse(exact));
        Stream.ofNullable(other).forEach(returned::add);
        boolean wasTested = trials.runCount() > 0 || exact.hasTested(saved.finding());
        boolean isDoubtful = difference != null && difference.isUnintended() && !counts.showsFix();
        return new SavedFailure.Result(
                wasTested && !isDoubtful ? SavedFailure.Retry.PASSED : SavedFailure.Retry.UNCHECKED,
                other == null ? null : other.signature(),
                wasTested ? evidence : likeness);
    }

    private static Finding shown(SavedFailure saved, RunResult run) throws IOException {
        return Finding.of(
                run,
                run.results().signatures().stream()
                        .filter(one -> saved.finding().isAmong(List.of(one)))
                        .findFirst()
                        .orElseThrow());
    }

    /** Returns the run in whose folder a plan lies, or null for a copy of the plan. */
    private static @Nullable SavedRun original(Path plan) {
        var run = new SavedRun(plan.toAbsolutePath().resolveSibling(""));
        return plan.endsWith(SavedRun.PLAN) && Files.exists(run.history()) ? run : null;
    }

    private void note(RunResult run, int roundCount) {
        if (options.plan() != null) {
            statistics.addRounds(roundCount, run);
            if (run.outcome() == Outcome.ERROR && !run.wasAborted()) {
                errors.add(run);
            }
        }
    }

    private void noteEnd(SavedFailure.Result result) {
        if (options.plan() != null) {
            statistics.setPassed(result.retry() == SavedFailure.Retry.PASSED);
        }
    }
}
