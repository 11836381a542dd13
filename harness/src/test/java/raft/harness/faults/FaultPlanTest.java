package raft.harness.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import raft.harness.faults.FaultKind.Family;

import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

final class FaultPlanTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5");
    private static final Set<Family> ALL = EnumSet.allOf(Family.class);
    private static final Set<FaultKind> DRAWN =
            Stream.of(Family.values())
                    .flatMap(family -> FaultKind.drawnOf(family).stream())
                    .collect(Collectors.toSet());

    @Test
    void sameSeedSamePlan() {
        assertThat(FaultPlan.generate(7, NODES, ALL, 60_000))
                .isEqualTo(FaultPlan.generate(7, NODES, ALL, 60_000));
        assertThat(FaultPlan.generate(8, NODES, ALL, 60_000))
                .isNotEqualTo(FaultPlan.generate(7, NODES, ALL, 60_000));
    }

    @Test
    void everyRequestedFamilyComesUpEvenInShortRuns() {
        for (long seed = 0; seed < 200; seed++) {
            for (long runMillis : new long[] {5_000, 15_000, 60_000}) {
                Set<Family> seen =
                        FaultPlan.generate(seed, NODES, ALL, runMillis).faults().stream()
                                .map(fault -> fault.kind().family())
                                .collect(Collectors.toSet());
                assertThat(seen).as("seed %d, %d ms", seed, runMillis).isEqualTo(ALL);
            }
        }
    }

    @Test
    void faultsEndBeforeTheRunAndLeaveTimeWithoutAny() {
        for (long seed = 0; seed < 200; seed++) {
            List<PlannedFault> faults = FaultPlan.generate(seed, NODES, ALL, 60_000).faults();
            assertThat(faults).hasSizeBetween(9, 18);
            long healthyMillis = 0;
            long endedMillis = 0;
            for (PlannedFault fault : faults) {
                assertThat(fault.endMillis()).isLessThan(60_000);
                healthyMillis += Math.max(0, fault.startMillis() - endedMillis);
                endedMillis = Math.max(endedMillis, fault.endMillis());
            }
            assertThat(healthyMillis).as("seed %d", seed).isGreaterThan(15_000);
        }
    }

    /**
     * A paused process cannot shut down after SIGTERM. So the lab could not prove a graceful stop
     * during a pause.
     */
    @Test
    void pausesAndGracefulStopsDoNotOverlap() {
        int overlaps = 0;
        for (long seed = 1; seed <= 300; seed++) {
            List<PlannedFault> faults =
                    FaultPlan.generate(seed, NODES, FaultChoice.parse("kill,pause"), 60_000)
                            .faults();
            for (int i = 1; i < faults.size(); i++) {
                PlannedFault before = faults.get(i - 1);
                if (faults.get(i).startMillis() < before.endMillis()) {
                    overlaps++;
                    String pair = before.kind() + " " + faults.get(i).kind();
                    assertThat(pair).doesNotMatch("(STOP|RESTART)\\w+ PAUSE.*");
                    assertThat(pair).doesNotMatch("PAUSE\\w+ (STOP|RESTART).*");
                }
            }
        }
        assertThat(overlaps).isGreaterThan(200);
    }

    @Test
    void allKindsArePickedAndManyTargetTheLeader() {
        Set<FaultKind> seen = new HashSet<>();
        long aimed = 0;
        long total = 0;
        for (long seed = 0; seed < 600; seed++) {
            for (PlannedFault fault : FaultPlan.generate(seed, NODES, ALL, 60_000).faults()) {
                seen.add(fault.kind());
                total++;
                aimed += fault.target() == Target.LEADER ? 1 : 0;
            }
        }
        assertThat(seen).isEqualTo(DRAWN);
        assertThat((double) aimed / total).isGreaterThan(0.4);
    }

    @Test
    void partitionsAndPausesGetMostOfALongRun() {
        Map<Family, Long> count =
                FaultPlan.generate(3, NODES, ALL, 3_600_000).faults().stream()
                        .collect(
                                Collectors.groupingBy(
                                        fault -> fault.kind().family(), Collectors.counting()));
        for (Family family : ALL) {
            if (!Family.USUAL.contains(family)) {
                assertThat(count.get(Family.PARTITION)).isGreaterThan(count.get(family));
                assertThat(count.get(Family.PAUSE)).isGreaterThan(count.get(family));
            }
        }
    }

    @Test
    void onlyTheRequestedKindsArePicked() {
        FaultPlan plan =
                FaultPlan.generate(4, NODES, FaultChoice.parse("clock-jump,clock-reset"), 60_000);
        assertThat(plan.faults())
                .extracting(PlannedFault::kind)
                .containsOnly(FaultKind.CLOCK_JUMP, FaultKind.CLOCK_RESET);
    }

    @Test
    void impossibleKindsAreDroppedUnlessARequestWouldBeEmpty() {
        Set<FaultKind> impossible = EnumSet.copyOf(FaultKind.drawnOf(Family.CLOCK));
        assertThat(FaultChoice.parse("all").within(impossible).kinds())
                .doesNotContainAnyElementsOf(impossible)
                .contains(FaultKind.PARTITION_BRIDGE);
        assertThat(FaultChoice.parse("clock").within(impossible).kinds()).isEqualTo(impossible);
        impossible.remove(FaultKind.CLOCK_DRIFT);
        assertThat(FaultChoice.parse("clock").within(impossible).kinds())
                .containsExactly(FaultKind.CLOCK_DRIFT);
    }

    @Test
    void errorForAMistypedKindListsItsFamily() {
        assertThatThrownBy(() -> FaultChoice.parse("clock-jmp"))
                .hasMessageContaining("unknown fault 'clock-jmp'")
                .hasMessageContaining("clock-jump")
                .hasMessageNotContaining("partition");
        assertThatThrownBy(() -> FaultChoice.parse("moon")).hasMessageContaining("partition, kill");
    }

    @Test
    void usualFaultsContainEveryRecipeNowAndThenAndTheStaleLeaderInMostRuns() {
        Set<FaultKind> seen = new HashSet<>();
        int staleCount = 0;
        for (long seed = 0; seed < 200; seed++) {
            FaultPlan plan = FaultPlan.generate(seed, NODES, FaultChoice.USUAL, 60_000);
            List<PlannedFault> waiting =
                    plan.faults().stream()
                            .filter(fault -> !fault.trigger().equals(Trigger.TIME))
                            .toList();
            waiting.forEach(fault -> seen.add(fault.kind()));
            staleCount +=
                    waiting.stream().anyMatch(f -> f.trigger().toString().endsWith("caught-up"))
                            ? 1
                            : 0;
        }
        assertThat(seen)
                .contains(
                        FaultKind.PARTITION_LEADER_ALONE,
                        FaultKind.KILL_LEADER,
                        FaultKind.PAUSE_LEADER,
                        FaultKind.KILL_ALL,
                        FaultKind.DISK_LOST_WRITES_ALL);
        assertThat(staleCount).isGreaterThan(100);
    }

    @Test
    void programsGetTheirRecipesOnlyForWholeFamilies() {
        assertThat(FaultChoice.parse("partition,packets-delay").forPrograms().requests())
                .extracting(FaultChoice.Request::label)
                .containsExactly("partition", "packets-delay", "partition-leader-chase");
        assertThat(FaultChoice.parse("packets").kinds())
                .doesNotContain(FaultKind.PARTITION_MINORITY);
    }

    @Test
    void onlyTheRequestedRecipeIsPicked() {
        FaultPlan plan =
                FaultPlan.generate(4, NODES, FaultChoice.parse("pause-stale-leader"), 60_000);
        assertThat(plan.faults())
                .hasSize(18)
                .extracting(PlannedFault::kind)
                .containsOnly(FaultKind.PAUSE_ONE, FaultKind.PAUSE_LEADER);
        assertThat(FaultChoice.ofPlan(plan).kinds())
                .containsExactlyInAnyOrder(FaultKind.PAUSE_ONE, FaultKind.PAUSE_LEADER);
    }

    @Test
    void partOfAPlanWaitsOnlyForFaultsThatAreLeft() {
        List<PlannedFault> faults = Recipe.KILL_STALE_LEADER.faults(5, 0, 1_000, NODES);
        assertThat(faults).extracting(PlannedFault::id).containsExactly(5L, 6L, 7L);
        FaultPlan whole = new FaultPlan(faults);
        assertThat(whole.only(faults)).isEqualTo(whole);
        FaultPlan part = whole.only(List.of(faults.get(0), faults.get(2)));
        assertThat(part.faults())
                .extracting(fault -> fault.trigger() + ", " + fault.until())
                .containsExactly("time, fault 7 started", "time, time");
        assertThatThrownBy(() -> new FaultPlan(List.of(faults.get(2))))
                .hasMessageContaining("waits for 'fault 6 caught-up', but");
    }

    @Test
    void noFamilyNoFault() {
        assertThat(FaultPlan.generate(1, NODES, Set.of(), 60_000)).isEqualTo(FaultPlan.NONE);
    }

    @Test
    void idsMustDiffer() {
        PlannedFault fault = new PlannedFault(1, FaultKind.KILL_ONE, 0, 10, NODES);
        assertThatThrownBy(() -> new FaultPlan(List.of(fault, fault)))
                .hasMessageContaining("same id");
    }
}
