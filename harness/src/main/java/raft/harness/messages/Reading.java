package raft.harness.messages;

import raft.harness.judge.Judgment;
import raft.harness.judge.Rule;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Knows how far the lab may trust its reading of the messages, and holds back each finding whose
 * {@link Aspect}s are not confirmed.
 */
final class Reading {
    private static final int FINDINGS_MAX = 100;

    private record Finding(Judgment judgment, Set<Aspect> needs) {}

    private final Set<Aspect> confirmed = EnumSet.noneOf(Aspect.class);

    /** Why an aspect was read wrongly. That also withdraws earlier findings. */
    private final Map<Aspect, String> doubted = new EnumMap<>(Aspect.class);

    /** Why an aspect is unknown from some moment on. Earlier findings stand. */
    private final Map<Aspect, String> stopped = new EnumMap<>(Aspect.class);

    private final List<Finding> findings = new ArrayList<>();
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

    private boolean isTrusted(Aspect aspect) {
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

    /**
     * Notes a broken rule. Only the first finding of a rule is kept, because the others are mostly
     * its echoes.
     *
     * @param proof the messages that show it; the last one is the culprit's
     */
    void found(Rule rule, ObservedNode culprit, String words, List<Said> proof, Aspect... needs) {
        Set<Aspect> needed = EnumSet.noneOf(Aspect.class);
        Collections.addAll(needed, needs);
        if (findings.size() == FINDINGS_MAX
                || needed.stream().anyMatch(stopped::containsKey)
                || findings.stream()
                        .anyMatch(
                                one ->
                                        one.judgment.rule().equals(rule)
                                                && one.needs.equals(needed))) {
            return;
        }
        long millis = proof.stream().mapToLong(said -> said.millis).max().orElse(-1);
        Judgment judgment =
                Judgment.violation(rule, words + Quotes.of(proof))
                        .shownBy(
                                proof.stream()
                                        .map(said -> said.seenAt)
                                        .distinct()
                                        .sorted()
                                        .toList());
        findings.add(new Finding(judgment.at(millis).by(culprit.name).named(), needed));
    }

    /** Returns the findings that can be trusted, oldest first. */
    List<Judgment> broken() {
        return findings.isEmpty()
                ? List.of()
                : findings.stream()
                        .filter(one -> one.needs.stream().allMatch(this::isTrusted))
                        .map(Finding::judgment)
                        .toList();
    }
}
