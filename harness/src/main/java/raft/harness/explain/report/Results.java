package raft.harness.explain.report;

import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import raft.checker.Verdict;
import raft.checker.history.HistoryEvent;
import raft.checker.model.Isolation;
import raft.checker.txn.Anomaly;
import raft.harness.judge.FaultTotals;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Gate;
import raft.harness.judge.Judgment;
import raft.harness.judge.Outcome;
import raft.harness.judge.Overheard;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The content of results.json. The name of each time field gives its unit. Points in time count
 * from the start of the workload.
 *
 * @param verdict {@link Outcome#label}
 * @param operations number of client operations that were started
 * @param seconds from the first operation to the end of the final writes
 * @param secondsToFirstOperation from the start of the harness's JVM; -1 if unknown
 * @param run the run's folder
 * @param system name and version of the system under test, for example "etcd 3.5.16"; if the
 *     version is unknown, the name of the image or null
 * @param explanation which operations contradict each other; null unless there is a violation
 * @param counterexample the smallest impossible part of the history that was found, as history
 *     lines; null unless there is a violation
 * @param counterexampleEvents the indexes of the events in {@code counterexample}
 * @param wrongAnswer index of the event with the answer that {@code explanation} calls wrong
 * @param isolation the level that transactions were checked for; null for other operations
 * @param invariant the model of an imported history, if it was checked for that instead of
 *     linearizability
 * @param anomaly what transactions did wrong, or null
 * @param reasons the other reasons for the verdict: broken rules, errors, and why the checker gave
 *     up. The conditions for enough evidence are in {@code gates}
 * @param brokenRules broken rules other than linearizability, with their times
 * @param linearizability the checker's own verdict, also on transactions, before the gates are
 *     applied: "valid", "violation", "unknown" or "not-checked"
 * @param counts number of history events by kind of operation, then by type (invoke, ok, fail,
 *     info)
 * @param errors how often each error occurred
 * @param repeat the command that repeats the run
 * @param untested operations that the verdict does not cover, because the system or the workload's
 *     settings lack them; only "cas" so far
 * @param untestedFaults the requested families, kinds and recipes of faults that the run never
 *     tested
 * @param warnings oddities that do not change the verdict
 * @param stuckNodes if the cluster was stuck: which nodes stopped answering, and their last
 *     exceptions
 * @param selfTest if the self-test failed: its last events
 * @param messages what the lab understood of the messages between nodes; null if it did not need to
 *     read them
 * @param waived the promises that the run left out
 * @param onlyStaleReads whether a wrong history of registers is right without the reads that may be
 *     old; null for other histories
 * @param situations see {@link raft.harness.faults.GoalCounts#byLabel}
 * @param signatures the identities of its violations; the first is the run's finding
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Results(
        String verdict,
        long operations,
        double seconds,
        double secondsToFirstOperation,
        String run,
        @Nullable String system,
        @Nullable String explanation,
        @Nullable List<String> counterexample,
        @Nullable List<Long> counterexampleEvents,
        @Nullable Long wrongAnswer,
        @Nullable String isolation,
        @Nullable String invariant,
        @Nullable AnomalyResult anomaly,
        List<String> reasons,
        List<BrokenRule> brokenRules,
        String linearizability,
        double checkSeconds,
        List<GateResult> gates,
        Map<String, Map<String, Long>> counts,
        Map<String, Long> errors,
        double overlappedShare,
        List<FaultResult> faults,
        List<LeaderResult> leaders,
        Availability availability,
        String repeat,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> untested,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> untestedFaults,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> stuckNodes,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> selfTest,
        Overheard.@Nullable Reading messages,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> waived,
        @Nullable Boolean onlyStaleReads,
        Map<String, Long> situations,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<FindingSignature> signatures,
        FaultTotals provenFaults) {

    /** Returns whether the final reads and writes have succeeded. */
    public boolean hasFinalPhase() {
        List<GateResult> last =
                gates.stream().filter(gate -> Gate.isOfFinalPhase(gate.name)).toList();
        return !last.isEmpty() && last.stream().allMatch(GateResult::passed);
    }

    /** Returns the outcome that the run would have without its violations. */
    public Outcome withoutViolations() {
        if (!verdict.equals(Outcome.VIOLATION.label())) {
            return Outcome.of(verdict);
        }
        if (linearizability.equals(Outcome.UNKNOWN.label())) {
            return Outcome.UNKNOWN;
        }
        if (!otherReasons().isEmpty()) {
            return Outcome.ERROR;
        }
        return gates.stream().allMatch(GateResult::passed)
                ? Outcome.VALID
                : Outcome.INSUFFICIENT_EVIDENCE;
    }

    /** Returns whether its cluster has stalled in a way that a busy machine could explain. */
    public boolean hasDoubtfulStall() {
        return gates.stream().anyMatch(gate -> gate.name.equals(Gate.DOUBTFUL_STALL.name()));
    }

    /** Returns the indexes of an explanation's events, or null if there is no explanation. */
    public static @Nullable List<Long> eventsOf(Verdict.@Nullable Explanation why) {
        return why == null ? null : why.events().stream().map(HistoryEvent::index).toList();
    }

    /** Returns the index of an explanation's wrong answer, or null if it is unknown. */
    public static @Nullable Long wrongAnswer(Verdict.@Nullable Explanation why) {
        return why == null || why.wrongAnswer() == null ? null : why.wrongAnswer().index();
    }

    /** Returns the value of {@code isolation} for a model. */
    public static @Nullable String isolation(String model) {
        return Isolation.named(model) == null ? null : model;
    }

    /** Returns what a valid history is: "linearizable", "serializable", … */
    public String promise() {
        return Isolation.promiseOf(String.valueOf(invariant == null ? isolation : invariant));
    }

    /** Returns how many operations ended with ok. */
    public long succeeded() {
        return counts.values().stream().mapToLong(byType -> byType.getOrDefault("ok", 0L)).sum();
    }

    /** Returns the reasons, and then the failed gates. */
    public List<String> objections() {
        return Stream.concat(
                        reasons.stream(),
                        gates.stream().filter(gate -> !gate.passed).map(GateResult::words))
                .toList();
    }

    /**
     * Returns why the run is not valid, apart from the {@link #explanation}. A violation needs no
     * evidence, so its failed gates do not count.
     */
    public List<String> whyNotValid() {
        return verdict.equals(Outcome.VIOLATION.label()) ? reasons : objections();
    }

    /** Returns the reasons that are no broken rules, such as errors of the lab. */
    List<String> otherReasons() {
        return reasons.stream()
                .filter(reason -> brokenRules.stream().noneMatch(one -> reason.endsWith(one.words)))
                .toList();
    }

    /**
     * A broken rule other than linearizability.
     *
     * @param millis when it happened; -1 if unknown
     * @param words what happened, with the names of the nodes
     * @param finding the words without their heading, which names the rule and perhaps the time
     * @param node the node that broke the rule; "" if the check does not say
     * @param nodes see {@link Judgment#nodes}
     * @param proof the numbers of the messages that show it
     */
    public record BrokenRule(
            String rule,
            long millis,
            String words,
            String finding,
            String node,
            List<String> nodes,
            List<Long> proof) {
        /** Returns what a judgment says, with the time since the start of the workload. */
        public static BrokenRule of(Judgment broken, long millis) {
            return new BrokenRule(
                    broken.rule().name(),
                    millis,
                    broken.words(),
                    broken.finding(),
                    broken.node(),
                    broken.nodes(),
                    broken.proof());
        }
    }

    /**
     * What transactions did wrong.
     *
     * @param name for example "G-single-realtime"
     * @param cycle empty if the anomaly needs no cycle
     */
    public record AnomalyResult(String name, List<CycleStep> cycle) {
        /** Returns null if there is no explanation, or it is not about transactions. */
        public static @Nullable AnomalyResult of(Verdict.@Nullable Explanation why) {
            Anomaly anomaly = why == null ? null : why.anomaly();
            return anomaly == null
                    ? null
                    : new AnomalyResult(
                            anomaly.name(),
                            anomaly.cycle().stream()
                                    .map(link ->
                                            new CycleStep(
                                                    link.from(),
                                                    link.to(),
                                                    link.dependency().label(),
                                                    link.why()))
                                    .toList());
        }
    }

    /**
     * Why the transaction {@code from} must precede {@code to}.
     *
     * @param dependency "ww", "wr", "rw" or "rt"
     */
    public record CycleStep(String from, String to, String dependency, String why) {}

    public record GateResult(String name, boolean passed, String words) {}

    /**
     * @param injected "installed" (proven), "skipped", "indeterminate" (tried but not proven) or
     *     "never" (the run ended first)
     * @param healed result of the heal, with the same values as {@code injected}; "installed" means
     *     that the fault is proven to be gone
     * @param longestUnavailableMillis longest time in which no operation succeeded, between the
     *     start of the fault and the first success after its end; -1 if not recorded
     * @param recoveryMillis from the end of the fault to the first success of an operation started
     *     after it; -1 if there was none
     * @param writes the last two for writes alone; null unless clients both wrote and read
     * @param reads the same for reads
     * @param successes number of operations that succeeded during the fault; -1 if not recorded
     */
    public record FaultResult(
            long id,
            String kind,
            String action,
            @Nullable String leaderBefore,
            long askedMillis,
            long installedMillis,
            long healAskedMillis,
            long healedMillis,
            String injected,
            List<String> injectEvidence,
            String healed,
            List<String> healEvidence,
            long longestUnavailableMillis,
            long recoveryMillis,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Outage writes,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Outage reads,
            long successes) {
        /** Returns the longer outage and the later recovery of writes and reads. */
        Outage worst() {
            if (writes == null || reads == null) {
                return new Outage(longestUnavailableMillis, recoveryMillis);
            }
            boolean recovered = writes.recoveryMillis >= 0 && reads.recoveryMillis >= 0;
            return new Outage(
                    Math.max(writes.longestUnavailableMillis, reads.longestUnavailableMillis),
                    recovered ? Math.max(writes.recoveryMillis, reads.recoveryMillis) : -1);
        }
    }

    /** The outage of writes or of reads. The fields are as in {@link Availability}. */
    public record Outage(long longestUnavailableMillis, long recoveryMillis) {}

    public record LeaderResult(long seenMillis, String leader, long term) {}

    /**
     * @param longestUnavailableMillis longest time in which no operation succeeded
     * @param recoveryMillis from the last heal to the first success of an operation started after
     *     it; -1 if there was none
     * @param writes the last two for writes alone; null unless clients both wrote and read
     * @param reads the same for reads
     */
    public record Availability(
            long firstSuccessMillis,
            long longestUnavailableMillis,
            long recoveryMillis,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Outage writes,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Outage reads) {}
}
