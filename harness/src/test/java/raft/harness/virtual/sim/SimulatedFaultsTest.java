package raft.harness.virtual.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.plan.SimulatedFaults;
import raft.harness.plan.coverage.Sometimes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** Checks that the simulation injects and heals each kind of fault, or says why it cannot. */
@Tag("slow")
final class SimulatedFaultsTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5");

    /** Runs five nodes for ten seconds, with one fault in the middle and no other disturbance. */
    private static SimRun.Result run(FaultKind kind) {
        return run(kind, 10);
    }

    private static SimRun.Result run(FaultKind kind, int seconds) {
        PlannedFault fault = new PlannedFault(1, kind, 3_000, (seconds - 2) * 1_000L, NODES);
        return run(NodeCode.right(), seconds, fault);
    }

    private static SimRun.Result run(NodeCode code, int seconds, PlannedFault... faults) {
        return SimRun.run(
                new Scenario(
                        SimOptions.defaults(7, 5).calm(),
                        new FaultPlan(List.of(faults)),
                        seconds * 1_000_000_000L,
                        100,
                        10),
                code,
                null);
    }

    private static List<HistoryEvent> ends(SimRun.Result result, String f) {
        return result.history().stream()
                .filter(event ->
                        event.process() == HistoryEvent.NEMESIS
                                && event.f().equals(f)
                                && event.type() != HistoryEvent.Type.INVOKE)
                .toList();
    }

    private static String evidence(HistoryEvent event) {
        return event.value() instanceof Value.Seq(List<Value> lines) ? lines.toString() : "";
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "MEMBERSHIP_ASK_ADD")
    void kindIsInjectedAndHealedOrSkippedWithAReason(FaultKind kind) {
        SimRun.Result result = run(kind);
        assertThat(result.judgment().words()).as(kind.label()).isEmpty();
        HistoryEvent.Type wanted =
                SimulatedFaults.impossible().containsKey(kind)
                        ? HistoryEvent.Type.FAIL
                        : HistoryEvent.Type.OK;
        assertThat(ends(result, "inject"))
                .singleElement()
                .satisfies(event -> {
                    assertThat(event.type()).isEqualTo(wanted);
                    assertThat(evidence(event)).hasSizeGreaterThan(10);
                });
        assertThat(ends(result, "heal"))
                .singleElement()
                .satisfies(event -> assertThat(event.type()).isEqualTo(wanted));
    }

    @ParameterizedTest
    @EnumSource(
            value = FaultKind.class,
            names = {
                "PACKETS_LOSS",
                "PACKETS_DELAY",
                "PACKETS_DUPLICATE",
                "PACKETS_REORDER",
                "PACKETS_CORRUPT",
                "PACKETS_RATE",
                "PARTITION_FLAPPING"
            })
    void requestedShareOfMessagesIsAffected(FaultKind kind) {
        String evidence = evidence(ends(run(kind), "heal").getFirst());
        long[] counts =
                java.util.regex.Pattern.compile("([0-9]+) of ([0-9]+) messages")
                        .matcher(evidence)
                        .results()
                        .flatMapToLong(match ->
                                java.util.stream.LongStream.of(
                                        Long.parseLong(match.group(1)),
                                        Long.parseLong(match.group(2))))
                        .toArray();
        assertThat(counts).as(evidence).hasSize(2);
        double share = (double) counts[0] / counts[1];
        switch (kind) {
            case PACKETS_LOSS, PACKETS_DUPLICATE, PACKETS_REORDER ->
                    assertThat(share).as(evidence).isBetween(0.15, 0.25);
            case PACKETS_CORRUPT -> assertThat(share).as(evidence).isBetween(0.01, 0.03);
            case PARTITION_FLAPPING -> assertThat(share).as(evidence).isBetween(0.02, 0.7);
            default -> assertThat(share).as(evidence).isEqualTo(1);
        }
    }

    @Test
    void clockStaysRightIfAJumpIsHealedAfterAReset() {
        SimRun.Result result =
                run(
                        NodeCode.right(),
                        5,
                        new PlannedFault(1, FaultKind.CLOCK_JUMP, 1_000, 4_000, NODES),
                        new PlannedFault(2, FaultKind.CLOCK_RESET, 2_000, 3_000, NODES));
        assertThat(evidence(ends(result, "heal").getLast())).contains("wrong by 0 ms");
    }

    @ParameterizedTest
    @EnumSource(
            value = FaultKind.class,
            names = {"KILL_ONE", "DISK_LOST_WRITES"})
    void nodeThatEndsIsRecordedAsDown(FaultKind kind, @TempDir Path folder) throws IOException {
        NodeLogFiles files = new NodeLogFiles(folder);
        NodeCode recorded =
                NodeCode.right()
                        .around(cluster -> {
                            cluster.nodeLog(files);
                            return cluster;
                        });
        run(recorded, 5, new PlannedFault(1, kind, 2_000, 3_000, NODES));
        assertThat(Files.readString(folder.resolve("raft.jsonl")))
                .as("a node is down in the third second")
                .containsPattern("\"millis\":2[0-9]{3},.*is no longer running");
    }

    @Test
    void nodeWithAFailingDiskHalts() {
        assertThat(evidence(ends(run(FaultKind.DISK_ERROR), "heal").getFirst()))
                .contains("runs again");
    }

    @Test
    void fullDisksRefuseWritesAndServeReadsUntilThereIsSpace() {
        SimRun.Result result = run(FaultKind.DISK_FULL_ALL, 40);
        assertThat(result.judgment().words()).isEmpty();
        List<HistoryEvent> history = result.history();
        int refused =
                history.indexOf(
                        history.stream()
                                .filter(event -> String.valueOf(event.error()).contains("no-space"))
                                .findFirst()
                                .orElseThrow());
        int healed = history.indexOf(ends(result, "heal").getFirst());
        assertThat(history.subList(refused, healed))
                .filteredOn(event -> event.type() == HistoryEvent.Type.OK)
                .extracting(HistoryEvent::f)
                .containsOnly("read");
        assertThat(history.subList(healed, history.size()))
                .anyMatch(
                        event -> event.type() == HistoryEvent.Type.OK && event.f().equals("write"));
    }

    @Test
    void powerLossLosesUnsyncedWrites() {
        assertThat(evidence(ends(run(FaultKind.DISK_LOST_WRITES_LEADER), "inject").getFirst()))
                .matches(".*lost power, which destroyed [1-9][0-9]* unsynced writes.*");
        assertThat(evidence(ends(run(FaultKind.DISK_TORN_WRITE), "inject").getFirst()))
                .contains("one of them only in part");
    }

    @ParameterizedTest
    @CsvSource({
        "disk-log-missing, has lost its log of [1-9]",
        "disk-log-end, 'has a flipped bit at byte [0-9]+ of wal-[0-9]+.log, in the last record'",
        "disk-sync-fails-once, sync failed and its unsynced data is lost; the node stopped",
        "disk-full-all, n5's disk is full: no file can"
    })
    void effectOnTheDiskIsInTheHistory(String label, String words) {
        assertThat(evidence(ends(run(FaultKind.ofLabel(label)), "inject").getFirst()))
                .containsPattern(words);
    }

    @ParameterizedTest
    @EnumSource(
            value = FaultKind.class,
            names = {"DISK_BIT_FLIP", "DISK_LOG_END", "DISK_LOG_MISSING"})
    void nodeWithADamagedLogIsRepairedByTheOthers(FaultKind kind) {
        SimRun.Result result = run(kind);
        assertThat(result.judgment().words()).isEmpty();
        assertThat(Objects.requireNonNull(result.coverage()).never())
                .doesNotContain(Sometimes.LOG_REPAIRED);
    }

    /** OutlinePhasesTest has additions after a removal. */
    @Test
    void anAdditionWithoutARemovalIsSkippedWithAReason() {
        SimRun.Result result = run(FaultKind.MEMBERSHIP_ASK_ADD);
        assertThat(result.judgment().words()).isEmpty();
        assertThat(ends(result, "inject"))
                .map(HistoryEvent::type)
                .containsExactly(HistoryEvent.Type.FAIL);
        assertThat(evidence(ends(result, "inject").getFirst())).contains("not known to be removed");
    }
}
