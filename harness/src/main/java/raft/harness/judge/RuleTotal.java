package raft.harness.judge;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The sum of one rule's {@link RuleCoverage} over many runs.
 *
 * @param offRuns the number of runs in which the rule was not on until the end
 * @param reasons the first few reasons for that, each with its number of runs
 */
public record RuleTotal(
        String rule, String group, long cases, long offRuns, Map<String, Long> reasons) {
    /** A reason may quote a message, so each run can have another one. */
    private static final int REASONS_MAX = 5;

    static RuleTotal of(RuleCoverage run) {
        return run.whyOff().isEmpty()
                ? ofCases(run)
                : new RuleTotal(run.rule(), run.group(), run.cases(), 1, Map.of(run.whyOff(), 1L));
    }

    static RuleTotal ofCases(RuleCoverage run) {
        return new RuleTotal(run.rule(), run.group(), run.cases(), 0, Map.of());
    }

    RuleTotal plus(RuleTotal other) {
        Map<String, Long> all = new LinkedHashMap<>(reasons);
        other.reasons.forEach((reason, runs) -> {
            if (all.size() < REASONS_MAX || all.containsKey(reason)) {
                all.merge(reason, runs, Long::sum);
            }
        });
        return new RuleTotal(rule, group, cases + other.cases, offRuns + other.offRuns, all);
    }

    /** Returns the most frequent reason, or "" if the rule was never off. */
    String mainReason() {
        return reasons.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse("");
    }
}
