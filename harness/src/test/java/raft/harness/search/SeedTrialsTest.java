package raft.harness.search;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SeedTrialsTest {
    @Test
    void aFrequentFailureThatIsGoneNeedsNoCaveat() {
        assertThat(new SeedTrials.Comparison(31, 50, 0, 50).words())
                .endsWith("failed in 31 of 50 runs before, and in 0 of 50 now.");
    }

    @ParameterizedTest
    @CsvSource({
        "1,20,20,raise --budget",
        "5,10,2,raise --budget",
        "0,20,500,search again",
        "0,0,50,search again"
    })
    void passesThatChanceExplainsShowNoFix(int failed, int before, int now, String remedy) {
        assertThat(new SeedTrials.Comparison(failed, before, 0, now).words())
                .contains("does not show a fix", remedy);
    }
}
