package raft.harness.plan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

import java.util.List;
import java.util.stream.LongStream;

final class PlanVariationsTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private static List<FaultPlan> near(FaultPlan plan) {
        return LongStream.range(0, 40)
                .mapToObj(seed -> new PlanVariations(seed).near(plan))
                .toList();
    }

    @Test
    void faultsKeepTheirOrderTheirOverlapsAndTheTimeLimit() {
        var plan =
                new FaultPlan(
                        List.of(
                                new PlannedFault(1, FaultKind.PARTITION_ONE, 1_000, 3_000, NODES),
                                new PlannedFault(2, FaultKind.KILL_ONE, 2_000, 3_000, NODES),
                                new PlannedFault(
                                        3,
                                        FaultKind.PARTITION_BARE_MAJORITY,
                                        3_001,
                                        6_000,
                                        NODES)));

        assertThat(near(plan))
                .doesNotHaveDuplicates()
                .allSatisfy(
                        varied -> {
                            List<PlannedFault> faults = varied.faults();
                            assertThat(faults)
                                    .extracting(PlannedFault::id)
                                    .containsExactly(1L, 2L, 3L);
                            assertThat(faults.get(1).endMillis())
                                    .isEqualTo(faults.getFirst().endMillis())
                                    .isLessThan(faults.getLast().startMillis());
                            assertThat(faults.getLast().endMillis()).isLessThanOrEqualTo(6_000);
                            assertThat(faults.getLast().target())
                                    .isEqualTo(FaultKind.PARTITION_BARE_MAJORITY.target());
                        });
    }

    @Test
    void aFaultOfTheLeaderAlsoHitsOtherNodesAfterOtherWaits() {
        PlannedFault kill =
                new PlannedFault(1, FaultKind.KILL_ONE, 1_000, 1_001, NODES)
                        .aimedAt(Target.LEADER)
                        .on(Trigger.parse("100 ms after vote"), Trigger.TIME);

        List<PlannedFault> varied =
                near(new FaultPlan(List.of(kill), true, 500)).stream()
                        .map(plan -> plan.faults().getFirst())
                        .toList();

        assertThat(varied)
                .extracting(PlannedFault::target)
                .contains(Target.LEADER, Target.NOT_LEADER);
        assertThat(varied).extracting(fault -> fault.order().getFirst()).containsAll(NODES);
        assertThat(varied)
                .extracting(fault -> fault.trigger().toString())
                .allMatch(text -> text.endsWith(" ms after vote"))
                .anyMatch(text -> text.matches("\\d\\d ms.*"))
                .anyMatch(text -> text.matches("2\\d\\d ms.*"));
    }

    @Test
    void sixPlansHitTheOtherEndOfEachMessage() {
        PlannedFault cut =
                new PlannedFault(1, FaultKind.PARTITION_ONE, 1_000, 1_001, NODES)
                        .aimedAt(Target.RECEIVER);
        PlannedFault kill =
                new PlannedFault(2, FaultKind.KILL_ONE, 1_000, 1_001, NODES).aimedAt(Target.SENDER);

        assertThat(near(new FaultPlan(List.of(cut, kill), true, 500)).subList(0, 6))
                .extracting(
                        plan ->
                                plan.faults().stream()
                                        .map(fault -> fault.target().label())
                                        .toList()
                                        .toString())
                .contains(
                        "[receiver, sender]",
                        "[sender, receiver]",
                        "[sender, sender]",
                        "[receiver, receiver]");
    }
}
