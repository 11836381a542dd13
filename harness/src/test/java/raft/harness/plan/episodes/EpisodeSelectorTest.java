package raft.harness.plan.episodes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Trigger;
import raft.harness.plan.Load;
import raft.harness.plan.ReproductionParameters;
import raft.harness.plan.Scenario;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

@Tag("slow")
final class EpisodeSelectorTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final ClusterCapabilities THREE =
            new ClusterCapabilities(NODES, EpisodeCatalogue.faultsInRealTime(), 500, true, true);

    private static EpisodeSelector agenda(long seed) {
        return new EpisodeSelector(
                seed,
                LongStream.iterate(seed, one -> one + 1).iterator(),
                new OutlinePosition(seed, 1, 1, Map.of()),
                false);
    }

    private static List<EpisodeSelector.Turn> storms(EpisodeSelector agenda, int count) {
        return Stream.generate(() -> agenda.nextStorm(THREE)).limit(count).toList().stream()
                .flatMap(storm ->
                        Stream.generate(() -> agenda.next(storm, THREE, true))
                                .takeWhile(Objects::nonNull))
                .toList();
    }

    private static List<EpisodeSelector.Turn> simple(EpisodeSelector agenda) {
        EpisodeSelector.Storm storm = agenda.nextStorm(THREE);
        return Stream.generate(() -> agenda.nextSimple(storm, THREE))
                .takeWhile(Objects::nonNull)
                .toList();
    }

    @Test
    void theSimpleCasesHaveEachFamilyAloneAndEndWithABareMajority() {
        List<FaultPlan> plans = simple(agenda(1)).stream().map(EpisodeSelector.Turn::plan).toList();
        assertThat(plans)
                .map(plan -> plan.faults().getFirst().kind())
                .anyMatch(FaultKind::cutsPower)
                .map(FaultKind::family)
                .containsAll(EnumSet.complementOf(EnumSet.of(FaultKind.Family.RESOURCES)));
        assertThat(plans)
                .map(plan -> plan.faults().getLast())
                .allMatch(last ->
                        last.kind() == FaultKind.PARTITION_BARE_MAJORITY
                                && last.clients() == ClientPattern.PROBE);
    }

    @Test
    void aNodeLosesPowerAfterARepairAndAfterASnapshot() {
        assertThat(simple(agenda(1)).subList(0, 2))
                .allSatisfy(turn ->
                        assertThat(turn.plan().faults())
                                .anyMatch(one ->
                                        one.kind().cutsPower()
                                                && one.references().like().equals(List.of(1L))))
                .map(turn -> turn.episode().toString())
                .containsExactlyInAnyOrder("repair", "snapshot");
    }

    @Test
    void realTimeGivesTheLongSeriesFewerTurns() {
        assertThat(snapshotTurns(ExecutionMode.REAL))
                .isPositive()
                .isLessThan(snapshotTurns(ExecutionMode.SCHEDULED));
    }

    private static long snapshotTurns(ExecutionMode mode) {
        var rotation = new EpisodeRotation(new OutlinePosition(1, 1, 1, Map.of()));
        return Stream.generate(() -> rotation.next(THREE, "3", _ -> true, mode))
                .limit(100)
                .filter(place -> place.episode().goal() == CoverageGoal.SNAPSHOT)
                .count();
    }

    @Test
    void neighbouringSeedsShareHardlyAnyPlan() {
        List<EpisodeSelector.Turn> first = storms(agenda(1000), 6);
        List<EpisodeSelector.Turn> second = storms(agenda(1001), 6);
        assertThat(storms(agenda(1000), 6)).isEqualTo(first);
        assertThat(first).filteredOn(second::contains).hasSizeLessThan(first.size() / 10);
        assertThat(firstOutlines(second))
                .filteredOn(firstOutlines(first)::contains)
                .hasSizeLessThan(6);
    }

    private static List<Episode> firstOutlines(List<EpisodeSelector.Turn> turns) {
        return turns.stream()
                .map(EpisodeSelector.Turn::episode)
                .filter(Episode::isDirected)
                .limit(10)
                .toList();
    }

    @Test
    void noThreadIsHeldWhileAMajorityMustServe() {
        List<List<PlannedFault>> held =
                storms(agenda(1), 30).stream()
                        .map(turn -> turn.plan().faults())
                        .filter(faults -> faults.getFirst().kind() == FaultKind.PAUSE_THREADS)
                        .toList();
        assertThat(
                        held.stream()
                                .flatMap(faults ->
                                        faults.stream()
                                                .filter(one ->
                                                        one.kind()
                                                                == FaultKind
                                                                        .PARTITION_BARE_MAJORITY)
                                                .limit(1)))
                .map(PlannedFault::trigger)
                .containsOnly(new Trigger.OfFault(1, Trigger.Stage.ENDED));
    }

    @Test
    void anEpisodeThatRepeatsAFindingBecomesRare() {
        EpisodeSelector agenda = agenda(1);
        Episode known = EpisodeCatalogue.ALL.getFirst();
        IntStream.range(0, 10).forEach(_ -> agenda.avoid(known));
        long usual =
                storms(agenda(1), 40).stream().filter(turn -> turn.episode().equals(known)).count();
        assertThat(storms(agenda, 40))
                .filteredOn(turn -> turn.episode().equals(known))
                .hasSizeLessThan((int) usual / 4);
    }

    @Test
    void aReproducerGivesBackTheEpisodesOfItsRun() {
        List<Scenario> played =
                storms(agenda(1), 6).stream()
                        .map(turn ->
                                Scenario.ofRealNodes(1, NODES, turn.plan(), Load.USUAL)
                                        .lasting(1_000_000))
                        .toList();
        FaultPlan whole = joined(played);
        ReproductionParameters reproducer = ReproductionParameters.of(played, false, Set.of());
        assertThat(joined(reproducer.scenarios(whole))).isEqualTo(whole);
        assertThat(reproducer.fits(whole)).isTrue();
        assertThat(reproducer.fits(played.getFirst().plan())).isFalse();
    }

    private static FaultPlan joined(List<Scenario> episodes) {
        return episodes.stream()
                .map(Scenario::plan)
                .reduce(FaultPlan.NONE, (all, next) -> all.followedBy(next, all.faults().size()));
    }

    @Test
    void restartsThatMustWaitAreNotLost() {
        EpisodeSelector agenda = agenda(1);
        EpisodeSelector.Storm storm = agenda.nextStorm(THREE);
        storm.spareRestarts(true);

        List<EpisodeSelector.Turn> cheap =
                Stream.concat(
                                Stream.generate(() -> agenda.nextSimple(storm, THREE))
                                        .takeWhile(Objects::nonNull),
                                Stream.generate(() -> agenda.next(storm, THREE, true))
                                        .takeWhile(Objects::nonNull))
                        .toList();

        assertThat(cheap)
                .hasSizeGreaterThan(10)
                .flatMap(turn -> turn.plan().faults())
                .noneMatch(fault -> fault.kind().restarts());
        storm.spareRestarts(false);
        assertThat(
                        Stream.generate(() -> agenda.nextSimple(storm, THREE))
                                .takeWhile(Objects::nonNull)
                                .map(turn -> turn.episode().toString()))
                .contains("repair", "snapshot", "kill-all of any");
    }

    @Test
    void aRaftWithoutSnapshotsGetsOnlyOneLongAbsence() {
        var estimator = new SnapshotThresholdEstimator();
        List<Integer> writes = new ArrayList<>();

        while (!estimator.isOutOfReach()) {
            writes.add(estimator.absence().writes());
            estimator.tried(estimator.absence(), false);
        }

        assertThat(writes).containsExactly(40, 160, 160, 640);
    }

    @Test
    void aSnapshotAfterTheLongestAbsenceLetsTheCheaperOneHaveItsTry() {
        var estimator = new SnapshotThresholdEstimator();
        for (boolean sawSnapshot : List.of(false, false, false, true)) {
            estimator.tried(estimator.absence(), sawSnapshot);
        }
        assertThat(estimator.absence()).isEqualTo(EventsMissedWhileAbsent.ofWrites(640));

        estimator.tried(estimator.absence(), false);
        estimator.tried(estimator.absence(), true);

        assertThat(estimator.absence().restartsOthers()).isTrue();
    }
}
