package raft.checker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.model.Model;
import raft.checker.model.Models;
import raft.checker.samples.RandomHistories;

import java.time.Duration;
import java.util.List;

final class KeyOrderTest {
    private static final Duration PLENTY = Duration.ofMinutes(1);

    private static History history(String model, long seed, boolean mistake) {
        return RandomHistories.generate(
                new RandomHistories.Shape(model, List.of(), seed, 25, 3, 1, 0.05, mistake));
    }

    /** Returns the completion of an operation, or its invocation if it has none. */
    private static HistoryEvent lastEvent(History history, HistoryEvent invocation) {
        return history.events().stream()
                .filter(one -> one.process() == invocation.process())
                .filter(one -> one.index() > invocation.index())
                .findFirst()
                .orElse(invocation);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cas-register", "list-append", "counter", "queue", "lock"})
    @Tag("slow")
    void anOrderExplainsEverySuccessBeforeTheMisfit(String name) {
        Model model = Models.named(name);
        int violations = 0;
        for (long seed = 0; seed < 100; seed++) {
            History history = history(name, seed, seed % 2 == 1);

            KeyOrder order = KeyOrder.of(history, model, PLENTY);

            boolean isViolation =
                    Checker.verdict(history, model, Budget.DEFAULT) instanceof Verdict.Violation;
            assertThat(order.misfit() != null).as("seed %d", seed).isEqualTo(isViolation);
            assertThat(order.points()).as("seed %d", seed).noneMatch(p -> p.states().isEmpty());
            long end = isViolation ? lastEvent(history, order.misfit()).index() : Long.MAX_VALUE;
            List<HistoryEvent> answers =
                    order.points().stream().map(p -> lastEvent(history, p.invocation())).toList();
            assertThat(history.events())
                    .filteredOn(event -> event.type() == Type.OK && event.index() < end)
                    .as("seed %d", seed)
                    .allMatch(answers::contains);
            assertRealTimeOrder(order, answers);
            violations += isViolation ? 1 : 0;
        }
        assertThat(violations).isPositive();
    }

    private static void assertRealTimeOrder(KeyOrder order, List<HistoryEvent> answers) {
        long latestBegin = -1;
        for (int i = 0; i < answers.size(); i++) {
            latestBegin = Math.max(latestBegin, order.points().get(i).invocation().index());
            if (answers.get(i).type() == Type.OK) {
                assertThat(answers.get(i).index()).isGreaterThan(latestBegin);
            }
        }
    }

    @Test
    void withoutTimeThereIsNoOrder() {
        History history = history("cas-register", 1, false);

        assertThat(KeyOrder.of(history, Models.CAS_REGISTER, Duration.ZERO)).isNull();
    }
}
