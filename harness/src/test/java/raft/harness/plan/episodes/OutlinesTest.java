package raft.harness.plan.episodes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Trigger;
import raft.harness.judge.Judgment;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.plan.SimulatedFaults;
import raft.harness.sim.NodeCode;
import raft.harness.sim.SimRun;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

final class OutlinesTest {
    private static ClusterCapabilities cluster(int size, Set<FaultKind> faults) {
        return new ClusterCapabilities(
                Scenario.members(SimOptions.defaults(1, size)), faults, 500, true, true);
    }

    private static final ClusterCapabilities FOUR = cluster(4, OutlinePlanner.KINDS);

    private static OutlineAgenda agenda(int shard, int shards) {
        return new OutlineAgenda(1, new OutlinePosition(shard, shards, Map.of()));
    }

    private static List<Outline> play(OutlineAgenda agenda, int count) {
        return Stream.generate(() -> agenda.next(FOUR, false).outline()).limit(count).toList();
    }

    private static Stream<Outline> all(ClusterCapabilities cluster) {
        return Stream.of(RaftOperation.values())
                .flatMap(operation -> Outline.of(operation, cluster).stream());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void eachOutlineIsOneChainWhicheverKindIsMissing(int size) {
        for (FaultKind missing : OutlinePlanner.KINDS) {
            ClusterCapabilities cluster =
                    cluster(size, Sets.difference(OutlinePlanner.KINDS, Set.of(missing)));
            for (Outline outline : all(cluster).toList()) {
                List<PlannedFault> faults = OutlinePlanner.plan(outline, 1, cluster, 40).faults();
                assertThat(faults)
                        .as("%s", outline)
                        .map(PlannedFault::kind)
                        .isSubsetOf(cluster.faults());
                assertThat(faults)
                        .as("%s", outline)
                        .filteredOn(fault -> Trigger.awaited(fault.trigger()) == null)
                        .hasSize(1);
            }
        }
    }

    @Test
    @Tag("slow")
    void shardsSplitTheListsAndCoverThem() {
        assertThat(play(agenda(1, 2), 20)).doesNotContainAnyElementsOf(play(agenda(2, 2), 20));
        assertThat(
                        Stream.concat(
                                play(agenda(1, 2), 500).stream(), play(agenda(2, 2), 500).stream()))
                .containsAll(all(FOUR).toList());
    }

    @Test
    void aSearchContinuesAtASavedPosition(@TempDir Path folder) throws IOException {
        OutlineAgenda first = agenda(1, 1);
        play(first, 30);
        first.position().write(folder);

        assertThat(play(new OutlineAgenda(2, OutlinePosition.read(folder)), 30))
                .isEqualTo(play(first, 30));

        Files.writeString(folder.resolve("outlines.json"), "{\"shards\":");
        assertThat(OutlinePosition.read(folder)).isNull();
    }

    @ParameterizedTest
    @CsvSource({"100,160,false", "5000,640,true"})
    void theAbsenceGrowsUntilItNeedsASnapshot(int threshold, int longest, boolean givesUp) {
        OutlineAgenda agenda = agenda(1, 1);
        List<Integer> absences = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            OutlineAgenda.Turn turn = agenda.next(FOUR, false);
            absences.add(turn.snapshotWrites());
            agenda.ended(turn, turn.snapshotWrites() >= threshold);
        }

        assertThat(Collections.max(absences)).isEqualTo(longest);
        assertThat(agenda.lacksSnapshots()).isEqualTo(givesUp);
        assertThat(Collections.frequency(absences, longest) == 1).isEqualTo(givesUp);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "REMOVE.*|ADD|TRANSFER|READ")
    @Tag("slow")
    void ourNodeSurvivesTheFirstOutlinesAndEachOfTheirFaultsHappens(RaftOperation operation) {
        int size = operation == RaftOperation.CATCH_UP ? 5 : 3;
        ClusterCapabilities cluster =
                cluster(
                        size,
                        Sets.difference(
                                OutlinePlanner.KINDS, SimulatedFaults.impossible().keySet()));
        for (Outline outline : Outline.of(operation, cluster).subList(0, 3)) {
            FaultPlan plan = OutlinePlanner.plan(outline, 1, cluster, 40);
            SimRun.Result run =
                    SimRun.run(
                            new Scenario(
                                    SimOptions.defaults(1, size).calm(),
                                    plan,
                                    30_000_000_000L,
                                    10,
                                    24),
                            NodeCode.right(),
                            null);

            assertThat(run.judgment()).as("%s", outline).isEqualTo(Judgment.VALID);
            assertThat(run.history())
                    .as("%s", outline)
                    .filteredOn(event -> event.f().equals("heal"))
                    .hasSizeGreaterThanOrEqualTo(2 * plan.faults().size());
        }
    }
}
