package raft.checker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryHeader;
import raft.checker.model.Model;
import raft.checker.model.Models;
import raft.checker.model.Samples;
import raft.checker.samples.HistoryGenerator;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Tests that a check stops when its time or memory runs out, in every phase of the check. A {@link
 * CountingClock} measures the time, so the result does not depend on the machine.
 */
class BudgetTest {
    private static final Set<String> ANSWERED = Set.of("read", "get", "dequeue", "acquire");

    /**
     * How often the clock may be read after the time has run out. Each running phase of the check
     * must read the clock to notice that time is up.
     */
    private static final long LOOKS_AFTER_THE_END = 20;

    @ParameterizedTest(
            name =
                    "{0} clients, {2} values (0: unique), share of unanswered operations {3},"
                            + " position of the stale read {4} (-1: none)")
    @CsvSource({
        "10, 300000, 0, 0.01, -1",
        "10, 300000, 0, 0.01, 0.5",
        "100, 100000, 0, 0, 0.9",
        "10, 100000, 5, 0.05, -1",
        "100, 10000, 5, 0.01, -1",
        "100, 10000, 5, 0, -1",
    })
    @Tag("slow")
    void noPhasePassesItsTime(int concurrency, int count, int values, double crash, double stale) {
        History history =
                HistoryGenerator.generate(
                        new HistoryGenerator.Shape(1, count, concurrency, 1, values, crash, stale));
        for (int millis : new int[] {1, 10, 30, 60, 100, 200, 450}) {
            endsInTime(history, Models.CAS_REGISTER, millis);
        }
    }

    /** The histories have so many concurrent operations that only the budget can end the search. */
    @Test
    @Tag("slow")
    void generalSearchEndsInTime() {
        for (Model model : Samples.models()) {
            List<HistoryEvent> events = Samples.wide(model, new SplittableRandom(7), 400, 24);
            var header = new HistoryHeader(HistoryHeader.SCHEMA, "", "", "", List.of(), 7);
            var history = new History(header, events);
            for (int millis : new int[] {5, 50, 200}) {
                endsInTime(history, model, millis);
            }
        }
    }

    static List<Model> models() {
        return Samples.models();
    }

    /**
     * The last answer is stale. The time may run out while the violation is found, explained or
     * confirmed.
     */
    @ParameterizedTest(name = "{0}")
    @MethodSource("models")
    @Tag("slow")
    void explainingEndsInTime(Model model) {
        List<HistoryEvent> events =
                withOldAnswer(Samples.valid(model, new SplittableRandom(11), 6_000, 12));
        assertThat(events.stream().filter(e -> e.type() == HistoryEvent.Type.OK))
                .as("completed operations")
                .hasSizeGreaterThan(900);
        var header = new HistoryHeader(HistoryHeader.SCHEMA, "", "", "", List.of(), 11);
        var history = new History(header, events);
        for (int millis : new int[] {20, 100, 400}) {
            endsInTime(history, model, millis);
        }
    }

    /** Replaces the last answer with a much older one. */
    private static List<HistoryEvent> withOldAnswer(List<HistoryEvent> events) {
        List<HistoryEvent> answers =
                events.stream()
                        .filter(e -> e.type() == HistoryEvent.Type.OK && ANSWERED.contains(e.f()))
                        .toList();
        HistoryEvent old = answers.get(answers.size() / 3);
        HistoryEvent last = answers.getLast();
        List<HistoryEvent> changed = new ArrayList<>(events);
        changed.set(
                (int) last.index(),
                new HistoryEvent(
                        last.index(),
                        last.timeNanos(),
                        last.process(),
                        last.type(),
                        last.f(),
                        last.key(),
                        old.value(),
                        null,
                        null,
                        0,
                        0));
        return changed;
    }

    /**
     * A search that is cut short has tried only some of the orders, so it must not report a
     * violation.
     */
    @ParameterizedTest(name = "{0}")
    @MethodSource("models")
    @Tag("slow")
    void aValidHistoryIsNeverCalledWrongWhereverTheSearchEnds(Model model) {
        for (long seed = 1; seed <= 200; seed++) {
            List<HistoryEvent> events = Samples.wide(model, new SplittableRandom(seed), 12);
            if (generally(events, model, Integer.MAX_VALUE) instanceof Verdict.Valid) {
                for (int steps = 1; steps <= 60; steps++) {
                    assertThat(generally(events, model, steps))
                            .as("seed %d, stopped at step %d", seed, steps)
                            .isNotInstanceOf(Verdict.Violation.class);
                }
            }
        }
    }

    /**
     * Runs {@link GeneralSearch}. The time runs out at call number {@code lastStep} of the model's
     * step function.
     */
    private static Verdict generally(List<HistoryEvent> events, Model model, int lastStep) {
        return stopped(events, model, lastStep, Check.Options.GENERAL);
    }

    private static Verdict stopped(
            List<HistoryEvent> events, Model model, int lastStep, Check.Options options) {
        var meter = new Meter(new Budget(Duration.ofHours(1), 1L << 30), Checker.Progress.NONE);
        int[] steps = {0};
        var stopping =
                new Model(
                        model.name(),
                        model.initial(),
                        (state, operation) -> {
                            if (++steps[0] == lastStep) {
                                meter.stop("time");
                            }
                            return model.step().apply(state, operation);
                        },
                        model.pure(),
                        model.part(),
                        model.processMatters(),
                        model.shape());
        return new Check(events, stopping, options, meter).run();
    }

    private static void endsInTime(History history, Model model, int millis) {
        var clock = new CountingClock();
        var budget = new Budget(Duration.ofMillis(millis), 1L << 30);
        var meter = new Meter(budget, Checker.Progress.NONE, clock);
        Verdict verdict = new Check(history.events(), model, Check.Options.DEFAULT, meter).run();
        long late = clock.nanos() - budget.time().toNanos();
        assertThat(late)
                .as("%d ms for %s: %s", millis, model.name(), verdict.getClass())
                .isLessThanOrEqualTo(LOOKS_AFTER_THE_END * CountingClock.NANOS_PER_LOOK);
        if (verdict instanceof Verdict.Unknown unknown) {
            assertThat(unknown.reason()).contains("the time budget ended");
        }
    }

    @Test
    @Tag("slow")
    void unknownSaysHowFarTheSearchCame() {
        History history =
                HistoryGenerator.generate(
                        new HistoryGenerator.Shape(1, 10_000, 100, 1, 5, 0.05, -1));
        var budget = new Budget(Duration.ofMillis(400), 1L << 30);
        var meter = new Meter(budget, Checker.Progress.NONE, new CountingClock());
        Verdict verdict =
                new Check(history.events(), Models.CAS_REGISTER, Check.Options.GENERAL, meter)
                        .run();
        assertThat(verdict).isInstanceOf(Verdict.Unknown.class);
        assertThat(((Verdict.Unknown) verdict).reason())
                .containsPattern(
                        "at event \\d+ \\(\\w+ by process \\d+\\) with \\d+ open operations and"
                                + " \\d+ search states");
    }

    @Test
    void depthSearchCountsOnlyOpenOperations() {
        History oneClient =
                HistoryGenerator.generate(new HistoryGenerator.Shape(1, 5_000, 1, 1, 0, 0, -1));
        assertThat(stopped(oneClient.events(), Models.CAS_REGISTER, 500, Check.Options.DEPTH))
                .isInstanceOfSatisfying(
                        Verdict.Unknown.class,
                        unknown -> assertThat(unknown.reason()).contains("with 1 open operations"));
    }

    /**
     * Runs in a JVM of its own with a very small heap. The verdict must be unknown, not an error.
     */
    @Test
    @Tag("slow")
    void smallHeapEndsAsUnknown() throws IOException, InterruptedException {
        Process child =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx24m",
                                "-XX:+UseSerialGC",
                                "-cp",
                                System.getProperty("java.class.path"),
                                SmallHeap.class.getName())
                        .redirectErrorStream(true)
                        .start();
        String said = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(child.waitFor()).as(said).isZero();
        assertThat(said).contains("Unknown").contains("the memory budget ended");
        assertThat(said).doesNotContain("OutOfMemoryError").doesNotContain("Exception");
    }

    /** The main class of the child JVM. Its checks need more memory than that JVM has. */
    static final class SmallHeap {
        private SmallHeap() {}

        public static void main(String[] arguments) {
            for (Check.Options options : List.of(Check.Options.DEFAULT, Check.Options.GENERAL)) {
                for (int concurrency : new int[] {20, 100}) {
                    History history =
                            HistoryGenerator.generate(
                                    new HistoryGenerator.Shape(
                                            1, 3_000, concurrency, 1, 5, 0.05, -1));
                    var budget = new Budget(Duration.ofMinutes(10), 1L << 30);
                    System.out.println(
                            Checker.check(history.events(), Models.CAS_REGISTER, budget, options));
                }
            }

            // A lucky search finds the order of a valid history. A violation needs all states.
            History stale =
                    HistoryGenerator.generate(
                            new HistoryGenerator.Shape(1, 3_000, 100, 1, 0, 0.05, 0.9));
            System.out.println(
                    Checker.check(
                            stale.events(),
                            Models.CAS_REGISTER,
                            new Budget(Duration.ofMinutes(10), 1L << 30),
                            Check.Options.GENERAL));
        }
    }
}
