package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.Promise;
import raft.harness.judge.FindingSignature;
import raft.harness.search.EpisodeScript;
import raft.harness.search.RunHandle;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFailure;
import raft.harness.search.warm.ScenarioRunner;
import raft.harness.search.warm.VirtualTimeRunner;

import java.io.IOException;
import java.util.Objects;
import java.util.Set;

/**
 * Plays the saved fault sequences of a search's finding in virtual time.
 *
 * @param playback those of {@code saved}
 */
public record VirtualTimePlayer(
        VirtualTimeRunner runner, SavedFailure saved, EpisodeScript playback, Set<Promise> waived)
        implements PlanPlayer {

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
        VirtualTimeRunner nodes =
                variation.kind() == RunVariation.Kind.RESTORED
                        ? runner.inEnvironment(Objects.requireNonNull(saved.environment()))
                        : runner;
        RunResult run = nodes.play(varied, ScenarioRunner.Conditions.toTheEnd(waived), handle);
        return run == null || run.wasAborted()
                ? ReplayRun.discard(run)
                : ReplayRun.of(variation, run, wasTested(run));
    }

    private boolean wasTested(RunResult run) throws IOException {
        FindingSignature finding = saved.finding();
        return finding == null
                ? run.isComplete()
                : run.hasTested(finding)
                        && SavedFailure.ofPlan(run.planFile())
                                .triggers()
                                .containsAll(saved.triggers());
    }
}
