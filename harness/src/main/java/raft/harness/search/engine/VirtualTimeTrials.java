package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.plan.Scenario;
import raft.harness.plan.episodes.EpisodeChainPlanner;
import raft.harness.search.Deadline;
import raft.harness.search.EpisodeScript;
import raft.harness.search.RunPool;
import raft.harness.search.RunResult;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.WarmScenarioFactory;
import raft.harness.search.warm.EpisodeSelectionInputs;
import raft.harness.search.warm.MeasuredTimers;
import raft.harness.search.warm.ProcessRunPool;
import raft.harness.search.warm.ScenarioRunner;

import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Plays the short runs that show whether a program works in virtual time: a start, a few elections
 * and a restart. {@link TimeModeSelector} judges them.
 */
final class VirtualTimeTrials {
    private static final String PROGRESS = "trying virtual time";

    /** After a violation, a run has this long to end by itself. */
    private static final Duration AFTER_VIOLATION = Duration.ofSeconds(5);

    /**
     * @param run null if the nodes did not start, or if the run goes on
     * @param wasCutShort whether it was aborted. Its run may still hold a violation
     * @param refusal why the nodes did not start, or ""
     * @param continued its job, if it goes on as the first cluster of the search
     */
    record Trial(
            @Nullable RunResult run,
            TrialCpuCost cost,
            boolean wasCutShort,
            String refusal,
            boolean isDear,
            boolean hasEpisode,
            RunPool.@Nullable Job continued) {}

    /** The episodes and the receiver of a trial that goes on as the first cluster. */
    record Sequel(ScenarioRunner.EpisodeSource episodes, RunPool.Receiver receiver) {}

    /** A trial is dear above this much processor time, if that is also a tenth of the budget. */
    private static final double CHEAP_SECONDS = 12;

    private static final int BUDGET_PER_REPEAT = 10;

    /** Before a deadline, it is also dear above an eighth of the time. */
    private static final int DEADLINE_PER_REPEAT = 8;

    private final double cheapSeconds;
    private final SearchListener listener;
    private final SearchOptions options;
    private final ProcessRunPool pool;
    private final ClusterShapeRotation rota;
    private final SupportedStoreFeatures supportedStoreFeatures;
    private final Scenario empty;
    private final ScenarioRunner.Conditions conditions;

    VirtualTimeTrials(
            SearchOptions options,
            ProcessRunPool pool,
            ClusterShapeRotation rota,
            SupportedStoreFeatures supportedStoreFeatures,
            SearchListener listener) {
        this.listener = listener;
        this.cheapSeconds =
                Math.min(
                        Math.max(
                                CHEAP_SECONDS,
                                (double) options.budget().toSeconds() / BUDGET_PER_REPEAT),
                        options.deadline().secondsLeft() / DEADLINE_PER_REPEAT);
        this.supportedStoreFeatures = supportedStoreFeatures;
        this.rota = rota;
        this.options = options;
        this.pool = pool;
        this.empty = WarmScenarioFactory.emptyCluster(options.seed(0), rota.firstSize(), options);
        this.conditions =
                ScenarioRunner.Conditions.untilBrokenRule(options.waived())
                        .with(ScenarioRunner.Condition.ENDS_AT_WRONG_ANSWER);
    }

    /**
     * Plays the run in the pool's present kind of time, until it ends or is too costly.
     *
     * @param sequel what follows on the same cluster if the run was dear; null if it must end
     */
    Trial play(Deadline end, Predicate<TrialCpuCost> isTooCostly, @Nullable Sequel sequel)
            throws IOException, InterruptedException {
        var run = new ShortRun(sequel);
        String progress =
                pool.mode() == ExecutionMode.REAL ? "comparing it with real time" : PROGRESS;
        return run.await(pool.start(empty, run, conditions, run), end, isTooCostly, progress);
    }

    Trial replay(RunResult original, Deadline end) throws IOException, InterruptedException {
        var run = new ShortRun(null);
        return run.await(
                pool.play(EpisodeScript.of(original), conditions, run), end, _ -> false, PROGRESS);
    }

    /** One run of a trial, from its first episode to its result. */
    private final class ShortRun implements ScenarioRunner.EpisodeSource, RunPool.Receiver {
        private final Iterator<FaultKind> kinds =
                options.allowed(Set.of(FaultKind.KILL_ONE)).iterator();
        private final @Nullable Sequel sequel;
        private final TrialCpuCost cost = new TrialCpuCost();
        private @Nullable RunResult result;
        private volatile boolean hasEpisode;
        private volatile boolean isDear;
        private volatile boolean goesOn;

        ShortRun(@Nullable Sequel sequel) {
            this.sequel = sequel;
        }

        @Override
        public @Nullable Scenario next(EpisodeSelectionInputs progress) {
            // The second cluster can then play the simple cases that change the members.
            if (options.faults() == null) {
                rota.learnFrom(progress.capabilities());
            }
            supportedStoreFeatures.learnFrom(progress);
            if (kinds.hasNext()) {
                hasEpisode = true;
                return restart(kinds.next(), progress);
            }
            goesOn |= sequel != null && isDear;
            return sequel != null && goesOn ? sequel.episodes().next(progress) : null;
        }

        @Override
        public void ended(RunResult run) throws IOException {
            if (sequel != null && goesOn) {
                sequel.receiver().ended(run);
            } else {
                result = run;
            }
        }

        Trial await(
                RunPool.Job job, Deadline end, Predicate<TrialCpuCost> isTooCostly, String progress)
                throws IOException, InterruptedException {
            job.mayFail = true;
            boolean isLate = false;
            Deadline patience = Deadline.NEVER;
            try (var timer = pool.scheduled().startTimer()) {
                while (pool.isRunning(job)
                        && !goesOn
                        && !isLate
                        && !patience.hasPassed()
                        && !listener.isStopped()) {
                    listener.progress(progress);
                    pool.poll();
                    if (timer.isDue()) {
                        cost.add(timer.lapSeconds(), job.handle.position());
                    }
                    isDear = cost.totalSeconds() > cheapSeconds;
                    isLate = isTooCostly.test(cost) || cost.seemsEndless() || end.hasPassed();
                    // A replay must end as its original did.
                    if (job.handle.showsViolation() && sequel != null) {
                        patience = patience.atMost(Deadline.after(AFTER_VIOLATION));
                    }
                }
            }
            if (pool.isRunning(job) && !goesOn) {
                pool.abortAll();
            }
            job.mayFail = !goesOn;
            return new Trial(
                    result,
                    cost,
                    job.handle.isAborted(),
                    job.refusal(),
                    isDear,
                    hasEpisode,
                    goesOn ? job : null);
        }
    }

    private Scenario restart(FaultKind kind, EpisodeSelectionInputs progress) {
        var kill = new PlannedFault(1, kind, 1, 2, progress.capabilities().members());
        MeasuredTimers measured = progress.calibration();
        return WarmScenarioFactory.episode(
                empty,
                new FaultPlan(List.of(kill), true, measured.electionMillis()),
                measured.load(EpisodeChainPlanner.requestsPerElection(0), false));
    }
}
