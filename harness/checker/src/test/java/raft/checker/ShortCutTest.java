package raft.checker;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.checker.model.Model;
import raft.checker.model.Models;
import raft.checker.model.Samples;
import raft.checker.samples.HistoryGenerator;
import raft.testing.Size;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Tests the shortcuts: algorithms that check a history without a search. They must reach a verdict
 * on many small histories, and also on highly concurrent ones.
 */
@Tag("grows")
class ShortCutTest {
    static List<Model> models() {
        return Samples.models().stream()
                .filter(m ->
                        !List.of(Model.Shape.GENERAL, Model.Shape.REGISTER, Model.Shape.TEXT)
                                .contains(m.shape()))
                .toList();
    }

    /**
     * A shortcut cannot decide every history, so the test expects a verdict for only some samples.
     * For example, {@link Queues} needs unique values, and only a third of the samples have them.
     */
    @ParameterizedTest(name = "{0}")
    @MethodSource("models")
    void decideManySmallHistories(Model model) {
        int decided = 0;
        for (long seed = 1; seed <= 1_000; seed++) {
            List<HistoryEvent> events = Samples.history(model, new SplittableRandom(seed), 8);
            decided += judge(events, model) != null ? 1 : 0;
        }
        assertThat(decided).as(model.name()).isGreaterThan(model == Models.SET ? 150 : 250);
    }

    /** With up to 17 concurrent operations, a search would have to try many orders. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("models")
    @Tag("slow")
    void decideLongWideHistories(Model model) {
        for (long seed = 1; seed <= Size.of(3, 3, 10); seed++) {
            List<HistoryEvent> events = Samples.valid(model, new SplittableRandom(seed), 4_000, 17);
            assertThat(judge(events, model))
                    .as("%s seed %d", model.name(), seed)
                    .isInstanceOf(Outcome.Fits.class);
        }
    }

    /**
     * These histories are hard because of their failed cas operations: {@link UniqueValues} first
     * orders the other operations, and must then change that order in many places.
     */
    @ParameterizedTest(name = "{0} processes, crash probability {1}")
    @CsvSource({"3, 0", "10, 0", "60, 0", "3, 0.3", "10, 0.05", "60, 0.01"})
    @Tag("slow")
    void decideRegistersWithUniqueValues(int concurrency, double crashShare) {
        for (int seed = 1; seed <= 20; seed++) {
            List<HistoryEvent> events =
                    HistoryGenerator.generate(
                                    new HistoryGenerator.Shape(
                                            seed, 5_000, concurrency, 1, 0, crashShare, -1))
                            .events();
            var meter = new Meter(Budget.DEFAULT, Checker.Progress.NONE);
            Part part = Preparation.of(events, Models.CAS_REGISTER, meter).parts().getFirst();
            RegisterPart register =
                    RegisterPart.of(part, events, Models.CAS_REGISTER, meter.gauge());
            Outcome outcome = UniqueValues.judge(register, meter.gauge());
            assertThat(outcome).as("seed %d", seed).isInstanceOf(Outcome.Fits.class);
            int[] order = ((Outcome.Fits) outcome).order();
            assertThat(order).isNotNull();
            assertThat(RegisterCheck.replays(register, order)).as("seed %d", seed).isTrue();
        }
    }

    /** An enqueue of 1, then of 2, a dequeue, and one that crashes before or after that one. */
    @ParameterizedTest
    @CsvSource({"2, false, Wrong order", "2, true, ''", "0, false, Missed element"})
    void crashedDequeueExcusesOnlyAnswersThatEndAfterItsStart(
            long answer, boolean crashesFirst, String mistake) {
        List<HistoryEvent> events = new ArrayList<>();
        for (long element = 1; element <= 2; element++) {
            add(events, 0, Type.INVOKE, "enqueue", Value.of(element));
            add(events, 0, Type.OK, "enqueue", Value.of(element));
        }
        add(events, 0, Type.INVOKE, "dequeue", Value.NIL);
        if (crashesFirst) {
            add(events, 1, Type.INVOKE, "dequeue", Value.NIL);
        }
        add(events, 0, Type.OK, "dequeue", answer == 0 ? Value.NIL : Value.of(answer));
        add(events, 2, Type.INVOKE, "dequeue", Value.NIL);

        assertThat(judge(events, Models.FIFO_QUEUE))
                .isInstanceOf(crashesFirst ? Outcome.Fits.class : Outcome.Impossible.class);
        if (Checker.check(events, Models.FIFO_QUEUE, Budget.DEFAULT, Check.Options.DEFAULT)
                instanceof Verdict.Violation violation) {
            assertThat(violation.explanation().summary()).startsWith(mistake + ":");
        }
    }

    private static void add(
            List<HistoryEvent> events, long process, Type type, String f, Value value) {
        long index = events.size();
        events.add(
                new HistoryEvent(
                        index, index, process, type, f, Value.NIL, value, null, null, 0, 0));
    }

    private static @Nullable Outcome judge(List<HistoryEvent> events, Model model) {
        var meter = new Meter(Budget.DEFAULT, Checker.Progress.NONE);
        List<Part> parts = Preparation.of(events, model, meter).parts();
        if (parts.isEmpty()) {
            return new Outcome.Fits(null);
        }
        Part part = parts.getFirst();
        return switch (model.shape()) {
            case GROW_ONLY_SET, APPEND_LIST ->
                    Stages.judge(part, events, model.shape(), meter.gauge());
            case COUNTER -> Counters.judge(part, events, meter.gauge());
            case FIFO_QUEUE -> Queues.judge(part, events, true, meter.gauge());
            case UNORDERED_QUEUE -> Queues.judge(part, events, false, meter.gauge());
            case LOCK -> Locks.judge(part, events, meter.gauge());
            case GENERAL, REGISTER, TEXT -> throw new IllegalArgumentException(model.name());
        };
    }
}
