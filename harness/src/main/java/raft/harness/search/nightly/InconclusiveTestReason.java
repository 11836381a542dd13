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
 * @param unproven the items of {@code --faults} without a proven fault, and {@link Gate#SEARCH} if
 *     its search proves too little
 * @param isAll whether it lacks nothing else, so that the proofs of other tests can complete it
 * @param sawViolation whether a seed has failed in its search, but not in the repetition. No other
 *     test can undo that
 */
public record InconclusiveTestReason(List<String> unproven, boolean isAll, boolean sawViolation) {
    static final InconclusiveTestReason UNKNOWN =
            new InconclusiveTestReason(List.of(), /* isAll= */ false, /* sawViolation= */ false);

    /** Returns null unless the test has too little evidence, or the checker has given up. */
    static @Nullable InconclusiveTestReason of(Results results, PrintedSearchTotals search) {
        Outcome verdict = Outcome.of(results.verdict());
        List<String> failed =
                results.gates().stream()
                        .filter(gate -> !gate.passed())
                        .map(Results.GateResult::name)
                        .toList();
        // An accepted finding ends a test early, but its search owes the usual evidence.
        if (search.accepted() != null && failed.contains(Gate.SEARCH)) {
            return new InconclusiveTestReason(
                    List.of(Gate.SEARCH), /* isAll= */ true, search.searchedFailures() > 0);
        }
        if (!verdict.isInconclusive()) {
            return null;
        }
        List<String> unproven =
                Stream.concat(
                                results.untestedFaults().stream()
                                        .filter(label -> failed.contains(Gate.proofOf(label))),
                                failed.stream().filter(Gate.SEARCH::equals))
                        .toList();
        boolean isHealed =
                results.faults().stream()
                        .allMatch(fault ->
                                fault.injected().equals("skipped")
                                        || fault.healed().equals("installed"));
        boolean isAll =
                verdict == Outcome.INSUFFICIENT_EVIDENCE
                        && results.reasons().isEmpty()
                        && isHealed
                        && !unproven.isEmpty()
                        && unproven.size() == failed.size()
                        // A test without any fault says nothing about its workload under faults.
                        && !results.provenFaults().byFamily().isEmpty();
        return new InconclusiveTestReason(unproven, isAll, search.searchedFailures() > 0);
    }
}
