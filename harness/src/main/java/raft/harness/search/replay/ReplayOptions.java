package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.plan.RequestedSettings;
import raft.harness.search.SubjectRun;

import java.nio.file.Path;
import java.time.Duration;

/**
 * What the user asks of a replay.
 *
 * @param root the folder of all runs
 * @param budget null if a count of runs decides
 * @param project what the project's file asks of a test; it counts only for a copy of a plan
 * @param nodes the number of nodes in that file, or 0
 * @param mode the one that this file demands, or null
 */
public record ReplayOptions(
        Path root,
        SubjectRun.Context context,
        @Nullable Duration budget,
        RequestedSettings project,
        int nodes,
        @Nullable ExecutionMode mode) {
    public ReplayOptions in(Path otherRoot) {
        return new ReplayOptions(otherRoot, context, budget, project, nodes, mode);
    }
}
