package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.explain.report.ShortPath;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Judgment;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rules;
import raft.harness.plan.Scenario;
import raft.harness.plan.Simulation;
import raft.harness.plan.coverage.Coverage;
import raft.harness.plan.episodes.EpisodeCatalogue;
import raft.harness.plan.episodes.PlayedEpisodeTally;
import raft.harness.plan.episodes.RoundRobinEpisodeRun;
import raft.harness.search.CampaignFolder;
import raft.harness.search.Deadline;
import raft.harness.search.RunHandle;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.SearchTotals;
import raft.harness.search.SeedRecorder;
import raft.harness.search.SeedScenarios;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.search.replay.FixConfirmationQuota;
import raft.harness.search.replay.PlanPlayer;
import raft.harness.search.replay.Replay;
import raft.harness.search.replay.ReplayBaseline;
import raft.harness.search.replay.ReplayResult;
import raft.harness.search.replay.ReplayRun;
import raft.harness.search.replay.RunVariation;
import raft.harness.subject.Programs;
import raft.harness.subject.Subject;
import raft.harness.support.files.ShellWords;
import raft.harness.virtual.bin.ProgramRuns;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.SimRun;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Runs many seeds on several threads. Each run stays in memory and on one thread, and depends only
 * on its seed.
 */
final class SeedLoop implements SearchLoop {
    private static final int USUAL_JOBS = 2;
    private static final int ENOUGH_FAILURES = 5;

    private static final int PROGRESS_SECONDS = 5;

    /** Number of failures whose scenario is saved, so that later versions can repeat them. */
    private static final int SAVED_MAX = 100;

    private final Subject subject;
    private final SearchOptions options;
    private final CampaignFolder.Parameters parameters;
    private final CampaignFolder folder;
    private final SearchListener listener;
    private final CommandRecord record;
    private final NodeCode code;
    private final SeedScenarios scenarios;
    private final FailingSeedGroups findings;
    private final AcceptedSeeds acceptedSeeds;
    private final PlayedEpisodeTally episodes = new PlayedEpisodeTally();
    private final SearchDuration duration;
    private final long startNanos;
    private final AtomicLong startedCount = new AtomicLong();

    /** The seeds of the saved failures that came back. They do not run again. */
    private final Set<Long> returned = new HashSet<>();

    private SearchTotals totals = SearchTotals.NONE;
    private volatile boolean isOver;

    /** Why the runs cannot test or save anything, or null. */
    private volatile @Nullable IOException error;

    SeedLoop(
            Subject subject,
            SearchOptions options,
            CampaignFolder.Parameters parameters,
            CampaignFolder folder,
            SearchListener listener,
            CommandRecord record)
            throws IOException {
        this.subject = subject;
        this.record = record;
        this.options = options;
        this.parameters = parameters;
        this.folder = folder;
        this.listener = listener;
        this.duration = new SearchDuration(options);
        this.code = subject.code();
        this.scenarios = new SeedScenarios(subject, options);
        episodes.addPossible(EpisodeCatalogue.possibleOn(scenarios.storms().largest()));
        var recorder = new SeedRecorder(subject, options.root(), options.context().inSearch());
        this.findings = new FailingSeedGroups(subject, code, options, folder, recorder, listener);
        this.acceptedSeeds = new AcceptedSeeds(subject, code, options, folder, recorder, listener);
        String difference =
                subject instanceof Programs bin
                        ? bin.runs().difference(scenarios.of(options.firstSeed()))
                        : "";
        if (!difference.isEmpty()) {
            listener.tell("a seed does not repeat the run: " + difference);
        }
        this.startNanos = System.nanoTime();
    }

    @Override
    public ReplayResult retry(SavedFailure saved, Deadline share, Deadline end)
            throws IOException, InterruptedException {
        int count = saved.scenarios().size();
        var player = new RetryPlayer(saved);
        FixConfirmationQuota quota =
                FixConfirmationQuota.brief(count, count).atMost(() -> !player.hasFailed);
        return Replay.inMemory(player, ReplayBaseline.of(saved, subject), quota);
    }

    /**
     * Plays each scenario of a saved failure once. A run that fails is a failure of this search.
     */
    private final class RetryPlayer implements PlanPlayer {
        private final SavedFailure saved;
        volatile boolean hasFailed;

        RetryPlayer(SavedFailure saved) {
            this.saved = saved;
        }

        @Override
        public ExecutionMode mode() {
            return ExecutionMode.SIMULATED;
        }

        @Override
        public ReplayRun play(RunVariation variation, RunHandle handle) {
            Scenario scenario = saved.scenarios().get(variation.number());
            SimRun.Result result = run(scenario);
            hasFailed = result.failed() && !result.judgment().rule().equals(Rules.SIMULATOR);
            long seed = Objects.requireNonNull(saved.seed()).number();
            if (hasFailed && returned.add(seed)) {
                note(seed, scenario, result);
            }
            boolean wasTested =
                    result.judgment().outcome() == Outcome.VALID
                            && Objects.requireNonNull(saved.finding())
                                            .failedGate(result.messages(), options.waived())
                                    == null;
            Outcome outcome =
                    hasFailed ? Outcome.VIOLATION : wasTested ? Outcome.VALID : Outcome.UNKNOWN;
            return ReplayRun.inMemory(variation, outcome, result, wasTested);
        }
    }

    @Override
    public SearchTotals generate(Deadline budget) throws IOException, InterruptedException {
        int usualJobs =
                options.isOfSeries() ? Runtime.getRuntime().availableProcessors() : USUAL_JOBS;
        int jobs = options.jobs() > 0 ? options.jobs() : usualJobs;
        try (ExecutorService workers = Executors.newFixedThreadPool(jobs)) {
            for (int i = 0; i < jobs; i++) {
                workers.execute(() -> {
                    try {
                        work(budget);
                    } catch (RuntimeException e) {
                        error = new IOException("the search failed: " + e, e);
                        isOver = true;
                    }
                });
            }
            workers.shutdown();
            try {
                while (!workers.awaitTermination(PROGRESS_SECONDS, TimeUnit.SECONDS)) {
                    listener.progress("seeds", progress(end(budget)));
                }
            } finally {
                isOver = true;
            }
        }
        if (error != null) {
            throw error;
        }
        return totals.withHeap();
    }

    private void work(Deadline budget) {
        while (!isOver && !listener.isStopped()) {
            long number = startedCount.getAndIncrement();
            // A search without any run would call its subject valid.
            if (number >= options.share(parameters.count())
                    || (number > 0 && end(budget).hasPassed())) {
                return;
            }
            long seed = options.seed(number);
            if (!returned.contains(seed)) {
                Scenario scenario = scenarios.of(seed);
                SimRun.Result result = run(scenario);
                noteEpisodes(scenarios.storms().tour(seed), result);
                note(seed, scenario, result);
            }
        }
    }

    /** The failures are shrunk at the end, which must fit before the deadline. */
    private synchronized Deadline end(Deadline budget) {
        return budget.atMost(duration.latestEnd(0, totals.failureCount() > 0));
    }

    private void noteEpisodes(@Nullable RoundRobinEpisodeRun tour, SimRun.Result result) {
        if (tour != null) {
            result.faults().stream()
                    .flatMap(fault -> Stream.ofNullable(tour.episodes().get(fault.planned.id())))
                    .forEach(episodes::addPlayed);
        }
    }

    @Override
    public PlayedEpisodeTally episodes() {
        return episodes;
    }

    private SimRun.Result run(Scenario scenario) {
        try {
            return SimRun.run(scenario, code, null);
        } catch (RuntimeException e) {
            // A failure of the simulator says nothing about the node, but it must be reported.
            return SimRun.Result.ofSimulator(e);
        }
    }

    private synchronized void note(long seed, Scenario scenario, SimRun.Result result) {
        SearchTotals own = SearchTotals.of(seed, result, seconds());
        CommandRecord.Sighting sighting = addToRecord(seed, result);
        boolean isAccepted = isAccepted(scenario, result);
        if (sighting != null && isAccepted) {
            sighting.dismiss(CommandRecord.Dismissal.ACCEPTED);
        }
        totals = totals.plus(isAccepted ? own.withoutFailures() : own);
        episodes.addTurn();
        Coverage coverage = totals.coverage();
        if (coverage != null) {
            episodes.addReached(coverage.goals().reached());
            episodes.addReached(List.of(coverage.constellationCount()));
        }
        try {
            if (result.failed() && !isAccepted) {
                save(seed, scenario, result);
            } else if (result.judgment().outcome() == Outcome.ERROR) {
                error = new IOException(result.judgment().words());
            }
        } catch (IOException e) {
            error = e;
        }
        long enough =
                options.failsFast() ? 1 : options.hasLimit() ? Long.MAX_VALUE : ENOUGH_FAILURES;
        if (error != null || totals.failureCount() >= enough) {
            isOver = true;
        }
        for (var other : acceptedSeeds.takeOtherFailures()) {
            note(seed, other.scenario(), other.result());
        }
    }

    /** Returns null unless the nodes have failed. */
    private CommandRecord.@Nullable Sighting addToRecord(long seed, SimRun.Result result) {
        Judgment judgment = result.judgment();
        String words = "seed " + seed + ": " + judgment.words().lines().findFirst().orElse("");
        if (!result.failed() || judgment.rule().equals(Rules.SIMULATOR)) {
            record.add(result.failed() ? Outcome.ERROR : judgment.outcome(), words);
            return null;
        }
        CommandRecord.Sighting sighting = record.suspect(words);
        sighting.confirm();
        return sighting;
    }

    @Override
    public synchronized boolean hasSeedsLeft() {
        return totals.seedCount() < options.share(parameters.count());
    }

    private boolean isAccepted(Scenario scenario, SimRun.Result result) {
        try {
            return result.failed() && acceptedSeeds.covers(scenario, result);
        } catch (IOException e) {
            error = e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    @Override
    public List<AcceptedFinding> accepted() {
        return acceptedSeeds.shown();
    }

    private void save(long seed, Scenario scenario, SimRun.Result result) throws IOException {
        FindingSignature signature = Objects.requireNonNull(result.signature());
        long count = findings.add(seed, scenario, result, seconds());
        // A night may have thousands of seeds that fail alike.
        if (options.isOfSeries() && count > 1) {
            return;
        }
        listener.print("seed " + seed + ": " + signature.words());
        boolean needsFile =
                options.faults() != null || returned.contains(seed) || scenario.script() != null;
        String run =
                needsFile
                        ? ShortPath.argument(folder.wholeScenario(seed))
                                + parameters.nodes().words()
                        : parameters.seedArguments(seed, options.nodes());
        var failure =
                new CampaignFolder.Failure(
                        seed,
                        code.program() == null ? scenario.words() : ProgramRuns.words(scenario),
                        result.judgment().rule().name(),
                        result.judgment().words(),
                        Long.toHexString(result.digest()),
                        ShellWords.lab("replay ") + run,
                        ShellWords.lab("shell -c ")
                                + ShellWords.doubleQuoted("load " + run + "; goto violation; why"),
                        Simulation.name(),
                        needsFile,
                        signature.kind() == FindingKind.STALE_READ,
                        signature);
        if (needsFile || count == 1 || totals.failureCount() <= SAVED_MAX) {
            ScenarioFile.write(
                    folder.wholeScenario(seed),
                    scenario,
                    Showed.of(result, parameters.nodes()).by(code.program()));
        }
        folder.failed(failure);
    }

    @Override
    public void saveFindings() throws IOException, InterruptedException {
        findings.saveAll();
    }

    private double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private synchronized String progress(Deadline budget) {
        return progress(
                totals.seedCount(),
                options.share(parameters.count()),
                totals.failureCount(),
                seconds(),
                seconds() + budget.secondsLeft());
    }

    /**
     * @param wanted number of runs; Integer.MAX_VALUE if only the budget ends the search
     */
    static String progress(long done, long wanted, long failed, double seconds, double budget) {
        double left = Math.min(budget - seconds, seconds / done * (wanted - done));
        return done
                + (wanted < Integer.MAX_VALUE ? " of " + wanted : "")
                + " runs, "
                + failed
                + " failed"
                + (done == 0
                        ? ""
                        : left < 90
                                ? ", " + Math.max(0, Math.round(left)) + " s left"
                                : left < 5400
                                        ? ", " + Math.round(left / 60) + " min left"
                                        : ", " + Math.round(left / 3600) + " h left");
    }
}
