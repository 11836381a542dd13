package raft.harness.faults;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.plan.episodes.ClusterCapabilities;
import raft.harness.plan.episodes.EpisodeChainPlanner;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

final class ClockSkewsTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5");

    private static boolean isClock(PlannedFault fault) {
        return fault.kind().family() == FaultKind.Family.CLOCK;
    }

    @ParameterizedTest
    @CsvSource({
        "'partition,kill,pause,clock?',60000",
        "'partition,kill,pause,clock?',10000",
        "all,20000",
        "all,600000"
    })
    @Tag("slow")
    void someClockIsWrongForAQuarterOfEachPlanAndMostlyBySeconds(String faults, int millis) {
        FaultChoice choice = FaultChoice.parse(faults);
        List<PlannedFault> skews = new ArrayList<>();
        for (long seed = 0; seed < 200; seed++) {
            FaultPlan plain = FaultPlan.generate(seed, NODES, choice, millis);
            FaultPlan plan = new ClockSkews(seed, choice.skews(), 450).addToSlots(plain);
            BitSet wrong = new BitSet();
            for (PlannedFault skew :
                    plan.faults().stream().filter(ClockSkewsTest::isClock).toList()) {
                wrong.set((int) skew.startMillis(), (int) skew.endMillis());
                skews.add(skew);
            }

            assertThat(plan.faults()).containsAll(plain.faults());
            assertThat(wrong.cardinality()).as("seed %d", seed).isGreaterThan(millis / 4);
        }
        assertThat(skews)
                .filteredOn(skew ->
                        Math.abs(skew.parameters().getOrDefault("offsetMillis", 0L)) > 1_000)
                .hasSizeGreaterThan(skews.size() / 2);
    }

    @Test
    void leasesAreAttackedOnlyWithFaultsThatWereAskedFor() {
        assertThat(FaultChoice.parse("partition,clock?").againstLeases().labels())
                .containsExactly("partition", "clock-past-lease");
        for (String faults : List.of("clock", "kill,clock", "partition", "partition,clock-drift")) {
            assertThat(FaultChoice.parse(faults).againstLeases())
                    .isEqualTo(FaultChoice.parse(faults));
        }
        assertThat(FaultChoice.parse("partition,clock-drift").skews()).isEmpty();
    }

    @Test
    void stormKeepsItsFaultsAndWaitsForNoSkew() {
        for (long seed = 0; seed < 20; seed++) {
            FaultPlan plain =
                    EpisodeChainPlanner.test(
                            seed,
                            new ClusterCapabilities(
                                    NODES, FaultChoice.STORM_KINDS, 450, true, true),
                            60_000);
            List<PlannedFault> all =
                    new ClockSkews(seed, FaultChoice.STORM_KINDS, 450)
                            .addToStorm(plain, 1)
                            .faults();
            List<PlannedFault> others =
                    all.stream().filter(fault -> !ClockSkews.isBesideOther(fault)).toList();
            List<Long> ids = others.stream().map(PlannedFault::id).toList();

            assertThat(all).hasSizeGreaterThan(others.size() + 10);
            assertThat(others.stream().map(fault -> fault.renumbered(id -> ids.indexOf(id) + 1L)))
                    .containsExactlyElementsOf(plain.faults());
        }
    }
}
