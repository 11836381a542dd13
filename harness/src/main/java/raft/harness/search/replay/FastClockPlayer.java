package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Rules;
import raft.harness.plan.Load;
import raft.harness.plan.Scenario;
import raft.harness.plan.episodes.AimedPlans;
import raft.harness.plan.episodes.EpisodeChainPlanner;
import raft.harness.search.Deadline;
import raft.harness.search.Finding;
import raft.harness.search.PlanParts;
import raft.harness.search.RunHandle;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchOptions;
import raft.harness.search.WarmScenarioFactory;
import raft.harness.search.warm.EpisodeSelectionInputs;
import raft.harness.search.warm.ScenarioRunner;

import java.io.IOException;
import java.util.List;
import java.util.Objects;

/**
 * Plays the plans of a search's finding in real time, with fast clocks. One cluster plays them
 * several times, each under another load.
 */
public final class FastClockPlayer implements PlanPlayer {

    private final ScenarioRunner runner;
    private final SavedFailure saved;
    private final SearchOptions options;
    private final int roundsMax;
    private final Deadline end;

    /**
     * Whether the nodes have shown stale reads, which would end a run before it can show a lost
     * write.
     */
    private volatile boolean hasStaleReads;

    /**
     * @param roundsMax how often one cluster plays each plan
     * @param end after this, a cluster plays only one round
     */
    public FastClockPlayer(
            ScenarioRunner runner,
            SavedFailure saved,
            SearchOptions options,
            int roundsMax,
            Deadline end,
            boolean hasStaleReads) {
        this.runner = runner;
        this.saved = saved;
        this.options = options;
        this.roundsMax = roundsMax;
        this.end = end;
        this.hasStaleReads = hasStaleReads;
    }

    @Override
    public ExecutionMode mode() {
        return ExecutionMode.REAL;
    }

    @Override
    public @Nullable ReplayRun play(RunVariation variation, RunHandle handle)
            throws IOException, InterruptedException {
        FindingSignature finding = Objects.requireNonNull(saved.finding());
        boolean endsAtWrongAnswer =
                finding.kind() == FindingKind.STALE_READ
                        || (Rules.named(finding.rule()).isOfHistory() && !hasStaleReads);
        Rounds rounds = new Rounds(variation);
        boolean hasDiskFaults =
                rounds.plans.stream()
                        .flatMap(plan -> plan.faults().stream())
                        .anyMatch(fault -> fault.kind().family() == FaultKind.Family.DISK);
        RunResult run =
                runner.run(
                        rounds.empty,
                        rounds,
                        ScenarioRunner.Conditions.untilBrokenRule(options.waived())
                                .withIf(hasDiskFaults, ScenarioRunner.Condition.DISK_FAULTS)
                                .withIf(
                                        endsAtWrongAnswer,
                                        ScenarioRunner.Condition.ENDS_AT_WRONG_ANSWER),
                        handle);

        Finding seen = run == null ? null : Finding.of(run);
        if (run == null || run.mayMislead()) {
            return ReplayRun.discard(run);
        }
        boolean isStale = seen != null && seen.kind() == FindingKind.STALE_READ;
        if (isStale) {
            hasStaleReads = true;
        }
        // Only a stale read lets the run go on, and hides no other violation.
        boolean wasWhole =
                rounds.playedCount > 0 && (seen == null || (isStale && !endsAtWrongAnswer));
        return new ReplayRun(
                variation,
                run.outcome(),
                run.results().signatures(),
                seen == null || seen.isCertain(),
                wasWhole && run.hasTested(finding),
                run,
                "");
    }

    /** A search does not close its players, because it goes on with the same runner. */
    @Override
    public void close() {
        runner.cleanUp();
    }

    /** Hands the plans to one cluster. */
    private final class Rounds implements ScenarioRunner.EpisodeSource {
        final Scenario empty;
        final List<FaultPlan> plans;
        int playedCount = -1;

        private final RunVariation variation;

        Rounds(RunVariation variation) {
            this.variation = variation;

            long seed = Objects.requireNonNull(saved.seed()).number() + variation.seedOffset();
            this.empty =
                    WarmScenarioFactory.emptyCluster(
                            seed, saved.scenario().options().nodeCount(), options);
            this.plans =
                    saved.scenarios().stream()
                            .map(one -> PlanParts.only(one.plan(), one.plan().faults()))
                            .map(plan -> variation.isAimed() ? aimed(plan, seed) : plan)
                            .toList();
        }

        private FaultPlan aimed(FaultPlan plan, long seed) {
            return new AimedPlans(
                            plan,
                            Scenario.members(empty.options()),
                            WarmScenarioFactory.STORM_TIME_MAX.toMillis())
                    .plan(seed, variation.number());
        }

        @Override
        public @Nullable Scenario next(EpisodeSelectionInputs progress) {
            if (++playedCount == roundsMax * plans.size() || (playedCount > 0 && end.hasPassed())) {
                return null;
            }
            int turn = variation.number() * roundsMax + playedCount / plans.size();
            Load load =
                    progress.calibration()
                            .load(EpisodeChainPlanner.requestsPerElection(turn), turn % 2 == 0);
            return WarmScenarioFactory.episode(empty, plans.get(playedCount % plans.size()), load);
        }
    }
}
