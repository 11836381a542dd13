package raft.harness.traffic.messages;

import raft.harness.judge.Rule;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks how far the lab may trust its interpretation of the messages. It holds back each suspected
 * violation until its {@link RulePrerequisite}s are confirmed.
 */
final class DialectConfidence {
    private static final int KEYS_MAX = 200_000;
    private static final int CORRECTIONS_MAX = 50;

    private final Set<RulePrerequisite> confirmed = EnumSet.noneOf(RulePrerequisite.class);

    /** Why an aspect was read wrongly. That also withdraws earlier findings. */
    private final Map<RulePrerequisite, String> doubted = new EnumMap<>(RulePrerequisite.class);

    /** Why an aspect is unknown from some moment on. Earlier findings stand. */
    private final Map<RulePrerequisite, String> stopped = new EnumMap<>(RulePrerequisite.class);

    /** The first breach of each rule. The others are mostly its echoes, and have only a key. */
    private final List<SuspectedViolation> breaches = new ArrayList<>();

    private final Map<SuspectedViolation.Key, Set<RulePrerequisite>> keys = new HashMap<>();
    private final Map<Rule, Long> cases = new HashMap<>();
    private final Set<DialectAssumption> corrections = new LinkedHashSet<>();
    private boolean isCalm = true;
    private boolean lackedMessageWhileCalm;

    /** Returns whether no fault has been injected yet. */
    boolean isCalm() {
        return isCalm;
    }

    void endCalm() {
        isCalm = false;
    }

    /** Returns whether a breach before the first fault may come from a message that was missed. */
    boolean lackedMessageWhileCalm() {
        return lackedMessageWhileCalm;
    }

    void confirm(RulePrerequisite rulePrerequisite) {
        confirmed.add(rulePrerequisite);
    }

    void doubt(RulePrerequisite rulePrerequisite, String why) {
        doubted.putIfAbsent(rulePrerequisite, why);
    }

    void stop(RulePrerequisite rulePrerequisite, String why) {
        stopped.putIfAbsent(rulePrerequisite, why);
    }

    /** Ends a {@link #stop}, unless the aspect was stopped for another reason too. */
    void resume(RulePrerequisite rulePrerequisite, String why) {
        stopped.remove(rulePrerequisite, why);
    }

    boolean isDoubted(RulePrerequisite rulePrerequisite) {
        return doubted.containsKey(rulePrerequisite) || stopped.containsKey(rulePrerequisite);
    }

    /** Returns whether rules that need this aspect are checked now. */
    boolean isOn(RulePrerequisite rulePrerequisite) {
        RulePrerequisite base = rulePrerequisite.base();
        return isTrusted(rulePrerequisite)
                && !stopped.containsKey(rulePrerequisite)
                && (base == null || isOn(base));
    }

    boolean isTrusted(RulePrerequisite rulePrerequisite) {
        RulePrerequisite base = rulePrerequisite.base();
        return !doubted.containsKey(rulePrerequisite)
                && (!rulePrerequisite.needsConfirmation() || confirmed.contains(rulePrerequisite))
                && (base == null || isTrusted(base));
    }

    /** Returns why an aspect is off, or "" if it is on or was never confirmed. */
    String whyOff(RulePrerequisite rulePrerequisite) {
        RulePrerequisite base = rulePrerequisite.base();
        String own =
                doubted.getOrDefault(rulePrerequisite, stopped.getOrDefault(rulePrerequisite, ""));
        return own.isEmpty() && base != null ? whyOff(base) : own;
    }

    long casesOf(Rule rule) {
        return cases.getOrDefault(rule, 0L);
    }

    boolean trustsAllOf(DialectConfidence other) {
        return Stream.of(RulePrerequisite.values())
                .filter(RulePrerequisite::needsConfirmation)
                .filter(other::isTrusted)
                .allMatch(this::isTrusted);
    }

    /**
     * Notes a fact about the program that this reading lacks. The run must be judged again with it.
     */
    void correct(DialectAssumption fact) {
        if (corrections.size() < CORRECTIONS_MAX) {
            corrections.add(fact);
        }
    }

    Set<DialectAssumption> corrections() {
        return corrections;
    }

    /** Counts a message that could have broken a rule. */
    void judged(Rule rule) {
        if (stopped.isEmpty()
                || Invariant.needsOf(rule).stream().allMatch(need -> whyOff(need).isEmpty())) {
            cases.merge(rule, 1L, Long::sum);
        }
    }

    long cases(Invariant invariant) {
        return invariant.needs().stream().allMatch(this::isTrusted) ? casesOf(invariant.rule()) : 0;
    }

    /**
     * Notes a broken rule.
     *
     * @param proof the messages that show it
     */
    void found(
            Rule rule,
            ObservedNode culprit,
            String words,
            List<Rpc> proof,
            RulePrerequisite... needs) {
        Set<RulePrerequisite> needed = EnumSet.noneOf(RulePrerequisite.class);
        Collections.addAll(needed, needs);
        if (keys.size() == KEYS_MAX || needed.stream().anyMatch(stopped::containsKey)) {
            return;
        }
        lackedMessageWhileCalm |= isCalm && needed.contains(RulePrerequisite.COMPLETE);
        SuspectedViolation suspectedViolation =
                new SuspectedViolation(rule, culprit, words, proof, needed);
        keys.putIfAbsent(suspectedViolation.key(), needed);
        if (breaches.stream()
                .noneMatch(one -> one.rule().equals(rule) && one.needs().equals(needed))) {
            breaches.add(suspectedViolation);
        }
    }

    /** Returns the first breaches whose aspects are confirmed, oldest first. */
    List<SuspectedViolation> breaches() {
        return breaches.isEmpty()
                ? List.of()
                : breaches.stream()
                        .filter(one -> one.needs().stream().allMatch(this::isTrusted))
                        .toList();
    }

    /** Returns all breaches whose aspects are confirmed. */
    Set<SuspectedViolation.Key> breachKeys() {
        return keys.entrySet().stream()
                .filter(one -> one.getValue().stream().allMatch(this::isTrusted))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
