package raft.harness.plan.episodes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;

import org.junit.jupiter.api.Test;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

final class ProbesTest {
    private static final ClusterCapabilities THREE =
            new ClusterCapabilities(
                    List.of("n1", "n2", "n3"),
                    EpisodeCatalogue.faultsInRealTime(),
                    500,
                    true,
                    true);

    private static FaultPlan planOf(FaultKind kind) {
        PlanBuilder plan = new PlanBuilder(1, THREE);
        plan.fault(kind, Target.ANY, 1);
        return plan.build();
    }

    @Test
    void aRollCallFollowsOnlyAChangeOfMembers() {
        assertThat(Probes.after(planOf(FaultKind.KILL_ONE), 1, THREE)).isNull();

        List<PlannedFault> calls =
                Probes.after(planOf(FaultKind.MEMBERSHIP_SHRINK), 1, THREE).plan().faults();

        assertThat(calls)
                .map(PlannedFault::kind)
                .containsExactly(
                        FaultKind.PARTITION_BARE_MAJORITY, FaultKind.PARTITION_BARE_MAJORITY);
        assertThat(calls.getLast().order()).isEqualTo(calls.getFirst().order().reversed());
    }

    @Test
    void aRestartedNodeStaysDeafForLongerThanAnElection() {
        FaultPlan probed =
                Probes.withDeafRestarts(planOf(FaultKind.KILL_ONE), new RandomFaults(), THREE);

        PlannedFault deafness = probed.faults().getLast();
        assertThat(deafness.kind()).isEqualTo(FaultKind.PACKETS_DEAF);
        assertThat(deafness.references().like()).containsExactly(probed.faults().getFirst().id());
        assertThat(deafness.until())
                .isInstanceOfSatisfying(
                        Trigger.After.class,
                        after -> assertThat(after.toString()).contains("1100"));
    }

    @Test
    void theOutagesOfASearchHaveSeveralKindsOfFault() {
        assertThat(
                        IntStream.range(0, 6)
                                .mapToObj(number ->
                                        Probes.ofOutage(Duration.ofSeconds(5), number, THREE)
                                                .plan()
                                                .faults()
                                                .getFirst()
                                                .kind()))
                .contains(FaultKind.DISK_HANG, FaultKind.PARTITION_LEADER_DEAF);
    }

    @Test
    void aYoungRaftGetsFewerDeafRestartsWithoutPreVotes() {
        assertThat(countOfDeafRestarts(false)).isPositive().isLessThan(countOfDeafRestarts(true));
    }

    private static long countOfDeafRestarts(boolean hasPreVote) {
        var faults = Sets.filter(THREE.faults(), kind -> kind != FaultKind.RAFT_ASK_TRANSFER);
        var cluster = new ClusterCapabilities(THREE.members(), faults, 500, true, true, hasPreVote);
        var selector =
                new EpisodeSelector(
                        1,
                        LongStream.range(0, 200).iterator(),
                        new OutlinePosition(1, 1, 1, Map.of()),
                        false);

        return Stream.generate(() -> selector.nextStorm(cluster))
                .limit(100)
                .map(storm -> selector.next(storm, cluster, true))
                .filter(Objects::nonNull)
                .filter(turn -> turn.plan().kinds().contains(FaultKind.PACKETS_DEAF))
                .count();
    }
}
