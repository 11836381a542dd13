package raft.checker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryWriter;
import raft.checker.model.Model;
import raft.checker.model.Models;
import raft.checker.model.Samples;
import raft.testing.Size;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/** Compares the checker's algorithms with brute force, on small random histories of every model. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("grows")
@Tag("sized")
class FuzzTest {
    private static final int COUNT =
            Integer.getInteger("raft.fuzz.count", Size.of(500, 4_000, 1_000_000));

    /**
     * A few histories have millions of orders. The nightly test leaves out those that need more
     * than this, so the default budget is enough for the others.
     */
    private static final Budget SMALL_BUDGET =
            new Budget(Budget.DEFAULT.time(), Budget.DEFAULT.memoryBytes() / 16);

    /** Returns the first seed, which is new each night. Each further history uses the next seed. */
    private static long firstSeed() {
        return Long.getLong("raft.fuzz.seed", Size.of(1L, 1L, System.nanoTime()));
    }

    /**
     * Returns all models, or only those in -Draft.fuzz.models. That property can split a nightly
     * test by model.
     */
    static List<Model> models() {
        List<String> named = List.of(System.getProperty("raft.fuzz.models", "").split(","));
        return Samples.models().stream()
                .filter(m -> named.equals(List.of("")) || named.contains(m.name()))
                .toList();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("models")
    void agreesWithBruteForce(Model model) {
        compare(model, firstSeed(), COUNT);
    }

    /**
     * Reductions are rules that let a search skip some orders of operations. Some bugs in them show
     * only in wide histories, which have more concurrent operations than brute force can handle. So
     * this test compares the results with those of the general search, which has no
     * register-specific reductions.
     */
    @Test
    void reducedSearchesAgreeWithTheGeneralOneOnWideHistories() {
        compareWide(firstSeed(), COUNT / 5);
    }

    /**
     * Tests the algorithms that need no search, with more concurrent operations than brute force
     * can handle.
     */
    @ParameterizedTest(name = "{0}")
    @MethodSource("models")
    void shortCutsAgreeWithTheGeneralSearchOnWideHistories(Model model) {
        Budget reference = Size.of(Budget.DEFAULT, Budget.DEFAULT, SMALL_BUDGET);
        compareWideByShape(model, firstSeed(), COUNT / 10, reference);
    }

    private static void compareWideByShape(
            Model model, long firstSeed, int count, Budget reference) {
        say("wide " + model.name(), firstSeed, count);
        var shaped = Check.Options.DEFAULT;
        int validCount = 0;
        int undecidedCount = 0;
        for (long seed = firstSeed; seed < firstSeed + count; seed++) {
            var random = new SplittableRandom(seed);
            List<HistoryEvent> events = Samples.wide(model, random, 8 + random.nextInt(8), 6);
            Verdict expected = Checker.check(events, model, reference, Check.Options.GENERAL);
            if (expected instanceof Verdict.Unknown) {
                undecidedCount++;
                continue;
            }
            validCount += expected instanceof Verdict.Valid ? 1 : 0;
            agree(model, seed, events, expected instanceof Verdict.Valid, shaped);
        }
        assertThat(undecidedCount)
                .as("seeds from %d", firstSeed)
                .isLessThanOrEqualTo(count / 2_000);
        assertThat(validCount)
                .as("seeds from %d", firstSeed)
                .isBetween(count / 20, count - count / 20);
    }

    private static void compareWide(long firstSeed, int count) {
        say("wide cas-register", firstSeed, count);
        for (long seed = firstSeed; seed < firstSeed + count; seed++) {
            var random = new SplittableRandom(seed);
            int operationCount = 16 + random.nextInt(24);
            List<HistoryEvent> events = Samples.wide(Models.CAS_REGISTER, random, operationCount);
            agree(Models.CAS_REGISTER, seed, events, generally(events, Models.CAS_REGISTER));
        }
    }

    private static boolean generally(List<HistoryEvent> events, Model model) {
        Verdict verdict = Checker.check(events, model, Budget.DEFAULT, Check.Options.GENERAL);
        assertThat(verdict).isNotInstanceOf(Verdict.Unknown.class);
        return verdict instanceof Verdict.Valid;
    }

    private static void agree(Model model, long seed, List<HistoryEvent> events, boolean expected) {
        agree(model, seed, events, expected, Check.Options.all().toArray(new Check.Options[0]));
    }

    private static void agree(
            Model model,
            long seed,
            List<HistoryEvent> events,
            boolean expected,
            Check.Options... ways) {
        for (Check.Options options : ways) {
            Verdict verdict = Checker.check(events, model, Budget.DEFAULT, options);
            boolean agrees =
                    expected
                            ? verdict instanceof Verdict.Valid
                            : verdict instanceof Verdict.Violation;
            if (!agrees) {
                fail(
                        model.name()
                                + " seed "
                                + seed
                                + " with "
                                + options
                                + ": expected linearizable = "
                                + expected
                                + ", checker says "
                                + verdict
                                + "\n"
                                + events.stream()
                                        .map(HistoryWriter::line)
                                        .collect(Collectors.joining("\n")));
            }
        }
    }

    /**
     * Prints the seeds, so that a failed nightly test can be repeated with -Draft.fuzz.seed and
     * -Draft.fuzz.count.
     */
    private static void say(String what, long firstSeed, int count) {
        System.out.printf("fuzz %s: seeds %d to %d%n", what, firstSeed, firstSeed + count - 1);
    }

    private static void compare(Model model, long firstSeed, int count) {
        say(model.name(), firstSeed, count);
        int validCount = 0;
        for (long seed = firstSeed; seed < firstSeed + count; seed++) {
            List<HistoryEvent> events = Samples.history(model, new SplittableRandom(seed), 8);
            boolean expected = BruteForce.linearizable(events, model);
            validCount += expected ? 1 : 0;
            agree(model, seed, events, expected);
        }
        assertThat(validCount).isBetween(count / 10, count - count / 10);
    }
}
