package raft.harness.judge;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Decides what the lab may say that it checked. A group of rules counts as checked only if all its
 * rules were on, and at least one had a case.
 */
final class CoverageClaims {
    private final List<RuleCoverage> rules;
    private final Map<String, List<RuleCoverage>> groups = new LinkedHashMap<>();

    CoverageClaims(List<RuleCoverage> rules) {
        this.rules = rules;
        rules.forEach(one -> groups.computeIfAbsent(one.group(), _ -> new ArrayList<>()).add(one));
    }

    private static boolean isOn(RuleCoverage rule) {
        return rule.whyOff().isEmpty();
    }

    /** Returns the checked groups, and the checked rules of the other groups. */
    List<String> checked() {
        List<String> names = new ArrayList<>();
        groups.forEach(
                (group, members) -> {
                    List<String> judged = rulesOf(members, one -> isOn(one) && one.cases() > 0);
                    boolean isWhole =
                            !judged.isEmpty() && members.stream().allMatch(CoverageClaims::isOn);
                    names.addAll(isWhole ? List.of(group) : judged);
                });
        return names;
    }

    /** Returns what was on, but had nothing to judge. */
    List<String> withoutCases() {
        return names(one -> isOn(one) && one.cases() == 0);
    }

    /** Returns what was off, with each reason once. */
    List<String> unchecked() {
        return rules.stream()
                .filter(one -> !isOn(one))
                .map(RuleCoverage::whyOff)
                .distinct()
                .map(why -> subject(one -> one.whyOff().equals(why)) + ", because " + why)
                .toList();
    }

    private String subject(Predicate<RuleCoverage> isMeant) {
        boolean wasOn = rules.stream().filter(isMeant).anyMatch(one -> one.cases() > 0);
        return (rules.stream().allMatch(isMeant) ? "any rule" : String.join(", ", names(isMeant)))
                + (wasOn ? " from some moment on" : "");
    }

    /** Names a group in place of its rules if all of them are meant. */
    private List<String> names(Predicate<RuleCoverage> isMeant) {
        List<String> names = new ArrayList<>();
        groups.forEach(
                (group, members) ->
                        names.addAll(
                                members.stream().allMatch(isMeant)
                                        ? List.of(group)
                                        : rulesOf(members, isMeant)));
        return names;
    }

    private static List<String> rulesOf(List<RuleCoverage> all, Predicate<RuleCoverage> isMeant) {
        return all.stream().filter(isMeant).map(RuleCoverage::rule).toList();
    }
}
