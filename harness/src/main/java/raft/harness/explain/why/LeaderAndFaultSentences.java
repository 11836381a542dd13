package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.checker.history.Value;
import raft.harness.faults.FaultWords;

import java.util.ArrayList;
import java.util.List;

/** Says which nodes led and which faults were active during a failure, one sentence each. */
final class LeaderAndFaultSentences {
    private LeaderAndFaultSentences() {}

    /**
     * @param behind an earlier fault that mattered, or null
     */
    static List<String> of(
            RecordedFacts facts, DetectedFailure failure, @Nullable FaultSpan behind) {
        if (!failure.hasMoment()) {
            return List.of();
        }
        List<String> words = new ArrayList<>();
        if (!facts.roles().isEmpty()) {
            words.addAll(
                    LeadershipPeriod.between(
                            facts.roles(), failure.fromNanos() / 1000, failure.toNanos() / 1000));
        }
        words.addAll(activeFaults(facts, failure.fromNanos(), failure.toNanos(), behind));
        return List.copyOf(words);
    }

    private static List<String> activeFaults(
            RecordedFacts facts, long fromNanos, long toNanos, @Nullable FaultSpan behind) {
        List<String> words = new ArrayList<>();
        FaultSpan lastEvent = null;
        for (FaultSpan fault : facts.faults()) {
            // A fault counts from the moment it was requested, because it can have an effect before
            // it is proven.
            if (fault.askedNanos() > toNanos || fault.status().equals("skipped")) {
                continue;
            }
            if (fault.isSingleEvent()) {
                lastEvent = fault;
            } else if (!fault.isHealedAt(fromNanos) || !fault.healed() || fault.equals(behind)) {
                words.add(
                        sentences(
                                fault,
                                toNanos,
                                fault.missedLeader()
                                        || facts.withoutLeader().contains(fault.name())));
            }
        }
        if (lastEvent != null) {
            words.add(
                    "The last event of the nemesis was "
                            + lastEvent.kind()
                            + (lastEvent.evidence().isEmpty()
                                    ? ""
                                    : " ("
                                            + Value.shortened(
                                                    String.join(", ", lastEvent.evidence()))
                                            + ")")
                            + ".");
        }
        // Another tool may have injected faults without recording them.
        String none =
                facts.coverage().isOwnRun()
                        ? "No fault was active."
                        : "The history records no fault up to then.";
        return words.isEmpty() ? List.of(none) : words;
    }

    private static String sentences(FaultSpan fault, long toNanos, boolean withoutLeader) {
        boolean healing = fault.healAskedNanos() >= 0 && fault.healAskedNanos() <= toNanos;
        String from = SentenceFormat.time(fault.askedNanos());
        String period =
                healing
                        ? (fault.tookEffect(toNanos)
                                        ? "was active"
                                        : "was requested, but not proven,")
                                + " from "
                                + from
                                + " to "
                                + SentenceFormat.time(fault.healAskedNanos())
                        : (fault.tookEffect(toNanos)
                                        ? "had been active since "
                                        : "had been requested, but not proven, since ")
                                + from;
        return fault.kind()
                + " "
                + period
                + ": "
                + FaultWords.action(fault.effect())
                + "."
                + (withoutLeader ? " No leader was known, so the fault hit a random node." : "")
                + (healing && !(fault.healed() && fault.isHealedAt(toNanos + 1))
                        ? " Its end was not proven by then."
                        : "");
    }
}
