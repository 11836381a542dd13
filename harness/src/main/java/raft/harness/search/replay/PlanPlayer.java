package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.search.RunHandle;

import java.io.IOException;

/** Plays the runs of a {@link Replay}. Each has a new cluster. Thread-safe. */
public interface PlanPlayer extends AutoCloseable {

    ExecutionMode mode();

    /** Returns null if the run was aborted before it could show anything. */
    @Nullable ReplayRun play(RunVariation variation, RunHandle handle)
            throws IOException, InterruptedException;

    /** Returns the line of progress for the exact run; "" if that run prints its own. */
    default String progress() {
        return "repeating the saved run";
    }

    /** Removes what its runs have left outside their folders. */
    @Override
    default void close() {}
}
