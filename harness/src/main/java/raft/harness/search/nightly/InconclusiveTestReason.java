package raft.harness.search.nightly;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.Results;
import raft.harness.judge.Gate;
import raft.harness.judge.Outcome;

import java.util.List;
import java.util.stream.Stream;

/**
 * Why a test of a nightly run has no verdict: the evidence that it lacks.
 *
 * @param unproven the items of {@code --faults} without a proven fault, and {@link #SEARCH} if its
 *     search proves too little
 * @param isAll whether it lacks nothing else, so that the proofs of other tests can complete it
 * @param sawViolation whether its cluster has stalled, and the same schedule has not passed since.
 *     No other test can undo that
 */
public record InconclusiveTestReason(List<String> unproven, boolean isAll, boolean sawViolation) {
    static final String SEARCH = "search";

    static final InconclusiveTestReason UNKNOWN =
            new InconclusiveTestReason(List.of(), /* isAll= */ false, /* sawViolation= */ false);

    /**
     * Returns null unless the test or its search has too little evidence, or the checker has given
     * up.
     */
    static @Nullable InconclusiveTestReason of(Results results, FinishedSearch search) {
        Outcome verdict = Outcome.of(results.verdict());
        boolean sawViolation = results.hasDoubtfulStall();
        boolean lacksSearch = search.verdict().isInconclusive();

        if (!verdict.isInconclusive() && !(verdict == Outcome.VALID && lacksSearch)) {
            return null;
        }
        List<String> failed =
                results.gates().stream()
                        .filter(gate -> !gate.passed())
                        .map(Results.GateResult::name)
                        .toList();
        List<String> faults =
                results.untestedFaults().stream()
                        .filter(label -> failed.contains(Gate.proofOf(label)))
                        .toList();
        List<String> unproven =
                Stream.concat(faults.stream(), Stream.of(SEARCH).filter(_ -> lacksSearch)).toList();
        boolean isHealed =
                results.faults().stream()
                        .allMatch(fault ->
                                fault.injected().equals("skipped")
                                        || fault.healed().equals("installed"));
        boolean isAll =
                verdict != Outcome.UNKNOWN
                        && results.reasons().isEmpty()
                        && isHealed
                        && !unproven.isEmpty()
                        && faults.size() == failed.size()
                        // A test without any fault says nothing about its workload under faults.
                        && !results.provenFaults().byFamily().isEmpty();
        return new InconclusiveTestReason(unproven, isAll, sawViolation);
    }
}
