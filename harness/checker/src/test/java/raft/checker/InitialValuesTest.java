package raft.checker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.checker.model.Model;
import raft.checker.model.Models;
import raft.checker.model.Samples;

import java.util.List;
import java.util.SplittableRandom;

/** The shortcuts for registers must hold whatever value a register starts with. */
final class InitialValuesTest {
    @ParameterizedTest
    @ValueSource(strings = {"cas-register", "key-value"})
    @Tag("slow")
    void everyMethodAgreesWithTheGeneralSearch(String name) {
        Model plain = Models.named(name);
        int changed = 0;
        for (long seed = 0; seed < 1_500; seed++) {
            var random = new SplittableRandom(seed);
            List<HistoryEvent> events = Samples.history(plain, random, 8);
            // The value of a random event is one that the history really uses.
            Value initial =
                    events.isEmpty()
                            ? Value.NIL
                            : events.get(random.nextInt(events.size())).value();
            Model model = Models.startingWith(plain, initial);
            Class<?> right = verdict(events, model, Check.Options.GENERAL);
            for (Check.Options options : Check.Options.all()) {
                assertThat(verdict(events, model, options))
                        .as("seed %d, %s", seed, options)
                        .isEqualTo(right);
            }
            changed += right == verdict(events, plain, Check.Options.GENERAL) ? 0 : 1;
        }
        assertThat(changed).isGreaterThan(50);
    }

    private static Class<?> verdict(List<HistoryEvent> events, Model model, Check.Options options) {
        return Checker.check(events, model, Budget.DEFAULT, options).getClass();
    }
}
