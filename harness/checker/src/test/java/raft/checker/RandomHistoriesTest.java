package raft.checker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import raft.checker.history.History;
import raft.checker.model.Model;
import raft.checker.model.Samples;
import raft.checker.samples.RandomHistories;

import java.time.Duration;
import java.util.List;

/**
 * Tests the generator that makes random histories for the benchmarks. This also tests the searches
 * on longer histories than FuzzTest uses.
 */
class RandomHistoriesTest {
    private static final Budget BUDGET = new Budget(Duration.ofSeconds(1), 1L << 29);

    static List<Model> models() {
        return Samples.models();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("models")
    void onlyMistakesAreViolations(Model model) {
        int validCount = 0;
        int violationCount = 0;
        for (int seed = 1; seed <= 40; seed++) {
            boolean mistake = seed % 2 == 0;
            History history =
                    RandomHistories.generate(
                            new RandomHistories.Shape(
                                    model.name(), List.of(), seed, 60, 5, 2, 0.03, mistake));
            Verdict verdict = Checker.verdict(history, model, BUDGET);
            if (!mistake) {
                assertThat(verdict).as("seed %d", seed).isNotInstanceOf(Verdict.Violation.class);
            }
            validCount += verdict instanceof Verdict.Valid ? 1 : 0;
            violationCount += verdict instanceof Verdict.Violation ? 1 : 0;
        }
        assertThat(validCount).isGreaterThan(15);
        assertThat(violationCount).isGreaterThan(3);
    }
}
