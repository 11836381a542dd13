package raft.harness.plan.episodes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.ClientPattern;
import raft.harness.faults.FaultKind;
import raft.harness.faults.GoalCounts;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Trigger;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

@Tag("slow")
final class InterruptedOperationTest {
    private static ClusterCapabilities cluster(int size, Set<FaultKind> faults) {
        return new ClusterCapabilities(
                Scenario.members(SimOptions.defaults(1, size)), faults, 500, true, true);
    }

    private static final ClusterCapabilities FOUR = cluster(4, InterruptedOperation.KINDS);

    private static EpisodeRotation rotation(int shard, int shards) {
        return new EpisodeRotation(new OutlinePosition(1, shard, shards, Map.of()));
    }

    private static List<Episode> play(EpisodeRotation rotation, int count) {
        return Stream.generate(() ->
                        rotation.next(FOUR, "4", Episode::isDirected, ExecutionMode.SCHEDULED)
                                .episode())
                .limit(count)
                .toList();
    }

    private static Stream<Episode> all(ClusterCapabilities cluster) {
        return EpisodeCatalogue.possibleOn(cluster).stream().filter(Episode::isDirected);
    }

    @ParameterizedTest
    @CsvSource({"40, true", "640, false"})
    void someChangesOfMembersFirstOutgrowTheLogIfTheRaftHasSnapshots(int writes, boolean outgrows) {
        Episode removal =
                all(FOUR)
                        .filter(one ->
                                one instanceof InterruptedOperation && one.needs().changesMembers())
                        .findFirst()
                        .orElseThrow();
        List<Boolean> bursts = new ArrayList<>();
        for (int seed = 0; seed < 20; seed++) {
            PlanBuilder plan = new PlanBuilder(seed, FOUR);
            plan.snapshotAbsence = EventsMissedWhileAbsent.ofWrites(writes);
            removal.write(plan);
            PlannedFault first = plan.build().faults().getFirst();
            bursts.add(
                    first.kind() == FaultKind.DISK_SLOW && first.clients() == ClientPattern.BURST);
        }
        assertThat(bursts).contains(false);
        assertThat(bursts.contains(true)).isEqualTo(outgrows);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void eachOutlineIsOneChainWhicheverKindIsMissing(int size) {
        for (FaultKind missing : InterruptedOperation.KINDS) {
            ClusterCapabilities cluster =
                    cluster(size, Sets.difference(InterruptedOperation.KINDS, Set.of(missing)));
            for (Episode outline : all(cluster).toList()) {
                List<PlannedFault> faults =
                        EpisodeChainPlanner.repeating(outline, 1, cluster, 0).faults();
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
    void shardsSplitTheListsAndCoverThem() {
        assertThat(play(rotation(1, 2), 20)).doesNotContainAnyElementsOf(play(rotation(2, 2), 20));
        assertThat(
                        Stream.concat(
                                play(rotation(1, 2), 500).stream(),
                                play(rotation(2, 2), 500).stream()))
                .containsAll(all(FOUR).toList());
    }

    @Test
    void aSearchContinuesAtASavedPosition(@TempDir Path folder) throws IOException {
        EpisodeRotation first = rotation(1, 1);
        play(first, 30);
        first.position().write(folder);

        assertThat(play(new EpisodeRotation(OutlinePosition.read(folder)), 30))
                .isEqualTo(play(first, 30));

        Files.writeString(folder.resolve("outlines.json"), "{\"shards\":");
        assertThat(OutlinePosition.read(folder)).isNull();
    }

    @ParameterizedTest
    @CsvSource({"100,160,false", "5000,640,true"})
    void theAbsenceGrowsUntilItNeedsASnapshot(long threshold, long longest, boolean givesUp) {
        var agenda =
                new EpisodeSelector(
                        1,
                        LongStream.empty().iterator(),
                        new OutlinePosition(1, 1, 1, Map.of()),
                        false);
        List<Long> absences = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            EpisodeSelector.Storm storm = EpisodeSelector.briefStorm();
            absences.add(
                    agenda.next(storm, FOUR, true)
                            .plan()
                            .steps()
                            .mapToLong(
                                    step -> step instanceof Trigger.Writes(long count) ? count : 0)
                            .max()
                            .orElse(0));
            agenda.ended(storm, new GoalCounts(), Set.of(), absences.getLast() >= threshold);
        }

        assertThat(Collections.max(absences)).isEqualTo(longest);
        assertThat(agenda.lacksSnapshots()).isEqualTo(givesUp);
        assertThat(Collections.frequency(absences, longest) == 1).isEqualTo(givesUp);
    }
}
