package raft.harness.storms;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.Outcome;
import raft.harness.plan.episodes.StormGenerator;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
public final class StormSearch {
    /** The search's surroundings. */
    public interface Observer {
        void tell(String line);

        /** Offers a line about the progress, many times in a second. */
        void progress(String line);

        /** Takes a finding as soon as it is shrunk. */
        void found(Finding finding);

        /** Returns the share of the processors that was busy since the last call. */
        double load();

        boolean isStopped();
    }

    /** After the budget, runs get this long to come to their end. */
    static final Duration GRACE = Duration.ofSeconds(6);

    /** The search keeps this many failed runs, and ends after as many in a row. */
    private static final int FAILURES_MAX = 3;

    private final SearchOptions options;
    private final RunPool pool;
    private final Observer observer;
    private final StormGenerator generator;
    private final Parallelism parallelism;
    private final Triage triage;
    private final SearchStatistics statistics = new SearchStatistics();
    private final List<RunPool.Job> clusters = new ArrayList<>();
    private final List<RunResult> failures = new ArrayList<>();
    private @Nullable RunResult sample;
    private Deadline budget;
    private int startedCount;
    private int failuresInARow;
    private double lookedSeconds;

    /**
     * @throws IOException with one sentence for the user, also if the nodes do not start
     */
    public static SearchResult run(SearchOptions options, Runner runner, Observer observer)
            throws IOException, InterruptedException {
        try (RunPool pool = new RunPool(runner, observer)) {
            return new StormSearch(options, pool, observer).search();
        }
    }

    private StormSearch(SearchOptions options, RunPool pool, Observer observer) {
        this.options = options;
        this.pool = pool;
        this.observer = observer;
        this.generator =
                new StormGenerator(
                        options.seed(0),
                        LongStream.iterate(
                                        options.seed(0),
                                        seed -> seed - options.firstSeed() < options.count(),
                                        seed -> seed + options.shard().of())
                                .iterator());
        this.parallelism = new Parallelism(options.widthMax());
        this.triage = new Triage(options, pool, observer);
        this.budget = Deadline.after(options.budget());
    }

    private SearchResult search() throws IOException, InterruptedException {
        while (goesOn()) {
            adjustClusters();
            observer.progress(progress());
            pool.poll();
            triage.advanceConfirmations();
            reportFindings();
            clusters.removeIf(job -> !pool.isRunning(job));
            pool.keepOnly(Stream.concat(result().runs().stream(), triage.undecided()).toList());
        }
        pool.abortAll();
        reportFindings();
        SearchResult result = result();
        if (result.findings().isEmpty()
                && failuresInARow > 0
                && (hasGivenUp() || pool.startSeconds() == 0)) {
            RunResult last = failures.getLast();
            pool.keepOnly(List.of(last));
            throw new IOException(String.join("; ", last.results().reasons()));
        }
        pool.keepOnly(result.runs());
        return result;
    }

    private boolean goesOn() {
        return !triage.endsSearch()
                && !observer.isStopped()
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
        int starts = clusters.isEmpty() ? 1 : StormFeed.STARTS_PER_LIFE;
        return generator.hasNext() && budget.secondsLeft() > starts * pool.startSeconds();
    }

    // ---- Clusters

    private void adjustClusters() {
        List<RunHandle> active =
                clusters.stream().map(job -> job.handle).filter(one -> !one.isFinishing()).toList();
        double now = statistics.seconds();
        double load = observer.load();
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
            active.forEach(RunHandle::finish);
        } else if (active.size() > parallelism.width()) {
            active.getFirst().finish();
        } else if (active.size() < parallelism.width() && mayStart() && !isStartBlocked(active)) {
            StormFeed feed =
                    new StormFeed(
                            pool.startSeconds() == 0 ? 0 : ++startedCount,
                            options,
                            generator,
                            triage.waived(),
                            budget);
            clusters.add(
                    pool.start(
                            feed.scenario(),
                            feed,
                            feed.conditions(triage.endsRunsAtWrongAnswers()),
                            run -> ended(feed, run)));
        }
    }

    private boolean isStartBlocked(List<RunHandle> active) {
        // A confirmation starts at true speed, which may take long.
        return (pool.startsCheaply() || active.isEmpty())
                ? active.stream().anyMatch(RunHandle::isStarting)
                : pool.isAnyStarting();
    }

    private void ended(StormFeed feed, RunResult run) throws IOException {
        statistics.add(feed, run);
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
        } else if (sample == null || (run.isComplete() && !sample.isComplete())) {
            sample = run;
        }
    }

    /** The time for shrinking is not part of the budget. */
    private void reportFindings() throws IOException, InterruptedException {
        for (Finding sure = triage.nextCertain(); sure != null; sure = triage.nextCertain()) {
            long sinceNanos = System.nanoTime();
            observer.tell(
                    "found %s after %d s: %s"
                            .formatted(
                                    sure.kind().words(),
                                    Math.round(statistics.seconds()),
                                    sure.words().lines().findFirst().orElse("")));
            pool.abortAll();
            triage.report(
                    sure,
                    pool.startsCheaply()
                            ? Math.min(options.widthMax(), parallelism.width() + 2)
                            : 1);
            budget = budget.plus(Duration.ofNanos(System.nanoTime() - sinceNanos));
            lookedSeconds = statistics.seconds();
        }
    }

    // ---- Results

    private String progress() {
        String left =
                options.hasCount()
                        ? ""
                        : ", " + Math.max(0, Math.round(budget.secondsLeft())) + " s left";
        if (generator.stormCount() == 0 && !triage.isConfirming()) {
            return (pool.startSeconds() == 0 ? "starting the nodes" : "measuring the nodes' timers")
                    + left;
        }
        String speeds =
                clusters.stream()
                        .map(job -> job.handle.isStarting() ? "starting" : "×" + job.handle.speed())
                        .collect(Collectors.joining(" "));
        return "%d storms, %d leaders%s%s%s"
                .formatted(
                        generator.stormCount(),
                        statistics.leaderCount()
                                + clusters.stream()
                                        .mapToLong(job -> job.handle.leaderChanges())
                                        .sum(),
                        speeds.isEmpty() ? "" : ", clusters: " + speeds,
                        triage.isConfirming() ? ", confirming" : "",
                        left);
    }

    private SearchResult result() {
        List<Finding> findings = triage.findings();
        return new SearchResult(
                options,
                findings,
                triage.unconfirmed(),
                List.copyOf(failures),
                findings.isEmpty() ? sample : null,
                statistics,
                generator.constellations().size(),
                statistics.seconds(),
                triage.waived(),
                statistics.messages().plus(pool.replayedMessages()));
    }
}
