package raft.harness.search.triage;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.why.Diagnosis;
import raft.harness.judge.FindingKind;
import raft.harness.search.Finding;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Tells stalls apart. All have one signature, but a node that is silent is another bug than a
 * leader that repeats one exchange.
 */
final class StallSymptoms {

    /**
     * @param rule the part of Raft that makes no progress; "" if the records do not show it
     * @param behaviour that of the node for which the cluster waits
     */
    private record Symptom(String rule, Diagnosis.@Nullable Behaviour behaviour) {}

    /** By the folder of the run, which the search may delete. */
    private final Map<Path, Symptom> known = new HashMap<>();

    /** Call it while the run's folder exists. */
    void learn(Finding finding) {
        if (finding.kind() == FindingKind.STALL) {
            known.computeIfAbsent(finding.run().folder(), StallSymptoms::read);
        }
    }

    private static Symptom read(Path run) {
        DiagnosedRun diagnosedRun = DiagnosedRun.of(run);
        Diagnosis.WrongStep step = diagnosedRun == null ? null : diagnosedRun.diagnosis().step();
        return step == null ? new Symptom("", null) : new Symptom(step.rule(), step.behaviour());
    }

    /** Returns false only for two stalls that look different. */
    boolean areAlike(Finding one, Finding other) {
        if (one.kind() != FindingKind.STALL || other.kind() != FindingKind.STALL) {
            return true;
        }
        learn(one);
        learn(other);
        return Objects.equals(known.get(one.run().folder()), known.get(other.run().folder()));
    }
}
