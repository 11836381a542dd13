package raft.harness.plan.episodes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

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
                                .mapToObj(
                                        number ->
                                                Probes.ofOutage(
                                                                Duration.ofSeconds(5),
                                                                number,
                                                                THREE)
                                                        .plan()
                                                        .faults()
                                                        .getFirst()
                                                        .kind()))
                .contains(FaultKind.DISK_HANG, FaultKind.PARTITION_LEADER_DEAF);
    }
}
