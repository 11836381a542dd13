package raft.harness.search.triage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;

import java.util.List;

final class ShorterTestsTest {
    private static final List<PlannedFault> WHOLE =
            List.of(
                    fault(1, 2, 7),
                    fault(2, 11, 16),
                    fault(3, 13, 16),
                    fault(4, 20, 25),
                    fault(5, 20, 22));

    private static PlannedFault fault(long id, long startSeconds, long endSeconds) {
        return new PlannedFault(
                id, FaultKind.KILL_ONE, startSeconds * 1_000, endSeconds * 1_000, List.of("n1"));
    }

    @ParameterizedTest
    @CsvSource({
        "1 2 3 4, 2-7 11-16 13-16 20-25",
        "1 2, 2-7 11-16",
        "4, 4-9",
        "1 4, 2-7 11-16",
        "2 3, 4-9 6-9",
        "4 5, 4-9 4-6"
    })
    void keptFaultsKeepTheirPausesAndOverlaps(String ids, String seconds) {
        List<String> kept = List.of(ids.split(" "));
        var part =
                new FaultPlan(
                        WHOLE.stream()
                                .filter(one -> kept.contains(String.valueOf(one.id())))
                                .toList());

        assertThat(ShorterTests.withoutGaps(part, WHOLE).faults())
                .extracting(one -> one.startMillis() / 1_000 + "-" + one.endMillis() / 1_000)
                .containsExactly(seconds.split(" "));
    }
}
