package raft.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import raft.checker.Budget;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryReader;
import raft.checker.history.Value;
import raft.harness.cluster.Completion;
import raft.harness.cluster.NodeCrash;
import raft.harness.explain.report.Results;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultKind.Family;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Recipe;
import raft.harness.faults.Trigger;
import raft.harness.plan.PlanFile;
import raft.harness.real.docker.engine.ProjectFolder;
import raft.harness.support.files.FileFormat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Whole runs in virtual time, on a fake cluster that is correct, wrong, unresponsive or broken. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class TestRunTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final FaultPlan PLAN =
            new FaultPlan(
                    List.of(
                            new PlannedFault(
                                    1, FaultKind.PARTITION_LEADER_ALONE, 2_000, 7_000, NODES),
                            new PlannedFault(2, FaultKind.KILL_LEADER, 8_000, 12_000, NODES)));
    private static final FaultOutcome UNPROVEN =
            new FaultOutcome(FaultOutcome.Status.INDETERMINATE, List.of("no answer"));

    @TempDir private Path root;

    private final FakeCluster cluster = new FakeCluster();

    /** Most of a run's cost is its report, which grows with the number of operations. */
    private double rate = 40;

    private static Runs.Given parameters(double rate) {
        return new Runs.Given(
                "fake", "raft", true, 3, Runs.load("register", rate, 10, 1_000), 20_000, 42);
    }

    private Results run(FaultPlan plan, TestRun.ClusterStarter starter)
            throws IOException, InterruptedException {
        return Runs.run(
                parameters(rate), plan, root, starter, Budget.DEFAULT, line -> {}, () -> false);
    }

    private Results run() throws IOException, InterruptedException {
        return run(PLAN, (folder, progress) -> cluster);
    }

    private History history(Results results) throws IOException {
        return HistoryReader.read(Path.of(results.run()).resolve("history.jsonl"));
    }

    @Test
    void correctStoreUnderProvenFaultsIsValid() throws Exception {
        rate = 200;
        Results results = run();
        assertThat(results.reasons()).isEmpty();
        assertThat(results.gates()).allMatch(Results.GateResult::passed);
        assertThat(results.verdict()).isEqualTo("valid");
        assertThat(results.operations()).isGreaterThan(3_500);
        assertThat(cluster.closed).isTrue();
        assertThat(cluster.healedAll).isTrue();
        assertThat(cluster.healed).isEqualTo(cluster.injected).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({
        "true, false, violation",
        "false, false, insufficient-evidence",
        "true, true, insufficient-evidence"
    })
    void aConfirmedChangeOfMembersMustTakeEffectOnAHealthyCluster(
            boolean isConfirmed, boolean hasOtherFault, String verdict) throws Exception {
        var failed =
                new FaultOutcome(
                        FaultOutcome.Status.INDETERMINATE,
                        List.of("the members are the same"),
                        isConfirmed);
        cluster.onInject = fault -> fault.id() == 1 ? failed : FakeCluster.PROVEN;
        cluster.injectNanos = 2_000_000_000L;
        var removal = new PlannedFault(1, FaultKind.MEMBERSHIP_SHRINK, 2_000, 7_000, NODES);
        var cut = new PlannedFault(2, FaultKind.PARTITION_ONE, 2_500, 6_000, NODES);

        Results results =
                run(
                        new FaultPlan(hasOtherFault ? List.of(removal, cut) : List.of(removal)),
                        (_, _) -> cluster);

        assertThat(results.verdict()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({"50, valid", "5000, insufficient-evidence"})
    void aFaultThatWaitsForWritesMustGetThem(int count, String verdict) throws Exception {
        Path file =
                Files.writeString(
                        root.resolve("plan.json"),
                        """
                        {"schema": 12, "faults": [{"id": 1, "kind": "pause-one", "target": "not-leader", "startMillis": 2000, "endMillis": 2500, "until": "%d writes"}]}
                        """
                                .formatted(count));

        assertThat(run(PlanFile.read(file, NODES), (_, _) -> cluster).verdict()).isEqualTo(verdict);
    }

    @Test
    void everythingOfARunIsInItsFolderAndLatestPointsThere() throws Exception {
        Results results = run();
        Path folder = Path.of(results.run());
        assertThat(folder.getParent()).isEqualTo(root.resolve("register"));
        assertThat(folder.getFileName().toString()).matches("\\d{8}T\\d{6}-42");
        assertThat(folder).isDirectoryContaining(path -> path.endsWith("test.json"));
        assertThat(Files.readString(folder.resolve("test.json")))
                .contains("\"repeat\" : \"./raft test --workload register --time-limit 20s");
        assertThat(Files.readString(folder.resolve("plan.json")))
                .contains("partition-leader-alone")
                .contains("\"resolved\" : \"cut [");
        assertThat(Files.readString(folder.resolve("results.json")))
                .contains("\"verdict\" : \"valid\"");
        assertThat(root.resolve("latest").toRealPath()).isEqualTo(folder.toRealPath());
    }

    @Test
    void historyIsATotalOrderOfPairsInWhichProcessesDoOneThingAtATime() throws Exception {
        History history = history(run());
        Map<Long, HistoryEvent> open = new HashMap<>();
        long lastNanos = 0;
        for (int i = 0; i < history.events().size(); i++) {
            HistoryEvent event = history.events().get(i);
            assertThat(event.index()).isEqualTo(i);
            assertThat(event.timeNanos()).isGreaterThanOrEqualTo(lastNanos);
            lastNanos = event.timeNanos();
            if (event.process() != HistoryEvent.NEMESIS) {
                if (event.type() == Type.INVOKE) {
                    assertThat(open.put(event.process(), event)).isNull();
                } else {
                    HistoryEvent invocation = open.remove(event.process());
                    assertThat(invocation).isNotNull();
                    assertThat(invocation.f()).isEqualTo(event.f());
                    assertThat(invocation.key()).isEqualTo(event.key());
                }
            }
        }
        assertThat(open).isEmpty();
        assertThat(
                        history.events().stream()
                                .filter(event -> event.process() == HistoryEvent.NEMESIS))
                .extracting(HistoryEvent::f)
                .containsExactly(
                        "inject", "inject", "heal", "heal", "inject", "inject", "heal", "heal");
    }

    /**
     * With a budget of 1 ms, the final check runs out of time, but the check during the run has
     * already found the violation.
     */
    @ParameterizedTest
    @CsvSource({"60000", "1"})
    void staleReadIsAViolationWithTheOperationsConcerned(long budgetMillis) throws Exception {
        List<Value> seen = new ArrayList<>();
        cluster.answer =
                (asked, right) -> {
                    if (asked.f().equals("read")
                            && asked.key().equals(Value.of(0))
                            && right.type() == Type.OK) {
                        seen.add(right.value());
                        // After the register has changed several times, one read returns the
                        // initial value.
                        if (seen.size() == 40) {
                            return FakeCluster.operation(asked, Type.OK, Value.NIL, null);
                        }
                    }
                    return right;
                };
        Results results =
                Runs.run(
                        parameters(200),
                        PLAN,
                        root,
                        (folder, progress) -> cluster,
                        new Budget(Duration.ofMillis(budgetMillis), 1L << 30),
                        line -> {},
                        () -> false);
        assertThat(seen).hasSizeGreaterThan(40);
        assertThat(results.verdict()).isEqualTo("violation");
        assertThat(results.explanation()).isNotBlank();
        assertThat(results.counterexample()).isNotEmpty();
    }

    @Test
    void violationIsNotMaskedByALaterFailure() throws Exception {
        rate = 200;
        Set<Value> keys = new HashSet<>();
        int[] count = {0};
        cluster.answer =
                (asked, right) -> {
                    count[0]++;
                    if (count[0] == 3_000) {
                        throw new IllegalStateException("the harness broke");
                    }
                    if (asked.f().equals("read") && keys.add(asked.key())) {
                        return FakeCluster.operation(asked, Type.OK, Value.of(-1), null);
                    }
                    return right;
                };
        Results results = run();
        assertThat(results.verdict()).isEqualTo("violation");
        assertThat(results.reasons()).anyMatch(reason -> reason.contains("the harness broke"));
        assertThat(cluster.closed).isTrue();
    }

    @Test
    void faultThatIsNotProvenIsNoEvidence() throws Exception {
        cluster.onInject =
                fault ->
                        fault.kind().startsWith("partition")
                                ? new FaultOutcome(
                                        FaultOutcome.Status.INDETERMINATE,
                                        List.of("packets still pass"))
                                : FakeCluster.PROVEN;
        Results results = run();
        assertThat(results.verdict()).isEqualTo("insufficient-evidence");
        assertThat(results.linearizability()).isEqualTo("valid");
        assertThat(results.gates())
                .filteredOn(gate -> !gate.passed())
                .extracting(Results.GateResult::name)
                .containsExactly("partition-proven");
    }

    @Test
    void slowlyInjectedFaultStaysActiveForAtLeastHalfOfItsTime() throws Exception {
        cluster.injectNanos = 900_000_000;
        Results results =
                run(
                        new FaultPlan(
                                List.of(
                                        new PlannedFault(
                                                1, FaultKind.PAUSE_ONE, 2_000, 3_000, NODES))),
                        (folder, progress) -> cluster);
        Results.FaultResult pause = results.faults().getFirst();
        assertThat(pause.installedMillis()).isBetween(2_900L, 3_000L);
        assertThat(pause.healAskedMillis() - pause.installedMillis()).isBetween(500L, 600L);
    }

    @Test
    void progressNamesAFaultWhileItIsInjectedAndWhileItIsHealed() throws Exception {
        cluster.injectNanos = 6_000_000_000L;
        cluster.healNanos = 4_000_000_000L;
        var rolling = new PlannedFault(1, FaultKind.RESTART_ROLLING, 2_000, 3_000, NODES);
        List<String> lines = new ArrayList<>();

        Runs.run(
                parameters(20),
                new FaultPlan(List.of(rolling)),
                root,
                (_, _) -> cluster,
                Budget.DEFAULT,
                lines::add,
                () -> false);

        // A log has a line only if the fault or the leader has changed.
        assertThat(lines)
                .filteredOn(line -> line.contains(" unknown "))
                .extracting(line -> line.substring(0, 5) + line.substring(line.lastIndexOf("  ")))
                .containsExactly("  0 s  no fault", "  5 s  restart-rolling", " 15 s  no fault");
    }

    @Test
    void faultWaitsForAKilledNodeThatTakesLongToReturn() throws Exception {
        cluster.healNanos = 15_000_000_000L;
        FaultPlan plan =
                new FaultPlan(
                        List.of(
                                new PlannedFault(1, FaultKind.KILL_ONE, 2_000, 7_000, NODES),
                                new PlannedFault(
                                        2, FaultKind.PARTITION_ONE, 8_000, 12_000, NODES)));
        Results results = run(plan, (folder, progress) -> cluster);
        Results.FaultResult first = results.faults().getFirst();
        Results.FaultResult second = results.faults().getLast();
        assertThat(first.healedMillis()).isBetween(22_000L, 22_200L);
        assertThat(second.askedMillis() - first.healedMillis()).isBetween(0L, 100L);
        assertThat(second.healAskedMillis() - second.askedMillis()).isBetween(4_000L, 4_100L);
        assertThat(results.verdict()).as("%s", results.gates()).isEqualTo("valid");
    }

    /** A dead node cannot be frozen, so a pause during the kill could not be proven. */
    @Test
    void pauseWaitsForAKillThatWasProvenLate() throws Exception {
        cluster.injectNanos = 3_000_000_000L;
        FaultPlan plan =
                new FaultPlan(
                        List.of(
                                new PlannedFault(1, FaultKind.KILL_MAJORITY, 2_000, 4_000, NODES),
                                new PlannedFault(2, FaultKind.PAUSE_ALL, 4_500, 7_000, NODES)));
        List<Results.FaultResult> faults = run(plan, (folder, progress) -> cluster).faults();
        assertThat(faults.getLast().askedMillis() - faults.getFirst().healedMillis())
                .isBetween(0L, 100L);
    }

    /** A frozen node cannot shut down, so the restart would not be proven. */
    @Test
    void pauseWaitsForASlowRollingRestart() throws Exception {
        cluster.injectNanos = 15_000_000_000L;
        FaultPlan plan =
                new FaultPlan(
                        List.of(
                                new PlannedFault(1, FaultKind.RESTART_ROLLING, 2_000, 7_000, NODES),
                                new PlannedFault(2, FaultKind.PAUSE_ONE, 8_000, 12_000, NODES)));
        List<Results.FaultResult> faults = run(plan, (folder, progress) -> cluster).faults();
        assertThat(faults.getLast().askedMillis() - faults.getFirst().installedMillis())
                .isBetween(0L, 100L);
    }

    @Test
    void firstFaultWaitsForTheFirstWrite() throws Exception {
        cluster.refusal = asked -> cluster.nowNanos() < 9_000_000_000L ? "starting" : null;
        Results results = run();
        Results.FaultResult first = results.faults().getFirst();
        assertThat(first.askedMillis()).isBetween(9_000L, 9_200L);
        assertThat(first.healAskedMillis() - first.askedMillis()).isBetween(4_900L, 5_100L);
        assertThat(results.verdict()).as("%s", results.gates()).isEqualTo("valid");
    }

    @Test
    void faultsThatEndBeforeTheFirstWriteAreNoEvidence() throws Exception {
        cluster.refusal = asked -> cluster.healed.size() < 2 ? "starting" : null;
        Results results = run();
        assertThat(results.verdict()).isEqualTo("insufficient-evidence");
        assertThat(results.gates())
                .filteredOn(gate -> !gate.passed())
                .extracting(Results.GateResult::name)
                .containsExactly("faults-hit-data");
    }

    @Test
    void faultForTheLeaderWaitsForALeader() throws Exception {
        cluster.leaderless = nanos -> nanos > 7_000_000_000L && nanos < 9_000_000_000L;
        Results results = run();
        Results.FaultResult kill = results.faults().getLast();
        assertThat(kill.kind()).isEqualTo("kill-leader");
        assertThat(kill.leaderBefore()).isNotNull();
        assertThat(kill.askedMillis()).isBetween(9_000L, 9_200L);
        assertThat(kill.healAskedMillis() - kill.askedMillis()).isBetween(4_000L, 4_100L);
    }

    @Test
    void faultAtTheVeryBeginningWaitsForTheFirstLookAtTheNodes() throws Exception {
        FaultPlan plan =
                new FaultPlan(List.of(new PlannedFault(1, FaultKind.KILL_LEADER, 0, 4_000, NODES)));
        Results results = run(plan, (folder, progress) -> cluster);
        assertThat(results.faults().getFirst().leaderBefore()).isEqualTo("n1");
    }

    @Test
    void faultForALeaderThatNeverComesIsNotInjectedAndNoEvidence() throws Exception {
        cluster.leaderless = nanos -> true;
        Results results = drawn("partition-leader-alone");
        assertThat(results.verdict()).isEqualTo("insufficient-evidence");
        assertThat(cluster.injected).isEmpty();
        assertThat(results.gates())
                .extracting(Results.GateResult::words)
                .anyMatch(words -> words.contains("never started, because the run ended or"));
    }

    /**
     * If a system does not report its leader, "partition" can still be proven, but
     * "partition-leader-alone" cannot.
     */
    @Test
    void leaderFaultIsNoEvidenceIfTheLeaderWasUnknown() throws Exception {
        cluster.term = 0;
        cluster.leaderYields = false;
        cluster.leaderless = nanos -> true;
        assertThat(failed(drawn("partition"))).isEmpty();
        Results results = drawn("partition-leader-alone");
        assertThat(failed(results)).contains("partition-leader-alone-proven");
        assertThat(results.gates())
                .extracting(Results.GateResult::words)
                .anyMatch(words -> words.endsWith("hit a random node because no leader was known"));
    }

    @Test
    void withoutAKnownLeaderANamedFaultThatOnlyPrefersItHitsAnyNode() throws Exception {
        cluster.term = 0;
        cluster.leaderYields = false;
        cluster.leaderless = nanos -> true;
        cluster.whyNoLeader = "nobody asks for the leader";
        Results results = drawn("resources-memory", line -> {});
        assertThat(failed(results)).isEmpty();
        assertThat(results.faults()).isNotEmpty();
    }

    @Test
    void withoutAKnownLeaderNoLeaderFaultsArePickedAndALineSaysWhy() throws Exception {
        cluster.term = 0;
        cluster.leaderYields = false;
        cluster.leaderless = nanos -> true;
        cluster.whyNoLeader = "nobody asks for the leader";
        List<String> lines = new ArrayList<>();
        Results usual = drawn("partition,kill,pause", lines::add);
        assertThat(failed(usual)).isEmpty();
        assertThat(usual.faults())
                .isNotEmpty()
                .extracting(fault -> FaultKind.ofLabel(fault.kind()))
                .doesNotContainAnyElementsOf(FaultKind.forLeader());
        assertThat(lines).containsOnlyOnce(cluster.whyNoLeader);
        assertThat(lines).noneMatch(line -> line.contains("no leader"));
    }

    @Test
    void leaderFaultIsRefusedWithTheReasonIfTheLeaderCannotBeKnown() throws Exception {
        cluster.whyNoLeader = "nobody asks for the leader";
        Results results = drawn("kill-leader");
        assertThat(results.verdict()).isEqualTo("insufficient-evidence");
        assertThat(results.gates())
                .extracting(Results.GateResult::words)
                .anyMatch(words -> words.contains("not possible here: nobody asks for the leader"));
        assertThat(cluster.injected).isEmpty();
        assertThat(cluster.healed).isEmpty();
    }

    @Test
    void operationThatNeverSucceedsIsNoEvidence() throws Exception {
        cluster.answer =
                (asked, right) ->
                        asked.f().equals("cas")
                                ? FakeCluster.operation(
                                        asked, Type.FAIL, asked.value(), "refused: unsupported")
                                : right;
        Results results = run();
        assertThat(results.gates())
                .filteredOn(gate -> !gate.passed())
                .extracting(Results.GateResult::name)
                .containsExactly("cas-succeeded");
        assertThat(results.verdict()).isNotEqualTo("valid");
    }

    /** The cluster refuses nearly everything until the final reads. */
    @Test
    void tooFewSuccessfulOperationsAreNoEvidence() throws Exception {
        rate = 200;
        cluster.refusal =
                asked ->
                        !cluster.healedAll && cluster.asked.size() > 200
                                ? "not-connected: Connection refused"
                                : null;
        Results results = run();
        assertThat(results.verdict()).isEqualTo("insufficient-evidence");
        assertThat(results.linearizability()).isEqualTo("valid");
        assertThat(failed(results))
                .containsExactly("read-succeeded", "write-succeeded", "cas-succeeded");
        assertThat(results.gates().stream().filter(gate -> !gate.passed()))
                .allMatch(gate -> gate.words().matches("[1-9].* succeeded; only .* 10 % .*"));
    }

    @Test
    void successesBetweenLongFaultsAreEnoughEvidence() throws Exception {
        cluster.refusal =
                asked ->
                        cluster.injected.size() > cluster.healed.size()
                                ? "refused: not-leader"
                                : null;
        Results results =
                run(
                        new FaultPlan(
                                List.of(
                                        new PlannedFault(
                                                1,
                                                FaultKind.PARTITION_MAJORITY,
                                                2_000,
                                                10_000,
                                                NODES),
                                        new PlannedFault(
                                                2, FaultKind.KILL_ALL, 11_000, 18_000, NODES))),
                        (folder, progress) -> cluster);
        assertThat(results.verdict()).as("%s", results.gates()).isEqualTo("valid");
    }

    /** A failed comparison is a normal answer of a working system. */
    @Test
    void comparisonsThatFailedCountAsWork() throws Exception {
        int[] count = {0};
        cluster.answer =
                (asked, right) ->
                        asked.f().equals("cas") && ++count[0] > 10
                                ? FakeCluster.operation(
                                        asked, Type.FAIL, asked.value(), "compare-failed")
                                : right;
        assertThat(failed(run())).isEmpty();
    }

    @Test
    void leaderThatSurvivesAllLeaderFaultsIsNoEvidence() throws Exception {
        cluster.leaderYields = false;
        Results results = run();
        assertThat(results.gates())
                .filteredOn(gate -> !gate.passed())
                .extracting(Results.GateResult::name)
                .containsExactly("leader-changed");
    }

    @Test
    void anElectionDuringAShortFaultIsEvidenceToo() throws Exception {
        var usual = cluster.onInject;
        cluster.onInject =
                fault -> {
                    cluster.leaderYields = false;
                    return usual.apply(fault);
                };
        FaultPlan plan =
                new FaultPlan(
                        List.of(
                                new PlannedFault(
                                        1, FaultKind.PARTITION_LEADER_ALONE, 2_000, 3_000, NODES),
                                PLAN.faults().getLast()));
        assertThat(failed(run(plan, (_, _) -> cluster))).isEmpty();
    }

    @Test
    void clientGetsANewProcessNumberAfterAnUnknownOutcome() throws Exception {
        cluster.answer =
                (asked, right) ->
                        asked.f().equals("write") && asked.process() < 10
                                ? FakeCluster.operation(asked, Type.INFO, asked.value(), "timeout")
                                : right;
        History history = history(run());
        Set<Long> dead = new HashSet<>();
        for (HistoryEvent event : history.events()) {
            assertThat(dead).doesNotContain(event.process());
            if (event.type() == Type.INFO && event.process() >= 0) {
                dead.add(event.process());
            }
        }
        assertThat(dead).isNotEmpty();
        assertThat(history.events()).anyMatch(event -> event.process() >= 10);
    }

    @Test
    void brokenConnectionIsNotReportedAsAFullDisk() throws Exception {
        int[] count = {0};
        cluster.answer =
                (asked, right) -> {
                    if (++count[0] == 500) {
                        throw new UncheckedIOException(new IOException("connection reset"));
                    }
                    return right;
                };
        assertThat(run().reasons())
                .anyMatch(reason -> reason.contains("connection reset"))
                .noneMatch(reason -> reason.contains("free some space"));
    }

    @Test
    void runThatCannotBeRecordedSaysWhatToDo() throws Exception {
        Results results =
                run(
                        PLAN,
                        (folder, progress) -> {
                            Path samples = folder.resolve("nodes/n1/status.jsonl");
                            try {
                                Files.createDirectories(samples.resolve("in the way"));
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                            return cluster;
                        });
        assertThat(results.verdict()).isEqualTo("error");
        assertThat(results.reasons()).anyMatch(reason -> reason.contains("free some space"));
    }

    @Test
    void clusterThatDoesNotStartIsAnErrorWithItsOwnMessage() throws Exception {
        Results results =
                run(
                        PLAN,
                        (folder, progress) -> {
                            throw new TestRun.ClusterException(
                                    "no Docker daemon answers; start one with docker/engine up",
                                    null);
                        });
        assertThat(results.verdict()).isEqualTo("error");
        assertThat(results.reasons())
                .containsExactly("no Docker daemon answers; start one with docker/engine up");
        assertThat(results.linearizability()).isEqualTo("not-checked");
    }

    @Test
    void interruptedRunKeepsAndJudgesWhatItHas() throws Exception {
        long[] asked = {0};
        Results results =
                Runs.run(
                        parameters(200),
                        PLAN,
                        root,
                        (folder, progress) -> cluster,
                        Budget.DEFAULT,
                        line -> {},
                        () -> ++asked[0] > 2_000);
        assertThat(results.verdict()).isEqualTo("error");
        assertThat(results.linearizability()).isEqualTo("valid");
        assertThat(history(results).events()).isNotEmpty();
        assertThat(cluster.closed).isTrue();
    }

    @Test
    void planIsReadBackAsItWasSaved() throws Exception {
        FaultPlan plan = FaultPlan.generate(5, NODES, Set.of(Family.values()), 60_000);
        RunFolder folder = RunFolder.create(root, "register", 1, java.time.Instant.EPOCH);
        folder.save("plan.json", FileFormat.PLAN, PlanFile.document(plan, null));
        assertThat(PlanFile.read(folder.path().resolve("plan.json"), NODES)).isEqualTo(plan);
    }

    private static PlannedFault triggered(long id, FaultKind kind, Trigger trigger, long start) {
        return new PlannedFault(
                id, kind, trigger, start, start + 1_000, NODES, kind.complete(new TreeMap<>()));
    }

    @Test
    void triggeredFaultBeginsWhenALeaderIsElectedAndLastsItsTime() throws Exception {
        Results results =
                run(
                        new FaultPlan(
                                List.of(
                                        triggered(
                                                1,
                                                FaultKind.PAUSE_ONE,
                                                new Trigger.LeaderElected(),
                                                1_000),
                                        new PlannedFault(
                                                2, FaultKind.KILL_LEADER, 5_000, 9_000, NODES))),
                        (folder, progress) -> cluster);
        Results.FaultResult pause =
                results.faults().stream().filter(f -> f.id() == 1).findFirst().orElseThrow();
        assertThat(pause.askedMillis()).isBetween(5_000L, 5_600L);
        assertThat(pause.healAskedMillis() - pause.askedMillis()).isBetween(950L, 1_100L);
    }

    @Test
    void faultAtALogIndexThatNeverComesIsNotEvidence() throws Exception {
        Results results =
                run(
                        new FaultPlan(
                                List.of(
                                        triggered(
                                                1,
                                                FaultKind.PAUSE_ONE,
                                                new Trigger.LogIndex(1),
                                                1_000),
                                        triggered(
                                                2,
                                                FaultKind.KILL_ONE,
                                                new Trigger.LogIndex(1_000_000),
                                                1_000))),
                        (folder, progress) -> cluster);
        assertThat(results.faults()).extracting(Results.FaultResult::id).containsExactly(1L);
        assertThat(results.verdict()).isEqualTo("insufficient-evidence");
        assertThat(failed(results)).containsExactly("kill-proven", "faults-started");
        assertThat(results.gates())
                .extracting(Results.GateResult::words)
                .contains(
                        "fault 2 (kill-one) never started, because 'log-index 1000000' did not"
                                + " happen");
    }

    @Test
    void planWrittenByHandNeedsOnlyKindsAndTimes() throws Exception {
        Path file = root.resolve("p.json");
        Files.writeString(
                file,
                """
                {"schema": 3, "faults": [
                  {"id": 1, "kind": "kill-one", "startMillis": 2000, "endMillis": 3000,
                   "target": "not-leader", "until": "fault 2 started"},
                  {"id": 2, "kind": "pause-one", "startMillis": 5000, "endMillis": 6000}
                ]}
                """);
        Results results = run(PlanFile.read(file, NODES), (folder, progress) -> cluster);
        Results.FaultResult kill = results.faults().getFirst();
        Results.FaultResult pause = results.faults().getLast();
        assertThat(kill.action()).isEqualTo("kill [n2]");
        assertThat(kill.healAskedMillis()).isBetween(5_050L, 5_150L);
        assertThat(pause.action()).isEqualTo("pause [n1]");
        assertThat(pause.healAskedMillis()).isBetween(6_000L, 6_100L);
        assertThat(failed(results)).isEmpty();
    }

    @Test
    void planInTheDocumentIsTheRecipeThatItDescribes() throws Exception {
        String document = Files.readString(ProjectFolder.find().resolve("docs/plans.md"));
        Path file = root.resolve("p.json");
        int start =
                document.indexOf(
                        "{\"schema\": " + FileFormat.PLAN.version(), document.indexOf("## Events"));
        Files.writeString(file, document.substring(start, document.indexOf("```", start)));
        assertThat(PlanFile.read(file, NODES).faults())
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields(
                        "startMillis", "endMillis")
                .containsExactlyElementsOf(
                        Recipe.PARTITION_STALE_LEADER.faults(1, 2_000, 7_000, NODES));
    }

    private static PlannedFault withEvents(long id, long start, String trigger, String until) {
        return new PlannedFault(id, FaultKind.PAUSE_ONE, start, start + 1_000, NODES)
                .on(Trigger.parse(trigger), Trigger.parse(until));
    }

    @Test
    void faultStartsWhenANodeLogsALine() throws Exception {
        FaultPlan plan =
                new FaultPlan(
                        List.of(
                                withEvents(1, 5_000, "time", "time"),
                                withEvents(2, 2_000, "log-line I LEAD", "time"),
                                withEvents(3, 2_000, "log-line started", "time")));
        Results results =
                run(
                        plan,
                        (folder, progress) -> {
                            write(folder.resolve("nodes/n3"), "started\n");
                            cluster.onInject =
                                    fault -> {
                                        if (fault.id() == 1) {
                                            write(
                                                    folder.resolve("nodes/n3"),
                                                    "started\nnow I LEAD term 2\n");
                                        }
                                        return FakeCluster.PROVEN;
                                    };
                            return cluster;
                        });
        assertThat(results.faults())
                .extracting(Results.FaultResult::id)
                .as("'started' was logged before fault 3 began to wait for it")
                .containsExactly(1L, 2L);
        assertThat(results.faults().getLast().askedMillis()).isBetween(5_000L, 5_200L);
    }

    /** Runs two faults. After the first, the cluster refuses everything for the given time. */
    private Results recoveringAfter(long nanos) throws Exception {
        cluster.mustRecover = true;
        cluster.refusal =
                invocation ->
                        !cluster.injected.isEmpty() && cluster.nowNanos() < 3_000_000_000L + nanos
                                ? "no leader"
                                : null;
        return run(
                new FaultPlan(
                        List.of(
                                withEvents(1, 2_000, "time", "time"),
                                withEvents(2, 4_000, "time", "time"))),
                (folder, progress) -> cluster);
    }

    @Test
    void nextFaultWaitsUntilTheClusterHasRecovered() throws Exception {
        assertThat(recoveringAfter(20_000_000_000L).faults().getLast().askedMillis())
                .isBetween(23_000L, 24_000L);
    }

    @Test
    void runEndsIfTheClusterDoesNotRecover() throws Exception {
        Results results = recoveringAfter(40_000_000_000L);

        assertThat(results.faults()).hasSize(1);
        assertThat(results.gates())
                .extracting(Results.GateResult::words)
                .contains("the final reads never began");
    }

    @Test
    void faultWhoseEndingEventNeverHappensEndsTenSecondsLater() throws Exception {
        Results results =
                run(
                        new FaultPlan(List.of(withEvents(1, 2_000, "time", "log-index 1000000"))),
                        (folder, progress) -> cluster);
        assertThat(results.faults().getFirst().healAskedMillis()).isBetween(13_000L, 13_200L);
    }

    /** In the second run, the leader disappears, so the recipe's last fault never starts. */
    @Test
    void recipeThatWasAskedForMustBeCompleted() throws Exception {
        assertThat(failed(drawn("kill-stale-leader"))).isEmpty();
        long begunNanos = cluster.nowNanos();
        cluster.leaderless = nanos -> nanos > begunNanos + 3_000_000_000L;
        Results results = drawn("kill-stale-leader");
        assertThat(failed(results)).contains("kill-stale-leader-proven");
        assertThat(results.gates())
                .extracting(Results.GateResult::words)
                .anyMatch(words -> words.endsWith("but the preset's last fault never started"));
    }

    @Test
    void impossibleRecipeIsReportedOnlyIfRequestedByName() {
        Map<FaultKind, String> impossible =
                Map.of(FaultKind.DISK_LOST_WRITES_ALL, "not on this moon");
        assertThat(FaultChoice.parse("kill").impossible(impossible)).isEmpty();
        assertThat(FaultChoice.parse("kill,kill-power-after-write").impossible(impossible))
                .containsExactly(
                        "kill-power-after-write faults are not possible here: not on this moon");
    }

    private Results drawn(String faults) throws Exception {
        return drawn(faults, line -> {});
    }

    private Results drawn(String faults, Consumer<String> told) throws Exception {
        return Runs.run(
                parameters(200),
                FaultChoice.parse(faults),
                null,
                root,
                (folder, progress) -> cluster,
                Budget.DEFAULT,
                told,
                () -> false);
    }

    @Test
    void allMeansEveryFaultThatTheClusterSupports() throws Exception {
        for (FaultKind kind : FaultKind.values()) {
            if (kind.family() != Family.PAUSE && kind.family() != Family.KILL) {
                cluster.impossible.put(kind, "not on this moon");
            }
        }
        Results all = drawn("all");
        assertThat(all.verdict()).as("%s", all).isEqualTo("valid");
        assertThat(all.faults())
                .extracting(Results.FaultResult::kind)
                .allMatch(kind -> cluster.impossible.get(FaultKind.ofLabel(kind)) == null);
    }

    @Test
    void kindThatWasAskedForByNameAndIsNotPossibleIsNotEnoughEvidence() throws Exception {
        cluster.impossible.put(FaultKind.PACKETS_DELAY, "not on this moon");
        cluster.onInject =
                fault -> new FaultOutcome(FaultOutcome.Status.SKIPPED, List.of("not on this moon"));
        Results one = drawn("packets-delay,pause");
        assertThat(one.verdict()).isEqualTo("insufficient-evidence");
        assertThat(one.gates())
                .anyMatch(gate ->
                        gate.name().equals("packets-delay-proven")
                                && !gate.passed()
                                && gate.words().contains("not on this moon"));
    }

    @Test
    void invalidPlanIsRefusedWithItsFileName() throws Exception {
        Path file = root.resolve("p.json");
        for (String bad :
                List.of(
                        "",
                        "{",
                        "[]",
                        "{\"schema\":2,\"faults\":[{\"id\":1,\"kind\":\"clock-jump\",\"startMillis\":0,"
                            + "\"endMillis\":1,\"order\":[\"n1\",\"n2\",\"n3\"],"
                            + "\"parameters\":{\"offsetMoons\":1}}]}",
                        "{\"schema\":2,\"faults\":[{\"id\":1,\"kind\":\"kill-one\",\"trigger\":\"full"
                            + " moon\","
                            + "\"startMillis\":0,\"endMillis\":1,\"order\":[\"n1\",\"n2\",\"n3\"]}]}",
                        "{\"schema\":3,\"faults\":[{\"id\":1,\"kind\":\"kill-one\",\"until\":\"fault"
                            + " 2 ended\",\"startMillis\":0,\"endMillis\":1}]}",
                        "{\"schema\":3,\"faults\":[{\"id\":1,\"kind\":\"kill-one\","
                                + "\"target\":\"moon\",\"startMillis\":0,\"endMillis\":1}]}",
                        "{\"schema\":1}",
                        "{\"schema\":1,\"faults\":[{\"id\":1,\"kind\":\"kill-one\",\"startMillis\":5,\"endMillis\":1,"
                            + "\"order\":[\"n1\",\"n2\",\"n3\"]}]}",
                        "{\"schema\":1,\"faults\":[{\"id\":1,\"kind\":\"kill-moon\",\"startMillis\":0,\"endMillis\":1,"
                            + "\"order\":[\"n1\",\"n2\",\"n3\"]}]}",
                        "{\"schema\":1,\"faults\":[{\"id\":1,\"kind\":\"kill-one\",\"startMillis\":0,\"endMillis\":1,"
                            + "\"order\":[\"x\"]}]}",
                        "{\"schema\":1,\"faults\":[{\"id\":1,\"kind\":null,\"startMillis\":0,\"endMillis\":1}]}")) {
            Files.writeString(file, bad);
            org.assertj.core.api.Assertions.assertThatThrownBy(() -> PlanFile.read(file, NODES))
                    .as(bad)
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("p.json");
        }
    }

    @Test
    void planWhoseOrderNamesANodeTwiceIsRefused() throws IOException {
        Path file = root.resolve("p.json");
        Files.writeString(
                file,
                """
                {"schema":3,"faults":[{"id":1,"kind":"kill-all","startMillis":0,"endMillis":1,
                "order":["n1","n1","n2"]}]}
                """);
        org.assertj.core.api.Assertions.assertThatThrownBy(() -> PlanFile.read(file, NODES))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("its field 'order' is [n1, n1, n2]");
    }

    @Test
    void nodeThatStoppedItselfByABugIsAViolationAlthoughTheHistoryIsLinearizable()
            throws Exception {
        Results results =
                run(
                        PLAN,
                        (folder, progress) -> {
                            write(
                                    folder.resolve("nodes/n2"),
                                    "2026-01-01T00:00:00.000Z INFO  n2 fine\n"
                                            + "2026-01-01T00:00:01.000Z ERROR n2 stopped by a bug:"
                                            + " election safety: n1 and n3 both lead term 3\n"
                                            + "  state: {}\n"
                                            + "java.lang.IllegalStateException: election safety\n");
                            return cluster;
                        });
        assertThat(results.verdict()).isEqualTo("violation");
        assertThat(results.linearizability()).isEqualTo("valid");
        assertThat(results.reasons())
                .containsExactly(
                        "n2 stopped by a bug: election safety: n1 and n3 both lead term 3");
    }

    @Test
    void crashMessageOfAnyLanguageInTheLogOfOurNodeIsAViolation() throws Exception {
        for (String words :
                List.of(
                        "panic: runtime error: index out of range",
                        "{\"level\":\"panic\",\"msg\":\"tocommit is out of range\"}",
                        "thread 'main' panicked at src/raft.rs:12:5",
                        "Traceback (most recent call last):",
                        "Exception in thread \"loop\" java.lang.NullPointerException")) {
            Results results =
                    run(
                            PLAN,
                            (folder, progress) -> {
                                write(
                                        folder.resolve("nodes/n3"),
                                        "started\n" + words + "\nbecause\n");
                                return new FakeCluster();
                            });
            assertThat(results.verdict()).as(words).isEqualTo("violation");
            assertThat(results.reasons().getFirst())
                    .startsWith("n3 ")
                    .containsAnyOf(words, "out of range", "because");
        }
    }

    @Test
    void nodeThatEndedByItselfIsAViolation() throws Exception {
        cluster.crashes = List.of(new NodeCrash("n2", "n2 ended by itself with exit code 134"));
        Results results = run();
        assertThat(results.verdict()).isEqualTo("violation");
        assertThat(results.reasons()).containsExactly("n2 ended by itself with exit code 134");
    }

    // ---- Gates (checks for enough evidence): if one fails, the run is not valid

    private static List<String> failed(Results results) {
        return results.gates().stream()
                .filter(gate -> !gate.passed())
                .map(Results.GateResult::name)
                .toList();
    }

    @Test
    void faultThatIsNotProvenToBeGoneAgainIsNoEvidence() throws Exception {
        cluster.onHeal =
                fault ->
                        new FaultOutcome(
                                FaultOutcome.Status.INDETERMINATE,
                                List.of("should have been down, but was already running"));
        Results results = run();
        assertThat(results.verdict()).isEqualTo("insufficient-evidence");
        assertThat(failed(results)).containsExactly("partition-proven", "kill-proven");
        assertThat(results.gates().stream().filter(gate -> !gate.passed()))
                .allMatch(gate -> gate.words().contains("not proven to be healed"));
    }

    private Results twoPausesOfWhichTheFirst(
            FaultOutcome.Status injected, FaultOutcome.Status healed) throws Exception {
        FakeCluster other = new FakeCluster();
        other.onInject =
                fault ->
                        fault.id() == 1
                                ? new FaultOutcome(injected, List.of("no answer"))
                                : FakeCluster.PROVEN;
        other.onHeal =
                fault ->
                        fault.id() == 1
                                ? new FaultOutcome(healed, List.of("no answer"))
                                : FakeCluster.PROVEN;
        return run(
                new FaultPlan(
                        List.of(
                                new PlannedFault(1, FaultKind.PAUSE_ONE, 2_000, 5_000, NODES),
                                new PlannedFault(2, FaultKind.PAUSE_ONE, 8_000, 11_000, NODES))),
                (folder, progress) -> other);
    }

    private Results runWithGeneratedPlan() throws Exception {
        var given =
                new Runs.Given(
                        "fake", "store", false, 3, Runs.load("register", 50, 10, 1_000), 6_000, 42);
        var choice = FaultChoice.of(List.of(FaultKind.Family.PAUSE));
        return Runs.run(
                given, choice, null, root, (_, _) -> cluster, Budget.DEFAULT, _ -> {}, () -> false);
    }

    @Test
    void anUnprovenFaultGetsASecondTryWhichIsSavedInThePlan() throws Exception {
        cluster.onInject = fault -> fault.id() == 1 ? UNPROVEN : FakeCluster.PROVEN;

        Results results = runWithGeneratedPlan();

        assertThat(results.gates()).filteredOn(gate -> !gate.passed()).isEmpty();
        assertThat(PlanFile.content(Path.of(results.run(), "plan.json")).plan().faults())
                .extracting(PlannedFault::startMillis)
                .containsExactly(750L, 6_000L);
    }

    @Test
    void thePlanWaitsUntilTheNodesAreBackFromAPowerLoss() throws Exception {
        cluster.healNanos = 8_000_000_000L;
        var loss = new PlannedFault(1, FaultKind.DISK_LOST_WRITES_ALL, 2_000, 3_000, NODES);
        var pause = new PlannedFault(2, FaultKind.PAUSE_ONE, 4_000, 5_000, NODES);

        var faults = run(new FaultPlan(List.of(loss, pause)), (_, _) -> cluster).faults();

        assertThat(faults.getLast().askedMillis())
                .isGreaterThanOrEqualTo(faults.getFirst().healedMillis());
    }

    @Test
    void aFaultGetsNoThirdTry() throws Exception {
        cluster.onInject = _ -> UNPROVEN;

        assertThat(runWithGeneratedPlan().verdict()).isEqualTo("insufficient-evidence");
        assertThat(cluster.injected).hasSize(2);
    }

    @Test
    void aProvenFaultGetsNoSecondTry() throws Exception {
        assertThat(runWithGeneratedPlan().faults()).hasSize(1);
    }

    /** A fault whose injection was not proven may still have happened. */
    @Test
    void oneFaultThatMayStillBeActiveSpoilsTheEvidence() throws Exception {
        Results results =
                twoPausesOfWhichTheFirst(
                        FaultOutcome.Status.INDETERMINATE, FaultOutcome.Status.INDETERMINATE);
        assertThat(results.verdict()).isEqualTo("insufficient-evidence");
        assertThat(results.gates())
                .filteredOn(gate -> !gate.passed())
                .extracting(Results.GateResult::words)
                .containsExactly("1 of 2 pause faults were proven, 1 not proven to be healed");
    }

    @ParameterizedTest
    @CsvSource({"INDETERMINATE, INSTALLED", "INDETERMINATE, SKIPPED", "SKIPPED, SKIPPED"})
    void unprovenFaultThatIsGoneDoesNotSpoilTheEvidence(
            FaultOutcome.Status injected, FaultOutcome.Status healed) throws Exception {
        assertThat(twoPausesOfWhichTheFirst(injected, healed).verdict()).isEqualTo("valid");
    }

    /** The first fault is supposed to end while a majority of the nodes is down. */
    private static FaultPlan endingInVain(FaultKind kind) {
        return new FaultPlan(
                List.of(
                        new PlannedFault(1, kind, 2_000, 5_000, NODES),
                        new PlannedFault(2, FaultKind.KILL_MAJORITY, 4_000, 19_900, NODES)));
    }

    private static final FaultOutcome NOBODY_LEADS =
            new FaultOutcome(FaultOutcome.Status.INDETERMINATE, List.of("no node leads"));

    @ParameterizedTest
    @EnumSource(names = {"MEMBERSHIP_SHRINK", "CLOCK_JUMP"})
    void blockedHealIsRetriedAfterTheOtherFaultEnds(FaultKind kind) throws Exception {
        cluster.onHeal =
                fault ->
                        fault.id() == 2 || cluster.healed.stream().anyMatch(done -> done.id() == 2)
                                ? FakeCluster.PROVEN
                                : NOBODY_LEADS;
        Results results = run(endingInVain(kind), (folder, progress) -> cluster);
        assertThat(cluster.healed).extracting(ActiveFault::id).containsExactly(1L, 2L, 1L);
        assertThat(results.faults()).allMatch(fault -> fault.healed().equals("installed"));
    }

    @Test
    void membersThatNeverComeBackAreReportedAsNotHealed() throws Exception {
        cluster.onHeal = fault -> fault.id() == 2 ? FakeCluster.PROVEN : NOBODY_LEADS;
        Results results =
                Runs.run(
                        parameters(200),
                        FaultChoice.parse("membership-shrink,kill-majority"),
                        endingInVain(FaultKind.MEMBERSHIP_SHRINK),
                        root,
                        (folder, progress) -> cluster,
                        Budget.DEFAULT,
                        line -> {},
                        () -> false);
        assertThat(results.verdict()).isEqualTo("insufficient-evidence");
        assertThat(failed(results)).containsExactly("membership-shrink-proven");
    }

    @Test
    void operationsThatNeverOverlapAreNoEvidence() throws Exception {
        // One operation starts per second and takes at most 10 ms.
        Results results =
                Runs.run(
                        parameters(1),
                        FaultPlan.NONE,
                        root,
                        (folder, progress) -> cluster,
                        Budget.DEFAULT,
                        line -> {},
                        () -> false);
        assertThat(failed(results)).contains("concurrent");
        assertThat(results.verdict()).isEqualTo("insufficient-evidence");
    }

    @Test
    void keysThatCannotBeReadAtTheEndAreNoEvidence() throws Exception {
        cluster.answer =
                (asked, right) ->
                        cluster.healedAll && asked.f().equals("read")
                                ? FakeCluster.operation(asked, Type.FAIL, asked.value(), "timeout")
                                : right;
        Results results = run();
        assertThat(failed(results)).contains("final-reads");
        assertThat(results.verdict()).isEqualTo("insufficient-evidence");
        assertThat(results.availability().longestUnavailableMillis()).isGreaterThan(20_000);
    }

    @Test
    void membersThatEndInDifferentStatesAreAViolation() throws Exception {
        cluster.statusJson = node -> "{\"stateHash\":\"" + (node.equals("n3") ? "b" : "a") + "\"}";
        Results results = run();
        assertThat(results.verdict()).isEqualTo("violation");
        assertThat(results.linearizability()).isEqualTo("valid");
        assertThat(results.reasons())
                .containsExactly(
                        "n1 and n3 have applied the log up to index 1 and hold different states"
                                + " (hashes a and b)");
        assertThat(results.gates())
                .extracting(Results.GateResult::words)
                .contains("the members' states differ: " + results.reasons().getFirst());
    }

    @Test
    void everyMemberMustReportItsFinalStateHash() throws Exception {
        cluster.statusJson = node -> node.equals("n2") ? "{}" : "{\"stateHash\":\"a\"}";
        Results results = run();
        assertThat(failed(results)).containsExactly("states-compared");
        assertThat(results.verdict()).isEqualTo("insufficient-evidence");

        FakeCluster equal = new FakeCluster();
        equal.statusJson = node -> "{\"stateHash\":\"a\"}";
        results = run(PLAN, (folder, progress) -> equal);
        assertThat(results.verdict()).isEqualTo("valid");
        assertThat(results.gates())
                .extracting(Results.GateResult::words)
                .contains("all 3 members hold the same state a after index 1");
    }

    @Test
    void twoWritesAcknowledgedAtOneIndexMeanALostWrite() throws Exception {
        cluster.answer =
                (asked, right) ->
                        asked.f().equals("write") && right.logIndex() > 500
                                ? withPlace(right, 500)
                                : right;
        Results results = run();
        assertThat(results.verdict()).isEqualTo("violation");
        assertThat(results.linearizability()).isEqualTo("valid");
        assertThat(results.reasons().getFirst())
                .startsWith("acknowledged and then lost: write ")
                .contains("both acknowledged at index 500");
    }

    private static Completion.Operation withPlace(Completion.Operation right, long logIndex) {
        return new Completion.Operation(
                right.invocation(),
                right.type(),
                right.value(),
                right.node(),
                right.error(),
                right.term(),
                logIndex);
    }

    @Test
    void eachFaultReportsUnavailabilityAndRecoveryTime() throws Exception {
        // While a fault is active, every operation fails.
        cluster.answer =
                (asked, right) ->
                        cluster.injected.size() > cluster.healed.size()
                                ? FakeCluster.operation(
                                        asked, Type.FAIL, asked.value(), "refused: not-leader")
                                : right;
        Results.FaultResult fault = run().faults().getFirst();
        assertThat(fault.longestUnavailableMillis())
                .isBetween(
                        fault.healAskedMillis() - fault.askedMillis() - 20,
                        fault.healedMillis() - fault.askedMillis() + 500);
        assertThat(fault.recoveryMillis()).isBetween(0L, 500L);
    }

    private static void write(Path nodeFolder, String log) {
        try {
            Files.createDirectories(nodeFolder);
            Files.writeString(nodeFolder.resolve("node.log"), log);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @Test
    void statusSamplesAreSaved() throws Exception {
        Path samples = Path.of(run().run()).resolve("nodes/n1/status.jsonl");
        assertThat(Files.readAllLines(samples))
                .hasSizeGreaterThan(4)
                .allMatch(line -> line.contains("\"time\":") && line.endsWith("\"status\":{}}"));
    }
}
