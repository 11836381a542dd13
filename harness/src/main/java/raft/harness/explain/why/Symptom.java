package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.checker.WrongAnswer;
import raft.checker.WrongAnswer.Call;
import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.explain.why.Diagnosis.Kind;
import raft.harness.judge.Rules;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What went wrong in a run, as its clients or its judges saw it.
 *
 * @param failure the moment and the node in question
 * @param answer the operation with the wrong answer, if there is one
 * @param wrong what the whole history shows about that answer, if anything
 */
record Symptom(
        Kind kind,
        String words,
        String others,
        DetectedFailure failure,
        @Nullable Call answer,
        @Nullable WrongAnswer wrong) {
    /** Each of them needs a look at all logs. */
    private static final int REFINED_MAX = 200;

    private static final int RANK_OF_STALLS = 3;

    static Symptom of(IndexedEvidence evidence) {
        RecordedFacts facts = evidence.facts();
        if (!facts.wrongAnswers().isEmpty() && facts.failures().getFirst().isOfHistory()) {
            Symptom ofAnswers = ofRegisters(evidence);
            List<DetectedFailure> worse =
                    facts.failures().stream()
                            .filter(one -> !one.isOfHistory() && !one.rule().equals(Rules.READS))
                            .toList();
            return ofAnswers.kind != Kind.STALE_READ || worse.isEmpty()
                    ? ofAnswers
                    : worstOf(facts, worse.stream(), "Also: stale reads.");
        }
        return worstOf(facts, facts.failures().stream(), "");
    }

    private static Symptom worstOf(
            RecordedFacts facts, Stream<DetectedFailure> failures, String others) {
        DetectedFailure first =
                failures.min(
                                Comparator.comparingInt(Symptom::rank)
                                        .thenComparingLong(DetectedFailure::toNanos))
                        .orElseThrow();
        Call answer = first.isOfHistory() ? call(facts) : null;
        return new Symptom(kind(first, answer), first.claim(), others, first, answer, null);
    }

    private static int rank(DetectedFailure failure) {
        if (failure.rule().isLiveness() || !failure.hasMoment()) {
            return RANK_OF_STALLS;
        }
        return failure.isOfHistory() ? 0 : failure.isOfDelivery() ? 2 : 1;
    }

    private static Kind kind(DetectedFailure failure, @Nullable Call answer) {
        if (failure.isOfHistory()) {
            boolean hasTwice =
                    answer != null
                            && answer.isRead()
                            && answer.end().value() instanceof Value.Seq(List<Value> all)
                            && new HashSet<>(all).size() < all.size();
            return hasTwice ? Kind.APPLIED_TWICE : Kind.WRONG_ANSWER;
        }
        if (List.of(Rules.DURABLE_WRITES, Rules.ACKNOWLEDGED_WRITES).contains(failure.rule())) {
            return Kind.LOST_WRITE;
        }
        if (List.of(Rules.SAME_STATE, Rules.STATE_MACHINE_SAFETY).contains(failure.rule())) {
            return Kind.DISAGREEMENT;
        }
        return failure.isOfProcess()
                ? Kind.CRASH
                : rank(failure) == RANK_OF_STALLS ? Kind.STALL : Kind.BROKEN_RULE;
    }

    private static @Nullable Call call(RecordedFacts facts) {
        HistoryEvent end = facts.wrongAnswer();
        return end == null ? null : facts.callOf(end);
    }

    private static Symptom ofRegisters(IndexedEvidence evidence) {
        List<WrongAnswer> found = evidence.facts().wrongAnswers();
        List<WrongAnswer> all =
                IntStream.range(0, found.size())
                        .mapToObj(i ->
                                i < REFINED_MAX ? refined(evidence, found.get(i)) : found.get(i))
                        .toList();
        WrongAnswer worst = all.stream().min(WrongAnswer.WORST_FIRST).orElseThrow();
        Call first = worst.first();
        // The logs may show that a write which nobody read again is safe.
        boolean isSafe =
                worst.kind() == WrongAnswer.Kind.STALE_READ
                        && worst.seenAgain() == null
                        && worst.write() != null
                        && evidence.writes().entriesOf(worst.write().invocation()).stream()
                                .anyMatch(evidence.logs()::isCommitted);
        String words = (worst.headline() + " " + (isSafe ? "" : worst.fate())).strip();
        Kind kind = Kind.valueOf(worst.kind().name());
        if (evidence.cameBack(worst) != null) {
            kind = Kind.APPLIED_TWICE;
            words =
                    "Applied twice on key %s: %s showed %s again, although another write had replaced it."
                            .formatted(
                                    Value.shown(first.invocation().key()),
                                    first.node(),
                                    Value.shown(first.found()));
        }
        long fromNanos =
                worst.write() == null
                        ? first.invocation().timeNanos()
                        : worst.write().invocation().timeNanos();
        DetectedFailure failure =
                new DetectedFailure(
                        Rules.NONE,
                        words,
                        first.node(),
                        fromNanos,
                        first.end().timeNanos(),
                        List.of());
        return new Symptom(kind, words, worst.othersAmong(all), failure, first, worst);
    }

    /** The history alone often leaves open whether a write was lost. Logs and faults can tell. */
    private static WrongAnswer refined(IndexedEvidence evidence, WrongAnswer wrong) {
        RecordedFacts facts = evidence.facts();
        Call write = wrong.write();
        if (write == null || wrong.kind() == WrongAnswer.Kind.FAILED_WRITE) {
            return wrong;
        }
        Call answer = wrong.first();
        ReconstructedRaftLogs logs = evidence.logs();
        boolean isReplaced =
                wrong.seenAgain() == null
                        && evidence.writes().entriesOf(write.invocation()).stream()
                                .flatMap(entry ->
                                        logs.rivals(entry)
                                                .filter(rival ->
                                                        !logs.has(
                                                                answer.node(),
                                                                entry,
                                                                Long.MAX_VALUE)))
                                .anyMatch(logs::isCommitted);
        if (isReplaced || (write.isAcknowledged() && !evidence.uncommitted(write).isEmpty())) {
            return wrong.as(WrongAnswer.Kind.LOST_WRITE);
        }
        if (evidence.isOutOfTouch(answer)) {
            // The majority may well have the write.
            return wrong.kind() == WrongAnswer.Kind.LOST_WRITE && !evidence.wasIsolated(write)
                    ? wrong.as(WrongAnswer.Kind.STALE_READ)
                    : wrong;
        }
        HistoryEvent seenAgain = wrong.seenAgain();
        ObservedRole role = facts.role(answer.node(), answer.end().timeNanos());
        boolean staysIsolated =
                seenAgain == null
                        || (role != null
                                && role.isLeader()
                                && write.node().equals(seenAgain.node()));
        boolean isKept =
                evidence.writes().entriesOf(write.invocation()).stream()
                        .anyMatch(entry ->
                                evidence.logs()
                                        .has(answer.node(), entry, answer.end().timeNanos()));
        FaultSpan ending = evidence.wipedOut(write, answer);
        isKept &= !evidence.hasShownLackOf(write, answer);
        boolean isLost =
                (evidence.wasIsolated(write) && staysIsolated)
                        || (seenAgain == null
                                && ending != null
                                && (ending.isPowerLoss()
                                        || evidence.restartBeforeReplay(write, answer) == null));
        return isLost && !isKept ? wrong.as(WrongAnswer.Kind.LOST_WRITE) : wrong;
    }
}
