package raft.harness.search.replay;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Target;
import raft.harness.plan.Load;
import raft.harness.plan.Scenario;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

final class ScenarioVariationsTest {

    @Test
    void theVariantsOfAShrunkScenarioAreWholeStormsOfItsSizeAndWorkload() {
        List<String> nodes = List.of("n1", "n2", "n3", "n4");
        PlannedFault cut =
                new PlannedFault(1, FaultKind.PARTITION_ONE, 100, 400, nodes)
                        .aimedAt(Target.LEADER);
        Scenario saved =
                Scenario.ofRealNodes(
                                1, nodes, new FaultPlan(List.of(cut)), Load.USUAL.with("counter"))
                        .lasting(500_000_000)
                        .with(List.<Scenario.Step>of());
        Set<FaultKind> kinds = Set.of(FaultKind.PARTITION_ONE, FaultKind.PARTITION_MINORITY);
        var variations = new ScenarioVariations(saved, kinds);

        List<Scenario> all =
                IntStream.rangeClosed(1, 12)
                        .mapToObj(number ->
                                variations.scenario(
                                        new RunVariation(RunVariation.Kind.OTHER_PLAN, number)))
                        .toList();

        assertThat(variations.scenario(RunVariation.EXACT)).isEqualTo(saved);
        assertThat(all)
                .allMatch(one ->
                        one.workload().equals("counter")
                                && Scenario.members(one.options()).equals(nodes))
                .allMatch(one -> kinds.containsAll(one.plan().kinds()))
                .anyMatch(
                        one -> one.plan().faults().equals(List.of(cut.aimedAt(Target.NOT_LEADER))));
        assertThat(all)
                .filteredOn(one ->
                        one.script() == null
                                && one.runNanos() > saved.runNanos()
                                && one.plan().faults().size() > 2)
                .hasSizeGreaterThan(all.size() / 2);
    }
}
