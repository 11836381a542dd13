package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.CommandRecord;
import raft.harness.judge.Outcome;
import raft.harness.search.Deadline;
import raft.harness.search.RunHandle;
import raft.harness.search.RunPool;
import raft.harness.search.SearchListener;
import raft.harness.search.kept.KeptFindings;
import raft.harness.search.warm.ProcessRunPool;
import raft.harness.support.files.FileTools;
import raft.harness.support.text.Plural;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/**
 * Plays a saved plan again, to learn whether its finding is gone (docs/replay.md).
 *
 * <p>First comes the exact run. A changed program may take another path, so if that passes, an
 * {@link AimedSearch} follows. Without one, each further run has another seed, and some have other
 * plans. {@link ReplayResult} decides what all of them prove.
 */
public final class Replay {

    /** If so many runs have not tested the finding, and hardly any has, more would not help. */
    private static final int USELESS_RUNS_MAX = 5;

    /** Until then, the time has gone mostly into starts. */
    private static final int ESTIMATED_FROM_TURN = 10;

    private final PlanPlayer player;
    private final @Nullable AimedSearch search;
    private final ReplayBaseline baseline;
    private final FixConfirmationQuota quota;
    private final ReplayAgenda agenda;
    private final RunPool pool;
    private final SearchListener listener;

    private final Queue<ReplayRun> ended = new ConcurrentLinkedQueue<>();
    private final List<ReplayRun> runs = new ArrayList<>();
    private final List<RunPool.Job> running = new ArrayList<>();
    private final long bornNanos = System.nanoTime();
    private ReplaySightings sightings;
    private @Nullable ProcessRunPool atTrueSpeed;
    private int clusterCount;

    /**
     * @param search null if each run needs a new cluster
     * @param pool it owns the folders of the runs afterwards
     */
    public Replay(
            PlanPlayer player,
            @Nullable AimedSearch search,
            ReplayBaseline baseline,
            FixConfirmationQuota quota,
            RunPool pool,
            SearchListener listener) {
        this.player = player;
        this.search = search;
        this.baseline = baseline;
        this.quota = quota;
        this.agenda = new ReplayAgenda(quota);
        this.pool = pool;
        this.listener = listener;
        this.sightings =
                new ReplaySightings(
                        new CommandRecord(), baseline.finding(), KeptFindings.NONE, false);
    }

    /**
     * Makes it the replay of a command, whose verdict it decides.
     *
     * @param clusters repeat what only fast clocks have shown; null if no run has fast clocks
     */
    Replay deciding(ReplaySightings ofCommand, @Nullable ProcessRunPool clusters) {
        sightings = ofCommand;
        atTrueSpeed = clusters;
        return this;
    }

    /** Plays runs in memory one after the other, and tells the user nothing. */
    public static ReplayResult inMemory(
            PlanPlayer player, ReplayBaseline baseline, FixConfirmationQuota quota)
            throws IOException, InterruptedException {
        SearchListener silent = new SearchListener() {};
        try (RunPool pool = new RunPool(silent)) {
            return Objects.requireNonNull(
                    new Replay(player, null, baseline, quota, pool, silent)
                            .play(1, Deadline.NEVER));
        }
    }

    /**
     * @param width how many runs may play at a time
     * @param end when to abort the runs that have begun
     * @return null if the exact run has not come to its end
     */
    public @Nullable ReplayResult play(int width, Deadline end)
            throws IOException, InterruptedException {
        // The exact run of a changed program will most likely pass, so the search need not wait.
        if (search != null && baseline.change().isCertain()) {
            startOthers(width - 1);
            // If the nodes do not start, the exact run says why.
            running.forEach(job -> job.mayFail = true);
        }
        ReplayRun exact = playAlone(RunVariation.EXACT, end);
        if (exact == null) {
            pool.abortAll();
            takeEnded();
            return null;
        }
        var _ = sightings.add(exact);
        ReplayBaseline.Likeness likeness = baseline.likeness(exact);
        if (likeness != ReplayBaseline.Likeness.SAME && baseline.hasOtherEnvironment()) {
            listener.tell("trying again with the date, paths and variables of the original run");
            ReplayRun restored = playRestored(end);
            if (restored != null && restored.shows(null)) {
                var _ = sightings.add(restored);
                runs.add(restored);
            }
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
        runs.remove(exact);
        runs.addFirst(exact);

        agenda.giveBack(FixEvidence.OCCASION.minus(exact.evidence()));
        if (exact.outcome() != Outcome.ERROR) {
            playOthers(width, end);
        }
        pool.abortAll();
        takeEnded();
        if (atTrueSpeed != null) {
            runs.addAll(sightings.confirm(atTrueSpeed, listener));
        }
        var result =
                new ReplayResult(
                        baseline,
                        quota,
                        player.mode(),
                        likeness,
                        List.copyOf(runs),
                        sightings,
                        listener.isStopped());
        result.endRecord();
        return result;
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
        Queue<ReplayRun> own = new ConcurrentLinkedQueue<>();
        var _ =
                pool.await(
                        start(handle -> player.play(variation, handle), own),
                        end::hasPassed,
                        player.progress());
        return own.poll();
    }

    /** Plays one run. Returns null if it was aborted before it could show anything. */
    @FunctionalInterface
    private interface Work {
        @Nullable ReplayRun play(RunHandle handle) throws IOException, InterruptedException;
    }

    private RunPool.Job start(Work work, Queue<ReplayRun> results) {
        return pool.start(
                handle -> {
                    ReplayRun run = work.play(handle);
                    Stream.ofNullable(run).forEach(results::add);
                    return run == null ? null : run.saved();
                },
                _ -> {});
    }

    /** A run that has begun comes to its end, because failures may take longer than passes. */
    private void playOthers(int width, Deadline end) throws IOException, InterruptedException {
        takeEnded();
        while (!isDecided() && !listener.isStopped() && !end.hasPassed()) {
            startOthers(width);
            if (running.isEmpty()) {
                return;
            }
            listener.progress("other runs", progress(agenda.taken()));
            pool.poll();
            takeEnded();
        }
    }

    private void startOthers(int width) {
        while (running.size() < width) {
            Work next = next();
            if (next == null) {
                return;
            }
            running.add(start(next, ended));
        }
    }

    /** Returns null if no further run should start now. */
    private @Nullable Work next() {
        AimedSearch warm = search;
        if (warm != null) {
            if (!agenda.hasTurn()) {
                return null;
            }
            var cluster = new RunVariation(RunVariation.Kind.SEARCH, ++clusterCount);
            return handle -> warm.play(cluster, agenda, handle);
        }
        ReplayAgenda.Turn turn = agenda.take(true);
        return turn == null ? null : handle -> play(turn, handle);
    }

    private @Nullable ReplayRun play(ReplayAgenda.Turn turn, RunHandle handle)
            throws IOException, InterruptedException {
        RunVariation variation =
                turn.isRound()
                        ? new RunVariation(RunVariation.Kind.OTHER_SEED, turn.number())
                        : new RunVariation(RunVariation.Kind.OTHER_PLAN, turn.number() + 1);
        ReplayRun run = player.play(variation, handle);
        if (run == null || !run.wasTested()) {
            agenda.giveBack(turn.evidence());
        }
        return run;
    }

    private void takeEnded() throws IOException {
        running.removeIf(job -> !pool.isRunning(job));
        for (ReplayRun run = ended.poll(); run != null; run = ended.poll()) {
            runs.add(run);
            boolean isNeeded = sightings.add(run) || (run.shows(null) && !quota.checksFix());
            // Hundreds of runs could fill the disk.
            if (run.saved() != null && !isNeeded) {
                FileTools.deleteTree(run.saved().folder());
            }
        }
    }

    private boolean isDecided() {
        List<ReplayRun> tries =
                runs.stream()
                        .filter(run -> run.variation().kind() != RunVariation.Kind.OTHER_PLAN)
                        .toList();
        long testedCount = tries.stream().filter(ReplayRun::wasTested).count();
        boolean isUseless = tries.size() - testedCount >= USELESS_RUNS_MAX * (testedCount + 1);
        return isUseless || runs.stream().anyMatch(run -> run.shows(baseline.finding()));
    }

    private String progress(FixEvidence begun) {
        if (!quota.checksFix()) {
            return "it has not shown in " + Plural.of(runs.size(), "run");
        }
        FixEvidence needed = quota.needed();
        String counts =
                "occasion %d of %d, variant %d of %d"
                        .formatted(
                                begun.occasions(),
                                needed.occasions(),
                                begun.variants(),
                                needed.variants());
        int doneCount = begun.occasions() + begun.variants();
        double minutes =
                (System.nanoTime() - bornNanos)
                        / 6e10
                        / Math.max(1, doneCount)
                        * agenda.turnsLeft();
        return quota.budget() != null || doneCount < ESTIMATED_FROM_TURN
                ? counts
                : counts + ", about " + (long) Math.ceil(minutes) + " min left";
    }
}
