package raft.checker.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryHeader;
import raft.checker.history.Value;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Checks short histories of the operations that a user of the shell can run on one key. */
final class StoreModelTest {
    private final List<HistoryEvent> events = new ArrayList<>();

    private void done(long process, String f, Value argument, Value result) {
        add(process, Type.INVOKE, f, argument, null);
        add(process, Type.OK, f, result, null);
    }

    private void add(long process, Type type, String f, Value value, String error) {
        events.add(
                new HistoryEvent(
                        events.size(),
                        events.size(),
                        process,
                        type,
                        f,
                        Value.of("k"),
                        value,
                        null,
                        error,
                        0,
                        0));
    }

    private Class<?> verdict() {
        Verdict verdict =
                Checker.check(
                        new History(
                                new HistoryHeader(
                                        HistoryHeader.SCHEMA, "t", "shell", "store", List.of(), 1),
                                events),
                        Models.STORE,
                        new Budget(Duration.ofMinutes(10), 64L << 20));
        return verdict.getClass();
    }

    @Test
    void aKeyMayHoldOneKindAfterTheOtherWhenItIsDeletedBetween() {
        done(0, "append", Value.of("a"), Value.of("a"));
        done(0, "append", Value.of("b"), Value.of("b"));
        done(0, "read", Value.NIL, Value.of(Value.of("a"), Value.of("b")));
        done(0, "delete", Value.NIL, Value.NIL);
        done(0, "read", Value.NIL, Value.NIL);
        done(0, "increment", Value.of(2), Value.of(Value.of(2), Value.of(2)));
        done(0, "lease-read", Value.NIL, Value.of(2));
        assertThat(verdict()).isEqualTo(Verdict.Valid.class);
    }

    @ParameterizedTest
    @CsvSource({"read, true", "lease-read, true", "stale-read, false"})
    void anOldValueIsAViolationForReadsThatPromiseTheNewest(String f, boolean violation) {
        done(0, "write", Value.of(1), Value.of(1));
        done(0, "write", Value.of(2), Value.of(2));
        done(1, f, Value.NIL, Value.of(1));
        assertThat(verdict()).isEqualTo(violation ? Verdict.Violation.class : Verdict.Valid.class);
    }

    @Test
    void aQueueThatAnswersOutOfOrderIsAViolation() {
        done(0, "enqueue", Value.of("a"), Value.of("a"));
        done(0, "enqueue", Value.of("b"), Value.of("b"));
        done(0, "dequeue", Value.NIL, Value.of("b"));
        assertThat(verdict()).isEqualTo(Verdict.Violation.class);
    }

    @Test
    void aLockIsGivenAgainToItsHolderWithTheSameTokenOnly() {
        done(0, "acquire", Value.NIL, Value.of(7));
        done(0, "acquire", Value.NIL, Value.of(7));
        done(0, "release", Value.NIL, Value.NIL);
        done(1, "acquire", Value.NIL, Value.of(9));
        assertThat(verdict()).isEqualTo(Verdict.Valid.class);
        done(0, "acquire", Value.NIL, Value.of(10));
        assertThat(verdict()).isEqualTo(Verdict.Violation.class);
    }

    /** The lock's last known token is 7. The next acquire times out but takes effect. */
    @ParameterizedTest
    @CsvSource({
        "read, 57, 57, 58, true",
        "acquire, 57, 57, 58, true",
        "read, 8, 8, 9, true",
        "read, 7, 7, 58, false",
        "read, 57, 58, 59, false",
        "read, 57, 57, 57, false"
    })
    void tokenOfAnUnansweredAcquireIsTheFirstOneSeen(
            String f, long first, long second, long next, boolean valid) {
        done(0, "acquire", Value.NIL, Value.of(7));
        done(0, "release", Value.NIL, Value.NIL);
        add(1, Type.INVOKE, "acquire", Value.NIL, null);
        add(1, Type.INFO, "acquire", Value.NIL, "timeout");
        Value owner = Value.of("c1");
        done(
                1,
                f,
                Value.NIL,
                f.equals("read") ? Value.of(Value.of(first), owner) : Value.of(first));
        done(2, "read", Value.NIL, Value.of(Value.of(second), owner));
        done(1, "release", Value.NIL, Value.NIL);
        done(2, "acquire", Value.NIL, Value.of(next));
        assertThat(verdict()).isEqualTo(valid ? Verdict.Valid.class : Verdict.Violation.class);
    }

    @Test
    void historyOfOnlyRegistersUsesTheFasterModel() {
        assertThat(Models.narrowest(Models.STORE, Set.of("read", "write", "cas")))
                .isEqualTo(Models.CAS_REGISTER);
        assertThat(Models.narrowest(Models.STORE, Set.of("read", "delete")))
                .isEqualTo(Models.STORE);
        assertThat(Models.narrowest(Models.SET, Set.of("read"))).isEqualTo(Models.SET);
    }
}
