package raft.harness.search.engine;

import com.google.common.collect.Comparators;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.NodeStartupOutput;
import raft.harness.faults.Promise;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.plan.episodes.EpisodeSelector;
import raft.harness.plan.episodes.OutlinePosition;
import raft.harness.plan.episodes.PlayedEpisodeTally;
import raft.harness.search.CampaignFolder;
import raft.harness.search.Deadline;
import raft.harness.search.Finding;
import raft.harness.search.RunPool;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.SearchStatistics;
import raft.harness.search.SearchTotals;
import raft.harness.search.WarmSearchResults;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.search.replay.ReplayResult;
import raft.harness.search.triage.Triage;
import raft.harness.search.warm.ProcessRunPool;
import raft.harness.search.warm.ProcessRunner;
import raft.harness.search.warm.ScenarioRunner;
import raft.harness.search.warm.VirtualTimeRunner;
import raft.harness.subject.Subject;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Tries storms on real processes until its budget ends (docs/search.md).
 *
 * <p>The {@link TimeModeSelector} gives this loop the {@link ClusterStartPolicy} of one kind of
 * time. Each cluster takes its episodes from an {@link EpisodeFeeder} until it retires or fails.
 * Its violation, if it has one, goes to the {@link Triage}. When the budget ends, the clusters do
 * their final reads.
 */
final class WarmClusterLoop implements SearchLoop, ClusterStartPolicy.Clusters {

    private static final Duration OVERTIME = Duration.ofMinutes(10);

    /** The search keeps this many failed runs, and ends after as many in a row. */
    private static final int FAILURES_MAX = 3;

    /** A trial that goes on as the first cluster is a part of the budget, up to a third. */
    private static final int BUDGET_PER_TRIAL = 3;

    /** The size for a command that does not tell its nodes their number. */
    private static final int FIXED_SIZE = 5;

    private final CampaignFolder folder;

    private final ClusterShortfalls shortfalls;
    private final SearchOptions options;
    private final SearchDuration duration;
    private final ProcessRunPool pool;
    private final SearchListener listener;

    private final ClusterShapeRotation rota;
    private final EpisodeSelector agenda;

    private final Triage triage;
    private final SearchStatistics statistics;
    private final List<RunPool.Job> clusters = new ArrayList<>();

    private final List<RunResult> failures = new ArrayList<>();
    private final SavedFailureReplays savedFailureReplays;
    private final TimeModeSelector time;
    private final SupportedStoreFeatures supportedStoreFeatures;
    private final KnownBugAvoidance knownBugAvoidance = new KnownBugAvoidance();
    private @Nullable RunResult sample;
    private SearchBudget budget = SearchBudget.fixed(Deadline.after(Duration.ZERO));

    private Duration madeUp = Duration.ZERO;
    private int failuresInARow;
    private boolean hasChosenTime;

    /** An accepted finding may need shrinking to be recognised. */
    private boolean hasAcceptances;

    static WarmClusterLoop of(
            Subject subject,
            SearchOptions options,
            CampaignFolder folder,
            SearchListener listener,
            CommandRecord record)
            throws IOException {
        ProcessRunner runner =
                new ProcessRunner(
                        subject,
                        options.root(),
                        options.context().inSearch(),
                        options.maxOutage(),
                        listener::tell);
        TimeModeSelector.Scheduled virtual = TimeModeSelector.scheduled(subject, options, listener);
        Subject scheduled = virtual.subject();
        ImageBuild.run(runner::buildImages, options.deadline());
        int size = options.nodes() > 0 || subject.takesAnySize() ? options.nodes() : FIXED_SIZE;
        var loop =
                new WarmClusterLoop(
                        runner,
                        scheduled == null
                                ? null
                                : new ProcessRunner(
                                        scheduled,
                                        options.root(),
                                        options.context().inSearch(),
                                        options.maxOutage(),
                                        listener::tell),
                        size,
                        options,
                        folder,
                        listener,
                        record);
        if (!virtual.obstacle().isEmpty()) {
            loop.time.announceRealTime(virtual.obstacle());
        }
        return loop;
    }

    /**
     * @param scheduled null if the nodes must run in real time
     * @param size 0 if the sizes take turns
     */
    WarmClusterLoop(
            ScenarioRunner runner,
            @Nullable VirtualTimeRunner scheduled,
            int size,
            SearchOptions options,
            CampaignFolder folder,
            SearchListener listener,
            CommandRecord record) {

        this.options = options;
        this.duration = new SearchDuration(options);
        this.folder = folder;

        this.shortfalls = new ClusterShortfalls(record);
        this.listener = listener;
        this.pool = new ProcessRunPool(runner, scheduled, listener);
        long count = options.count() > 0 ? options.share(options.count()) : Integer.MAX_VALUE;
        this.rota = new ClusterShapeRotation(size);
        OutlinePosition start =
                Objects.requireNonNullElse(
                        options.isOfSeries() ? OutlinePosition.read(options.root()) : null,
                        new OutlinePosition(
                                options.firstSeed(),
                                options.shard().number(),
                                options.shard().of(),
                                Map.of()));
        this.agenda =
                new EpisodeSelector(
                        options.seed(0),
                        LongStream.range(0, count).map(options::seed).iterator(),
                        start,
                        options.faults() == null);
        this.statistics = new SearchStatistics(agenda);

        this.triage = new Triage(options, pool, listener, record, statistics::seconds);
        this.savedFailureReplays = new SavedFailureReplays(options, pool, listener);
        this.supportedStoreFeatures = new SupportedStoreFeatures(options, record, listener::tell);
        this.time = new TimeModeSelector(options, pool, rota, supportedStoreFeatures, listener);
    }

    @Override
    public @Nullable ReplayResult retry(SavedFailure saved, Deadline share, Deadline end)
            throws IOException, InterruptedException {
        return savedFailureReplays.retry(saved, share, end);
    }

    @Override
    public SearchTotals generate(Deadline end) throws IOException, InterruptedException {
        budget =
                options.hasLimit()
                        ? SearchBudget.fixed(end)
                        : SearchBudget.elastic(end, EpisodeSelector.SIMPLE_CASE_COUNT);
        hasAcceptances = !options.kept().acceptances().isEmpty();

        for (Finding one : savedFailureReplays.returned()) {
            triage.saw(one);
        }
        reportFindings();
        chooseTime();
        hasChosenTime = true;
        reportFindings();
        // A cluster that is aborted at the end may still bring a suspicion.
        do {
            while (goesOn()) {
                advance();
            }
            pool.abortAll();
            reportFindings();
        } while (triage.awaitsVerdict() && goesOn());
        time.remember();
        WarmSearchResults result = clusters();
        shortfalls.addEnd(result.evidence(), pool.abandonedCount());
        if (result.findings().isEmpty()
                && failuresInARow > 0
                && (hasGivenUp() || pool.startSeconds() == 0)) {
            RunResult last = failures.getLast();
            pool.keepOnly(List.of(last));
            // A later start may only have run out of time.
            List<String> reasons =
                    pool.stalledStart().isEmpty() ? last.results().reasons() : pool.stalledStart();
            NodeStartupOutput.of(last.folder()).lines(reasons).forEach(listener::tell);
            throw new IOException(String.join("; ", reasons));
        }
        pool.keepOnly(result.runs());
        if (options.isOfSeries()) {
            agenda.position().write(options.root());
        }
        new FailureSaver(options, folder, triage).save(result);
        statistics.coverage.reached(agenda.constellations());
        return result.totals();
    }

    private void advance() throws IOException, InterruptedException {
        time.look(this, agenda.coverage().turnCount());
        time.policy().adjust(this);
        listener.progress(
                triage.isConfirming() ? "confirming" : hasStorm() ? "searching" : "start",
                progress());
        pool.poll();
        triage.advanceConfirmations(confirmationEnd());
        reportFindings();
        pool.keepOnly(Stream.concat(clusters().runs().stream(), triage.undecided()).toList());
    }

    @Override
    public boolean hasSeedsLeft() {
        return agenda.hasNextStorm();
    }

    private void chooseTime() throws IOException, InterruptedException {
        if (!goesOn()) {
            return;
        }
        long sinceNanos = System.nanoTime();
        EpisodeFeeder first = feeder(rota.ofTrial());
        VirtualTimeTrials.Trial trial =
                time.choose(
                        budget(), new VirtualTimeTrials.Sequel(first, run -> ended(first, run)));
        Duration spent = Duration.ofNanos(System.nanoTime() - sinceNanos);
        if (trial != null && trial.hasEpisode()) {
            statistics.addTrialEpisode(pool.mode());
            agenda.coverage().addTurn();
        }
        if (trial != null && trial.continued() != null) {
            var _ = rota.first();
            clusters.add(trial.continued());
            spent =
                    Comparators.max(
                            Duration.ZERO,
                            spent.minus(duration.budget().dividedBy(BUDGET_PER_TRIAL)));
        } else if (trial != null && trial.run() != null) {
            statistics.addTrial(trial.run());
        }
        if (!options.isOfSeries()) {
            budget.postpone(spent);
        }
    }

    private Deadline lastEnd() {
        Deadline end = triage.isConfirming() ? confirmationEnd() : budget();
        return (triage.awaitsVerdict() ? budget().plus(OVERTIME) : end)
                .plus(duration.overtime(pool.startSeconds(), statistics.hasCompleteStorm()));
    }

    /** Without a budget from the user, even a refuted kind of suspicion gets a longer try. */
    private Deadline confirmationEnd() {
        return options.budget().isZero() ? budget().plus(OVERTIME) : budget();
    }

    @Override
    public void close() {
        pool.close();
        time.close();
    }

    private boolean goesOn() {
        budget.update(pool.startSeconds(), listener::tell);
        budget.limit(duration.latestEnd(pool.startSeconds(), hasAcceptances));
        return !triage.endsSearch()
                && !listener.isStopped()
                && !hasGivenUp()
                && !lastEnd().hasPassed()
                && (mayStart() || !running().isEmpty() || triage.isConfirming());
    }

    /**
     * Nodes that have never started get one more try, in which the runner leaves their clocks
     * alone.
     */
    private boolean hasGivenUp() {
        return failuresInARow >= (pool.startSeconds() == 0 ? 2 : FAILURES_MAX);
    }

    // ---- Clusters

    @Override
    public List<RunPool.Job> running() {
        clusters.removeIf(job -> !pool.isRunning(job));
        return clusters;
    }

    @Override
    public boolean mayStart() {
        return agenda.hasNextStorm()
                && budget().secondsLeft()
                        > time.policy().startsPerCluster(running()) * pool.startSeconds();
    }

    @Override
    public boolean hasStorm() {
        return agenda.stormCount() > 0;
    }

    @Override
    public boolean isConfirming() {
        return triage.isConfirming();
    }

    @Override
    public Deadline budget() {
        return budget.end();
    }

    @Override
    public double seconds() {
        return options.repeatsIn(pool.mode()) ? rota.countedSeconds() : statistics.seconds();
    }

    private EpisodeFeeder feeder(ClusterShapeRotation.Shape shape) {
        return new EpisodeFeeder(
                shape,
                options,
                agenda,
                rota,
                triage.waived(),
                kind -> knownBugAvoidance.rulesOut(kind, shape),
                budget,
                supportedStoreFeatures,
                pool.mode());
    }

    @Override
    public RunPool.Job start(ClusterShapeRotation.Shape shape) {
        EpisodeFeeder feed = feeder(shape);
        RunPool.Job job =
                pool.start(
                        feed.scenario(),
                        feed,
                        feed.conditions(
                                triage.endsRunsAtWrongAnswers(),
                                time.policy().playsPastViolations()
                                        && knownBugAvoidance.areUnavoidable()),
                        run -> ended(feed, run));
        job.mayFail = shape.isExtra();
        clusters.add(job);
        return job;
    }

    private void ended(EpisodeFeeder feed, RunResult run) throws IOException {
        budget.clusterEnded(feed.shape.number());
        if (hasOnlyTried(feed, run)) {
            return;
        }
        statistics.add(feed.work(), run);
        shortfalls.add(run);
        agenda.coverage().addReached(statistics.coverage.goals().reached());
        if (feed.hasNoFault) {
            listener.tell(
                    "none of the chosen faults is possible on these nodes; choose other --faults");
            budget = SearchBudget.fixed(Deadline.after(Duration.ZERO));
        }
        boolean hasFailed = run.outcome() == Outcome.ERROR && !run.wasAborted();
        if (hasFailed && time.leavesAfter(run)) {
            return;
        }
        if (!run.wasAborted()) {
            failuresInARow =
                    hasFailed && feed.work().recoveredCount() == 0 ? failuresInARow + 1 : 0;
        }
        Finding seen = Finding.of(run);
        if (!run.wasAborted() && !feed.shape.isExtra()) {
            noteRecurrence(feed, run, seen == null ? null : triage.known(seen));
        }
        if (seen != null) {
            triage.saw(feed.names.withOrigin(seen));
            makeUpForAccepted(run);
        } else if (hasFailed) {
            keepFailure(run, feed.work().recoveredCount());
        } else if (!feed.shape.isExtra()
                && run.outcome() != Outcome.VIOLATION
                && (sample == null || (run.isComplete() && !sample.isComplete()))) {
            sample = run;
        }
    }

    /**
     * Takes a cluster that has only tried a feature or a tiny size. Returns false for any other.
     */
    private boolean hasOnlyTried(EpisodeFeeder feed, RunResult run) throws IOException {
        StoreFeatureTrial trial = feed.trial;
        if (trial != null && endedInTrial(trial, feed.isOnTrial(), run)) {
            return true;
        }
        if (!feed.shape.isExtra()) {
            return false;
        }
        rota.tinyEnded(seconds());
        boolean hasWritten = run.hasWritten();
        if (hasWritten || run.wasAborted()) {
            rota.worked(feed.shape);
        } else {
            listener.tell(
                    "a cluster of size "
                            + feed.shape.size()
                            + " took no write, so the search leaves that size out");
        }
        if (!hasWritten) {
            triage.sawBeyondPromises(run);
        }
        return !hasWritten;
    }

    /**
     * Returns whether the cluster has had the feature that it was to try. The triage takes any
     * violation of a declared one.
     */
    private boolean endedInTrial(StoreFeatureTrial trial, boolean hasBegun, RunResult run)
            throws IOException {
        if (hasBegun && !run.wasAborted() && !budget().hasPassed()) {
            supportedStoreFeatures.failed(
                    trial, run.results().faults(), !run.signatures().isEmpty());
        } else {
            supportedStoreFeatures.repeat(trial);
        }
        if (!trial.optionalStoreFeature.isDeclared()) {
            triage.sawBeyondPromises(run);
        }
        return hasBegun || trial.optionalStoreFeature.isOfWorkload();
    }

    /**
     * An accepted finding costs a new start, which the budget gets back until it has doubled. A
     * night cannot make up for lost time.
     */
    private void makeUpForAccepted(RunResult run) {
        Duration start = Duration.ofMillis((long) (1e3 * run.cost().startSeconds()));
        boolean isAccepted = !triage.accepted().isEmpty() && triage.findings().isEmpty();
        if (isAccepted && !options.isOfSeries() && madeUp.compareTo(duration.budget()) < 0) {
            madeUp = madeUp.plus(start);
            budget.postpone(start);
        }
    }

    private void keepFailure(RunResult run, int episodeCount) {
        if (failures.size() == FAILURES_MAX) {
            failures.removeLast();
        }
        failures.add(run);
        shortfalls.addFailure(run, episodeCount);
    }

    private void noteRecurrence(EpisodeFeeder feed, RunResult run, @Nullable Finding known)
            throws IOException {
        knownBugAvoidance.clusterEnded(known);
        if (time.policy(run.mode()).playsPastViolations() && knownBugAvoidance.areUnavoidable()) {
            for (FindingSignature later : run.signatures()) {
                triage.saw(Finding.of(run, later));
            }
        } else if (known != null && feed.lastEpisode != null) {
            agenda.avoid(feed.lastEpisode);
        }
    }

    private void reportFindings() throws IOException, InterruptedException {
        for (Finding sure = nextCertain(); sure != null; sure = nextCertain()) {
            double seconds = triage.announce(sure);
            Set<Promise> waived = triage.waived();
            Finding reported = reportBesideClusters(sure);
            if (reported != null) {
                folder.findings().add(reported.saved(1), seconds);
            }
            if (!triage.waived().equals(waived)) {
                pool.abortAll();
            }
            time.resumeAt(statistics.seconds());
        }
    }

    private @Nullable Finding nextCertain() throws IOException {
        triage.takeStrays();
        return triage.nextCertain();
    }

    /** While the finding ends one cluster after another, new ones would only waste the budget. */
    private @Nullable Finding reportBesideClusters(Finding sure)
            throws IOException, InterruptedException {
        boolean sharesMachine =
                hasChosenTime
                        && !options.failsFast()
                        && options.virtualWidth() > 1
                        && !options.repeatsIn(pool.mode());
        var background =
                new BackgroundClusters(
                        this,
                        time::policy,
                        time.policy(sure.run().mode()).replayWidth(),
                        budget,
                        () -> sharesMachine && !triage.hasRecurred() && goesOn());
        pool.setBackground(sharesMachine ? background : RunPool.Background.NONE);
        try {
            return triage.report(sure, background, !sure.isOfStart() && agenda.stormCount() > 0);
        } finally {
            pool.setBackground(RunPool.Background.NONE);
            background.postponeBudget();
        }
    }

    // ---- Results

    private String progress() {
        String left =
                options.count() > 0
                        ? ""
                        : ", " + Math.max(0, Math.round(budget().secondsLeft())) + " s left";
        if (agenda.stormCount() == 0 && !triage.isConfirming()) {
            return time.policy().startWords() + left;
        }
        return "schedule %d, %d leaders%s%s%s"
                .formatted(
                        agenda.stormCount(),
                        statistics.leaderCount()
                                + running().stream()
                                        .mapToLong(job -> job.handle.leaderChanges())
                                        .sum(),
                        time.policy().clusterWords(running()),
                        triage.isConfirming() ? ", confirming" : "",
                        left);
    }

    @Override
    public String whyReal() {
        return time.whyReal();
    }

    @Override
    public PlayedEpisodeTally episodes() {
        return agenda.coverage();
    }

    @Override
    public List<AcceptedFinding> accepted() {
        return List.copyOf(triage.accepted().keySet());
    }

    @Override
    public WarmSearchResults clusters() {
        List<Finding> findings = triage.findings();
        return new WarmSearchResults(
                options,
                findings,
                triage.accepted(),
                triage.unconfirmed(),
                List.copyOf(failures),
                findings.isEmpty() ? sample : null,
                statistics,
                statistics.seconds(),
                triage.waived(),
                supportedStoreFeatures.gaps(),
                statistics.messages().plus(pool.replayedMessages()));
    }
}
