package raft.harness.search.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.search.Deadline;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

final class SearchBudgetTest {
    private static final double HOUR = 3_600;

    private final Deadline passed = Deadline.after(Duration.ofSeconds(-1));
    private final List<String> told = new ArrayList<>();

    @Test
    void aSlowProgramGetsTheTimeForItsSimpleCases() {
        var budget = SearchBudget.elastic(passed, 12);
        budget.update(100, told::add);
        assertThat(budget.end().hasPassed()).isFalse();

        budget.beginsCase(0, 2);
        budget.beginsCase(1, 1);
        budget.hasNoCase(0);
        budget.update(HOUR, told::add);
        assertThat(budget.end().hasPassed()).isFalse();

        budget.hasNoCase(1);
        budget.update(HOUR, told::add);
        assertThat(budget.end().hasPassed()).isTrue();
        assertThat(told).singleElement().asString().contains("about 20 min", "--budget");
    }

    @Test
    void aQuickProgramKeepsTheUsualTime() {
        Deadline usual = Deadline.after(Duration.ofHours(1));
        var budget = SearchBudget.elastic(usual, 12);
        budget.update(1, told::add);

        assertThat(budget.end()).isEqualTo(usual);
        assertThat(told).isEmpty();
    }

    @Test
    void theUsersBudgetHolds() {
        var budget = SearchBudget.fixed(passed);
        budget.beginsCase(0, 12);
        budget.update(HOUR, told::add);

        assertThat(budget.end()).isEqualTo(passed);
        assertThat(told).isEmpty();
    }

    @Test
    void aClusterThatHangsDoesNotKeepTheSearchGoing() {
        var budget = SearchBudget.elastic(Deadline.after(Duration.ofHours(-1)), 12);
        budget.update(HOUR, told::add);

        assertThat(budget.end().hasPassed()).isTrue();
    }
}
