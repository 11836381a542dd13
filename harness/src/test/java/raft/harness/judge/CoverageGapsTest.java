package raft.harness.judge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.faults.GoalCounts;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

final class CoverageGapsTest {
    private static List<String> gaps(Map<String, Long> goals, Overheard.Reading... runs) {
        CoverageTotals totals =
                Stream.of(runs)
                        .map(CoverageTotals::of)
                        .reduce(CoverageTotals.NONE, CoverageTotals::plus);
        return new CoverageGaps(totals, GoalCounts.of(goals)).all("Search longer.");
    }

    @Test
    void aFullRunHasNone() {
        assertThat(gaps(Map.of("new-leader", 3L), Readings.on(1))).isEmpty();
    }

    @Test
    void eachGapHasItsRemedy() {
        assertThat(gaps(Map.of("restart", 0L, "snapshot", 1L), Readings.off("of TLS")))
                .satisfiesExactly(
                        gap ->
                                assertThat(gap)
                                        .contains(
                                                "the invariants of votes, because of TLS",
                                                "docs/messages.md"),
                        gap -> assertThat(gap).contains("saw no leader", "docs/clients.md"),
                        gap ->
                                assertThat(gap)
                                        .endsWith("1 coverage goal (restart). Search longer."));
    }

    @Test
    void anInvariantThatWasOnInOtherRunsIsNotCalledOff() {
        assertThat(gaps(Map.of("new-leader", 3L), Readings.on(1), Readings.off("of TLS")))
                .singleElement()
                .asString()
                .contains("votes in some runs, because of TLS");
    }
}
