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
 * violation until its {@link Aspect}s are confirmed.
 */
final class Reading {
    private static final int KEYS_MAX = 200_000;
    private static final int CORRECTIONS_MAX = 50;

    private final Set<Aspect> confirmed = EnumSet.noneOf(Aspect.class);

    /** Why an aspect was read wrongly. That also withdraws earlier findings. */
    private final Map<Aspect, String> doubted = new EnumMap<>(Aspect.class);

    /** Why an aspect is unknown from some moment on. Earlier findings stand. */
    private final Map<Aspect, String> stopped = new EnumMap<>(Aspect.class);

    /** The first breach of each rule. The others are mostly its echoes, and have only a key. */
    private final List<Breach> breaches = new ArrayList<>();

    private final Map<Breach.Key, Set<Aspect>> keys = new HashMap<>();
    private final Map<Rule, Long> cases = new HashMap<>();
    private final Set<Assumption> corrections = new LinkedHashSet<>();
    private boolean isCalm = true;

    /** Returns whether no fault has been injected yet. */
    boolean isCalm() {
        return isCalm;
    }

    void endCalm() {
        isCalm = false;
    }

    void confirm(Aspect aspect) {
        confirmed.add(aspect);
    }

    void doubt(Aspect aspect, String why) {
        doubted.putIfAbsent(aspect, why);
    }

    void stop(Aspect aspect, String why) {
        stopped.putIfAbsent(aspect, why);
    }

    /** Returns whether rules that need this aspect are checked now. */
    boolean isOn(Aspect aspect) {
        Aspect base = aspect.base();
        return isTrusted(aspect) && !stopped.containsKey(aspect) && (base == null || isOn(base));
    }

    boolean isTrusted(Aspect aspect) {
        Aspect base = aspect.base();
        return !doubted.containsKey(aspect)
                && (!aspect.needsConfirmation() || confirmed.contains(aspect))
                && (base == null || isTrusted(base));
    }

    /** Returns why an aspect is off, or "" if it is on or was never confirmed. */
    String whyOff(Aspect aspect) {
        Aspect base = aspect.base();
        String own = doubted.getOrDefault(aspect, stopped.getOrDefault(aspect, ""));
        return own.isEmpty() && base != null ? whyOff(base) : own;
    }

    long casesOf(Rule rule) {
        return cases.getOrDefault(rule, 0L);
    }

    boolean trustsAllOf(Reading other) {
        return Stream.of(Aspect.values())
                .filter(Aspect::needsConfirmation)
                .filter(other::isTrusted)
                .allMatch(this::isTrusted);
    }

    /**
     * Notes a fact about the program that this reading lacks. The run must be judged again with it.
     */
    void correct(Assumption fact) {
        if (corrections.size() < CORRECTIONS_MAX) {
            corrections.add(fact);
        }
    }

    Set<Assumption> corrections() {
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
    void found(Rule rule, ObservedNode culprit, String words, List<Rpc> proof, Aspect... needs) {
        Set<Aspect> needed = EnumSet.noneOf(Aspect.class);
        Collections.addAll(needed, needs);
        if (keys.size() == KEYS_MAX || needed.stream().anyMatch(stopped::containsKey)) {
            return;
        }
        Breach breach = new Breach(rule, culprit, words, proof, needed);
        keys.putIfAbsent(breach.key(), needed);
        if (breaches.stream()
                .noneMatch(one -> one.rule().equals(rule) && one.needs().equals(needed))) {
            breaches.add(breach);
        }
    }

    /** Returns the first breaches whose aspects are confirmed, oldest first. */
    List<Breach> breaches() {
        return breaches.isEmpty()
                ? List.of()
                : breaches.stream()
                        .filter(one -> one.needs().stream().allMatch(this::isTrusted))
                        .toList();
    }

    /** Returns all breaches whose aspects are confirmed. */
    Set<Breach.Key> breachKeys() {
        return keys.entrySet().stream()
                .filter(one -> one.getValue().stream().allMatch(this::isTrusted))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
