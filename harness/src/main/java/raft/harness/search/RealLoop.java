package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.FirstWords;
import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.SavedRun;
import raft.harness.judge.FindingKind;
import raft.harness.judge.Outcome;
import raft.harness.plan.SimOptions;
import raft.harness.plan.episodes.EpisodeAgenda;
import raft.harness.plan.episodes.EpisodeCoverage;
import raft.harness.plan.episodes.OutlinePosition;
import raft.harness.run.RunFolder;
import raft.harness.subject.Subject;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Tries storms on real nodes until its budget ends (docs/search.md).
 *
 * <p>This loop starts one cluster at a time, as many as {@link Parallelism} allows. Each cluster
 * takes its episodes from a {@link StormFeed} until it retires or fails. Its violation, if it has
 * one, goes to the {@link Triage}. When the budget ends, the clusters do their final reads.
 */
final class RealLoop implements SearchLoop {

    /** After the budget, runs get this long to come to their end. */
    static final Duration GRACE = Duration.ofSeconds(6);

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
    private final List<RunResult> failures = new ArrayList<>();
    private final List<Finding> returned = new ArrayList<>();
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
        runner.buildImages();
        int size = options.nodes > 0 || subject.takesAnySize() ? options.nodes : FIXED_SIZE;
        return new RealLoop(runner, size, options, folder, listener);
    }

    /**
     * @param size 0 if the sizes take turns
     */
    RealLoop(
            Runner runner,
            int size,
            SearchOptions options,
            CampaignFolder folder,
            SearchListener listener) {

        this.options = options;
        this.folder = folder;
        this.listener = listener;
        this.pool = new RunPool(runner, listener);
        long count = options.count > 0 ? options.share(options.count) : Integer.MAX_VALUE;
        this.rota = new ClusterRota(size);
        OutlinePosition start =
                Objects.requireNonNullElse(
                        options.isOfNight ? OutlinePosition.read(options.root) : null,
                        new OutlinePosition(options.shard.number(), options.shard.of(), Map.of()));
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
    }

    @Override
    public SavedFailure.Result retry(SavedFailure saved, Deadline share, Deadline end)
            throws IOException, InterruptedException {
        boolean knewStaleReads = sawStaleRead();
        SavedFailure.Result result = play(saved, share, end);
        boolean wasHidden =
                result.retry() == SavedFailure.Retry.UNCHECKED && sawStaleRead() && !knewStaleReads;
        if (!wasHidden || end.hasPassed() || listener.isStopped()) {
            return result;
        }
        return result.followedBy(play(saved, share, end));
    }

    private boolean sawStaleRead() {
        return returned.stream().anyMatch(one -> one.kind() == FindingKind.STALE_READ);
    }

    private SavedFailure.Result play(SavedFailure saved, Deadline share, Deadline end)
            throws IOException, InterruptedException {
        RetryFeed feed = new RetryFeed(saved, options, share, sawStaleRead());
        RunPool.Job job =
                pool.start(feed.empty, feed, feed.conditions(), run -> retried(feed, run));
        while (pool.isRunning(job) && !listener.isStopped() && !end.plus(GRACE).hasPassed()) {
            if (end.hasPassed()) {
                job.handle.finish();
            }
            listener.progress("trying saved failure " + saved.seed());
            pool.poll();
        }
        pool.abortAll();
        return feed.result();
    }

    private void retried(RetryFeed feed, RunResult run) throws IOException {
        Stream.ofNullable(feed.ended(run)).forEach(returned::add);
        if (options.plan != null) {
            statistics.add(feed, run);
            if (run.outcome() == Outcome.ERROR && !run.wasAborted()) {
                failures.add(run);
                failuresInARow++;
            }
        }
    }

    @Override
    public SearchTotals generate(Deadline end) throws IOException, InterruptedException {
        budget = end;
        returned.sort(Comparator.comparing(Finding::kind));
        for (Finding one : returned) {
            triage.saw(one, budget);
        }
        reportFindings();
        while (goesOn()) {
            adjustClusters();
            listener.progress(progress());
            pool.poll();
            triage.advanceConfirmations(budget);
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
        save(result);
        statistics.coverage.reached(agenda.constellations());
        return result.totals();
    }

    private void save(ClusterResults result) throws IOException {
        if (options.isOfNight) {
            agenda.position().write(options.root);
        }
        for (Finding finding : result.findings()) {
            SimOptions cluster = finding.run().scenario().options();
            // A saved failure that came back may have the seed of a new one.
            long seed = cluster.seed();
            while (Files.exists(folder.plan(seed))) {
                seed += options.shard.of();
            }
            Files.copy(finding.run().folder().resolve(SavedRun.PLAN), folder.plan(seed));
            saveWhole(finding, seed);
            folder.failed(
                    new CampaignFolder.Failure(
                            seed,
                            finding.kind().words() + " on " + cluster.nodeCount() + " nodes",
                            finding.rule(),
                            finding.words(),
                            "",
                            RepeatCommand.of(finding.run().folder()),
                            RepeatCommand.explaining(finding.run().folder()),
                            Showed.REAL_TIME,
                            true,
                            finding.kind() == FindingKind.STALE_READ,
                            finding.signature()));
        }
        if (!result.runs().isEmpty()) {
            RunFolder.pointLatest(
                    options.root.toAbsolutePath(),
                    result.runs().getFirst().folder().toAbsolutePath());
        }
    }

    private void saveWhole(Finding finding, long seed) throws IOException {
        ScenarioFile.write(
                folder.wholeScenario(seed),
                triage.unshrunk(finding),
                Showed.violation(Showed.REAL_TIME, finding.signature()));
    }

    @Override
    public void close() {
        pool.close();
    }

    private boolean goesOn() {
        return !triage.endsSearch()
                && !listener.isStopped()
                && !hasGivenUp()
                && !budget.plus(GRACE).hasPassed()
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
                clusters.stream().allMatch(job -> job.equals(tiny)) ? 1 : StormFeed.STARTS_PER_LIFE;
        return options.plan == null
                && agenda.hasNextStorm()
                && budget.secondsLeft() > starts * pool.startSeconds();
    }

    // ---- Clusters

    private void adjustClusters() {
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
                var _ = start(pool.startSeconds() == 0 ? rota.first() : rota.next());
            }
        }
    }

    private RunPool.Job start(ClusterRota.Shape shape) {
        StormFeed feed = new StormFeed(shape, options, agenda, rota, triage.waived(), budget);
        RunPool.Job job =
                pool.start(
                        feed.scenario(),
                        feed,
                        feed.conditions(triage.endsRunsAtWrongAnswers()),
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
        if (!run.wasAborted()) {
            failuresInARow = hasFailed && feed.recoveredCount() == 0 ? failuresInARow + 1 : 0;
        }
        Finding seen = Finding.of(run);
        if (seen != null) {
            triage.saw(seen, budget);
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
                            pool.startsCheaply() ? Math.min(widthMax, parallelism.width() + 2) : 1,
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
            return (pool.startSeconds() == 0 ? "starting the nodes" : "measuring the nodes' timers")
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
                        speeds.isEmpty() ? "" : ", clusters: " + speeds,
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
