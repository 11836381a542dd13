package raft.harness.judge;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Decides what the lab may say that it checked. A group of rules counts as checked only if all its
 * rules were on, and at least one had a case.
 */
final class CoverageClaims {
    private final List<RuleCoverage> rules;
    private final Map<String, List<RuleCoverage>> groups = new LinkedHashMap<>();

    /** The rules that were off in only some runs, each with the words that say in how many. */
    private final Map<String, String> extents;

    CoverageClaims(List<RuleCoverage> rules) {
        this(rules, Map.of());
    }

    private CoverageClaims(List<RuleCoverage> rules, Map<String, String> extents) {
        this.rules = rules;
        this.extents = extents;
        rules.forEach(one -> groups.computeIfAbsent(one.group(), _ -> new ArrayList<>()).add(one));
    }

    /** Returns the claims about many runs. One warning puts its rule in doubt in all of them. */
    static CoverageClaims of(CoverageTotals totals) {
        List<RuleCoverage> rules = new ArrayList<>();
        Map<String, String> extents = new HashMap<>();
        for (RuleTotal total : totals.rules()) {
            String whyNever = whyNeverChecked(total, totals);
            if (!whyNever.isEmpty() || total.cases() == 0) {
                rules.add(new RuleCoverage(total.rule(), total.group(), 0, whyNever));
                continue;
            }
            rules.add(
                    new RuleCoverage(
                            total.rule(), total.group(), total.cases(), total.mainReason()));
            if (total.offRuns() > 0) {
                extents.put(total.rule(), extent(total, totals.runs()));
            }
        }
        return new CoverageClaims(rules, extents);
    }

    private static String whyNeverChecked(RuleTotal total, CoverageTotals totals) {
        if (totals.warnings().stream().anyMatch(warning -> warning.rule().equals(total.rule()))) {
            return "a run has a warning";
        }
        if (totals.runs() == 0) {
            return "no fault schedule ran";
        }
        return total.offRuns() == totals.runs() ? total.mainReason() : "";
    }

    private static String extent(RuleTotal total, long runs) {
        String because = total.reasons().size() > 1 ? "for example because" : "because";
        return String.format(
                Locale.ROOT,
                " in only %d of %d runs, %s %s",
                runs - total.offRuns(),
                runs,
                because,
                total.mainReason());
    }

    private static boolean isOn(RuleCoverage rule) {
        return rule.whyOff().isEmpty();
    }

    /** Returns the checked groups, and the checked rules of the other groups. */
    List<String> checked() {
        List<String> names = new ArrayList<>();
        groups.forEach((group, members) -> {
            List<String> judged = rulesOf(members, one -> isOn(one) && one.cases() > 0);
            boolean isWhole = !judged.isEmpty() && members.stream().allMatch(CoverageClaims::isOn);
            names.addAll(isWhole ? List.of(group) : judged);
        });
        return names;
    }

    List<String> off() {
        return names(one -> !isOn(one));
    }

    boolean areAllOff() {
        return rules.stream().noneMatch(CoverageClaims::isOn);
    }

    /** Returns why a rule was off. One that was off in all runs comes first. */
    String firstReason() {
        return rules.stream()
                .filter(one -> !isOn(one))
                .min(Comparator.comparing(one -> !extentOf(one).isEmpty()))
                .map(RuleCoverage::whyOff)
                .orElse("");
    }

    /** Returns what was on, but had nothing to judge. */
    List<String> withoutCases() {
        return names(one -> isOn(one) && one.cases() == 0);
    }

    /** Returns what was off in some runs, with the number of the other runs and the reason. */
    List<String> partlyChecked() {
        List<String> claims = new ArrayList<>();
        for (String extent : rules.stream().map(this::extentOf).distinct().toList()) {
            if (!extent.isEmpty()) {
                claims.add(String.join(", ", names(one -> extentOf(one).equals(extent))) + extent);
            }
        }
        return claims;
    }

    private String extentOf(RuleCoverage rule) {
        return extents.getOrDefault(rule.rule(), "");
    }

    /** Returns what was off, with each reason once. */
    List<String> unchecked() {
        return rules.stream()
                .map(this::whyUnchecked)
                .filter(why -> !why.isEmpty())
                .distinct()
                .map(why -> subject(one -> whyUnchecked(one).equals(why)) + ", because " + why)
                .toList();
    }

    private String whyUnchecked(RuleCoverage rule) {
        return extentOf(rule).isEmpty() ? rule.whyOff() : "";
    }

    private String subject(Predicate<RuleCoverage> isMeant) {
        boolean wasOn = rules.stream().filter(isMeant).anyMatch(one -> one.cases() > 0);
        return (rules.stream().allMatch(isMeant)
                        ? "any invariant"
                        : String.join(", ", names(isMeant)))
                + (wasOn ? " from some moment on" : "");
    }

    /** Names a group in place of its rules if all of them are meant. */
    private List<String> names(Predicate<RuleCoverage> isMeant) {
        List<String> names = new ArrayList<>();
        groups.forEach((group, members) ->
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
