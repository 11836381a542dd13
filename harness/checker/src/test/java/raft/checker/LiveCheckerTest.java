package raft.checker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.checker.model.Model;
import raft.checker.model.Models;
import raft.checker.model.Samples;
import raft.checker.samples.HistoryGenerator;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.SplittableRandom;

/** Tests that the live checker costs little, keeps up, and never reports a false violation. */
class LiveCheckerTest {
    private static final long MEMORY_BYTES = 256L << 20;

    /**
     * On small histories of every model, the verdict must agree with brute force or be "unknown".
     */
    @Test
    @Tag("slow")
    void agreesWithBruteForceWhereItIsCertain() {
        int count = 2_000;
        for (Model model : Samples.models()) {
            int certainCount = 0;
            for (long seed = 1; seed <= count; seed++) {
                List<HistoryEvent> events = Samples.history(model, new SplittableRandom(seed), 8);
                Verdict verdict = live(events, model);
                boolean expected = BruteForce.linearizable(events, model);
                if (verdict instanceof Verdict.Unknown) {
                    continue;
                }
                certainCount++;
                assertThat(verdict instanceof Verdict.Valid)
                        .as("%s seed %d: %s", model.name(), seed, verdict)
                        .isEqualTo(expected);
            }
            assertThat(certainCount).as(model.name()).isGreaterThan(count * 3 / 4);
        }
    }

    /**
     * The live checker applies a crashed operation (one with an unknown outcome) only if another
     * operation observes its effect. That must not cause false violations.
     */
    @Test
    @Tag("slow")
    void neverAccusesWideValidHistories() {
        int count = 1_500;
        int certainCount = 0;
        for (long seed = 1; seed <= count; seed++) {
            var random = new SplittableRandom(seed);
            List<HistoryEvent> events =
                    Samples.wide(Models.CAS_REGISTER, random, 16 + random.nextInt(24));
            Verdict general =
                    Checker.check(
                            events, Models.CAS_REGISTER, Budget.DEFAULT, Check.Options.GENERAL);
            Verdict verdict = live(events, Models.CAS_REGISTER);
            if (!(verdict instanceof Verdict.Unknown)) {
                certainCount++;
                assertThat(verdict instanceof Verdict.Valid)
                        .as("seed %d: %s", seed, verdict)
                        .isEqualTo(general instanceof Verdict.Valid);
            }
        }
        assertThat(certainCount).isGreaterThan(count / 2);
    }

    @Test
    void givesUpIfOneOpenOperationHoldsBackMoreThanFits() {
        var live = new LiveChecker(Models.CAS_REGISTER, 1 << 20);
        live.add(write(0, 0, HistoryEvent.Type.INVOKE));
        for (int index = 1; index < 20_000; index += 2) {
            live.add(write(index, 1, HistoryEvent.Type.INVOKE));
            live.add(write(index + 1, 1, HistoryEvent.Type.OK));
        }

        assertThat(live.verdict())
                .isInstanceOfSatisfying(
                        Verdict.Unknown.class,
                        unknown ->
                                assertThat(unknown.reason()).contains("(event 0) is still open"));
    }

    private static HistoryEvent write(long index, long process, HistoryEvent.Type type) {
        return new HistoryEvent(
                index, index, process, type, "write", Value.NIL, Value.of(1), null, null, 0, 0);
    }

    private static Verdict live(List<HistoryEvent> events, Model model) {
        var live = new LiveChecker(model, MEMORY_BYTES);
        events.forEach(live::add);
        return live.finish();
    }

    /** At 5,000 operations per second, a fifth of a core is 40 µs of CPU time per operation. */
    @Test
    @Tag("slow")
    void costsLessThanAFifthOfACoreAtFiveThousandOperationsASecond() {
        List<HistoryEvent> events = crashing(100_000, 1);
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        var live = new LiveChecker(Models.CAS_REGISTER, MEMORY_BYTES);
        long start = threads.getCurrentThreadCpuTime();
        long completedCount = 0;
        long behindMost = 0;
        for (HistoryEvent event : events) {
            live.add(event);
            completedCount += event.type() == HistoryEvent.Type.INVOKE ? 0 : 1;
            behindMost = Math.max(behindMost, completedCount - live.judgedCount());
        }
        long spentNanos = threads.getCurrentThreadCpuTime() - start;
        assertThat(live.verdict()).isInstanceOf(Verdict.Valid.class);
        assertThat(spentNanos / 100_000).as("ns per operation").isLessThan(40_000);
        // At 5,000 operations per second, the checker lags by less than one second.
        assertThat(behindMost).isLessThan(5_000);
    }

    /**
     * The live checker must keep enough candidate states. If it keeps only 64, it gives up on each
     * of these histories.
     */
    @Test
    @Tag("slow")
    void followsManyProcessesWithCrashedOperations() {
        for (int seed = 1; seed <= 4; seed++) {
            History history =
                    HistoryGenerator.generate(
                            new HistoryGenerator.Shape(seed, 20_000, 20, 1, 0, 0.01, -1));
            var live = new LiveChecker(Models.CAS_REGISTER, MEMORY_BYTES);
            HistoryGenerator.withTimeouts(history.events()).forEach(live::add);
            assertThat(live.finish()).as("seed %d", seed).isInstanceOf(Verdict.Valid.class);
        }
    }

    /**
     * The checker must report a stale read, even if its search has dropped some candidate states.
     */
    @Test
    @Tag("slow")
    void findsAStaleReadAmongManyCrashedOperations() {
        for (int concurrency : new int[] {10, 20}) {
            for (int seed = 1; seed <= 3; seed++) {
                History history =
                        HistoryGenerator.generate(
                                new HistoryGenerator.Shape(
                                        seed, 50_000, concurrency, 3, 0, 0.01, 0.8));
                var live = new LiveChecker(Models.CAS_REGISTER, MEMORY_BYTES);
                HistoryGenerator.withTimeouts(history.events()).forEach(live::add);
                Verdict verdict = live.finish();
                assertThat(verdict).isInstanceOf(Verdict.Violation.class);
                assertThat(((Verdict.Violation) verdict).explanation().summary())
                        .contains("was not written again");
                assertThat(live.judgedCount()).isLessThan(45_000);
            }
        }
    }

    private static List<HistoryEvent> crashing(int count, int keys) {
        return HistoryGenerator.withTimeouts(
                HistoryGenerator.generate(
                                new HistoryGenerator.Shape(1, count, 10, keys, 0, 0.01, -1))
                        .events());
    }
}
