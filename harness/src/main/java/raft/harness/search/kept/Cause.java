package raft.harness.search.kept;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.why.DetectedFailure;
import raft.harness.explain.why.Diagnosis;
import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;

import java.nio.file.Path;
import java.util.Comparator;

/**
 * The first wrong step of a run, without its node and its time.
 *
 * @param rule the one that the step has broken; "" if the records show no step
 * @param invariant the first one that broke in the run, or "". A lost vote and a lost log break one
 *     rule, but different invariants
 * @param behaviour that of the node for which a stalled cluster waits, or ""
 */
public record Cause(String rule, String invariant, String behaviour, boolean isProven) {
    public static final Cause UNKNOWN = new Cause("", "", "", false);

    /** No kept finding has it, so no acceptance covers such a run. */
    static final Cause UNEXPLAINED = new Cause("unexplained", "", "", false);

    public static Cause of(Path run) {
        try {
            return of(DiagnosedRun.of(run));
        } catch (RuntimeException e) {
            // A bug in the explanation must not hide the violation.
            return UNEXPLAINED;
        }
    }

    static Cause of(@Nullable DiagnosedRun diagnosed) {
        Diagnosis.WrongStep step = diagnosed == null ? null : diagnosed.diagnosis().step();
        if (diagnosed == null || step == null) {
            return UNKNOWN;
        }
        String invariant =
                diagnosed.failures().stream()
                        .filter(failure -> !failure.proof().isEmpty())
                        .min(Comparator.comparingLong(DetectedFailure::toNanos))
                        .map(failure -> failure.rule().name())
                        .orElse("");
        return new Cause(
                step.rule(),
                invariant,
                step.behaviour() == null ? "" : step.behaviour().label(),
                step.isProven());
    }

    /** Returns whether messages prove the step, so that any harm to the data may come from it. */
    public boolean explainsHarm() {
        return isProven && !invariant.isEmpty();
    }

    /** A crash or a stall has a cause of its own. */
    public static boolean mayLeadTo(FindingSignature symptom) {
        return symptom.kind() != FindingKind.CRASH && symptom.kind() != FindingKind.STALL;
    }
}
