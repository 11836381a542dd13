package raft.checker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryFormat;
import raft.checker.history.HistoryReader;
import raft.checker.history.Value;
import raft.checker.model.Model;
import raft.checker.model.Models;
import raft.checker.model.Operation;
import raft.checker.model.Samples;
import raft.checker.samples.RandomHistories;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Checks that the explanations of violations are true, readable, and as small as {@link Explainer}
 * can make them.
 */
class ExplanationTest {
    private static final int SHOWN_MOST = 12;

    /** Checks a history with a fake clock, so the result does not depend on the machine's speed. */
    private static Verdict checked(List<HistoryEvent> events, Model model) {
        var meter = new Meter(Budget.DEFAULT, Checker.Progress.NONE, new CountingClock());
        return new Check(events, model, Check.Options.DEFAULT, meter).ofWholeHistory().run();
    }

    @TestFactory
    Stream<DynamicTest> corpusIsExplainedByTheSmallestPart() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("../../histories/corpus/bad"))) {
            return files.sorted().toList().stream()
                    .filter(file -> file.toString().endsWith(".jsonl"))
                    // Skip histories of cluster runs. There, one answer can depend on dozens of
                    // operations, so the size of the explanation depends on the available time.
                    .filter(file -> !file.getFileName().toString().matches("(sim|docker)-.*"))
                    .map(f -> DynamicTest.dynamicTest(f.toString(), () -> explains(f)));
        }
    }

    private static void explains(Path file) throws IOException {
        History history = HistoryReader.read(file);
        explains(history.events(), Models.named(history.header().model()));
    }

    @TestFactory
    Stream<DynamicTest> sharedDataIsExplainedByTheSmallestPart() throws IOException {
        Path verdicts = SharedDataTest.folder().resolve("verdicts.csv");
        if (!Files.exists(verdicts)) {
            return SharedDataTest.skipped(verdicts);
        }
        return Files.readAllLines(verdicts).stream()
                .map(line -> line.split(","))
                .filter(fields -> fields[2].equals("not-linearizable"))
                .map(f -> DynamicTest.dynamicTest(f[0], () -> explainsShared(f[0], f[1])));
    }

    private static void explainsShared(String name, String model) throws IOException {
        Path file = SharedDataTest.file(SharedDataTest.folder(), name);
        explains(HistoryFormat.read(file, warning -> {}).events(), Models.named(model));
    }

    /** The violations are small, so the explainer never runs out of time. */
    @Test
    @Tag("slow")
    void randomViolationsAreExplainedByTheSmallestPart() {
        for (Model model : Samples.models()) {
            int explained = 0;
            for (long seed = 1; explained < 100; seed++) {
                List<HistoryEvent> events = Samples.history(model, new SplittableRandom(seed), 8);
                if (!BruteForce.linearizable(events, model)) {
                    explained++;
                    explains(events, model);
                }
            }
        }
    }

    /**
     * In some models, the smallest contradiction has hundreds of operations. The explanation must
     * still be short.
     */
    @Test
    @Tag("slow")
    void mistakesInLongHistoriesAreExplainedByFewOperations() {
        for (Model model : Samples.models()) {
            int explained = 0;
            for (int seed = 1; seed <= 4; seed++) {
                History history =
                        RandomHistories.generate(
                                new RandomHistories.Shape(
                                        model.name(), List.of(), seed, 300, 4, 1, 0.01, true));
                if (checked(history.events(), model) instanceof Verdict.Violation violation) {
                    explained++;
                    Verdict.Explanation why = violation.explanation();
                    assertThat(why.operations())
                            .as("%s seed %d: %s", model.name(), seed, why.summary())
                            .hasSizeBetween(1, SHOWN_MOST);
                    assertThat(why.summary()).matches("[A-Z][a-z ]+: [^()]*\\.\n.*");
                }
            }
            assertThat(explained).as(model.name()).isPositive();
        }
    }

    private static void explains(List<HistoryEvent> events, Model model) {
        Verdict verdict = checked(events, model);
        assertThat(verdict).isInstanceOf(Verdict.Violation.class);
        Verdict.Explanation why = ((Verdict.Violation) verdict).explanation();
        assertThat(why.summary()).contains("process").endsWith(".").doesNotContain("null");
        assertThat(why.operations().stream().filter(Verdict.Involved::accused)).isNotEmpty();
        assertThat(why.operations()).allMatch(o -> why.events().contains(o.invocation()));
        if (why.summary().endsWith("Other operations are not shown.")) {
            assertThat(why.operations()).hasSizeLessThanOrEqualTo(SHOWN_MOST);
            return;
        }
        Verdict.DeadEnd end = why.deadEnd();
        assertThat(end).isNotNull();
        assertThat(end.possible()).isNotEmpty();
        assertThat(end.possibleCount()).isGreaterThanOrEqualTo(end.possible().size());
        assertThat(impossible(why.events(), model)).as("%s", why).isTrue();
        isSmallest(why, model);
    }

    /** Checks that the contradiction disappears if any read-only operation is left out. */
    private static void isSmallest(Verdict.Explanation why, Model model) {
        for (Verdict.Involved one : why.operations()) {
            Operation operation = Preparation.operation(one.invocation(), one.completion(), model);
            // A failed write is shown as the source of a value, although the proof does not need
            // it.
            boolean isSource =
                    why.summary().startsWith("Failed write")
                            && one.accused()
                            && operation.outcome() == Operation.Outcome.REFUSED;
            if (model.pure().test(operation) && !isSource) {
                List<HistoryEvent> fewer = new ArrayList<>(why.events());
                fewer.remove(one.completion());
                fewer.remove(one.invocation());
                assertThat(impossible(fewer, model))
                        .as("without %s of %s", one.words(), why)
                        .isFalse();
            }
        }
    }

    private static boolean impossible(List<HistoryEvent> part, Model model) {
        List<HistoryEvent> events = wellFormed(part);
        Verdict verdict = Checker.check(events, model, Budget.DEFAULT, Check.Options.GENERAL);
        assertThat(verdict).isNotInstanceOf(Verdict.Unknown.class);
        return verdict instanceof Verdict.Violation;
    }

    /** Adds an info event wherever a process starts an operation while its previous one is open. */
    private static List<HistoryEvent> wellFormed(List<HistoryEvent> part) {
        Map<Long, HistoryEvent> open = new HashMap<>();
        List<HistoryEvent> events = new ArrayList<>();
        for (HistoryEvent event : part) {
            if (event.type() == HistoryEvent.Type.INVOKE) {
                HistoryEvent pending = open.put(event.process(), event);
                if (pending != null) {
                    add(
                            events,
                            pending.process(),
                            HistoryEvent.Type.INFO,
                            pending.f(),
                            pending.value(),
                            0);
                }
            } else {
                open.remove(event.process());
            }
            events.add(event);
        }
        return events;
    }

    @Test
    void staleReadIsToldAsInTheTextbook() {
        List<HistoryEvent> events = new ArrayList<>();
        add(events, 3, HistoryEvent.Type.INVOKE, "write", Value.of(3), 0);
        add(events, 3, HistoryEvent.Type.OK, "write", Value.of(3), 5);
        add(events, 4, HistoryEvent.Type.INVOKE, "write", Value.of(4), 8);
        add(events, 4, HistoryEvent.Type.OK, "write", Value.of(4), 18);
        add(events, 13, HistoryEvent.Type.INVOKE, "read", Value.NIL, 100);
        add(events, 13, HistoryEvent.Type.OK, "read", Value.of(3), 120);
        Verdict verdict =
                Checker.check(events, Models.CAS_REGISTER, Budget.DEFAULT, Check.Options.DEFAULT);
        assertThat(((Verdict.Violation) verdict).explanation().summary())
                .startsWith(
                        "Stale read: process 13 returned 3, but 4 had been written 82 ms earlier.\n"
                            + "The read by process 13 (event 4) returned 3, but the write of 4 by"
                            + " process 4 (event 2) had finished 82 ms earlier");
    }

    @Test
    void everyOperationKeepsItsAnswer() {
        List<HistoryEvent> events = new ArrayList<>();
        long millis = 0;
        for (int value = 1; value <= 4; value++) {
            boolean cas = value == 2 || value == 3;
            Value asked = cas ? Value.of(Value.of(value - 1), Value.of(value)) : Value.of(value);
            for (var type : List.of(HistoryEvent.Type.INVOKE, HistoryEvent.Type.OK)) {
                add(events, value, type, cas ? "cas" : "write", asked, millis++);
            }
        }
        add(events, 5, HistoryEvent.Type.INVOKE, "read", Value.NIL, 100);
        add(events, 5, HistoryEvent.Type.OK, "read", Value.of(3), 120);
        Verdict verdict = checked(events, Models.CAS_REGISTER);
        assertThat(((Verdict.Violation) verdict).explanation().events()).isEqualTo(events);
    }

    @Test
    void writeIsLostIfAnUpToDateNodeReturnsAnOlderValue() {
        List<HistoryEvent> events = new ArrayList<>();
        add(events, 1, "write", 3, Value.of(382), "n1", 0);
        add(events, 1, "write", 3, Value.of(397), "n1", 10);
        int known = events.size();
        add(events, 1, "write", 4, Value.of(400), "n2", 20);
        add(events, 1, "read", 4, Value.of(400), "n1", 30);
        add(events, 1, "read", 3, Value.of(382), "n1", 55_011);
        assertThat(summary(events))
                .startsWith(
                        "Lost write of key 3: n1 acknowledged 397, but 55 s later n1 returned"
                                + " 382.");
        // Without the read of key 4, n1 might just be lagging.
        events.subList(known, known + 4).clear();
        assertThat(summary(events))
                .startsWith(
                        "Stale read of key 3: n1 returned 382, but 397 had been written 55 s"
                                + " earlier.");
    }

    @Test
    void brokenLockNamesItsHoldersNotTheirNode() {
        List<HistoryEvent> events = new ArrayList<>();
        add(events, 1, "acquire", 3, Value.NIL, "n1", 0);
        add(events, 2, "acquire", 3, Value.NIL, "n1", 20);

        var violation = (Verdict.Violation) checked(events, Models.named("lock"));

        assertThat(violation.explanation().summary())
                .matches("(?s)Broken lock of key 3: process [12] and process [12] held the lock.*");
    }

    @Test
    void readThatGoesBackInTimeNamesBothValues() {
        List<HistoryEvent> events = new ArrayList<>();
        add(events, 1, "write", 5, Value.of(516), "n1", 0);
        add(events, 1, "cas", 5, Value.of(Value.of(516), Value.of(522)), "n1", 10);
        add(events, 2, "read", 5, Value.of(522), "n1", 20);
        add(events, 3, "read", 5, Value.of(516), "n2", 30_021);
        // The answer to the cas was lost.
        events.remove(3);
        assertThat(summary(events))
                .startsWith(
                        "Stale read of key 5: n2 returned 516, but 522 had been read 30 s"
                                + " earlier.");
    }

    private static String summary(List<HistoryEvent> events) {
        Verdict verdict = checked(events, Models.CAS_REGISTER);
        return ((Verdict.Violation) verdict).explanation().summary();
    }

    /** Adds an operation that takes 1 ms. */
    private static void add(
            List<HistoryEvent> events,
            long process,
            String f,
            long key,
            Value value,
            String node,
            long millis) {
        for (var type : List.of(HistoryEvent.Type.INVOKE, HistoryEvent.Type.OK)) {
            boolean asks = type == HistoryEvent.Type.INVOKE;
            events.add(
                    new HistoryEvent(
                            events.size(),
                            (millis + (asks ? 0 : 1)) * 1_000_000,
                            process,
                            type,
                            f,
                            Value.of(key),
                            asks && f.equals("read") ? Value.NIL : value,
                            node,
                            null,
                            0,
                            0));
        }
    }

    @Test
    void wrongTotalIsTooLowOrTooHighWhicheverWayTheCounterMoves() {
        for (long amount : new long[] {1, -1}) {
            for (long total : new long[] {0, 2 * amount}) {
                List<HistoryEvent> events = new ArrayList<>();
                add(events, 1, "add", 3, Value.of(amount), "n1", 0);
                add(events, 1, "read", 3, Value.of(total), "n1", 10);
                var violation = (Verdict.Violation) checked(events, Models.COUNTER);
                assertThat(violation.explanation().summary())
                        .contains(total + ", which is too " + (total < amount ? "low" : "high"));
            }
        }
    }

    @Test
    void releaseWithAnOldTokenIsExplained() {
        List<HistoryEvent> events = new ArrayList<>();
        for (long token : new long[] {7, 9}) {
            add(events, 1, HistoryEvent.Type.INVOKE, "acquire", Value.NIL, token);
            add(events, 1, HistoryEvent.Type.OK, "acquire", Value.of(token), token);
            add(events, 1, HistoryEvent.Type.INVOKE, "release", Value.of(7), token);
            add(events, 1, HistoryEvent.Type.OK, "release", Value.of(7), token);
        }
        Verdict verdict = Checker.check(events, Models.LOCK, Budget.DEFAULT, Check.Options.DEFAULT);
        assertThat(((Verdict.Violation) verdict).explanation().summary())
                .contains("the release named the wrong token");
        Verdict first =
                Checker.check(
                        events.subList(0, 4), Models.LOCK, Budget.DEFAULT, Check.Options.DEFAULT);
        assertThat(first).isInstanceOf(Verdict.Valid.class);
    }

    private static void add(
            List<HistoryEvent> events,
            long process,
            HistoryEvent.Type type,
            String f,
            Value value,
            long millis) {
        events.add(
                new HistoryEvent(
                        events.size(),
                        millis * 1_000_000,
                        process,
                        type,
                        f,
                        Value.NIL,
                        value,
                        null,
                        null,
                        0,
                        0));
    }

    @Test
    void listThatHoldsAnElementTwiceIsExplainedByCounting() throws IOException {
        History history =
                HistoryReader.read(
                        Path.of("../../histories/corpus/bad/docker-X1-append-twice.jsonl"));
        Verdict verdict = checked(history.events(), Models.named("list-append"));
        assertThat(((Verdict.Violation) verdict).explanation().summary())
                .contains("but 702 is in it twice and had been appended only once (event 3178");
    }
}
