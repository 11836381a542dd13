package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.harness.faults.FaultKind;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Promise;
import raft.harness.files.ShellWords;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;
import raft.harness.plan.Scenario;
import raft.harness.report.Explained;
import raft.harness.report.Results;
import raft.harness.report.RunFiles;
import raft.harness.report.ShortPath;
import raft.harness.why.Diagnosis;
import raft.harness.workload.Workloads;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The first thing that went wrong in a run.
 *
 * @param rule the name of the broken rule
 * @param run the run that shows it
 * @param failedCount how many of {@code runCount} runs of the same plan have shown it on a new
 *     cluster. If none has, the runs played only the last faults
 * @param rounds how often that plan repeats the same faults
 * @param preconditions those of the episodes in which it showed
 */
public record Finding(
        Kind kind,
        String rule,
        String words,
        RunResult run,
        int failedCount,
        int runCount,
        int rounds,
        Set<Precondition> preconditions) {

    /** The most serious kind comes first. */
    public enum Kind {
        LOST_WRITE("a lost or wrong write", true),
        BROKEN_RULE("a broken rule of Raft", true),
        CRASH("a crash", false),
        /** The server leaves such a delivery out, so it causes no other finding. */
        WRONG_DELIVERY("a wrong delivery", true),
        STALL("a stall", false),
        WRONG_ANSWER("a wrong answer", false),
        STALE_READ("a stale read", false);

        private final String words;

        /** Leases and timeouts assume that computing takes little time. Safety does not. */
        final boolean countsAtAnySpeed;

        Kind(String words, boolean countsAtAnySpeed) {
            this.words = words;
            this.countsAtAnySpeed = countsAtAnySpeed;
        }

        public String words() {
            return words;
        }
    }

    private Finding(Kind kind, String rule, String words, RunResult run) {
        this(kind, rule, words, run, 0, 0, 1, Set.of());
    }

    private static final List<Rule> OF_PROCESSES =
            List.of(Rules.CRASH, Rules.PROGRAM, Rules.LOG_LINE);

    /** Returns null if the run has no violation. A broken rule is the cause of what follows it. */
    static @Nullable Finding of(RunResult run) throws IOException {
        Finding worst = worstOf(run);
        if (worst == null) {
            return null;
        }
        // The reads that show a lost write often begin the next episode.
        List<List<PlannedFault>> last =
                PlanParts.last(worst.episodes(), worst.kind == Kind.LOST_WRITE ? 2 : 1);
        Set<Long> begun =
                worst.faults().stream().map(Results.FaultResult::id).collect(Collectors.toSet());
        last =
                last.stream()
                        .map(
                                episode ->
                                        episode.stream()
                                                .filter(fault -> begun.contains(fault.id()))
                                                .toList())
                        .toList();
        return new Finding(
                worst.kind,
                worst.rule,
                worst.words,
                run,
                0,
                0,
                1,
                Precondition.of(run.scenario().options().nodeCount(), last));
    }

    private static @Nullable Finding worstOf(RunResult run) {
        Symptom worst = worstOf(run.results());
        return worst == null ? null : new Finding(worst.kind, worst.rule, worst.words, run);
    }

    /** What went wrong, whatever the faults were. */
    private record Symptom(Kind kind, String rule, String words) {
        String name() {
            return kind == Kind.BROKEN_RULE ? rule : kind.words;
        }
    }

    private static @Nullable Symptom worstOf(Results results) {
        if (Outcome.of(results.verdict()) != Outcome.VIOLATION) {
            return null;
        }
        Symptom worst = null;
        for (Results.BrokenRule broken : results.brokenRules()) {
            Kind kind = kindOf(Rules.named(broken.rule()));
            if (worst == null || kind.compareTo(worst.kind) < 0) {
                worst = new Symptom(kind, broken.rule(), broken.words());
            } else if (kind == Kind.CRASH && worst.kind == Kind.CRASH) {
                // The end of a process and its last exception are told apart.
                worst = new Symptom(kind, worst.rule, worst.words + "\n" + broken.words());
            }
        }
        if (results.explanation() == null || (worst != null && worst.kind.countsAtAnySpeed)) {
            return worst;
        }
        Kind kind =
                results.onlyStaleReads() == null
                        ? Kind.WRONG_ANSWER
                        : results.onlyStaleReads() ? Kind.STALE_READ : Kind.LOST_WRITE;
        return worst != null && worst.kind.compareTo(kind) < 0
                ? worst
                : new Symptom(kind, Rules.LINEARIZABILITY.name(), results.explanation());
    }

    private static Kind kindOf(Rule rule) {
        if (rule.equals(Rules.DURABLE_WRITES)) {
            return Kind.LOST_WRITE;
        }
        if (rule.equals(Rules.DELIVERY)) {
            return Kind.WRONG_DELIVERY;
        }
        return OF_PROCESSES.contains(rule)
                ? Kind.CRASH
                : rule.isLiveness() ? Kind.STALL : Kind.BROKEN_RULE;
    }

    /** Returns its kind and its preconditions in words. */
    public String title() {
        return kind.words + circumstances();
    }

    /** Returns words that are equal for the same finding in another search. */
    public String name() {
        return new Symptom(kind, rule, words).name() + circumstances();
    }

    /** Returns the {@link #name} for the violation of a single test, or null if it has none. */
    public static @Nullable String nameOf(Results test) {
        Symptom worst = worstOf(test);
        return worst == null ? null : worst.name();
    }

    private String circumstances() {
        return preconditions.isEmpty()
                ? ""
                : preconditions.stream()
                        .map(Precondition::words)
                        .collect(Collectors.joining(", ", " [", "]"));
    }

    boolean isSame(@Nullable Finding other) {
        return other != null && kind == other.kind && rule.equals(other.rule);
    }

    /**
     * Returns whether the bug behind this finding may also have caused the other one. Changes of
     * members have code of their own, and so bugs of their own.
     */
    boolean explains(Finding other) {
        return isSame(other)
                && other.preconditions.containsAll(preconditions)
                && changesMembers() == other.changesMembers();
    }

    private boolean changesMembers() {
        return preconditions.stream().anyMatch(Precondition::changesMembers);
    }

    Finding seenIn(int failed, int all, int roundCount) {
        return new Finding(kind, rule, words, run, failed, all, roundCount, preconditions);
    }

    /** Returns whether it counts without a second try at true speed. */
    boolean isCertain() throws IOException {
        if (kind.countsAtAnySpeed || run.topSpeed() == 1) {
            return true;
        }
        // An overload can end in a stall much later, but not in a stale read.
        List<List<PlannedFault>> episodes = kind == Kind.STALL ? List.of() : episodes();
        return !episodes.isEmpty() && episodes.getLast().getFirst().id() >= run.trueFromFault();
    }

    /** Returns whether it is the crash of a node that the lab could not start again. */
    boolean showsFailedRestart() {
        return kind == Kind.CRASH
                && run.results().faults().stream()
                        .anyMatch(
                                fault ->
                                        "indeterminate".equals(fault.healed())
                                                && FaultKind.ofLabel(fault.kind()).restarts());
    }

    /** Returns whether the explanation of its run says that a node has forgotten something. */
    boolean showsForgetting() {
        if (rule.equals(Rules.PERSISTENT_STATE.name())) {
            return true;
        }
        Explained explained = Explained.of(run.folder());
        Diagnosis.WrongStep step = explained == null ? null : explained.diagnosis().step();
        return step != null && step.rule().equals(Rules.PERSISTENT_STATE.name());
    }

    /**
     * Returns when a rule broke or a node crashed; null for other findings, or if it is unknown.
     */
    private @Nullable Long stepMillis() {
        return run.results().brokenRules().stream()
                .filter(broken -> broken.rule().equals(rule) && kind != Kind.STALL)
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
    List<List<PlannedFault>> episodes() throws IOException {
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
        if (kind == Kind.LOST_WRITE) {
            count = Math.min(count, begunBy(times.getMin(), all) + 2);
        }
        return all.subList(0, Math.max(1, count));
    }

    /** Returns the scenario of its {@link #episodes}. The folder of its run must still exist. */
    Scenario scenario() throws IOException {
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

    /** Returns whether {@link #repeat} uses fast clocks. */
    public boolean repeatsFast() {
        return kind.countsAtAnySpeed && run.scenario().plan().isPaced() && !faults().isEmpty();
    }

    /** Returns the command for a regression test. */
    public String repeat() {
        if (!repeatsFast()) {
            return run.results().repeat() + " --test-count 5";
        }
        List<String> words =
                new ArrayList<>(List.of("--plan", ShortPath.of(run.folder().resolve("plan.json"))));
        new RunFiles(run.folder())
                .test()
                .at("/source/arguments")
                .forEach(word -> words.add(word.asString("")));
        if (Collections.disjoint(
                words,
                List.of("--run", "--bin", "--system", "--compose", "--image", "--cluster"))) {
            // A search of our own node is simulated by default.
            ShellWords.add(words, "--cluster", "docker");
        }
        String workload = run.scenario().load().workload();
        ShellWords.add(
                words,
                "--workload",
                Workloads.parse(workload).name().equals(Scenario.REGISTER) ? null : workload);
        ShellWords.add(
                words, "--waive", run.waived().isEmpty() ? null : Promise.labels(run.waived()));
        return ShellWords.lab("search ") + ShellWords.line(words);
    }

    public String explain() {
        return ShellWords.lab("why ") + ShortPath.argument(run.folder());
    }

    /** Returns the times of the run at which it showed; they are empty if they are unknown. */
    private LongSummaryStatistics millis() throws IOException {
        Results results = run.results();
        LongSummaryStatistics times = new LongSummaryStatistics();
        List<Long> involved = results.counterexampleEvents();
        if (kind == Kind.STALL) {
            times.accept((long) (results.seconds() * 1_000));
        } else if (involved != null && rule.equals(Rules.LINEARIZABILITY.name())) {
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
