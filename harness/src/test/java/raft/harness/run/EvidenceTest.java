package raft.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.checker.Budget;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.harness.cluster.Invocation;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.TerminalSummary;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.plan.Load;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.support.files.Secrets;
import raft.harness.workload.Workloads;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** What a run must show before it is valid: durable data, working writes, and tested faults. */
@Tag("slow")
final class EvidenceTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long RUN_NANOS = 20 * SECOND;
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    /** The outage is so long that the workload retires all keys that had data. */
    private static final FaultPlan KILL =
            new FaultPlan(List.of(new PlannedFault(1, FaultKind.KILL_ALL, 2_000, 15_000, NODES)));

    @TempDir private Path root;

    private final FakeCluster cluster = new FakeCluster();
    private final MemoryStore store = new MemoryStore();
    private SubjectRunDefaults policy =
            new SubjectRunDefaults(
                    Load.USUAL, Set.of(SubjectRunDefaults.Trait.CHECKS_LOAD), List.of());
    private double rate = 40;
    private boolean namesRate;

    EvidenceTest() {
        cluster.executor = store::apply;
    }

    private Results run(String workload, FaultPlan plan) throws Exception {
        return run(workload, FaultChoice.ofPlan(plan), plan);
    }

    private Results run(String workload, FaultChoice choice, FaultPlan plan) throws Exception {
        var parameters =
                new Runs.Given(
                        "fake",
                        "other",
                        false,
                        3,
                        Runs.load(workload, rate, 10, 500),
                        RUN_NANOS / 1_000_000,
                        42);
        return TestRun.run(
                parameters.settings(choice, plan, namesRate),
                policy,
                parameters.origin(),
                (_, _) -> cluster,
                new TestRun.Control(
                        root, Budget.DEFAULT, _ -> {}, _ -> {}, () -> false, new Secrets(), null));
    }

    private static List<String> failedGates(Results results) {
        return results.gates().stream()
                .filter(gate -> !gate.passed())
                .map(Results.GateResult::name)
                .toList();
    }

    private void refuseWhileKilled() {
        cluster.refusal =
                _ -> cluster.injected.size() > cluster.healed.size() ? "not-connected" : null;
    }

    static Stream<String> workloads() {
        return Stream.concat(
                Workloads.offered().stream(),
                Stream.of("serializable", "snapshot-isolation", "read-committed")
                        .map(level -> Workloads.TRANSACTIONS + ":isolation=" + level));
    }

    @ParameterizedTest
    @MethodSource("workloads")
    void storeThatKeepsItsDataIsValid(String workload) throws Exception {
        refuseWhileKilled();
        Results results = run(workload, KILL);
        assertThat(results.verdict()).as("%s", TerminalSummary.lines(results)).isEqualTo("valid");
        assertThat(results.gates()).extracting(Results.GateResult::name).contains("final-writes");
    }

    @ParameterizedTest
    @MethodSource("workloads")
    void storeThatForgetsAtARestartIsAViolation(String workload) throws Exception {
        refuseWhileKilled();
        cluster.onHeal =
                _ -> {
                    store.forget();
                    return FakeCluster.PROVEN;
                };
        assertThat(run(workload, KILL).verdict()).isEqualTo("violation");
    }

    /** Answers each read with the list that {@code shown} makes of the true one. */
    private void changeLists(BiFunction<Invocation, List<Value>, List<Value>> shown) {
        cluster.answer =
                (asked, right) ->
                        FakeCluster.operation(
                                asked,
                                Type.OK,
                                TxnStep.value(
                                        TxnStep.of(right.value()).stream()
                                                .map(step ->
                                                        step.isRead()
                                                                ? step.answered(
                                                                        shown.apply(
                                                                                asked,
                                                                                step.elements()))
                                                                : step)
                                                .toList()),
                                null);
    }

    @Test
    void lostAppendIsFoundAlthoughNoReadHadSeenIt() throws Exception {
        // One append is acknowledged, but never stored.
        List<Invocation> dropped = new ArrayList<>();
        cluster.executor =
                asked -> {
                    boolean drops =
                            dropped.isEmpty()
                                    && cluster.nowNanos() > RUN_NANOS / 2
                                    && TxnStep.of(asked.value()).stream()
                                            .noneMatch(TxnStep::isRead);
                    if (!drops) {
                        return store.apply(asked);
                    }
                    dropped.add(asked);
                    return FakeCluster.operation(asked, Type.OK, asked.value(), null);
                };
        Results results = run("txn-list-append:isolation=read-committed,length=1", FaultPlan.NONE);
        assertThat(results.linearizability()).isEqualTo("valid");
        assertThat(results.verdict()).isEqualTo("violation");
        Value element = TxnStep.of(dropped.getFirst().value()).getFirst().value();
        assertThat(results.brokenRules())
                .singleElement()
                .satisfies(broken -> {
                    assertThat(broken.rule()).isEqualTo("durable writes");
                    assertThat(broken.words()).contains("lost 1 of", "is " + element + " of key");
                });
    }

    @Test
    void oldReadsAreNoLostWrites() throws Exception {
        changeLists((asked, list) -> asked.isRead() ? List.of() : list);
        assertThat(run("txn-list-append:isolation=serializable", KILL).verdict())
                .isEqualTo("valid");
    }

    @Test
    void storeThatShowsAppendsLateIsValidAtReadCommitted() throws Exception {
        changeLists((_, list) -> list.subList(0, Math.max(0, list.size() - 2)));
        Results results = run("txn-list-append:isolation=read-committed,length=1", KILL);
        assertThat(results.verdict()).as("%s", TerminalSummary.lines(results)).isEqualTo("valid");
    }

    @ParameterizedTest
    @ValueSource(strings = {"register", "cas-register", "counter", "txn-list-append"})
    void storeWhoseWritesNeverReturnHasStalled(String workload) throws Exception {
        cluster.refusal =
                asked -> !asked.isRead() && cluster.nowNanos() > 10 * SECOND ? "refused" : null;
        Results results = run(workload, KILL);

        assertThat(results.brokenRules())
                .extracting(Results.BrokenRule::rule)
                .containsExactly("liveness");
        assertThat(failedGates(results)).containsExactly("final-writes");
        Results.Outage writes = Objects.requireNonNull(results.availability().writes());
        Results.Outage reads = Objects.requireNonNull(results.availability().reads());
        assertThat(writes.recoveryMillis()).isEqualTo(-1);
        assertThat(writes.longestUnavailableMillis()).isGreaterThan(39_000);
        assertThat(reads.longestUnavailableMillis()).isLessThan(1_000);
        assertThat(String.join("\n", TerminalSummary.lines(results)))
                .containsPattern("no write succeeded after (9\\.|10\\.0)")
                .containsPattern("kill-all .* -\n");
    }

    @Test
    void programWhoseWritesNeverReturnIsStuck() throws Exception {
        policy = SubjectRunDefaults.PROGRAM;
        cluster.refusal =
                asked -> !asked.isRead() && cluster.nowNanos() > 10 * SECOND ? "refused" : null;
        assertThat(run("register", KILL).brokenRules())
                .extracting(Results.BrokenRule::rule)
                .containsExactly("liveness");
    }

    @Test
    void oneKeyThatTakesNoWriteIsEnoughToSpoilTheRun() throws Exception {
        cluster.refusal =
                asked ->
                        !asked.isRead() && asked.key().equals(Value.of(1)) && cluster.healedAll
                                ? "refused"
                                : null;
        assertThat(failedGates(run("register", KILL))).containsExactly("final-writes");
    }

    @Test
    void finalWriteThatIsAcknowledgedButDroppedIsAViolation() throws Exception {
        cluster.executor =
                asked ->
                        cluster.healedAll && !asked.isRead()
                                ? FakeCluster.operation(asked, Type.OK, asked.value(), null)
                                : store.apply(asked);
        assertThat(run("register", KILL).verdict()).isEqualTo("violation");
    }

    @Test
    void slowStoreThatWritesAtOneNodeFinishesTheFinalWrites() throws Exception {
        long[] busyUntilNanos = {0};
        cluster.executor =
                asked -> {
                    if (!cluster.healedAll || asked.isRead()) {
                        cluster.answerNanos = 1_000_000;
                        return store.apply(asked);
                    }
                    // Writes queue up, also those whose clients have given up.
                    busyUntilNanos[0] =
                            Math.max(busyUntilNanos[0], cluster.nowNanos()) + SECOND * 2 / 5;
                    cluster.answerNanos = busyUntilNanos[0] - cluster.nowNanos();
                    return store.apply(asked);
                };
        cluster.refusal =
                asked ->
                        cluster.healedAll && !asked.isRead() && !asked.node().equals("n3")
                                ? "refused"
                                : null;
        Results results = run("register:keys=60,cas=off", KILL);
        assertThat(results.verdict()).as("%s", TerminalSummary.lines(results)).isEqualTo("valid");
        assertThat(results.seconds()).isGreaterThan(50);
    }

    @Test
    void timeOfTheFinalReadsIsNoOutageOfWrites() throws Exception {
        cluster.answerNanos = SECOND / 20;
        Results results = run("register:keys=400,cas=off", FaultPlan.NONE);
        Results.Outage writes = Objects.requireNonNull(results.availability().writes());
        assertThat(writes.recoveryMillis()).isBetween(0L, 200L);
        assertThat(writes.longestUnavailableMillis()).isLessThan(1_000);
    }

    @Test
    void slowHealAfterTheWorkloadIsNoOutage() throws Exception {
        cluster.healNanos = 8 * SECOND;
        var lasting = new PlannedFault(1, FaultKind.PAUSE_ONE, 2_000, 19_900, NODES);
        Results results = run("register", new FaultPlan(List.of(lasting)));
        assertThat(results.faults().getFirst().healedMillis()).isGreaterThan(27_000);
        assertThat(results.availability().longestUnavailableMillis()).isLessThan(1_000);
        assertThat(results.faults().getFirst().longestUnavailableMillis()).isLessThan(1_000);
        assertThat(results.faults().getFirst().recoveryMillis()).isBetween(0L, 200L);
    }

    @Test
    void onlyARateThatTheUserNamedCanBeMissed() throws Exception {
        rate = 5_000;
        namesRate = true;
        Results results = run("register", KILL);
        assertThat(failedGates(results)).containsExactly("rate");
        assertThat(String.join("\n", TerminalSummary.lines(results)))
                .contains(
                        "of the requested 5000 operations per second; lower --rate or raise"
                                + " --concurrency");
    }

    @Test
    void slowClientsAreEvidenceIfTheLabChoseTheRate() throws Exception {
        cluster.answerNanos = SECOND * 2 / 5;
        Results results = run("register", KILL);
        assertThat(results.operations()).isLessThan(1_000);
        assertThat(results.verdict()).isEqualTo("valid");
        assertThat(results.faults().getFirst().successes()).isPositive();
    }

    @Test
    void faultThatMeetsNoRequestIsNoEvidence() throws Exception {
        // Clients work in the first 8 s, and again from 16 s on.
        var plan =
                new FaultPlan(
                        List.of(new PlannedFault(1, FaultKind.KILL_ONE, 10_000, 12_000, NODES)));
        Results results = run("register:burst=8000", plan);
        assertThat(failedGates(results)).containsExactly("faults-tested");
        assertThat(results.untestedFaults()).containsExactly("kill");
    }

    @Test
    void verdictNamesTheFamiliesThatWereNeverTested() throws Exception {
        Stream.of(FaultKind.Family.DISK, FaultKind.Family.RAFT)
                .flatMap(family -> FaultKind.drawnOf(family).stream())
                .forEach(kind -> cluster.impossible.put(kind, "not here"));
        Results results = run("register", FaultChoice.parse("all"), null);
        assertThat(TerminalSummary.lines(results))
                .anyMatch(line ->
                        line.startsWith("VALID") && line.endsWith("Never tested: disk, raft."));
    }

    @Test
    void familyThatWasPlannedButSkippedIsNoEvidence() throws Exception {
        cluster.onInject =
                fault ->
                        fault.kind().startsWith("disk")
                                ? new FaultOutcome(FaultOutcome.Status.SKIPPED, List.of("not now"))
                                : FakeCluster.PROVEN;
        Results results = run("register", FaultChoice.parse("all"), null);
        assertThat(failedGates(results)).containsExactly("disk-proven");
        assertThat(results.untestedFaults()).containsExactly("disk");
    }

    @Test
    void smallClustersGetNoFaultThatTheyWouldSkip() {
        assertThat(FaultKind.impossibleAmong(3)).isEmpty();
        assertThat(FaultKind.impossibleAmong(2))
                .containsKeys(
                        FaultKind.DISK_BIT_FLIP,
                        FaultKind.DISK_FILE_CUT,
                        FaultKind.MEMBERSHIP_SHRINK)
                .doesNotContainKeys(FaultKind.DISK_LOST_WRITES_ALL, FaultKind.RAFT_ELECTION);
        assertThat(FaultKind.impossibleAmong(1)).containsKey(FaultKind.RAFT_ELECTION);
    }

    @Test
    void followerWhoseCommitIndexStandsStillGetsAWarning() throws Exception {
        cluster.commitIndex = node -> node.equals("n3") ? 5 : 5 + cluster.asked.size();
        Results results = run("register", KILL);
        assertThat(results.verdict()).isEqualTo("valid");
        assertThat(results.warnings())
                .singleElement()
                .asString()
                .startsWith("n3's commit index stood at 5 from 0.0 s");
    }

    @Test
    void commitIndexThatIsOnlyInferredFromMessagesGetsNoWarning() throws Exception {
        cluster.infersStatuses = true;
        cluster.commitIndex = node -> node.equals("n3") ? 5 : 5 + cluster.asked.size();
        assertThat(run("register", KILL).warnings()).isEmpty();
    }

    @Test
    void followerThatStandsStillOnlyDuringAFaultGetsNoWarning() throws Exception {
        var plan =
                new FaultPlan(
                        List.of(
                                new PlannedFault(
                                        1, FaultKind.PARTITION_ONE, 1_000, 19_000, NODES)));
        cluster.commitIndex =
                node ->
                        node.equals("n3") && cluster.injected.size() > cluster.healed.size()
                                ? 5
                                : 5 + cluster.asked.size();
        assertThat(run("register", plan).warnings()).isEmpty();
    }

    @Test
    void slowRollingRestartsNeverOverlap() throws Exception {
        cluster.injectNanos = 100 * SECOND;
        cluster.longestRestartMillis = 120_000;
        var plan =
                new FaultPlan(
                        List.of(
                                new PlannedFault(1, FaultKind.RESTART_ROLLING, 2_000, 6_000, NODES),
                                new PlannedFault(
                                        2, FaultKind.RESTART_ROLLING, 8_000, 12_000, NODES),
                                new PlannedFault(
                                        3, FaultKind.RESTART_ROLLING, 14_000, 18_000, NODES)));
        Results results = run("register", plan);
        assertThat(results.faults())
                .hasSize(3)
                .allMatch(fault -> fault.healed().equals("installed"));
        for (int i = 1; i < 3; i++) {
            assertThat(results.faults().get(i).askedMillis())
                    .isGreaterThanOrEqualTo(results.faults().get(i - 1).installedMillis());
        }
    }
}
