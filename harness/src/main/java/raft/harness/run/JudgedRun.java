package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.Evidence;
import raft.harness.judge.Gate;
import raft.harness.judge.Judges;
import raft.harness.judge.Judgment;

import java.util.List;

/**
 * The evidence of a run, and what the judges say about it.
 *
 * @param onlyStaleReads see {@link raft.harness.explain.report.Results#onlyStaleReads}
 * @param checkSeconds how long the judges took
 */
public record JudgedRun(
        Evidence evidence,
        Judges.Decision decision,
        List<Gate> gates,
        @Nullable Boolean onlyStaleReads,
        double checkSeconds) {
    public Judgment verdict() {
        return decision.verdict();
    }
}
