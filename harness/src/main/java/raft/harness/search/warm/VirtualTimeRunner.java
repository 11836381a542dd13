package raft.harness.search.warm;

import org.jspecify.annotations.Nullable;

import raft.harness.plan.SavedNodeEnvironment;
import raft.harness.search.EpisodeScript;
import raft.harness.search.RunHandle;
import raft.harness.search.RunResult;

import java.io.IOException;

/**
 * Runs scenarios in virtual time, where the list of a run's faults and loads repeats it exactly.
 */
public interface VirtualTimeRunner extends ScenarioRunner {
    /**
     * Like {@link #run}, for episodes that are given. The search learns nothing from such a run.
     */
    @Nullable RunResult play(EpisodeScript episodeScript, Conditions conditions, RunHandle handle)
            throws IOException, InterruptedException;

    /** Returns a runner of the same nodes, with the paths and variables of a saved run. */
    VirtualTimeRunner inEnvironment(SavedNodeEnvironment saved) throws IOException;

    /** Builds what all its clusters share, so that their starts do not wait for it. */
    void buildImages() throws IOException;

    /** Begins to measure what the runs cost. */
    default ProcessorTimer startTimer() throws IOException {
        return new ProcessTreeTimer(subject().needsEngine());
    }
}
