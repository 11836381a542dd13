package raft.harness.search.triage;

import raft.harness.judge.FindingKind;
import raft.harness.search.Finding;
import raft.harness.search.kept.Cause;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Compares findings by their first wrong steps. All stalls have one signature, but a node that is
 * silent is another bug than a leader that repeats one exchange. One lost vote may have several
 * signatures.
 */
final class Causes {
    /** By the folder of the run, which the search may delete. */
    private final Map<Path, Cause> known = new HashMap<>();

    /** Call it first while the run's folder exists. */
    Cause of(Finding finding) {
        return known.computeIfAbsent(finding.run().folder(), Cause::of);
    }

    void learn(Finding finding) {
        var _ = of(finding);
    }

    /** Returns false only for two stalls that look different. */
    boolean areAlike(Finding one, Finding other) {
        return one.kind() != FindingKind.STALL
                || other.kind() != FindingKind.STALL
                || (of(one).rule().equals(of(other).rule())
                        && of(one).behaviour().equals(of(other).behaviour()));
    }

    /** Returns whether both are harm to the data, after the same proven step. */
    boolean haveOneStep(Finding one, Finding other) {
        return isHarm(one) && isHarm(other) && of(one).explainsHarm() && of(one).equals(of(other));
    }

    private static boolean isHarm(Finding finding) {
        return finding.isFirstOfRun() && Cause.mayLeadTo(finding.signature());
    }
}
