package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.judge.Outcome;
import raft.harness.search.RunHandle;

import java.io.IOException;

/**
 * Plays a scenario in memory, and saves only the exact run and those that fail.
 *
 * @param isOfTest whether the original is a saved test. A run in memory also checks liveness after
 *     its end, which a test does not
 */
record SimulationPlayer(InMemoryPlayer memory, SavedTestPlayer test, boolean isOfTest)
        implements PlanPlayer {

    @Override
    public ExecutionMode mode() {
        return ExecutionMode.SIMULATED;
    }

    @Override
    public @Nullable ReplayRun play(RunVariation variation, RunHandle handle)
            throws IOException, InterruptedException {
        if (variation.isExact() && isOfTest) {
            return test.play(variation, handle);
        }
        ReplayRun quick = memory.play(variation, handle);
        if (!variation.isExact() && quick.outcome() != Outcome.VIOLATION) {
            return quick;
        }
        ReplayRun saved = test.play(variation, handle);
        if (saved == null
                || isOfTest
                || (saved.outcome() == Outcome.VIOLATION
                        && saved.signatures().containsAll(quick.signatures()))) {
            return saved;
        }
        return quick.outcome() == Outcome.VIOLATION || saved.outcome() != Outcome.VIOLATION
                ? new ReplayRun(
                        variation,
                        quick.outcome(),
                        quick.signatures(),
                        true,
                        quick.wasTested(),
                        saved.saved(),
                        quick.words())
                : saved;
    }
}
