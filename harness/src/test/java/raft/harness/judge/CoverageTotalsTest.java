package raft.harness.judge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.Stream;

final class CoverageTotalsTest {
    private static CoverageTotals sum(Overheard.Reading... runs) {
        return Stream.of(runs)
                .map(CoverageTotals::of)
                .reduce(CoverageTotals.NONE, CoverageTotals::plus);
    }

    @Test
    void aRuleNeedsACaseInSomeRun() {
        assertThat(sum(Readings.on(0), Readings.on(2)).lines())
                .containsExactly(
                        "Messages between nodes: read 20 (JSON); checked votes, logs",
                        "Note: Indexes start at 0.");
        assertThat(sum(Readings.on(0), Readings.on(0)).lines().getFirst())
                .endsWith("checked logs; no case arose for votes");
    }

    @Test
    void aRuleThatWasOffInSomeRunsSaysHowOftenAndWhy() {
        CoverageTotals totals =
                sum(
                        Readings.off("of A"),
                        Readings.on(1),
                        Readings.off("of B"),
                        Readings.off("of B"));

        assertThat(totals.lines().getFirst())
                .endsWith("logs; checked votes in only 1 of 4 runs, for example because of B");
    }

    @Test
    void aRuleWithWarningsIsUncheckedAndShowsTheFirst() {
        List<String> lines =
                sum(Readings.on(9), Readings.warning("first"), Readings.warning("second")).lines();

        assertThat(lines.getFirst()).contains("checked logs; did not check votes");
        assertThat(lines).contains("  first").doesNotContain("  second");
    }

    @Test
    void aNameIsUnusedOnlyIfNoRunUsedIt() {
        CoverageTotals totals = sum(Readings.on(1, "a", "b"), Readings.on(1, "b", "c"));

        assertThat(totals.plus(CoverageTotals.NONE).unusedNames()).containsExactly("b");
        assertThat(CoverageTotals.of(null).plus(totals).unusedNames()).isEmpty();
        assertThat(CoverageTotals.of(null).lines()).isEmpty();
    }
}
