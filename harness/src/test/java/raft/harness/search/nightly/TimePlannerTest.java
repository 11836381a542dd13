package raft.harness.search.nightly;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.search.nightly.TimePlanner.Lengths;
import raft.harness.search.shards.Shard;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

final class TimePlannerTest {
    private static final List<Cell> CELLS =
            Collections.nCopies(9, new Cell("register", "all", "docker", 5));

    /** Plans the first round on a machine whose clusters take this long to start and stop. */
    private static List<Lengths> round(long minutes, long overheadMillis, boolean mayShorten) {
        var searches =
                new NightOptions.Tested(List.of(), "", true, List.of(), List.of(), List.of());
        long left = minutes * 60_000;
        var planner =
                new TimePlanner(
                        new NightOptions(
                                CELLS, left, 60_000, 10, 1, 1_000, List.of(), 0, Shard.ALL, "",
                                searches),
                        mayShorten);
        List<Lengths> tests = new ArrayList<>();
        for (int i = 0; i < CELLS.size(); i++) {
            Lengths next = planner.next(CELLS.subList(i, CELLS.size()), left, i == 0);
            if (next != null) {
                long wallMillis = next.testMillis() + next.searchMillis() + overheadMillis;
                planner.took(CELLS.get(i), next, wallMillis, true);
                left -= wallMillis;
                tests.add(next);
            }
        }
        assertThat(left).as("what is left of the budget").isNotNegative();
        return tests;
    }

    @Test
    void searchesGetMostOfALongNight() {
        assertThat(round(480, 15_000, true))
                .hasSize(9)
                .allMatch(test -> test.testMillis() == 60_000 && test.searchMillis() == 600_000);
    }

    @ParameterizedTest
    @CsvSource({"6, 8000, 9", "6, 12000, 8", "6, 30000, 5", "20, 12000, 9"})
    void aShortNightTestsMostCombinationsAndStillSearches(
            long minutes, long overheadMillis, int count) {
        List<Lengths> tests = round(minutes, overheadMillis, true);

        assertThat(tests).hasSize(count).allMatch(test -> test.testMillis() >= 20_000);
        assertThat(tests.getFirst().searchMillis()).isGreaterThanOrEqualTo(60_000);
    }

    @Test
    void aLengthThatTheUserHasNamedStays() {
        assertThat(round(6, 12_000, false))
                .hasSize(3)
                .allMatch(test -> test.testMillis() == 60_000);
    }
}
