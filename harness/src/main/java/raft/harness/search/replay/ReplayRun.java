package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.plan.episodes.FindingOrigin;
import raft.harness.search.RunResult;
import raft.harness.support.files.FileTools;
import raft.harness.virtual.sim.SimRun;

import java.io.IOException;
import java.util.List;

/**
 * One run of a replay.
 *
 * @param signatures of its violations
 * @param isCertain false if only fast clocks may have caused them
 * @param evidence what it adds to the proof of a fix, unless it shows the finding
 * @param saved null if the run stayed in memory
 * @param words what the judges say about a run in memory; otherwise ""
 * @param origin how the {@link AimedSearch} came to its violation
 */
public record ReplayRun(
        RunVariation variation,
        Outcome outcome,
        List<FindingSignature> signatures,
        boolean isCertain,
        FixEvidence evidence,
        @Nullable RunResult saved,
        String words,
        FindingOrigin origin) {

    /**
     * A run that has played one plan.
     *
     * @param wasTested whether it would have shown the saved finding
     */
    ReplayRun(
            RunVariation variation,
            Outcome outcome,
            List<FindingSignature> signatures,
            boolean isCertain,
            boolean wasTested,
            @Nullable RunResult saved,
            String words) {
        this(
                variation,
                outcome,
                signatures,
                isCertain,
                evidenceOf(variation, wasTested),
                saved,
                words,
                FindingOrigin.UNKNOWN);
    }

    /** A fresh plan may well have a fault that cannot be injected, so each one counts. */
    private static FixEvidence evidenceOf(RunVariation variation, boolean wasTested) {
        if (variation.isAimed()) {
            return FixEvidence.VARIANT;
        }
        return wasTested ? FixEvidence.OCCASION : FixEvidence.NONE;
    }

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

    /** Deletes the folder of an aborted run, which nobody else knows. Returns null. */
    static @Nullable ReplayRun discard(@Nullable RunResult aborted) throws IOException {
        if (aborted != null) {
            FileTools.deleteTree(aborted.folder());
        }
        return null;
    }

    /** Returns whether it has helped to judge a fix. */
    public boolean wasTested() {
        return !evidence.equals(FixEvidence.NONE);
    }

    /**
     * @param finding null for any violation
     */
    public boolean shows(@Nullable FindingSignature finding) {
        return outcome == Outcome.VIOLATION && (finding == null || finding.isAmong(signatures));
    }
}
