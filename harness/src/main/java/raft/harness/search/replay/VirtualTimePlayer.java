package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Promise;
import raft.harness.judge.FindingSignature;
import raft.harness.plan.SavedNodeEnvironment;
import raft.harness.plan.Scenario;
import raft.harness.search.EpisodeScript;
import raft.harness.search.RunHandle;
import raft.harness.search.RunResult;
import raft.harness.search.warm.ScenarioRunner;
import raft.harness.search.warm.VirtualTimeRunner;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Plays the saved fault sequences of a search's finding in virtual time.
 *
 * @param environment that of the original, or null
 */
public record VirtualTimePlayer(
        VirtualTimeRunner runner,
        EpisodeScript playback,
        @Nullable FindingSignature finding,
        Set<Promise> waived,
        @Nullable SavedNodeEnvironment environment)
        implements PlanPlayer {

    /**
     * A start costs as much as several faults, so a nearby run repeats a short plan until it has
     * about so many.
     */
    private static final int FAULTS_PER_RUN = 24;

    private static final int ROUNDS_MAX = 4;

    /** More requests leave longer tails in the logs, and fewer leave the cluster idle. */
    private static final List<Double> LOAD_FACTORS = List.of(1.0, 3.0, 1.0, 0.3);

    @Override
    public ExecutionMode mode() {
        return ExecutionMode.SCHEDULED;
    }

    @Override
    public @Nullable ReplayRun play(RunVariation variation, RunHandle handle)
            throws IOException, InterruptedException {
        EpisodeScript varied =
                variation.isExact()
                        ? playback
                        : playback.withLaterSeed(
                                EpisodeScript.FIRST_COUNTED_SEED + variation.number());
        varied = variation.kind() == RunVariation.Kind.NEARBY ? nearby(varied, variation) : varied;
        VirtualTimeRunner nodes =
                variation.kind() == RunVariation.Kind.RESTORED
                        ? runner.inEnvironment(Objects.requireNonNull(environment))
                        : runner;
        RunResult run =
                nodes.play(
                        varied,
                        variation.kind() == RunVariation.Kind.NEARBY
                                ? ScenarioRunner.Conditions.untilBrokenRule(waived)
                                : ScenarioRunner.Conditions.toTheEnd(waived),
                        handle);
        return run == null || run.wasAborted()
                ? null
                : ReplayRun.of(
                        variation,
                        run,
                        finding == null ? run.isComplete() : run.hasTested(finding));
    }

    /** Each round has other times and nodes. */
    private static EpisodeScript nearby(EpisodeScript saved, RunVariation variation) {
        List<Scenario> episodes = saved.scenarios().subList(1, saved.scenarios().size());
        int faultCount = episodes.stream().mapToInt(one -> one.plan().faults().size()).sum();
        int rounds = faultCount == 0 ? 1 : Math.clamp(FAULTS_PER_RUN / faultCount, 1, ROUNDS_MAX);
        UnaryOperator<FaultPlan> plans = variation.plans(rounds * episodes.size());
        double factor = LOAD_FACTORS.get(variation.number() % LOAD_FACTORS.size());
        List<Scenario> all = new ArrayList<>(List.of(saved.scenarios().getFirst()));
        for (int round = 0; round < rounds; round++) {
            for (Scenario one : episodes) {
                all.add(
                        one.with(plans.apply(one.plan()))
                                .with(one.load().with(factor * one.rate(), one.concurrency())));
            }
        }
        // Later rounds would only hide which one has failed.
        return new EpisodeScript(all, saved.testsClient(), EpisodeScript.End.AT_VIOLATION, null);
    }
}
