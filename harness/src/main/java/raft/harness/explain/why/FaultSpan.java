package raft.harness.explain.why;

import com.fasterxml.jackson.annotation.JsonIgnore;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryIndex;
import raft.checker.history.Value;
import raft.harness.explain.earlier.OlderActions;
import raft.harness.faults.FaultEffect;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultOutcome;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A fault from its injection to its end, as recorded in the history. Times are nanoseconds since
 * the start of the run, or -1 if the event did not happen.
 *
 * @param name kind and number, for example "kill-leader #3"
 * @param action what was requested, for example "kill n2"
 * @param status "installed" (proven), "skipped", "indeterminate" (tried but not proven), or "asked"
 *     if the history has no result of the injection
 * @param evidence proof that the fault was active
 * @param healed whether the end of the fault was proven too
 * @param healEvidence proof that the fault is gone
 * @param missedLeader whether the fault had an effect, but is not proven because it was meant for
 *     the leader and none was known
 * @param effect what it does to nodes and links
 */
public record FaultSpan(
        String name,
        String action,
        String status,
        long askedNanos,
        long installedNanos,
        long healAskedNanos,
        long healedNanos,
        List<String> evidence,
        boolean healed,
        List<String> healEvidence,
        boolean missedLeader,
        @JsonIgnore FaultEffect effect) {
    /** A node may still act for this long after a fault was asked to end it. */
    private static final long LAG_NANOS = 100_000_000;

    /**
     * A message may seem this much later than it was. In virtual time, a whole crash fits into
     * that.
     */
    private static final long ROUNDING_NANOS = 1_000_000;

    public FaultSpan {
        evidence = List.copyOf(evidence);
        healEvidence = List.copyOf(healEvidence);
    }

    boolean isPowerLoss() {
        return effect().sort() == FaultEffect.Sort.POWER_LOSS;
    }

    /** Returns whether this fault ended a node that was alive at two moments, between these. */
    boolean restarts(String node, long fromNanos, long toNanos) {
        if (!tookEffect(toNanos) || !effect.nodes().contains(node)) {
            return false;
        }
        return switch (effect.sort()) {
            case KILL, STOP, POWER_LOSS ->
                    activeUntil(toNanos) > fromNanos - ROUNDING_NANOS
                            && !isHealedAt(fromNanos)
                            && askedNanos > fromNanos - LAG_NANOS;
            case RESTART -> askedNanos > fromNanos;
            case CUT, PAUSE, OTHER -> false;
        };
    }

    /** Returns whether the fault was proven to be active from one moment to another. */
    boolean lasts(long fromNanos, long toNanos) {
        return tookEffect(fromNanos) && activeUntil(toNanos) == toNanos;
    }

    /** Returns whether the cluster may have had other members at some moment between two others. */
    boolean mayChangeMembers(long fromNanos, long toNanos) {
        return mayBeActive(fromNanos, toNanos) && isOf(FaultKind.Family.MEMBERSHIP);
    }

    /**
     * Returns whether the fault may have had an effect between two moments, with or without proof.
     */
    boolean mayBeActive(long fromNanos, long toNanos) {
        return askedNanos <= toNanos && !isHealedAt(fromNanos) && !isSkipped();
    }

    boolean isOf(FaultKind.Family family) {
        return Stream.of(FaultKind.values())
                .anyMatch(kind -> kind.family() == family && kind.label().equals(kind()));
    }

    /** Returns whether the fault lets no request and answer pass between two nodes. */
    boolean separates(String one, String other) {
        return effect.cuts(one, other) || effect.cuts(other, one);
    }

    /** Says how a fault that {@link #restarts} nodes ended them. */
    String words() {
        String verb =
                switch (effect.sort()) {
                    case POWER_LOSS -> "cut the power of";
                    case RESTART -> "begun to restart";
                    default -> effect.holds(effect.nodes().getFirst());
                };
        return "By %s, %s had %s %s"
                .formatted(
                        SentenceFormat.time(installedNanos),
                        kind(),
                        verb,
                        SentenceFormat.list(new TreeSet<>(effect.nodes())));
    }

    /** Returns whether the fault was proven to be active. */
    public boolean isProven() {
        return status.equals("installed");
    }

    /** Returns whether nothing was done, for example because no node could take the fault. */
    @JsonIgnore
    public boolean isSkipped() {
        return status.equals("skipped");
    }

    /** Returns whether the fault's action was proven by a time, even if it hit the wrong node. */
    boolean tookEffect(long nanos) {
        return (isProven() || missedLeader) && installedNanos <= nanos;
    }

    /**
     * Returns whether another tool recorded this as a single event, without a beginning or an end.
     */
    boolean isSingleEvent() {
        return status.equals("asked") && healedNanos == askedNanos;
    }

    /** Returns whether the healing had finished before a time, with or without proof. */
    boolean isHealedAt(long nanos) {
        return healedNanos >= 0 && healedNanos < nanos;
    }

    /** Returns the time up to which the fault is known to be active, but at most {@code nanos}. */
    long activeUntil(long nanos) {
        return healAskedNanos < 0 ? nanos : Math.min(nanos, healAskedNanos);
    }

    /** Returns the name without its number, for example "kill-leader". */
    public String kind() {
        return name.replaceFirst(" [#@]\\d+$", "");
    }

    /** Returns the number in the name, for example 3 for "kill-leader #3"; 0 if it has none. */
    public long number() {
        String suffix = name.substring(kind().length());
        return suffix.isEmpty() ? 0 : Long.parseLong(suffix.substring(" #".length()));
    }

    /**
     * Returns when the healing of the fault began, or the end of the run if it never did. The proof
     * that the fault is gone can take much longer, for example if a node starts slowly.
     */
    public long endNanos(long runEndNanos) {
        if (isSkipped()) {
            return installedNanos;
        }
        return isSingleEvent() ? askedNanos : activeUntil(runEndNanos);
    }

    /** Returns whether {@link #endNanos} is a moment of the fault, and not the end of the run. */
    public boolean hasEnded() {
        return endNanos(Long.MAX_VALUE) != Long.MAX_VALUE;
    }

    /** Returns whether the fault was requested by a time, and had not ended then. */
    public boolean isActiveAt(long nanos) {
        return askedNanos <= nanos && (!hasEnded() || nanos < endNanos(Long.MAX_VALUE));
    }

    /**
     * Returns the end of the part that has no proof. A fault begins when it is requested, because
     * it may have an effect long before the lab has proven that.
     */
    public long unprovenUntil(long runEndNanos) {
        return isProven() ? Math.min(installedNanos, endNanos(runEndNanos)) : endNanos(runEndNanos);
    }

    /** Returns the faults of a history, in the order in which they were requested. */
    public static List<FaultSpan> of(HistoryIndex history) {
        return NemesisIntervals.join(of(history, Map.of()));
    }

    /**
     * Returns the faults for an explanation. The events of another tool stay apart, because their
     * names are only a hint of what they did.
     *
     * @param effects what the run has recorded, by the names of the faults
     */
    public static List<FaultSpan> of(HistoryIndex history, Map<String, FaultEffect> effects) {
        Map<String, FaultSpan> spans = new LinkedHashMap<>();
        HistoryIndex.Filter nemesis =
                new HistoryIndex.Filter(
                        null,
                        HistoryEvent.NEMESIS,
                        null,
                        0,
                        Long.MAX_VALUE,
                        null,
                        null,
                        null,
                        null);
        history.find(
                nemesis,
                number -> {
                    add(spans, history.event(number), effects);
                    return true;
                });
        return List.copyOf(spans.values());
    }

    /** Adds an event of the nemesis to the faults of a history, which are kept by their names. */
    public static void add(
            Map<String, FaultSpan> spans, HistoryEvent event, Map<String, FaultEffect> effects) {
        long at = event.timeNanos();
        List<String> words = words(event.value());
        boolean inject = event.f().equals("inject");
        if (!inject && !event.f().equals("heal")) {
            // This fault was recorded by another tool, such as Jepsen. Only the time of the event
            // is known, not the duration of the fault.
            String name = event.f() + " @" + event.index();
            spans.put(
                    name,
                    new FaultSpan(
                            name,
                            event.f(),
                            "asked",
                            at,
                            -1,
                            -1,
                            at,
                            words,
                            false,
                            List.of(),
                            false,
                            OlderActions.effect(name, event.f())));
            return;
        }
        String name = Value.plain(event.key());
        FaultSpan old = spans.get(name);
        if (inject && event.type() == Type.INVOKE) {
            FaultEffect effect = effectOf(event, effects);
            spans.put(
                    name,
                    new FaultSpan(
                            name,
                            String.join(", ", words),
                            "asked",
                            at,
                            -1,
                            -1,
                            -1,
                            List.of(),
                            false,
                            List.of(),
                            false,
                            effect));
        } else if (old != null) {
            spans.put(name, changed(old, event, inject, at, words));
        }
    }

    /** Returns the effect of the fault that this event injects. */
    private static FaultEffect effectOf(HistoryEvent injection, Map<String, FaultEffect> recorded) {
        String name = Value.plain(injection.key());
        FaultEffect effect = recorded.get(name);
        return effect != null
                ? effect
                : OlderActions.effect(name, String.join(", ", words(injection.value())));
    }

    private static FaultSpan changed(
            FaultSpan old, HistoryEvent event, boolean inject, long at, List<String> words) {
        if (inject) {
            String status =
                    switch (event.type()) {
                        case OK -> "installed";
                        case FAIL -> "skipped";
                        case INFO, INVOKE -> "indeterminate";
                    };
            return new FaultSpan(
                    old.name,
                    old.action,
                    status,
                    old.askedNanos,
                    at,
                    -1,
                    -1,
                    words,
                    false,
                    List.of(),
                    FaultOutcome.NO_LEADER.equals(event.error()),
                    old.effect);
        }
        boolean asked = event.type() == Type.INVOKE;
        return new FaultSpan(
                old.name,
                old.action,
                old.status,
                old.askedNanos,
                old.installedNanos,
                // A heal that was not proven is requested again at the end of the run.
                asked && old.healAskedNanos < 0 ? at : old.healAskedNanos,
                asked ? old.healedNanos : at,
                old.evidence,
                event.type() == Type.OK,
                asked ? old.healEvidence : words,
                old.missedLeader,
                old.effect);
    }

    private static List<String> words(Value value) {
        List<String> words = new ArrayList<>();
        if (value instanceof Value.Seq(List<Value> values)) {
            values.forEach(word -> words.add(Value.plain(word)));
        } else if (!(value instanceof Value.Nil)) {
            words.add(Value.plain(value));
        }
        return words;
    }
}
