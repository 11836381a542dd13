package raft.harness.plan.episodes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.GoalCounts;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Trigger;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

final class EpisodeChainPlannerTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final Set<FaultKind> ALL = EnumSet.allOf(FaultKind.class);

    @Test
    void longerRunHasTheSameFirstFaults() {
        List<PlannedFault> brief =
                EpisodeChainPlanner.swarm(7, ClusterCapabilities.inVirtualTime(NODES, ALL), 5_000)
                        .faults();
        assertThat(
                        EpisodeChainPlanner.swarm(
                                        7, ClusterCapabilities.inVirtualTime(NODES, ALL), 60_000)
                                .faults())
                .startsWith(brief.toArray(PlannedFault[]::new));
    }

    @Test
    void onlyPossibleFaultsArePlanned() {
        Set<FaultKind> possible = Set.of(FaultKind.PARTITION_LEADER_ALONE, FaultKind.PAUSE_ONE);
        for (long seed = 1; seed <= 50; seed++) {
            assertThat(
                            EpisodeChainPlanner.swarm(
                                            seed,
                                            ClusterCapabilities.inVirtualTime(NODES, possible),
                                            10_000)
                                    .faults())
                    .extracting(PlannedFault::kind)
                    .isNotEmpty()
                    .isSubsetOf(possible);
            assertThat(
                            EpisodeChainPlanner.swarm(
                                            seed,
                                            ClusterCapabilities.inVirtualTime(List.of("n1"), ALL),
                                            10_000)
                                    .faults())
                    .noneMatch(fault -> fault.kind().needsSeveralNodes());
        }
    }

    @Test
    void everyKindAloneMakesAStorm() {
        for (FaultKind kind : ALL) {
            var cluster = ClusterCapabilities.inVirtualTime(NODES, Set.of(kind));
            assertThat(EpisodeChainPlanner.swarm(1, cluster, 60_000).faults())
                    .extracting(PlannedFault::kind)
                    .containsOnly(kind);
        }
    }

    @Test
    void aMissingGoalGetsMoreEpisodes() {
        assertThat(removals(0)).isGreaterThan(2 * removals(1));
    }

    private static long removals(long reachedCount) {
        var possible =
                EpisodeCatalogue.drawnOn(new ClusterCapabilities(NODES, ALL, 450, true, true));
        var mixer = new CoverageGuidedMixer(1);
        mixer.reached(List.of(), GoalCounts.of(Map.of("member-removed", reachedCount)), Set.of());
        return IntStream.range(0, 100)
                .boxed()
                .flatMap(number -> mixer.draw(number, possible).stream())
                .filter(MemberRemoval.class::isInstance)
                .count();
    }

    @Test
    void testBeginsWithALeaderThatIsCutOffUntilItsSuccessorWrites() {
        FaultPlan plan =
                EpisodeChainPlanner.test(3, ClusterCapabilities.inVirtualTime(NODES, ALL), 60_000);
        assertThat(plan.faults().getFirst().kind()).isEqualTo(FaultKind.PARTITION_LEADER_ALONE);
        assertThat(plan.faults().getFirst().until()).isEqualTo(new Trigger.WriteAcknowledged());
        assertThat(plan.isStorm()).isTrue();
    }

    @Test
    void changedStormStaysAStorm() {
        FaultPlan storm =
                EpisodeChainPlanner.swarm(7, ClusterCapabilities.inVirtualTime(NODES, ALL), 10_000);
        assertThat(storm.without("n2").isStorm()).isTrue();
        assertThat(storm.withoutKnownLeader().isStorm()).isTrue();
        assertThat(storm.only(storm.faults().subList(0, 1)).isStorm()).isTrue();
        assertThat(storm.only(List.of())).isEqualTo(FaultPlan.NONE);
    }

    @Test
    void otherPlansAreNoStorms() {
        assertThat(FaultPlan.generate(3, NODES, FaultChoice.parse("all"), 60_000).isStorm())
                .isFalse();
    }
}
