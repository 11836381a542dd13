package raft.harness.judge;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.Promise;

import java.util.Set;

/**
 * The violation that a saved plan or scenario once showed. It decides what a passing replay means.
 *
 * @param rule the name of the broken {@link Rule}
 * @param staleRead whether the violation was only a stale read, which a run can waive
 */
public record SavedFinding(String rule, boolean staleRead) {
    /** The name of {@link #failedGate}. */
    public static final String GATE = "finding-checked";

    /** Returns the gate that a replay fails if the rule was off, or null if the rule was on. */
    public @Nullable Gate failedGate(Overheard.@Nullable Reading replay, Set<Promise> waived) {
        if (staleRead && waived.contains(Promise.FRESH_READS)) {
            return failed(
                    "the saved finding is a stale read, but this run allows those; repeat it"
                            + " without --waive fresh-reads");
        }
        RuleCoverage coverage = coverageIn(replay);
        if (coverage == null || coverage.whyOff().isEmpty()) {
            return null;
        }
        return failed(
                "the saved finding broke '%s', but that rule was off in this run, because %s. Turn it on as docs/messages.md describes, then repeat the run"
                        .formatted(rule, coverage.whyOff()));
    }

    private static Gate failed(String words) {
        return new Gate(GATE, false, words);
    }

    /** Returns a sentence if the rule was on in the replay but had nothing to judge, or "". */
    public String caveat(Overheard.@Nullable Reading replay) {
        RuleCoverage coverage = coverageIn(replay);
        boolean wasIdle = coverage != null && coverage.whyOff().isEmpty() && coverage.cases() == 0;
        return wasIdle
                ? "The saved finding broke '" + rule + "', but no case for it arose in this run."
                : "";
    }

    /** Returns null if the rule does not depend on the reading of the messages. */
    private @Nullable RuleCoverage coverageIn(Overheard.@Nullable Reading replay) {
        if (replay == null) {
            return null;
        }
        String name = Rules.named(rule).name();
        return replay.rules().stream()
                .filter(one -> one.rule().equals(name))
                .findFirst()
                .orElse(null);
    }
}
