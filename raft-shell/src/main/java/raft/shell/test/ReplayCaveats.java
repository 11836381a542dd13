package raft.shell.test;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.FindingSignature;
import raft.harness.judge.Overheard;
import raft.harness.plan.Asked;

import java.util.List;

/** Says how little it proves that a saved plan passes. */
final class ReplayCaveats {
    private ReplayCaveats() {}

    /** Returns what one valid run has left unchecked, if it repeats a saved plan. */
    static List<String> ofRun(Asked.Faults faults, Overheard.@Nullable Reading messages) {
        FindingSignature finding = faults.finding();
        if (finding != null) {
            String caveat = finding.caveat(messages);
            return caveat.isEmpty() ? List.of() : List.of(caveat);
        }
        if (faults.planFile() == null || messages == null || messages.rulesOff().isEmpty()) {
            return List.of();
        }
        return List.of(
                "The plan names no broken rule. This pass says nothing about the rules that were"
                        + " off: "
                        + String.join(", ", messages.rulesOff())
                        + ".");
    }

    /**
     * Returns the last words of a command whose runs have all passed.
     *
     * @param isReplay whether the user has typed {@code replay}, which has other options
     */
    static String ofPlan(int runCount, boolean isReplay) {
        String passes =
                runCount == 1 ? "One pass of a plan proves" : runCount + " passes of a plan prove";
        return passes
                + " little: a bug may need another timing of the same faults. "
                + (isReplay
                        ? "Raise --budget, or search again."
                        : "Raise --test-count, or test without --plan.");
    }
}
