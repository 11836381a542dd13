package raft.harness.judge;

import org.jspecify.annotations.Nullable;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.model.Model;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The checks of a run, and the only way from them to a verdict. */
public final class Judges {
    /**
     * Reports what was noticed during the run: broken rules of Raft, crashes, and errors of the
     * lab.
     */
    public static final Judge SEEN_LIVE = Evidence::seenLive;

    /** Requires progress while no fault is active. */
    public static final Judge PROGRESS = run -> List.of(run.record().liveness());

    /** Finds the changes of members that the store has confirmed, but not made. */
    public static final Judge MEMBER_CHANGES = run -> new MemberChanges(run.record()).ignored();

    /** Compares the members' final states. */
    public static final Judge FINAL_STATES =
            run ->
                    Stream.ofNullable(run.record().finalStates())
                            .map(FinalStates::judgment)
                            .toList();

    /** Finds crashes and forbidden lines in the nodes' text output. */
    public static final Judge NODE_LOGS =
            run -> run.nodeLogs() == null ? List.of() : run.nodeLogs().findings();

    /**
     * Finds lost writes by their log index. Only for stores that report the index of Raft's log.
     */
    public static final Judge ACKNOWLEDGED =
            run ->
                    run.history() == null
                            ? List.of()
                            : Acknowledged.lost(run.history(), run.startMillis());

    /** Finds the acknowledged appends of transactions that are gone after the last heal. */
    public static final Judge DURABILITY =
            run ->
                    run.history() == null || run.record().healedNanos() < 0
                            ? List.of()
                            : List.of(
                                    LostAppends.judge(
                                            run.history(),
                                            run.record().healedNanos(),
                                            run.startMillis()));

    /** All judgments of a run, in the order of the judges. */
    public record Decision(List<Judgment> all) {
        /** Returns the verdict: the worst judgment, and the first of equally bad ones. */
        public Judgment verdict() {
            return Judgment.merge(all);
        }

        /** Returns what the checker said about the history. */
        public Verdict checked() {
            return all.stream()
                    .map(Judgment::checked)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(new Verdict.Unknown(0, "nothing was recorded"));
        }
    }

    private Judges() {}

    public static Decision decide(List<Judge> judges, Evidence run) {
        List<Judgment> all = judges.stream().flatMap(judge -> judge.judge(run).stream()).toList();
        boolean isHindered = all.stream().anyMatch(one -> one.rule().equals(Rules.ROOM));
        return new Decision(
                all.stream()
                        .map(one ->
                                isHindered && mayFollowFromLimit(one, run.record())
                                        ? one.excused()
                                        : one)
                        .toList());
    }

    /**
     * A full disk or a lost engine can end or stop a node, and the user has not asked for that. It
     * excuses no wrong answer and no broken invariant, because the run ends before such a node
     * starts again.
     */
    private static boolean mayFollowFromLimit(Judgment judgment, RunRecord record) {
        return FindingKind.of(judgment.rule(), null) == FindingKind.CRASH
                ? !record.failedBeforeLimit.contains(judgment.node())
                : judgment.rule().isLiveness() || judgment.rule().equals(Rules.AVAILABILITY);
    }

    /** Returns the judge that checks whether the history fits a model. */
    public static Judge ofHistory(Model model, Budget budget) {
        return ofHistory(model, budget, null);
    }

    /**
     * As {@link #ofHistory(Model, Budget)}.
     *
     * @param known a violation that was found during the run; it counts if this check runs out of
     *     its budget
     */
    public static Judge ofHistory(Model model, Budget budget, Verdict.@Nullable Violation known) {
        return run -> {
            History history = run.history();
            if (history == null) {
                return List.of();
            }
            Verdict verdict = Checker.check(history, model, budget);
            return List.of(
                    Judgment.of(
                            verdict instanceof Verdict.Unknown && known != null ? known : verdict));
        };
    }

    /** See {@link Availability#judge}. */
    public static Judge ofAvailability(double share, long endNanos) {
        return run ->
                run.history() == null
                        ? List.of()
                        : List.of(Availability.judge(run.history(), share, endNanos));
    }

    /** Returns the judge of {@code --max-outage}. */
    public static Judge ofOutages(List<String> members, Duration limit) {
        return run -> {
            MajorityOutage outage =
                    run.history() == null
                            ? null
                            : MajorityOutage.find(run.history(), run.record(), members, limit);
            return outage == null ? List.of() : List.of(outage.violation(limit, run.startMillis()));
        };
    }

    /** Returns the judge that requires enough evidence. */
    public static Judge ofGates(List<Gate> gates) {
        return _ -> gates.stream().map(Gate::judgment).toList();
    }

    /**
     * Skips a judge if a rule of safety broke during the run. That rule is then the cause of all
     * that follows.
     */
    public static Judge unlessUnsafe(Judge judge) {
        return run -> {
            Judgment first = Judgment.merge(run.seenLive());
            return first.isViolation() && !first.rule().isLiveness() ? List.of() : judge.judge(run);
        };
    }

    /** Drops a judge's findings of stalls. A stalled run still lacks its final reads. */
    public static Judge withoutLiveness(Judge judge) {
        return run ->
                judge.judge(run).stream()
                        .filter(one -> !(one.isViolation() && one.rule().isLiveness()))
                        .toList();
    }
}
