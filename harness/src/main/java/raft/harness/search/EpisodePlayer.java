package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.Promise;
import raft.harness.judge.FindingSignature;
import raft.harness.plan.NodeEnvironment;

import java.io.IOException;
import java.util.Objects;
import java.util.Set;

/**
 * Plays the episodes of a search's finding under the scheduler.
 *
 * @param environment that of the original, or null
 */
record EpisodePlayer(
        ProcessRunner runner,
        Playback playback,
        @Nullable FindingSignature finding,
        Set<Promise> waived,
        @Nullable NodeEnvironment environment)
        implements PlanPlayer {

    @Override
    public ExecutionMode mode() {
        return ExecutionMode.SCHEDULED;
    }

    @Override
    public @Nullable ReplayRun play(Variation variation, RunHandle handle)
            throws IOException, InterruptedException {
        Playback varied =
                variation.isExact()
                        ? playback
                        : playback.withLaterSeed(SeedTrials.FIRST_DIFFERENCE + variation.number())
                                .with(variation.plans());
        ProcessRunner nodes =
                variation.kind() == Variation.Kind.RESTORED
                        ? runner.inEnvironment(Objects.requireNonNull(environment))
                        : runner;
        RunResult run = nodes.play(varied, Runner.Conditions.toTheEnd(waived), handle);
        return run == null || run.wasAborted()
                ? null
                : ReplayRun.of(
                        variation,
                        run,
                        finding == null ? run.isComplete() : run.hasTested(finding));
    }
}
