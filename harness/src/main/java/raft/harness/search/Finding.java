package raft.harness.search;

import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.Results;
import raft.harness.explain.why.Diagnosis;
import raft.harness.faults.ClockSkews;
import raft.harness.faults.FaultKind;
import raft.harness.faults.PlannedFault;
import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rules;
import raft.harness.plan.Scenario;
import raft.harness.plan.episodes.FindingOrigin;

import java.io.IOException;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Something that went wrong in a run; usually the first thing.
 *
 * @param words what the judges say
 * @param run the run that shows it
 * @param failedCount how many of {@code runCount} runs of the same plan have shown it on a new
 *     cluster. If none has, the runs played only the last faults
 * @param rounds how often that plan repeats the same faults
 * @param preconditions those of the episodes in which it showed
 */
public record Finding(
        FindingSignature signature,
        String words,
        RunResult run,
        int failedCount,
        int runCount,
        int rounds,
        Set<FindingPrecondition> preconditions,
        FindingOrigin origin) {

    /** Returns null if the run has no violation. */
    public static @Nullable Finding of(RunResult run) throws IOException {
        return run.signatures().isEmpty() ? null : of(run, run.signatures().getFirst());
    }

    /**
     * @param signature one of those of the run
     */
    public static Finding of(RunResult run, FindingSignature signature) throws IOException {
        Finding whole = withoutPreconditions(run, signature);
        // The reads that show a lost write often begin the next episode.
        List<List<PlannedFault>> last =
                PlanParts.last(whole.episodes(), whole.kind() == FindingKind.LOST_WRITE ? 2 : 1);
        long shownMillis = whole.shownMillis();
        Set<Long> begun =
                whole.faults().stream()
                        .filter(fault -> fault.askedMillis() <= shownMillis)
                        .map(Results.FaultResult::id)
                        .collect(Collectors.toSet());
        last =
                last.stream()
                        .map(episode ->
                                episode.stream()
                                        .filter(fault -> begun.contains(fault.id()))
                                        .filter(whole::mayNeed)
                                        .toList())
                        .toList();
        return new Finding(
                whole.signature,
                whole.words,
                run,
                0,
                0,
                1,
                FindingPrecondition.of(run.scenario(), last),
                FindingOrigin.UNKNOWN);
    }

    /** Returns null if the run has no violation. */
    public static @Nullable Finding withoutPreconditions(RunResult run) {
        return run.signatures().isEmpty()
                ? null
                : withoutPreconditions(run, run.signatures().getFirst());
    }

    private static Finding withoutPreconditions(RunResult run, FindingSignature signature) {
        Results results = run.results();
        // The end of a process and its last exception are two judgments.
        String words =
                results.brokenRules().stream()
                        .filter(broken -> broken.rule().equals(signature.rule()))
                        .map(Results.BrokenRule::words)
                        .limit(signature.kind() == FindingKind.CRASH ? Long.MAX_VALUE : 1)
                        .collect(Collectors.joining("\n"));
        return new Finding(
                signature,
                words.isEmpty() ? String.valueOf(results.explanation()) : words,
                run,
                0,
                0,
                1,
                Set.of(),
                FindingOrigin.UNKNOWN);
    }

    public FindingKind kind() {
        return signature.kind();
    }

    public String rule() {
        return signature.rule();
    }

    /** Returns what the folder of a search keeps of it. */
    public SavedFinding saved(long count) {
        return new SavedFinding(
                signature,
                preconditions.stream().map(FindingPrecondition::words).toList(),
                words,
                count,
                run.folder());
    }

    /** Returns its signature and its preconditions in words. */
    public String title() {
        return saved(1).title();
    }

    /** Returns false if its run has another violation, which may be its cause. */
    public boolean isFirstOfRun() {
        return signature.equals(run.results().signatures().getFirst());
    }

    /** Returns this finding as another run has shown it, or null. */
    public @Nullable Finding in(RunResult other) throws IOException {
        int place = other.results().signatures().indexOf(signature);
        boolean isShown =
                other.outcome() == Outcome.VIOLATION
                        && (place == 0 || (place > 0 && !isFirstOfRun()));
        return isShown ? of(other, other.results().signatures().get(place)).from(origin) : null;
    }

    public boolean isSame(@Nullable Finding other) {
        return other != null && signature.equals(other.signature);
    }

    /**
     * Returns whether the bug behind this finding may also have caused the other one. Changes of
     * members have code of their own, and so bugs of their own.
     */
    public boolean explains(Finding other) {
        // An ignored change is judged long after it was asked for, so its circumstances tell
        // nothing.
        return isSame(other)
                && (needsNoMoreThan(other) || rule().equals(Rules.CHANGES_TAKE_EFFECT.name()));
    }

    /** Returns whether the other one has shown under all its circumstances. */
    public boolean needsNoMoreThan(Finding other) {
        return other.preconditions.containsAll(preconditions)
                && changesMembers() == other.changesMembers();
    }

    /** Most episodes of a night have a skew, but the safety of Raft depends on no clock. */
    private boolean mayNeed(PlannedFault fault) {
        return !kind().countsAtAnySpeed() || !ClockSkews.isBesideOther(fault);
    }

    private boolean changesMembers() {
        return preconditions.stream().anyMatch(FindingPrecondition::changesMembers);
    }

    /**
     * Returns it without the preconditions that a replay has done without. Each replay leaves out
     * one fault, so a precondition of several faults stays.
     *
     * @param needsNoLoss whether plain kills do as well as its power losses
     */
    public Finding without(Set<Long> needlessFaults, boolean needsNoLoss) {
        Set<FindingPrecondition> needed = Sets.newEnumSet(preconditions, FindingPrecondition.class);
        List<PlannedFault> all = run.scenario().plan().faults();
        for (PlannedFault fault : all) {
            FindingPrecondition own = FindingPrecondition.of(fault.kind());
            if (needlessFaults.contains(fault.id())
                    && all.stream().filter(one -> FindingPrecondition.of(one.kind()) == own).count()
                            == 1) {
                needed.remove(own);
            }
        }
        if (needsNoLoss) {
            needed.remove(FindingPrecondition.POWER_LOSS);
        }
        return new Finding(signature, words, run, failedCount, runCount, rounds, needed, origin);
    }

    public Finding seenIn(int failed, int all, int roundCount) {
        return new Finding(signature, words, run, failed, all, roundCount, preconditions, origin);
    }

    /** Returns it with the way in which a search came to it, in this run or in another one. */
    public Finding from(FindingOrigin first) throws IOException {
        return first.equals(FindingOrigin.UNKNOWN)
                ? this
                : new Finding(
                        signature,
                        words,
                        run,
                        failedCount,
                        runCount,
                        rounds,
                        preconditions,
                        first.in(episodes()));
    }

    /**
     * Returns whether a flaw of the scheduler may have caused it. It counts all the same, because
     * real time misses most rare schedules.
     */
    public boolean mayBeOfSimulation() {
        return run.mode().usesScheduler()
                && (kind() == FindingKind.CRASH || kind() == FindingKind.STALL);
    }

    /** Returns whether it counts without a second try at true speed. */
    public boolean isCertain() throws IOException {
        if (kind() == FindingKind.STALL && run.results().hasDoubtfulStall()) {
            return false;
        }
        if (kind().countsAtAnySpeed() || run.topSpeed() == 1) {
            return true;
        }
        // An overload can end in a stall much later, but not in a stale read.
        List<List<PlannedFault>> episodes = kind() == FindingKind.STALL ? List.of() : episodes();
        return !episodes.isEmpty() && episodes.getLast().getFirst().id() >= run.trueFromFault();
    }

    /** Returns whether it is the crash of a node that the lab could not start again. */
    public boolean showsFailedRestart() {
        return kind() == FindingKind.CRASH
                && run.results().faults().stream()
                        .anyMatch(fault ->
                                "indeterminate".equals(fault.healed())
                                        && FaultKind.ofLabel(fault.kind()).restarts());
    }

    /** Returns whether the explanation of its run says that a node has forgotten something. */
    public boolean showsForgetting() {
        if (rule().equals(Rules.PERSISTENT_STATE.name())) {
            return true;
        }
        DiagnosedRun diagnosedRun = DiagnosedRun.of(run.folder());
        Diagnosis.WrongStep step = diagnosedRun == null ? null : diagnosedRun.diagnosis().step();
        return step != null && step.rule().equals(Rules.PERSISTENT_STATE.name());
    }

    /**
     * Returns when a rule broke or a node crashed; null for other findings, or if it is unknown.
     */
    private @Nullable Long stepMillis() {
        return run.results().brokenRules().stream()
                .filter(broken -> broken.rule().equals(rule()) && kind() != FindingKind.STALL)
                .limit(1)
                .map(Results.BrokenRule::millis)
                .filter(millis -> millis != -1)
                .findFirst()
                .orElse(null);
    }

    /** Returns whether it showed before the first request of its run. */
    public boolean isOfStart() {
        Long millis = stepMillis();
        return run.results().operations() == 0 || (millis != null && millis < 0);
    }

    /** Returns the faults of its run, without those that began after the wrong step. */
    public List<Results.FaultResult> faults() {
        Long millis = stepMillis();
        return run.results().faults().stream()
                .filter(fault -> millis == null || fault.askedMillis() <= millis)
                .toList();
    }

    /**
     * Returns the episodes of its run up to the one in which it showed; none if no fault had begun.
     */
    public List<List<PlannedFault>> episodes() throws IOException {
        if (faults().isEmpty()) {
            return List.of();
        }
        LongSummaryStatistics times = millis();
        List<List<PlannedFault>> all = PlanParts.episodes(run.scenario().plan());
        if (times.getCount() == 0 || all.isEmpty()) {
            return all;
        }
        // A write is lost soon after its answer, although only a much later read may show that.
        int count = begunBy(times.getMax(), all);
        if (kind() == FindingKind.LOST_WRITE) {
            count = Math.min(count, begunBy(times.getMin(), all) + 2);
        }
        return all.subList(0, Math.max(1, count));
    }

    /** Returns the scenario of its {@link #episodes}. The folder of its run must still exist. */
    public Scenario scenario() throws IOException {
        return run.scenario().with(PlanParts.joined(run.scenario().plan(), episodes()));
    }

    private int begunBy(long millis, List<List<PlannedFault>> episodes) {
        long lastId =
                run.results().faults().stream()
                        .filter(fault -> fault.askedMillis() <= millis)
                        .mapToLong(Results.FaultResult::id)
                        .max()
                        .orElse(0);
        return (int) episodes.stream().filter(one -> one.getFirst().id() <= lastId).count();
    }

    /** Returns how long its run had lasted when it showed. */
    public long shownMillis() throws IOException {
        LongSummaryStatistics times = millis();
        return times.getCount() == 0 ? (long) (1e3 * run.results().seconds()) : times.getMax();
    }

    /** Returns the times of the run at which it showed; they are empty if they are unknown. */
    private LongSummaryStatistics millis() throws IOException {
        Results results = run.results();
        LongSummaryStatistics times = new LongSummaryStatistics();
        List<Long> involved = results.counterexampleEvents();
        if (kind() == FindingKind.STALL) {
            times.accept((long) (results.seconds() * 1_000));
        } else if (involved != null && Rules.named(rule()).isOfHistory()) {
            run.events().stream()
                    .filter(event -> involved.contains(event.index()))
                    .mapToLong(HistoryEvent::timeNanos)
                    .forEach(nanos -> times.accept(nanos / 1_000_000));
        } else {
            Stream.ofNullable(stepMillis()).forEach(times::accept);
        }
        return times;
    }
}
