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
import raft.harness.search.SearchOptions;
import raft.harness.search.WarmScenarioFactory;
import raft.harness.search.warm.MeasuredTimers;
import raft.harness.search.warm.ProcessRunPool;
import raft.harness.search.warm.ScenarioRunner;

import java.io.IOException;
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

    /**
     * @param run null if the nodes did not start, or if the run was cut short
     * @param refusal why the nodes did not start, or ""
     */
    record Trial(@Nullable RunResult run, TrialCpuCost cost, boolean wasCutShort, String refusal) {}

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
            SupportedStoreFeatures supportedStoreFeatures) {
        this.supportedStoreFeatures = supportedStoreFeatures;
        this.rota = rota;
        this.options = options;
        this.pool = pool;
        this.empty = WarmScenarioFactory.emptyCluster(options.seed(0), rota.firstSize(), options);
        this.conditions =
                ScenarioRunner.Conditions.untilBrokenRule(options.waived())
                        .with(ScenarioRunner.Condition.ENDS_AT_WRONG_ANSWER);
    }

    /** Plays the run in the pool's present kind of time, until it ends or is too costly. */
    Trial play(Deadline end, Predicate<TrialCpuCost> isTooCostly)
            throws IOException, InterruptedException {
        String progress =
                pool.mode() == ExecutionMode.REAL ? "comparing it with real time" : PROGRESS;
        return await(
                pool.start(empty, oneRestart(), conditions, _ -> {}), end, isTooCostly, progress);
    }

    Trial replay(RunResult run, Deadline end) throws IOException, InterruptedException {
        return await(
                pool.play(EpisodeScript.of(run), conditions, _ -> {}), end, _ -> false, PROGRESS);
    }

    private Trial await(
            RunPool.Job job, Deadline end, Predicate<TrialCpuCost> isTooCostly, String progress)
            throws IOException, InterruptedException {
        job.mayFail = true;
        var cost = new TrialCpuCost();
        try (var timer = new ProcessorTimer(pool.scheduled().subject().needsEngine())) {
            RunResult run =
                    pool.await(
                            job,
                            () -> {
                                cost.add(timer.lapSeconds(), job.handle.position());
                                return isTooCostly.test(cost)
                                        || cost.seemsEndless()
                                        || end.hasPassed();
                            },
                            progress);
            return new Trial(run, cost, job.handle.isAborted(), job.refusal());
        }
    }

    private ScenarioRunner.EpisodeSource oneRestart() {
        Iterator<FaultKind> kinds = options.allowed(Set.of(FaultKind.KILL_ONE)).iterator();
        return progress -> {
            // The second cluster can then play the simple cases that change the members.
            if (options.faults() == null) {
                rota.learnFrom(progress.capabilities());
            }
            supportedStoreFeatures.learnFrom(progress);
            if (!kinds.hasNext()) {
                return null;
            }
            var kill = new PlannedFault(1, kinds.next(), 1, 2, progress.capabilities().members());
            MeasuredTimers measured = progress.calibration();
            return WarmScenarioFactory.episode(
                    empty,
                    new FaultPlan(List.of(kill), true, measured.electionMillis()),
                    measured.load(EpisodeChainPlanner.requestsPerElection(0), false));
        };
    }
}
