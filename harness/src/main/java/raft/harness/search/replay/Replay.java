package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.Outcome;
import raft.harness.search.Deadline;
import raft.harness.search.RunPool;
import raft.harness.search.SearchListener;
import raft.harness.support.files.FileTools;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/**
 * Plays a saved plan again, to learn whether its finding is gone (docs/replay.md).
 *
 * <p>First comes the exact run. A changed program may take another path, so if that passes, other
 * seeds follow, and nearby plans between them. {@link ReplayResult} decides what all of them prove.
 */
public final class Replay {

    /** If so many runs have not tested the finding, and hardly any has, more would not help. */
    private static final int USELESS_RUNS_MAX = 5;

    private final PlanPlayer player;
    private final ReplayBaseline baseline;
    private final FixConfirmationQuota quota;
    private final RunPool pool;
    private final SearchListener listener;

    private final Queue<ReplayRun> ended = new ConcurrentLinkedQueue<>();
    private final List<ReplayRun> runs = new ArrayList<>();
    private final Map<RunPool.Job, RunVariation> running = new HashMap<>();
    private int startedCount;
    private int nearbyCount;
    private long othersSinceNanos;

    /**
     * @param pool it owns the folders of the runs afterwards
     */
    public Replay(
            PlanPlayer player,
            ReplayBaseline baseline,
            FixConfirmationQuota quota,
            RunPool pool,
            SearchListener listener) {
        this.player = player;
        this.baseline = baseline;
        this.quota = quota;
        this.pool = pool;
        this.listener = listener;
    }

    /** Plays runs in memory one after the other, and tells the user nothing. */
    public static ReplayResult inMemory(
            PlanPlayer player, ReplayBaseline baseline, FixConfirmationQuota quota)
            throws IOException, InterruptedException {
        SearchListener silent = new SearchListener() {};
        try (RunPool pool = new RunPool(silent)) {
            return Objects.requireNonNull(
                    new Replay(player, baseline, quota, pool, silent).play(1, Deadline.NEVER));
        }
    }

    /**
     * @param width how many runs may play at a time
     * @param end when to abort the runs that have begun
     * @return null if the exact run has not come to its end
     */
    public @Nullable ReplayResult play(int width, Deadline end)
            throws IOException, InterruptedException {
        ReplayRun exact = playAlone(RunVariation.EXACT, end);
        if (exact == null) {
            return null;
        }
        ReplayBaseline.Likeness likeness = baseline.likeness(exact);
        if (likeness != ReplayBaseline.Likeness.SAME && baseline.hasOtherEnvironment()) {
            listener.tell("trying again with the date, paths and variables of the original run");
            ReplayRun restored = playRestored(end);
            if (restored != null
                    && restored.outcome() == Outcome.ERROR
                    && restored.saved() != null) {
                listener.tell(
                        "that did not work: "
                                + String.join("; ", restored.saved().results().reasons()));
            } else if (restored != null
                    && baseline.likeness(restored) == ReplayBaseline.Likeness.SAME) {
                exact = restored;
                likeness = ReplayBaseline.Likeness.SAME;
            }
        }
        runs.add(exact);
        startedCount = 1;
        if (exact.outcome() != Outcome.ERROR) {
            playOthers(width, end);
        }
        return new ReplayResult(
                baseline, quota, player.mode(), likeness, List.copyOf(runs), listener.isStopped());
    }

    private @Nullable ReplayRun playRestored(Deadline end) throws InterruptedException {
        try {
            return playAlone(RunVariation.RESTORED, end);
        } catch (IOException e) {
            listener.tell("that did not work: " + e.getMessage());
            return null;
        }
    }

    private @Nullable ReplayRun playAlone(RunVariation variation, Deadline end)
            throws IOException, InterruptedException {
        var _ = pool.await(start(variation), end::hasPassed, player.progress());
        return ended.poll();
    }

    private RunPool.Job start(RunVariation variation) {
        return pool.start(
                handle -> {
                    ReplayRun run = player.play(variation, handle);
                    Stream.ofNullable(run).forEach(ended::add);
                    return run == null ? null : run.saved();
                },
                _ -> {});
    }

    /** A run that has begun comes to its end, because failures may take longer than passes. */
    private void playOthers(int width, Deadline end) throws IOException, InterruptedException {
        othersSinceNanos = System.nanoTime();
        while (!isDecided() && !listener.isStopped() && !end.hasPassed()) {
            for (RunVariation next = next();
                    next != null && running.size() < width;
                    next = next()) {
                running.put(start(next), next);
                startedCount++;
                nearbyCount += next.kind() == RunVariation.Kind.NEARBY ? 1 : 0;
            }
            if (running.isEmpty()) {
                return;
            }
            listener.progress("other runs", progress());
            pool.poll();
            running.keySet().removeIf(job -> !pool.isRunning(job));
            takeEnded();
        }
        pool.abortAll();
        takeEnded();
    }

    private void takeEnded() throws IOException {
        for (ReplayRun run = ended.poll(); run != null; run = ended.poll()) {
            runs.add(run);
            // Hundreds of valid runs could fill the disk.
            if (run.saved() != null && run.outcome() != Outcome.VIOLATION) {
                FileTools.deleteTree(run.saved().folder());
            }
        }
    }

    private boolean isDecided() {
        long testedCount = runs.stream().filter(ReplayRun::wasTested).count();
        boolean isUseless = runs.size() - testedCount >= USELESS_RUNS_MAX * (testedCount + 1);
        return isUseless || runs.stream().anyMatch(run -> run.shows(baseline.finding()));
    }

    /** Returns null if no further run should start now. */
    private @Nullable RunVariation next() {
        int plainCount = startedCount - nearbyCount;
        long passCount =
                runs.stream()
                        .filter(
                                run ->
                                        run.wasTested()
                                                && run.variation().kind()
                                                        != RunVariation.Kind.NEARBY)
                        .count();
        long pendingCount =
                running.values().stream()
                        .filter(one -> one.kind() != RunVariation.Kind.NEARBY)
                        .count();
        boolean needsPlain =
                passCount + pendingCount < quota.passesNeeded() && plainCount < quota.runsMax();
        boolean needsNearby = nearbyCount < quota.nearbyNeeded();
        FixConfirmationQuota.TimeLimit budget = quota.budget();
        boolean hasEnough = !needsPlain && !needsNearby && (budget == null || !budget.isFilled());
        if (hasEnough || (budget != null && !budget.hasTime().getAsBoolean())) {
            return null;
        }
        boolean isNearby =
                needsPlain == needsNearby
                        ? quota.nearbyNeeded() > 0 && startedCount % 2 == 0
                        : needsNearby;
        return isNearby
                ? RunVariation.nearby(nearbyCount)
                : new RunVariation(RunVariation.Kind.OTHER_SEED, plainCount);
    }

    private String progress() {
        if (quota.budget() != null || runs.size() < 2) {
            return "it has not shown in " + runs.size() + (runs.size() == 1 ? " run" : " runs");
        }
        int total = Math.max(quota.total(), startedCount);
        double minutes =
                (System.nanoTime() - othersSinceNanos)
                        / 6e10
                        / (runs.size() - 1)
                        * (total - runs.size());
        return "it has not shown in %d of %d runs, about %d min left"
                .formatted(runs.size(), total, (long) Math.ceil(minutes));
    }
}
