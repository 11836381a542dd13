package raft.harness.plan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FailureRateTest {

    /**
     * The counts are the least m with C(runs, failures) / C(runs + m, failures) <= 0.05, or with (1
     * - 1/period)^m <= 0.05.
     */
    @ParameterizedTest
    @CsvSource({
        "10,10,2",
        "3,5,7",
        "2,5,16",
        "2,50,172",
        "0,0,59",
        "1,3,59",
        "1,50,149",
        "0,10,299"
    })
    void aRarerFailureNeedsMorePasses(int failures, int runs, int passes) {
        assertThat(new FailureRate(failures, runs).passesNeeded(20)).isEqualTo(passes);
    }
}
