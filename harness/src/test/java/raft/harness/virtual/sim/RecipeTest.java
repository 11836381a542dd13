package raft.harness.virtual.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Recipe;
import raft.harness.faults.Trigger;
import raft.harness.judge.RunRecord.FaultRecord;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/** Each recipe must inject its faults in the order that it promises. */
@Tag("slow")
final class RecipeTest {
    private static final long START_MILLIS = 3_000;
    private static final long LENGTH_MILLIS = 7_000;

    private static List<FaultRecord> run(int nodeCount, List<PlannedFault> faults) {
        SimRun.Result result =
                SimRun.run(
                        new Scenario(
                                SimOptions.defaults(7, nodeCount).calm(),
                                new FaultPlan(faults),
                                20_000_000_000L,
                                100,
                                10),
                        NodeCode.right(),
                        null);
        assertThat(result.judgment().words()).isEmpty();
        assertThat(result.faults()).hasSameSizeAs(faults).allMatch(FaultRecord::wasInstalled);
        return result.faults();
    }

    @ParameterizedTest
    @EnumSource(Recipe.class)
    void everyFaultStarts(Recipe recipe) {
        for (int nodeCount : new int[] {3, 4, 5}) {
            List<String> members = Scenario.members(SimOptions.defaults(7, nodeCount));
            run(nodeCount, recipe.faults(1, START_MILLIS, LENGTH_MILLIS, members));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PARTITION", "KILL"})
    void staleNodeLeadsWhenTheStalerOneRejoins(String family) {
        List<String> members = List.of("n1", "n2", "n3");
        List<PlannedFault> faults =
                new ArrayList<>(
                        Recipe.valueOf(family + "_STALE_LEADER")
                                .faults(1, START_MILLIS, LENGTH_MILLIS, members));
        // This extra fault only records which node leads when the node of fault 1 has caught up.
        faults.add(
                new PlannedFault(
                        4,
                        FaultKind.PACKETS_DELAY,
                        new Trigger.OfFault(1, Trigger.Stage.CAUGHT_UP),
                        START_MILLIS,
                        START_MILLIS + 100,
                        members,
                        FaultKind.PACKETS_DELAY.complete(new TreeMap<>())));
        List<FaultRecord> records = run(3, faults);
        Set<String> staler = away(records.get(0));
        Set<String> stale = away(records.get(1));
        Set<String> leader = away(records.get(2));
        assertThat(List.of(staler, stale, leader)).doesNotHaveDuplicates();
        assertThat(records.get(1).healedNanos).isLessThan(records.get(2).askedNanos);
        assertThat(records.get(0).healedNanos).isGreaterThan(records.get(2).installedNanos);
        assertThat(records.get(3).leaderBefore).isEqualTo(stale.iterator().next());
        assertThat(records.get(3).askedNanos).isLessThan(records.get(2).healedNanos);
    }

    private static Set<String> away(FaultRecord fault) {
        Set<String> away = fault.resolved.action().keepsAway(List.of("n1", "n2", "n3"));
        assertThat(away).hasSize(1);
        return away;
    }
}
