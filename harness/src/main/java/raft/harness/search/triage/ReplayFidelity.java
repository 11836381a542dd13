package raft.harness.search.triage;

import raft.harness.explain.report.ReplayDivergence;
import raft.harness.explain.report.SavedRun;
import raft.harness.search.RunResult;
import raft.harness.search.SearchListener;

import java.io.IOException;

/**
 * How well a replay in virtual time has repeated its run.
 *
 * @param hasSameHistory whether both have the same history and findings. That is enough to repeat a
 *     failure, even if the nodes' messages carry statistics that differ
 * @param difference sentences that name the first different message and its field, or ""
 */
public record ReplayFidelity(boolean hasSameHistory, String difference) {
    public static ReplayFidelity of(RunResult run, RunResult replay) throws IOException {
        long operations = run.results().operations();
        long replayed = replay.results().operations();
        ReplayDivergence difference =
                operations == 0 || replayed == 0
                        ? null
                        : ReplayDivergence.of(
                                new SavedRun(run.folder()), new SavedRun(replay.folder()));
        boolean hasSameHistory =
                operations == replayed
                        && run.results().signatures().equals(replay.results().signatures())
                        && (difference == null || difference.event() == null);
        return new ReplayFidelity(hasSameHistory, difference == null ? "" : difference.words());
    }

    public void tellDifference(SearchListener listener) {
        if (!difference.isEmpty()) {
            listener.tell(difference);
        }
    }
}
