package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.search.RunResult;
import raft.harness.virtual.sim.SimRun;

import java.util.List;

/**
 * One run of a replay.
 *
 * @param signatures of its violations
 * @param isCertain false if only fast clocks may have caused them
 * @param wasTested whether it would have shown the saved finding
 * @param saved null if the run stayed in memory
 * @param words what the judges say about a run in memory; otherwise ""
 */
public record ReplayRun(
        RunVariation variation,
        Outcome outcome,
        List<FindingSignature> signatures,
        boolean isCertain,
        boolean wasTested,
        @Nullable RunResult saved,
        String words) {

    static ReplayRun of(RunVariation variation, RunResult run, boolean wasTested) {
        return new ReplayRun(
                variation, run.outcome(), run.results().signatures(), true, wasTested, run, "");
    }

    public static ReplayRun inMemory(
            RunVariation variation, Outcome outcome, SimRun.Result run, boolean wasTested) {
        return new ReplayRun(
                variation,
                outcome,
                run.signatures(),
                true,
                wasTested,
                null,
                run.judgment().words());
    }

    /**
     * @param finding null for any violation
     */
    public boolean shows(@Nullable FindingSignature finding) {
        return outcome == Outcome.VIOLATION && (finding == null || finding.isAmong(signatures));
    }
}
