package raft.harness.virtual.sim;

import org.jspecify.annotations.Nullable;

import raft.checker.Budget;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryHeader;
import raft.checker.history.TxnStep;
import raft.harness.explain.why.ViolationSignatures;
import raft.harness.judge.Evidence;
import raft.harness.judge.FaultTotals;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Judgment;
import raft.harness.judge.Overheard;
import raft.harness.judge.ReachedGoals;
import raft.harness.judge.Rules;
import raft.harness.judge.RunRecord;
import raft.harness.plan.Scenario;
import raft.harness.plan.coverage.Coverage;
import raft.harness.run.Interpreter;
import raft.harness.run.JudgedRun;
import raft.harness.run.RunJudge;
import raft.harness.workload.Workload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * One simulated run in memory, from scenario to verdict.
 *
 * <p>First, the workload runs with faults, and Raft's safety rules are checked after every event.
 * Then a liveness check tests whether the cluster works again without faults. Finally, the checker
 * judges the history.
 */
public final class SimRun {
    private static final Budget BUDGET = new Budget(Duration.ofSeconds(10), 256L << 20);

    private static final long FINAL_PHASE_NANOS = 30_000_000_000L;

    /**
     * The result of a run.
     *
     * @param judgment the verdict; it names only one problem, even if there were several
     * @param digest fingerprint of all events
     * @param simulatedNanos duration of the run in virtual time
     * @param history what the clients saw
     * @param coverage the situations that the run reached; null if the simulator itself failed
     * @param faults what the planned faults did
     * @param afterRun whether a safety rule broke only during the final liveness check
     * @param messages what the lab understood of the messages between nodes; null if it did not
     *     need to read them
     * @param signature null unless the run failed
     * @param judged null if the simulator itself failed
     */
    public record Result(
            Judgment judgment,
            long digest,
            long eventCount,
            long simulatedNanos,
            long operationCount,
            List<HistoryEvent> history,
            @Nullable Coverage coverage,
            List<RunRecord.FaultRecord> faults,
            boolean afterRun,
            Overheard.@Nullable Reading messages,
            @Nullable FindingSignature signature,
            FaultTotals provenFaults,
            @Nullable JudgedRun judged) {
        /** Returns the result of a run in which the simulator itself has failed. */
        public static Result ofSimulator(RuntimeException failure) {
            Judgment crash =
                    Judgment.violation(Rules.SIMULATOR, "the simulator failed: " + failure);
            FindingSignature signature = FindingSignature.ofRule(Rules.SIMULATOR.name(), null);
            return new Result(
                    crash,
                    0,
                    0,
                    0,
                    0,
                    List.of(),
                    null,
                    List.of(),
                    false,
                    null,
                    signature,
                    FaultTotals.NONE,
                    null);
        }

        /** Returns its signature as a list, which is empty if the run has passed. */
        public List<FindingSignature> signatures() {
            return signature == null ? List.of() : List.of(signature);
        }

        public boolean failed() {
            return judgment.isViolation();
        }
    }

    private SimRun() {}

    public static Result run(
            Scenario scenario, NodeCode code, SimulatedCluster.@Nullable Trace trace) {
        List<HistoryEvent> events = new ArrayList<>();
        Workload workload = scenario.makeWorkload();
        List<String> functions = workload.functions();
        try (SimulatedCluster cluster = code.start(scenario.options())) {
            cluster.trace(trace);
            MemoryLog log = new MemoryLog();
            if (!scenario.plan().logTexts().isEmpty()) {
                cluster.nodeLog(log);
            }
            Interpreter interpreter =
                    new Interpreter(
                            cluster,
                            workload,
                            scenario.plan(),
                            new Interpreter.Options(
                                    scenario.runNanos(),
                                    scenario.concurrency(),
                                    scenario.operationTimeoutNanos(),
                                    FINAL_PHASE_NANOS),
                            events::add,
                            log,
                            line -> {},
                            () -> !cluster.brokenRules().isEmpty());
            RunRecord record = interpreter.run();
            cluster.conclude();
            boolean brokenAfterwards = false;
            if (cluster.brokenRules().isEmpty()) {
                cluster.demandLiveness();
                brokenAfterwards = !cluster.brokenRules().isEmpty();
            }
            Coverage coverage = cluster.coverage();
            coverage.goals().addAll(ReachedGoals.of(record, cluster));
            coverage.reached(cluster.messages().progress().constellations());
            noteOperations(coverage, functions, workload.functions(), record);
            return judge(scenario, cluster, events, record, coverage, brokenAfterwards);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the simulated run was interrupted", e);
        }
    }

    /**
     * @param planned the workload's functions before the run
     * @param kept those without the ones that the store said it lacks, which need no success
     */
    private static void noteOperations(
            Coverage coverage, List<String> planned, List<String> kept, RunRecord record) {
        for (String f : planned) {
            coverage.tried(f, record.count(f, HistoryEvent.Type.OK) > 0 || !kept.contains(f));
        }
        if (planned.contains(TxnStep.FUNCTION)) {
            coverage.tried("append", record.hadData());
        }
    }

    private static Result judge(
            Scenario scenario,
            SimulatedCluster cluster,
            List<HistoryEvent> events,
            RunRecord record,
            Coverage coverage,
            boolean brokenAfterwards) {
        Evidence evidence = new Evidence(history(scenario, events), record, cluster.brokenRules());
        JudgedRun judged =
                new RunJudge(scenario.makeWorkload().profile(), BUDGET).judgeInMemory(evidence);
        Judgment verdict = judged.verdict();
        boolean unsafe = cluster.brokenRules().contains(verdict) && !verdict.rule().isLiveness();
        Overheard overheard =
                cluster instanceof Overheard.Source source ? source.overheard() : null;
        return new Result(
                verdict,
                cluster.digest(),
                cluster.eventCount(),
                cluster.nowNanos(),
                events.stream().filter(e -> e.type() == HistoryEvent.Type.INVOKE).count(),
                events,
                coverage,
                record.faults(),
                brokenAfterwards && unsafe,
                overheard == null ? null : overheard.reading(),
                verdict.isViolation()
                        ? ViolationSignatures.of(List.of(verdict), judged.onlyStaleReads())
                                .getFirst()
                        : null,
                FaultTotals.of(record),
                judged);
    }

    /** Returns the events of a scenario's run as a history. */
    private static History history(Scenario scenario, List<HistoryEvent> events) {
        Workload workload = scenario.makeWorkload();
        HistoryHeader header =
                new HistoryHeader(
                        HistoryHeader.SCHEMA,
                        "sim",
                        workload.name(),
                        workload.model(),
                        Scenario.members(scenario.options()),
                        scenario.options().seed());
        return new History(header, events);
    }
}
