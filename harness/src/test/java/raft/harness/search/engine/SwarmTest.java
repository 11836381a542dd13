package raft.harness.search.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.ClientPattern;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.faults.GoalCounts;
import raft.harness.faults.PlannedFault;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.FaultCounts;
import raft.harness.plan.Scenario;
import raft.harness.plan.episodes.ClusterCapabilities;
import raft.harness.plan.episodes.EpisodeSelector;
import raft.harness.plan.episodes.OutlinePosition;
import raft.harness.search.Deadline;
import raft.harness.search.SearchOptions;
import raft.harness.search.warm.EpisodeSelectionInputs;
import raft.harness.search.warm.FakeRunner;
import raft.harness.search.warm.OptionalStoreFeature;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Feeds clusters that only pretend to run, as a search with a seed and a count does in virtual
 * time.
 */
@Tag("slow")
final class SwarmTest {
    @TempDir private Path root;
    private final List<String> notices = new ArrayList<>();
    private final CommandRecord record = new CommandRecord();

    /**
     * Returns the scenarios that a search plays.
     *
     * @param fails the ingredient whose writes get no answer, or null
     * @param startSeconds how slow the machine is
     */
    private List<Scenario> search(int stormCount, OptionalStoreFeature fails, double startSeconds) {
        var builder = new SearchOptions.Builder(root);
        builder.namesSeed = true;
        builder.count = stormCount;
        SearchOptions options = builder.build(List.of(), Set.of());
        var agenda =
                new EpisodeSelector(
                        1,
                        LongStream.range(0, stormCount).iterator(),
                        new OutlinePosition(1, 1, 1, Map.of()),
                        true);
        var rota = new ClusterShapeRotation(0);
        var supportedStoreFeatures = new SupportedStoreFeatures(options, record, notices::add);
        List<Scenario> played = new ArrayList<>();
        for (var shape = rota.first(); agenda.hasNextStorm(); shape = rota.next()) {
            var feed =
                    new EpisodeFeeder(
                            shape,
                            options,
                            agenda,
                            rota,
                            Set.of(),
                            _ -> false,
                            SearchBudget.fixed(Deadline.NEVER),
                            supportedStoreFeatures,
                            ExecutionMode.SCHEDULED);
            var cluster =
                    new ClusterCapabilities(
                            options.members(shape.size()),
                            Set.of(FaultKind.values()),
                            500,
                            true,
                            true);
            var progress =
                    new EpisodeSelectionInputs(
                            cluster,
                            FakeRunner.CALIBRATION,
                            new GoalCounts(),
                            Set.of(),
                            0,
                            startSeconds,
                            startSeconds < 1,
                            true,
                            startSeconds > 1,
                            ExecutionMode.SCHEDULED,
                            Set.of(OptionalStoreFeature.values()),
                            true,
                            FaultCounts.NONE);
            for (Scenario next = feed.next(progress); next != null; next = feed.next(progress)) {
                played.add(next);
                feed.recorded(
                        write(Value.of("3_64kB"), fails == OptionalStoreFeature.LARGE_VALUES));
                feed.recorded(write(Value.NIL, fails == OptionalStoreFeature.DELETES));
            }
            if (feed.trial != null) {
                supportedStoreFeatures.failed(feed.trial, List.of(), false);
            }
        }
        return played;
    }

    private static HistoryEvent write(Value value, boolean isUnknown) {
        return new HistoryEvent(
                0,
                0,
                0,
                isUnknown ? HistoryEvent.Type.INFO : HistoryEvent.Type.OK,
                "write",
                Value.of(1),
                value,
                null,
                null,
                0,
                0);
    }

    @Test
    void theClustersDrawEveryIngredient() {
        List<Scenario> played = search(60, null, 0);
        assertThat(
                        played.stream()
                                .flatMap(one -> one.plan().faults().stream())
                                .map(PlannedFault::kind))
                .contains(
                        FaultKind.PACKETS_DELAY_LINK,
                        FaultKind.STOP_ONE,
                        FaultKind.DISK_WRITES_FAIL,
                        FaultKind.DISK_HANG_BACKGROUND,
                        FaultKind.RAFT_MAINTENANCE)
                .noneMatch(kind ->
                        kind.resolve(List.of("n1", "n2", "n3"), "n1")
                                instanceof FaultAction.LogDamage);
        assertThat(
                        played.stream()
                                .flatMap(one -> one.plan().faults().stream())
                                .map(PlannedFault::clients))
                .contains(ClientPattern.values());
        assertThat(played)
                .map(Scenario::workload)
                .anyMatch(one -> one.contains("keys=1,") && one.contains("kb="))
                .anyMatch(one -> one.contains("deletes="));
        assertThat(notices).isEmpty();
    }

    @Test
    void leadershipIsHandedToAFollowerThatIsDownAndPerhapsRemoved() {
        FaultKind transfer = FaultKind.RAFT_ASK_TRANSFER;
        FaultKind removal = FaultKind.MEMBERSHIP_ASK_REMOVE;
        assertThat(search(120, null, 0))
                .map(one -> one.plan().faults())
                .filteredOn(faults ->
                        !faults.isEmpty() && faults.getFirst().kind() == FaultKind.KILL_ONE)
                .map(SwarmTest::kindsAimedAtFirstNode)
                .contains(
                        List.of(transfer, transfer),
                        List.of(removal, transfer, transfer),
                        List.of(transfer, transfer, removal));
    }

    @Test
    void allNodesDoTheirMaintenanceAndRestartWhileTheClientsRest() {
        assertThat(search(120, null, 0))
                .filteredOn(one -> one.options().nodeCount() == 3)
                .map(one -> one.plan().faults())
                .filteredOn(faults ->
                        !faults.isEmpty() && faults.getFirst().clients() == ClientPattern.REST)
                .map(faults -> faults.stream().skip(1).map(PlannedFault::kind).toList())
                .contains(
                        List.of(
                                FaultKind.RAFT_MAINTENANCE,
                                FaultKind.RAFT_MAINTENANCE,
                                FaultKind.RAFT_MAINTENANCE,
                                FaultKind.KILL_ALL));
    }

    private static List<FaultKind> kindsAimedAtFirstNode(List<PlannedFault> faults) {
        return faults.stream()
                .filter(fault -> fault.references().like().contains(faults.getFirst().id()))
                .map(PlannedFault::kind)
                .toList();
    }

    @Test
    void anIngredientThatFailsItsTrialIsLeftOutWithOneLine() {
        assertThat(search(20, OptionalStoreFeature.LARGE_VALUES, 0))
                .filteredOn(one -> one.workload().contains("kb="))
                .singleElement()
                .satisfies(trial -> assertThat(trial.plan().faults()).isEmpty());
        assertThat(notices).singleElement().asString().contains("leaves out values of 100 kB");
        assertThat(record.objections()).isEmpty();
    }

    @Test
    void aDeclaredIngredientThatFailsItsTrialsIsOwed() {
        assertThat(search(20, OptionalStoreFeature.DELETES, 0))
                .filteredOn(one -> one.workload().contains("deletes="))
                .hasSize(3);
        assertThat(record.reasons())
                .singleElement()
                .asString()
                .startsWith("the client declares deletes");
    }

    @Test
    void aSlowMachineGetsTheSameSearch() {
        assertThat(search(12, null, 100)).isEqualTo(search(12, null, 0));
    }
}
