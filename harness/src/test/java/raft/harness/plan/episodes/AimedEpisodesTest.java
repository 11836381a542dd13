package raft.harness.plan.episodes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.GoalCounts;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

final class AimedEpisodesTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final Set<FaultKind> ALL = Set.of(FaultKind.values());
    private static final ClusterCapabilities CLUSTER =
            new ClusterCapabilities(NODES, ALL, 500, true, true);

    private static PlannedFault fault(long id, FaultKind kind, Target target) {
        return new PlannedFault(id, kind, 1_000, 1_001, NODES).aimedAt(target);
    }

    private static FaultPlan plan(PlannedFault... faults) {
        return new FaultPlan(List.of(faults), true, 500);
    }

    private static List<AimedEpisodes.Variant> variants(
            FaultPlan saved, FindingOrigin origin, ClusterCapabilities cluster) {
        var aimed = new AimedEpisodes(List.of(saved), origin, ALL);
        return IntStream.range(0, 72)
                .mapToObj(number -> aimed.variant(1, number, cluster, new GoalCounts()))
                .filter(Objects::nonNull)
                .toList();
    }

    private static List<FaultPlan> continuations(FaultPlan saved) {
        return variants(saved, FindingOrigin.UNKNOWN, CLUSTER).stream()
                .filter(one -> one.turn() == null)
                .map(AimedEpisodes.Variant::plan)
                .toList();
    }

    private static List<String> names(List<AimedEpisodes.Variant> variants) {
        return variants.stream()
                .filter(one -> one.turn() != null)
                .map(one -> one.turn().episode().toString())
                .toList();
    }

    @Test
    void theSameNodeLeadsAgainRestartsTwiceOrSwapsItsRole() {
        List<FaultPlan> all = continuations(plan(fault(1, FaultKind.KILL_ONE, Target.LEADER)));

        assertThat(all)
                .anySatisfy(plan -> {
                    assertThat(plan.faults()).hasSize(3);
                    assertThat(plan.faults().subList(1, 3))
                            .as("only the killed node and one that lags are left")
                            .allMatch(cut ->
                                    cut.kind() == FaultKind.PARTITION_ONE
                                            && cut.references().unlike().contains(1L));
                })
                .anyMatch(plan ->
                        plan.faults().stream()
                                .anyMatch(one ->
                                        one.kind().restarts()
                                                && one.references().like().equals(List.of(1L))))
                .anyMatch(plan -> plan.faults().getFirst().target() == Target.NOT_LEADER);
    }

    @Test
    void afterTheCrashOfAFollowerALeaderCrashesWithAWriteThatItsVotersLack() {
        assertThat(continuations(plan(fault(1, FaultKind.DISK_LOST_WRITES, Target.NOT_LEADER))))
                .map(plan ->
                        plan.faults().stream()
                                .skip(1)
                                .map(one -> one.kind().label() + " " + one.target().label())
                                .toList())
                .anyMatch(added ->
                        added.size() == 3
                                && added.subList(0, 2)
                                        .equals(
                                                List.of(
                                                        "partition-one not-leader",
                                                        "disk-lost-writes leader")));
    }

    @Test
    void aSwapHitsTheOtherEndOfEachMessage() {
        FaultPlan saved =
                plan(
                        fault(1, FaultKind.PARTITION_ONE, Target.RECEIVER),
                        fault(2, FaultKind.KILL_ONE, Target.SENDER));

        assertThat(RoleSwaps.of(saved))
                .extracting(plan ->
                        plan.faults().stream().map(one -> one.target().label()).toList().toString())
                .containsExactly("[sender, receiver]", "[sender, sender]", "[receiver, receiver]");
    }

    @Test
    void theCrashOfAVoterAlsoHitsTheCandidateAndTheWinner() {
        FaultPlan saved =
                plan(
                        fault(1, FaultKind.KILL_ONE, Target.SENDER)
                                .on(Trigger.parse("vote after 5 ms"), Trigger.TIME));

        assertThat(RoleSwaps.of(saved))
                .extracting(plan -> plan.faults().getFirst())
                .extracting(kill -> kill.target().label() + " at " + kill.trigger())
                .contains(
                        "receiver at vote after 5 ms",
                        "sender at new-leader after 5 ms",
                        "sender at vote-request after 5 ms");
    }

    @Test
    void onlyAStoreWithSnapshotsGetsTheirLongEpisodes() {
        var aimed =
                new AimedEpisodes(
                        List.of(plan(fault(1, FaultKind.PARTITION_ONE, Target.LEADER))),
                        FindingOrigin.UNKNOWN,
                        ALL);
        var goals = new GoalCounts();
        Supplier<List<String>> played =
                () ->
                        names(
                                IntStream.range(0, 100)
                                        .mapToObj(
                                                number -> aimed.variant(1, number, CLUSTER, goals))
                                        .toList());

        assertThat(played.get()).noneMatch(name -> name.startsWith("Snapshot"));
        goals.add(CoverageGoal.SNAPSHOT, 1);
        assertThat(played.get()).contains("SnapshotCatchUp");
    }

    @Test
    void theEpisodesThatLedToTheFindingGetFreshChoices() {
        var origin =
                new FindingOrigin(
                        List.of("StaleLeader", "an episode of a later lab"),
                        List.of("packets"),
                        false,
                        1);

        List<AimedEpisodes.Variant> all =
                variants(plan(fault(1, FaultKind.PARTITION_ONE, Target.LEADER)), origin, CLUSTER);

        assertThat(
                        all.stream()
                                .filter(one -> names(List.of(one)).contains("StaleLeader"))
                                .map(AimedEpisodes.Variant::plan)
                                .distinct())
                .hasSizeGreaterThan(10);
    }

    @Test
    void anOlderPlanGetsTheEpisodesThatResembleIt() {
        FaultPlan saved =
                plan(
                        fault(1, FaultKind.KILL_ONE, Target.LEADER),
                        fault(2, FaultKind.PARTITION_RESET, Target.AWAY_LAST),
                        fault(3, FaultKind.KILL_ONE, Target.SENDER)
                                .on(Trigger.parse("vote after fault 1 ended"), Trigger.TIME));

        assertThat(names(variants(saved, FindingOrigin.UNKNOWN, CLUSTER)))
                .first()
                .isEqualTo("DoubleVoteAfterRestart");
    }

    @Test
    void aFindingOfPartitionsMeetsNoRareFault() {
        var origin =
                new FindingOrigin(
                        List.of(), List.of("clock", "disk", "membership", "partition"), false, 1);

        assertThat(
                        variants(
                                plan(fault(1, FaultKind.PARTITION_ONE, Target.LEADER)),
                                origin,
                                CLUSTER))
                .flatMap(one -> one.plan().kinds())
                .allMatch(kind -> kind.family() == FaultKind.Family.PARTITION);
    }

    @Test
    void noElectionIsForcedOnADamagedNode() {
        FaultKind damage = EpisodeCatalogue.DAMAGE.iterator().next();

        assertThat(
                        variants(
                                plan(fault(1, damage, Target.NOT_LEADER)),
                                FindingOrigin.UNKNOWN,
                                CLUSTER))
                .filteredOn(one -> one.plan().kinds().contains(damage))
                .allMatch(one -> one.plan().faults().size() == 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    @Tag("slow")
    void anyEpisodeCanBeTheSavedOne(int size) {
        List<String> members = IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i).toList();
        var cluster =
                new ClusterCapabilities(
                        members, EpisodeCatalogue.faultsInRealTime(), 500, true, true);
        List<Episode> possible = EpisodeCatalogue.possibleOn(cluster);
        for (int i = 0; i < possible.size(); i += 1 + possible.size() / 25) {
            var saved = new PlanBuilder(i, cluster);
            possible.get(i).write(saved);

            assertThat(variants(saved.build(), FindingOrigin.UNKNOWN, cluster))
                    .as("%s", possible.get(i))
                    .allMatch(one ->
                            !one.plan().faults().isEmpty()
                                    && cluster.faults().containsAll(one.plan().kinds()));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void runsOnNewClustersGetFreshPlansOfTheSavedKinds(boolean isStorm) {
        var saved =
                new FaultPlan(
                        List.of(
                                fault(1, FaultKind.PARTITION_ONE, Target.LEADER),
                                fault(2, FaultKind.KILL_ONE, Target.ANY)),
                        isStorm);
        var plans = new AimedPlans(saved, NODES, 30_000);

        assertThat(IntStream.rangeClosed(1, 6).mapToObj(number -> plans.plan(number, number)))
                .doesNotHaveDuplicates()
                .doesNotContain(saved)
                .allMatch(plan ->
                        plan.isStorm() == isStorm && saved.kinds().containsAll(plan.kinds()))
                .anyMatch(plan -> plan.faults().size() > 2);
    }
}
