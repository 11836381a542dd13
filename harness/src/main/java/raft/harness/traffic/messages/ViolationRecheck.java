package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.Judgment;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;
import raft.harness.judge.Suspicion;
import raft.harness.traffic.messages.FalseAlarmHypotheses.Hypothesis;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Decides which suspected violations are real, by checking the whole run again with other plausible
 * interpretations of its messages.
 *
 * <p>The search is greedy. It replays the run once for each {@link Hypothesis} about the suspected
 * violations, keeps the best one, and continues with those that are left. A wrong hypothesis is
 * usually refuted by the program: if a real vote is read as a refusal, some leader lacks its
 * majority. So a hypothesis that causes new suspected violations counts only if further hypotheses
 * then explain the whole run.
 *
 * <p>A suspected violation that remains is real. One that goes away is a warning, unless the
 * program's behaviour has confirmed the hypothesis. The caller then adopts the hypothesis, and asks
 * again.
 */
final class ViolationRecheck {
    /** Bounds the work: a long run gets fewer replays. */
    private static final long REPLAYED_BYTES_MAX = 1_000_000_000;

    private static final int REPLAYS_MIN = 30;
    private static final int REPLAYS_MAX = 300;

    /**
     * @param assumed the hypotheses that excuse the warnings
     * @param correction if not null, the reading was wrong, and the other fields mean nothing
     */
    record Result(
            List<Judgment> violations,
            List<Suspicion> warnings,
            List<DialectAssumption> assumed,
            @Nullable DialectAssumption correction) {
        static final Result CLEAN = new Result(List.of(), List.of(), List.of(), null);
    }

    /**
     * @param addsBreaches whether the reading has a breach that the one before did not have
     */
    private record Step(
            Hypothesis hypothesis, RuleCheck check, int breachCount, boolean addsBreaches) {
        /**
         * Other voters must explain every majority. Otherwise the breaches that remain are
         * miscounted.
         */
        boolean isRefuted() {
            return addsBreaches
                    || (hypothesis.assumption() instanceof DialectAssumption.Learners
                            && check.dialectConfidence.breaches().stream()
                                    .anyMatch(suspectedViolation ->
                                            suspectedViolation
                                                    .needs()
                                                    .contains(RulePrerequisite.MEMBERS)));
        }

        boolean isCorrection() {
            return hypothesis.isConfirmed() && !addsBreaches;
        }
    }

    private static final Comparator<Step> BEST_FIRST =
            Comparator.comparing((Step step) -> !step.isCorrection())
                    .thenComparing(Step::addsBreaches)
                    .thenComparingInt(Step::breachCount);

    private final RuleInputReplayBuffer trace;
    private final Function<Dialect, RuleCheck> checks;
    private int replaysLeft;

    ViolationRecheck(RuleInputReplayBuffer trace, Function<Dialect, RuleCheck> checks) {
        this.trace = trace;
        this.checks = checks;
        this.replaysLeft =
                Math.clamp(REPLAYED_BYTES_MAX / (trace.bytes() + 1), REPLAYS_MIN, REPLAYS_MAX);
    }

    /**
     * @param live the check that has followed the whole run
     * @param mayCorrect whether the caller can adopt another reading
     */
    Result of(RuleCheck live, boolean mayCorrect) {
        RuleCheck first = trace.isComplete() ? live : replay(live.dialect);
        List<Step> steps = new ArrayList<>();
        for (Step step = bestStep(first); step != null; step = bestStep(step.check)) {
            if (mayCorrect && steps.isEmpty() && step.isCorrection()) {
                return new Result(List.of(), List.of(), List.of(), step.hypothesis.assumption());
            }
            steps.add(step);
        }
        if (!steps.isEmpty() && steps.getLast().breachCount > 0) {
            steps = steps.stream().takeWhile(step -> !step.isRefuted()).toList();
        }
        return judge(live, first, steps);
    }

    private Result judge(RuleCheck live, RuleCheck first, List<Step> steps) {
        RuleCheck last = steps.isEmpty() ? first : steps.getLast().check;
        Set<SuspectedViolation.Key> replayed = first.dialectConfidence.breachKeys();
        List<SuspectedViolation> sure = new ArrayList<>();
        Map<SuspectedViolation, List<Hypothesis>> doubtful = new LinkedHashMap<>();
        for (SuspectedViolation suspectedViolation : last.dialectConfidence.breaches()) {
            List<Hypothesis> untried =
                    replaysLeft < 0
                            ? FalseAlarmHypotheses.about(last, List.of(suspectedViolation))
                            : List.of();
            file(suspectedViolation, untried, sure, doubtful);
        }
        for (SuspectedViolation suspectedViolation : live.dialectConfidence.breaches()) {
            if (!replayed.contains(suspectedViolation.key())) {
                file(
                        suspectedViolation,
                        unrefuted(live, first, suspectedViolation),
                        sure,
                        doubtful);
            } else if (!steps.isEmpty()) {
                doubtful.putIfAbsent(
                        suspectedViolation, steps.stream().map(Step::hypothesis).toList());
            }
        }
        Set<Rule> told =
                sure.stream()
                        .map(SuspectedViolation::rule)
                        .collect(Collectors.toCollection(HashSet::new));
        List<Suspicion> warnings = new ArrayList<>();
        doubtful.forEach((suspectedViolation, doubts) -> {
            if (told.add(suspectedViolation.rule())) {
                warnings.add(
                        suspectedViolation.suspicion(
                                doubts.stream().map(Hypothesis::words).toList()));
            }
        });
        return new Result(
                sure.stream().map(SuspectedViolation::violation).toList(),
                warnings,
                doubtful.values().stream()
                        .flatMap(List::stream)
                        .map(Hypothesis::assumption)
                        .toList(),
                null);
    }

    private static void file(
            SuspectedViolation suspectedViolation,
            List<Hypothesis> doubts,
            List<SuspectedViolation> sure,
            Map<SuspectedViolation, List<Hypothesis>> doubtful) {
        if (doubts.isEmpty()) {
            sure.add(suspectedViolation);
        } else {
            doubtful.put(suspectedViolation, doubts);
        }
    }

    /** A breach after the end of the trace stands only if the trace refutes every hypothesis. */
    private List<Hypothesis> unrefuted(RuleCheck live, RuleCheck first, SuspectedViolation late) {
        for (Hypothesis hypothesis : FalseAlarmHypotheses.about(live, List.of(late))) {
            Step step = step(first, hypothesis);
            if (step != null && !step.addsBreaches) {
                return List.of(hypothesis);
            }
        }
        return List.of();
    }

    /** Returns null if no hypothesis excuses a breach that would be reported. */
    private @Nullable Step bestStep(RuleCheck from) {
        List<SuspectedViolation> breaches = from.dialectConfidence.breaches();
        List<SuspectedViolation.Key> reported =
                breaches.stream().map(SuspectedViolation::key).toList();
        int breachCount = from.dialectConfidence.breachKeys().size();
        Step best = null;
        for (Hypothesis hypothesis : FalseAlarmHypotheses.about(from, breaches)) {
            if ((best != null && best.breachCount == 0) || --replaysLeft < 0) {
                break;
            }
            Step step = step(from, hypothesis);
            if (step != null
                    && step.breachCount < breachCount
                    && !step.check.dialectConfidence.breachKeys().containsAll(reported)
                    && (best == null || BEST_FIRST.compare(step, best) < 0)) {
                best = step;
            }
        }
        return best;
    }

    /** Returns null if the reading is not plausible. */
    private @Nullable Step step(RuleCheck from, Hypothesis hypothesis) {
        RuleCheck check = replay(from.dialect.with(hypothesis.assumption()));
        Set<SuspectedViolation.Key> keys = check.dialectConfidence.breachKeys();
        return isPlausible(hypothesis.assumption(), check.dialectConfidence, from.dialectConfidence)
                ? new Step(
                        hypothesis,
                        check,
                        keys.size(),
                        !from.dialectConfidence.breachKeys().containsAll(keys))
                : null;
    }

    /**
     * In a wrong reading the cluster does not work: no leader is elected, or votes answer no
     * request.
     */
    private static boolean isPlausible(
            DialectAssumption assumption,
            DialectConfidence dialectConfidence,
            DialectConfidence before) {
        return switch (assumption) {
            case DialectAssumption.Opaque _ -> true;
            // A leader that was never idle confirms its commits only if they are misread.
            case DialectAssumption.Habit.COMMIT_IS_COUNT -> true;
            case DialectAssumption.FieldChoice _ ->
                    dialectConfidence.trustsAllOf(before)
                            && 4 * dialectConfidence.casesOf(Rules.ONE_VOTE)
                                    >= 3 * before.casesOf(Rules.ONE_VOTE);
            default -> dialectConfidence.trustsAllOf(before);
        };
    }

    private RuleCheck replay(Dialect dialect) {
        return trace.replay(checks.apply(dialect), false);
    }
}
