package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.FirstWords;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.plan.episodes.EpisodeAgenda;
import raft.harness.plan.episodes.EpisodeCoverage;
import raft.harness.plan.episodes.OutlinePosition;
import raft.harness.subject.Subject;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Tries storms on real processes until its budget ends (docs/search.md).
 *
 * <p>This loop starts one cluster at a time, in the kind of time that the {@link TimeChoice} says.
 * Each cluster takes its episodes from a {@link StormFeed} until it retires or fails. Its
 * violation, if it has one, goes to the {@link Triage}. When the budget ends, the clusters do their
 * final reads.
 */
final class RealLoop implements SearchLoop {

    /** After the budget, runs get this long to come to their end. */
    static final Duration GRACE = Duration.ofSeconds(6);

    private static final Duration STALL_GRACE = Duration.ofSeconds(45);
    private static final Duration OVERTIME = Duration.ofMinutes(10);

    /** The search keeps this many failed runs, and ends after as many in a row. */
    private static final int FAILURES_MAX = 3;

    /** The size for a command that does not tell its nodes their number. */
    private static final int FIXED_SIZE = 5;

    private final int widthMax;
    private final CampaignFolder folder;
    private final SearchOptions options;
    private final RunPool pool;
    private final SearchListener listener;

    private final ClusterRota rota;
    private final EpisodeAgenda agenda;

    private final Parallelism parallelism;
    private final Triage triage;
    private final SearchStatistics statistics;
    private final List<RunPool.Job> clusters = new ArrayList<>();
    private final List<RunPool.Job> virtualClusters = new ArrayList<>();
    private final List<RunResult> failures = new ArrayList<>();
    private final Retries retries;
    private final TimeChoice time;
    private final Recurrences recurrences = new Recurrences();
    private @Nullable RunResult sample;
    private Deadline budget = Deadline.after(Duration.ZERO);
    private RunPool.@Nullable Job tiny;
    private int failuresInARow;
    private double lookedSeconds;

    static RealLoop of(
            Subject subject, SearchOptions options, CampaignFolder folder, SearchListener listener)
            throws IOException {
        RealRunner runner =
                new RealRunner(subject, options.root, options.context.inSearch(), listener::tell);
        Subject scheduled = TimeChoice.scheduled(subject, options, listener);
        runner.buildImages();
        int size = options.nodes > 0 || subject.takesAnySize() ? options.nodes : FIXED_SIZE;
        return new RealLoop(
                runner,
                scheduled == null
                        ? null
                        : new RealRunner(
                                scheduled,
                                options.root,
                                options.context.inSearch(),
                                listener::tell),
                size,
                options,
                folder,
                listener);
    }

    /**
     * @param scheduled null if the nodes must run in real time
     * @param size 0 if the sizes take turns
     */
    RealLoop(
            Runner runner,
            @Nullable RealRunner scheduled,
            int size,
            SearchOptions options,
            CampaignFolder folder,
            SearchListener listener) {

        this.options = options;
        this.folder = folder;
        this.listener = listener;
        this.pool = new RunPool(runner, scheduled, listener);
        long count = options.count > 0 ? options.share(options.count) : Integer.MAX_VALUE;
        this.rota = new ClusterRota(size);
        OutlinePosition start =
                Objects.requireNonNullElse(
                        options.isOfNight ? OutlinePosition.read(options.root) : null,
                        new OutlinePosition(
                                options.firstSeed,
                                options.shard.number(),
                                options.shard.of(),
                                Map.of()));
        this.agenda =
                new EpisodeAgenda(
                        options.seed(0),
                        LongStream.range(0, count).map(options::seed).iterator(),
                        start,
                        options.faults == null);
        this.statistics = new SearchStatistics(agenda);
        this.widthMax =
                options.jobs > 0 ? options.jobs : 2 * Runtime.getRuntime().availableProcessors();
        this.parallelism = new Parallelism(widthMax);
        this.triage = new Triage(options, pool, listener);
        this.retries = new Retries(options, pool, statistics, listener);
        this.time = new TimeChoice(options, pool, listener);
    }

    @Override
    public SavedFailure.Result retry(SavedFailure saved, Deadline share, Deadline end)
            throws IOException, InterruptedException {
        return retries.retry(saved, share, end);
    }

    @Override
    public SearchTotals generate(Deadline end) throws IOException, InterruptedException {
        budget = end;
        retries.errors().stream().limit(FAILURES_MAX).forEach(failures::add);
        failuresInARow = statistics.hasCompleteStorm() ? 0 : failures.size();
        for (Finding one : retries.returned()) {
            triage.saw(one, confirmationEnd());
        }
        reportFindings();
        chooseTime();
        while (goesOn()) {
            adjustClusters();
            listener.progress(progress());
            pool.poll();
            triage.advanceConfirmations(confirmationEnd());
            reportFindings();
            clusters.removeIf(job -> !pool.isRunning(job));
            pool.keepOnly(Stream.concat(clusters().runs().stream(), triage.undecided()).toList());
        }
        pool.abortAll();
        reportFindings();
        ClusterResults result = clusters();
        if (result.findings().isEmpty()
                && failuresInARow > 0
                && (hasGivenUp() || pool.startSeconds() == 0)) {
            RunResult last = failures.getLast();
            pool.keepOnly(List.of(last));
            List<String> reasons = last.results().reasons();
            FirstWords.of(last.folder()).lines(reasons).forEach(listener::tell);
            throw new IOException(String.join("; ", reasons));
        }
        pool.keepOnly(result.runs());
        if (options.isOfNight) {
            agenda.position().write(options.root);
        }
        new FailureSaver(options, folder, triage).save(result);
        statistics.coverage.reached(agenda.constellations());
        return result.totals();
    }

    private void chooseTime() throws IOException, InterruptedException {
        if (!pool.hasVirtualTime() || options.plan != null || !goesOn()) {
            return;
        }
        long sinceNanos = System.nanoTime();
        RunResult trial = time.choose(rota.firstSize(), budget);
        if (!options.isOfNight) {
            budget = budget.plus(Duration.ofNanos(System.nanoTime() - sinceNanos));
        }
        if (trial != null) {
            statistics.addTrial(trial);
            Finding seen = Finding.of(trial);
            if (seen != null) {
                triage.saw(seen, budget);
                reportFindings();
            }
        }
    }

    /** Without a budget from the user, a cluster that seems stuck may show whether it is. */
    private Deadline lastEnd() {
        return (triage.isConfirming() ? confirmationEnd() : budget)
                .plus(options.budget.isZero() ? STALL_GRACE : GRACE);
    }

    /** Without a budget from the user, a suspicion gets the time that it needs. */
    private Deadline confirmationEnd() {
        return options.budget.isZero() ? budget.plus(OVERTIME) : budget;
    }

    @Override
    public void close() {
        pool.close();
    }

    private boolean goesOn() {
        return !triage.endsSearch()
                && !listener.isStopped()
                && !hasGivenUp()
                && !lastEnd().hasPassed()
                && (mayStart() || !clusters.isEmpty() || triage.isConfirming());
    }

    /**
     * Nodes that have never started get one more try, in which the runner leaves their clocks
     * alone.
     */
    private boolean hasGivenUp() {
        return failuresInARow >= (pool.startSeconds() == 0 ? 2 : FAILURES_MAX);
    }

    private boolean mayStart() {
        int starts =
                pool.isVirtual() || clusters.stream().allMatch(job -> job.equals(tiny))
                        ? 1
                        : StormFeed.STARTS_PER_LIFE;
        return options.plan == null
                && agenda.hasNextStorm()
                && budget.secondsLeft() > starts * pool.startSeconds();
    }

    // ---- Clusters

    private void adjustClusters() {
        time.look(budget);
        if (pool.isVirtual()) {
            adjustInVirtualTime();
        } else {
            virtualClusters.forEach(job -> job.handle.finish());
            adjustInRealTime();
        }
    }

    /** Clusters cannot disturb each other there. But the first must measure the timers for all. */
    private void adjustInVirtualTime() {
        boolean isMeasuring = options.demandsVirtualTime() && agenda.stormCount() == 0;
        if (budget.hasPassed() && pool.startSeconds() > 0) {
            clusters.forEach(job -> job.handle.finish());
        } else if (mayStart() && clusters.size() < (isMeasuring ? 1 : options.virtualWidth())) {
            ClusterRota.Shape small =
                    agenda.stormCount() == 0 ? null : rota.nextTiny(statistics.seconds());
            virtualClusters.retainAll(clusters);
            virtualClusters.add(start(small == null ? nextShape() : small));
        }
    }

    private ClusterRota.Shape nextShape() {
        return pool.startSeconds() == 0 || !rota.hasBegun() ? rota.first() : rota.next();
    }

    private void adjustInRealTime() {
        List<RunHandle> active =
                clusters.stream()
                        .filter(job -> !job.equals(tiny))
                        .map(job -> job.handle)
                        .filter(one -> !one.isFinishing())
                        .toList();
        double now = statistics.seconds();
        double load = listener.load();
        // Beside a costly cluster, a tiny one takes the place of a second.
        int taken =
                active.size()
                        + (clusters.contains(tiny) && !active.isEmpty() && !pool.startsCheaply()
                                ? 1
                                : 0);
        if (active.size() == parallelism.width() && !pool.isAnyStarting()) {
            parallelism.saw(
                    now - lookedSeconds,
                    active.stream().mapToInt(RunHandle::speed).sum(),
                    load,
                    pool.startSeconds());
        }
        lookedSeconds = now;
        // The first start may end with its own error, which says more than "out of time".
        // Nodes that start slowly also need long for their final reads.
        if (budget.secondsLeft() <= pool.startSeconds() / 3 && pool.startSeconds() > 0) {
            clusters.forEach(job -> job.handle.finish());
        } else if (active.size() > parallelism.width()) {
            active.getFirst().finish();
        } else if (mayStart() && !isStartBlocked(active)) {
            boolean hasRoom = taken < parallelism.width();
            boolean fitsTiny =
                    widthMax > 1
                            && agenda.stormCount() > 0
                            && !active.isEmpty()
                            && !clusters.contains(tiny)
                            && (hasRoom
                                    || pool.startsCheaply()
                                    || (taken == 1 && !triage.isConfirming()));
            ClusterRota.Shape shape = fitsTiny ? rota.nextTiny(now) : null;
            if (shape != null) {
                tiny = start(shape);
            } else if (hasRoom) {
                var _ = start(nextShape());
            }
        }
    }

    private RunPool.Job start(ClusterRota.Shape shape) {
        StormFeed feed =
                new StormFeed(
                        shape,
                        options,
                        agenda,
                        rota,
                        triage.waived(),
                        kind -> recurrences.rulesOut(kind, shape),
                        budget);
        RunPool.Job job =
                pool.start(
                        feed.scenario(),
                        feed,
                        feed.conditions(
                                triage.endsRunsAtWrongAnswers(),
                                pool.isVirtual() && recurrences.areUnavoidable()),
                        run -> ended(feed, run));
        job.mayFail = shape.isExtra();
        clusters.add(job);
        return job;
    }

    private boolean isStartBlocked(List<RunHandle> active) {
        // A confirmation starts at true speed, which may take long.
        return (pool.startsCheaply() || active.isEmpty())
                ? active.stream().anyMatch(RunHandle::isStarting)
                : pool.isAnyStarting();
    }

    private void ended(StormFeed feed, RunResult run) throws IOException {
        if (feed.shape.isExtra()) {
            rota.tinyEnded(statistics.seconds());
            if (!run.wasAborted() && !run.hasWritten()) {
                listener.tell(
                        "a cluster of size "
                                + feed.shape.size()
                                + " took no write, so the search leaves that size out");
                return;
            }
            rota.worked(feed.shape);
            if (!run.hasWritten()) {
                return;
            }
        }
        statistics.add(feed, run);
        if (feed.hasNoFault) {
            listener.tell(
                    "none of the chosen faults is possible on these nodes; choose other --faults");
            budget = Deadline.after(Duration.ZERO);
        }
        boolean hasFailed = run.outcome() == Outcome.ERROR && !run.wasAborted();
        if (hasFailed && time.leavesAfter(run)) {
            return;
        }
        if (!run.wasAborted()) {
            failuresInARow = hasFailed && feed.recoveredCount() == 0 ? failuresInARow + 1 : 0;
        }
        Finding seen = Finding.of(run);
        if (!run.wasAborted() && !feed.shape.isExtra()) {
            noteRecurrence(feed, run, seen == null ? null : triage.known(seen));
        }
        if (seen != null) {
            triage.saw(seen, confirmationEnd());
        } else if (hasFailed) {
            if (failures.size() == FAILURES_MAX) {
                failures.removeLast();
            }
            failures.add(run);
        } else if (!feed.shape.isExtra()
                && (sample == null || (run.isComplete() && !sample.isComplete()))) {
            sample = run;
        }
    }

    private void noteRecurrence(StormFeed feed, RunResult run, @Nullable Finding known)
            throws IOException {
        recurrences.clusterEnded(known);
        if (run.isVirtual() && recurrences.areUnavoidable()) {
            for (FindingSignature later : run.results().signatures()) {
                triage.saw(Finding.of(run, later), budget);
            }
        } else if (known != null && feed.lastEpisode != null) {
            agenda.avoid(feed.lastEpisode);
        }
    }

    /** The time for shrinking is not part of the budget. */
    private void reportFindings() throws IOException, InterruptedException {
        for (Finding sure = triage.nextCertain(); sure != null; sure = triage.nextCertain()) {
            long sinceNanos = System.nanoTime();
            listener.tell(
                    "found %s after %d s: %s"
                            .formatted(
                                    sure.title(),
                                    Math.round(statistics.seconds()),
                                    sure.words().lines().findFirst().orElse("")));
            double seconds = statistics.seconds();
            Finding reported =
                    triage.report(
                            sure,
                            sure.run().isVirtual()
                                    ? options.virtualWidth()
                                    : pool.startsCheaply()
                                            ? Math.min(widthMax, parallelism.width() + 2)
                                            : 1,
                            !sure.isOfStart() && agenda.stormCount() > 0);
            if (reported != null) {
                folder.findings().add(reported.saved(1), seconds);
            }
            budget = budget.plus(Duration.ofNanos(System.nanoTime() - sinceNanos));
            lookedSeconds = statistics.seconds();
        }
    }

    // ---- Results

    private String progress() {
        String left =
                options.count > 0
                        ? ""
                        : ", " + Math.max(0, Math.round(budget.secondsLeft())) + " s left";
        if (agenda.stormCount() == 0 && !triage.isConfirming()) {
            return (pool.startSeconds() == 0 || pool.isVirtual()
                            ? "starting the nodes"
                            : "measuring the nodes' timers")
                    + left;
        }
        String speeds =
                clusters.stream()
                        .map(job -> job.handle.isStarting() ? "starting" : "×" + job.handle.speed())
                        .collect(Collectors.joining(" "));
        return "storm %d, %d leaders%s%s%s"
                .formatted(
                        agenda.stormCount(),
                        statistics.leaderCount()
                                + clusters.stream()
                                        .mapToLong(job -> job.handle.leaderChanges())
                                        .sum(),
                        speeds.isEmpty() || pool.isVirtual() ? "" : ", clusters: " + speeds,
                        triage.isConfirming() ? ", confirming" : "",
                        left);
    }

    @Override
    public EpisodeCoverage episodes() {
        return agenda.coverage();
    }

    @Override
    public ClusterResults clusters() {
        List<Finding> findings = triage.findings();
        return new ClusterResults(
                options,
                findings,
                triage.unconfirmed(),
                List.copyOf(failures),
                findings.isEmpty() ? sample : null,
                statistics,
                statistics.seconds(),
                triage.waived(),
                statistics.messages().plus(pool.replayedMessages()));
    }
}
