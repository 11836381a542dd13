package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;
import raft.harness.plan.PlanFile;
import raft.harness.plan.SavedTestSettings;
import raft.harness.plan.Scenario;
import raft.harness.plan.episodes.AimedEpisodes;
import raft.harness.plan.episodes.FindingOrigin;
import raft.harness.search.Finding;
import raft.harness.search.PlanParts;
import raft.harness.search.RunHandle;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchOptions;
import raft.harness.search.WarmScenarioFactory;
import raft.harness.search.warm.ScenarioRunner;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Checks the fix of a finding on warm clusters. They have its size, workload and waivers, and play
 * its {@link SavedRound} between {@link AimedEpisodes}. Thread-safe.
 */
public final class AimedSearch implements AutoCloseable {

    private final ScenarioRunner runner;
    private final @Nullable FindingSignature finding;
    private final SavedRound round;
    private final AimedEpisodes episodes;
    private final FindingOrigin origin;
    private final ScenarioRunner.Conditions conditions;

    /** The stale reads of another bug, or of fast clocks, would end each cluster. */
    private volatile boolean hasStaleReads;

    private AimedSearch(
            ScenarioRunner runner,
            SavedFailure saved,
            List<Scenario> script,
            SearchOptions options) {
        this.runner = runner;
        this.finding = saved.finding();
        this.origin = saved.origin();
        this.round = SavedRound.of(script, saved);
        this.episodes =
                new AimedEpisodes(
                        round.plans(), origin, options.allowed(Set.of(FaultKind.values())));
        boolean hasDiskFaults =
                round.plans().stream()
                        .flatMap(plan -> plan.kinds().stream())
                        .anyMatch(kind -> kind.family() == FaultKind.Family.DISK);
        boolean isRealTime = !runner.subject().mode().repeatsExactly();
        this.conditions =
                ScenarioRunner.Conditions.untilBrokenRule(options.waived())
                        .withIf(hasDiskFaults, ScenarioRunner.Condition.DISK_FAULTS)
                        .withIf(
                                isRealTime && !saved.suitsFastClocks(),
                                ScenarioRunner.Condition.TRUE_SPEED);
    }

    /**
     * @param saved it has failed, and {@link SavedFailure#hasEpisodes}
     */
    static AimedSearch inVirtualTime(
            ScenarioRunner runner, SavedFailure saved, SearchOptions options) throws IOException {
        return new AimedSearch(runner, saved, saved.episodes(options.names()).scenarios(), options);
    }

    /**
     * @param saved from {@link SavedFailure#ofFindingPlan}
     */
    static AimedSearch inRealTime(
            ScenarioRunner runner, SavedFailure saved, SearchOptions options) {
        Scenario whole = saved.scenario();
        Scenario usual =
                WarmScenarioFactory.emptyCluster(
                        whole.options().seed(), whole.options().nodeCount(), options);
        SavedTestSettings test = saved.settings();
        Scenario start =
                test == null || options.workload() != null
                        ? usual
                        : usual.with(usual.load().with(test.workload()));
        return new AimedSearch(runner, saved, script(start, whole.plan()), options);
    }

    /**
     * @param saved it {@link SavedFailure#isOfScheduledStorm}
     */
    static AimedSearch ofTest(ScenarioRunner runner, SavedFailure saved, SearchOptions options)
            throws IOException {
        SavedTestSettings test = Objects.requireNonNull(saved.settings());
        Scenario start =
                WarmScenarioFactory.emptyCluster(test.seed(), test.nodes(), options)
                        .with(test.load());
        FaultPlan storm =
                PlanFile.read(
                        Objects.requireNonNull(saved.planFile()),
                        Scenario.members(start.options()));
        // A storm has more faults than its run could get through.
        List<PlannedFault> played =
                storm.faults().stream().limit(saved.origin().lastFault()).toList();
        return new AimedSearch(
                runner, saved, script(start, PlanParts.only(storm, played)), options);
    }

    private static List<Scenario> script(Scenario start, FaultPlan whole) {
        List<Scenario> script = new ArrayList<>(List.of(start));
        for (List<PlannedFault> faults : PlanParts.episodes(whole)) {
            FaultPlan plan = PlanParts.early(PlanParts.only(whole, faults));
            script.add(WarmScenarioFactory.episode(start, plan, start.load()));
        }
        return script;
    }

    /** Plays one cluster. Returns null if it was aborted before it could show anything. */
    @Nullable ReplayRun play(RunVariation variation, ReplayAgenda agenda, RunHandle handle)
            throws IOException, InterruptedException {
        var feeder = new AimedFeeder(round, episodes, agenda, variation.seedOffset());
        boolean endsAtWrongAnswer = !hasStaleReads;
        RunResult run =
                runner.run(
                        feeder.start,
                        feeder,
                        conditions.withIf(
                                endsAtWrongAnswer, ScenarioRunner.Condition.ENDS_AT_WRONG_ANSWER),
                        handle);
        Finding seen = run == null ? null : Finding.of(run);
        if (run == null || run.mayMislead()) {
            return ReplayRun.discard(run);
        }
        boolean isCertain = seen == null || seen.isCertain();
        if (seen != null && seen.kind() == FindingKind.STALE_READ) {
            hasStaleReads = true;
        }
        // A wrong answer may have ended the cluster in the middle of a turn.
        boolean wasWhole = !endsAtWrongAnswer || run.results().explanation() == null;
        return new ReplayRun(
                variation,
                run.outcome(),
                run.results().signatures(),
                isCertain,
                feeder.end(wasWhole && run.wasJudged(finding), run.hasTested(finding)),
                run,
                "",
                seen == null
                        ? FindingOrigin.UNKNOWN
                        : feeder.names.withOrigin(seen).origin().after(origin));
    }

    @Override
    public void close() {
        runner.cleanUp();
    }
}
