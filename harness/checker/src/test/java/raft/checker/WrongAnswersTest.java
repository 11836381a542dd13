package raft.checker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.checker.model.Model;
import raft.checker.model.Models;
import raft.checker.samples.RandomHistories;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

final class WrongAnswersTest {
    private final List<HistoryEvent> events = new ArrayList<>();

    /** Adds an operation that takes 5 ms. */
    private void add(long millis, String node, String f, long key, Value value, Type end) {
        long process = events.size();
        for (Type type : List.of(Type.INVOKE, end)) {
            boolean asks = type == Type.INVOKE;
            events.add(
                    new HistoryEvent(
                            events.size(),
                            (millis + (asks ? 0 : 5)) * 1_000_000,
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

    private void write(long millis, String node, long key, long value) {
        add(millis, node, "write", key, Value.of(value), Type.OK);
    }

    private void read(long millis, String node, long key, Value value) {
        add(millis, node, "read", key, value, Type.OK);
    }

    private Verdict.Explanation explained(Model model) {
        return ((Verdict.Violation)
                        Checker.check(events, model, Budget.DEFAULT, Check.Options.DEFAULT))
                .explanation();
    }

    private String summary() {
        return explained(Models.CAS_REGISTER).summary();
    }

    @ParameterizedTest
    @CsvSource({"refused: not leader, Failed write", "not-supported: no writes, Invented value"})
    void anUnsupportedWriteIsNotTheSourceOfAValue(String error, String mistake) {
        Value key = Value.of(1);
        Value value = Value.of(7);
        events.add(new HistoryEvent(0, 0, 0, Type.INVOKE, "write", key, value, "n1", null, 0, 0));
        events.add(new HistoryEvent(1, 0, 0, Type.FAIL, "write", key, value, "n1", error, 0, 0));
        read(100, "n2", 1, value);

        assertThat(summary()).startsWith(mistake);
    }

    @Test
    void aValueThatNoNodeReturnsAgainIsLostAndComesBeforeAnEarlierStaleRead() {
        write(100, "n1", 1, 1);
        read(120, "n2", 1, Value.NIL);
        read(200, "n2", 1, Value.of(1));
        write(1_000, "n1", 2, 5);
        for (int i = 0; i < 6; i++) {
            read(10_000 + 1_000 * i, "n" + (1 + i % 3), 2, Value.NIL);
        }

        assertThat(summary())
                .startsWith(
                        "Lost write of key 2: n1 acknowledged 5, but 9.0 s later n1 returned nil.")
                .endsWith("No node ever returned 5 again. Also: 1 stale read.");
    }

    @Test
    void aWriteThatALaterOneHidesIsNotLost() {
        write(0, "n1", 1, 1);
        write(10, "n1", 1, 2);
        read(2_000, "n2", 1, Value.NIL);
        read(2_010, "n3", 1, Value.NIL);
        read(2_020, "n1", 1, Value.of(2));

        assertThat(summary())
                .startsWith("Stale read of key 1: n2 returned nil")
                .endsWith(
                        "The write was not lost: n1 had it 20 ms later. Also: 1 more stale read.");
    }

    @Test
    void withoutALaterReadTheWriteMayBeLost() {
        write(0, "n1", 1, 1);
        read(20, "n2", 1, Value.NIL);

        assertThat(summary()).startsWith("Stale read").endsWith("so the write may be lost.");
    }

    @Test
    void aCasOnTheOldValueLosesTheWrite() {
        write(0, "n1", 1, 1);
        write(10, "n1", 1, 2);
        add(20, "n2", "cas", 1, Value.of(Value.of(1), Value.of(3)), Type.OK);

        assertThat(summary())
                .startsWith(
                        "Lost write of key 1: n1 acknowledged 2, but 5 ms later n2 accepted a cas"
                                + " from 1.");
    }

    @Test
    void aNodeThatStaysBehindDisagreesFromItsFirstWrongAnswerOn() {
        add(100, "n2", "write", 1, Value.of(7), Type.INFO);
        read(1_000, "n3", 1, Value.of(7));
        read(1_400, "n1", 1, Value.NIL);
        read(2_000, "n2", 1, Value.of(7));
        read(9_000, "n1", 1, Value.NIL);

        Verdict.Explanation why = explained(Models.CAS_REGISTER);
        assertThat(why.summary())
                .startsWith("Nodes disagree on key 1: n1 returned nil 2 times in 7.6 s");
        assertThat(why.wrongAnswer()).isEqualTo(events.get(5));
    }

    @Test
    void twoSidesThatKeepTheirOwnValuesDisagree() {
        write(10, "n2", 1, 1);
        for (int second = 0; second < 3; second++) {
            read(1_000 * second + 20, "n1", 1, Value.NIL);
            read(1_000 * second + 30, "n3", 1, Value.NIL);
            read(1_000 * second + 40, "n2", 1, Value.of(1));
        }
        write(4_000, "n1", 1, 2);

        assertThat(summary())
                .startsWith(
                        "Nodes disagree on key 1: n1 and n3 returned nil 6 times in 2.0 s, while n2"
                                + " had a newer value.");
    }

    @Test
    void anElementThatLaterReadsSkipIsLost() {
        add(0, "n1", "append", 1, Value.of(1), Type.OK);
        read(10, "n1", 1, Value.of(new Value[0]));
        assertThat(explained(Models.LIST_APPEND).summary()).startsWith("Stale read");

        add(20, "n1", "append", 1, Value.of(2), Type.OK);
        read(30, "n1", 1, Value.of(new Value[] {Value.of(2)}));
        assertThat(explained(Models.LIST_APPEND).summary()).startsWith("Lost element");
    }

    @Test
    void aLinearizableHistoryHasNoWrongAnswer() {
        for (long seed = 1; seed <= 300; seed++) {
            History history =
                    RandomHistories.generate(
                            new RandomHistories.Shape(
                                    "cas-register", List.of(), seed, 80, 5, 2, 0.05, false));
            assertThat(WrongAnswers.of(history.events(), Models.CAS_REGISTER, Budget.DEFAULT))
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    /** The checker must reject the history up to each answer, even without the other reads. */
    @Test
    @Tag("slow")
    void eachWrongAnswerIsWrongByItself() {
        int count = 0;
        for (long seed = 1; seed <= 1_500; seed++) {
            List<HistoryEvent> history = arbitrary(new SplittableRandom(seed));
            for (WrongAnswer wrong :
                    WrongAnswers.of(history, Models.CAS_REGISTER, Budget.DEFAULT)) {
                List<HistoryEvent> few =
                        history.stream()
                                .filter(event ->
                                        !event.f().equals("read") || wrong.events().contains(event))
                                .toList();
                assertThat(
                                Checker.check(
                                        few,
                                        Models.CAS_REGISTER,
                                        Budget.DEFAULT,
                                        Check.Options.GENERAL))
                        .as("seed %d: %s", seed, wrong.headline())
                        .isInstanceOf(Verdict.Violation.class);
                count++;
            }
        }
        assertThat(count).isGreaterThan(500);
    }

    /** Returns a few overlapping operations with arbitrary answers. Some values come twice. */
    private List<HistoryEvent> arbitrary(SplittableRandom random) {
        events.clear();
        for (int i = 0; i < 7; i++) {
            Value old = random.nextInt(4) == 0 ? Value.NIL : Value.of(random.nextInt(i + 1));
            Value next = Value.of(random.nextInt(6) == 0 ? 0 : i);
            Type end = random.nextInt(5) == 0 ? Type.INFO : Type.OK;
            long millis = 4L * i + random.nextInt(4);
            switch (random.nextInt(5)) {
                case 0, 1 -> add(millis, "n1", "write", 1, next, end);
                case 2 -> add(millis, "n1", "cas", 1, Value.of(old, next), end);
                default -> read(millis, "n1", 1, old);
            }
        }
        return events.stream().sorted(Comparator.comparingLong(HistoryEvent::timeNanos)).toList();
    }
}
