package raft.harness.judge;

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
import raft.checker.model.Models;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Tests which reads still count if fresh reads are waived. */
final class StaleReadsTest {
    private static final Value KEY = Value.of(1);

    private final List<HistoryEvent> events = new ArrayList<>();

    private void add(String node, String f, Value key, Value value) {
        for (Type type : List.of(Type.INVOKE, Type.OK)) {
            Value shown = type == Type.INVOKE && f.equals("read") ? Value.NIL : value;
            add(0, type, node, f, key, shown);
        }
    }

    private void add(long process, Type type, String node, String f, Value key, Value value) {
        int index = events.size();
        events.add(new HistoryEvent(index, index, process, type, f, key, value, node, null, 0, 0));
    }

    private void markerIsShownBy(String node) {
        add("n1", "write", StaleReads.MARKER, Value.of(1));
        add(node, "read", StaleReads.MARKER, Value.of(1));
    }

    private boolean isValid() {
        HistoryHeader header =
                new HistoryHeader(
                        HistoryHeader.SCHEMA, "r", "register", "cas-register", List.of("n1"), 1);
        return Checker.check(
                        StaleReads.without(new History(header, events)),
                        Models.named("cas-register"),
                        new Budget(Duration.ofMinutes(10), 1 << 26))
                instanceof Verdict.Valid;
    }

    @Test
    void anOldReadIsExcused() {
        add("n1", "write", KEY, Value.of(7));
        add("n2", "read", KEY, Value.NIL);

        assertThat(isValid()).isTrue();
    }

    @Test
    void aValueThatNobodyWroteIsNot() {
        add("n1", "write", KEY, Value.of(7));
        add("n2", "read", KEY, Value.of(8));

        assertThat(isValid()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "write, INVOKE FAIL read, false",
        "write, INVOKE read FAIL, false",
        "cas, INVOKE FAIL read, false",
        "cas, INVOKE read FAIL, false",
        "write, read INVOKE OK, false",
        "write, INVOKE read FAIL INVOKE OK, false",
        "write, INVOKE OK overwrite INVOKE read FAIL, true",
        "write, INVOKE read overwrite read OK, true",
        "write, INVOKE read overwrite read INFO, true",
        "write, INVOKE read overwrite read, true"
    })
    void onlyAValueThatMayHaveExistedIsExcused(String f, String steps, boolean isExcused) {
        Value value = f.equals("cas") ? Value.of(Value.of(6), Value.of(7)) : Value.of(7);
        for (String step : steps.split(" ", -1)) {
            switch (step) {
                case "read" -> add("n2", "read", KEY, Value.of(7));
                case "overwrite" -> add("n1", "write", KEY, Value.of(8));
                default -> add(1, Type.valueOf(step), "n1", f, KEY, value);
            }
        }

        assertThat(isValid()).isEqualTo(isExcused);
    }

    @Test
    void aNodeThatShowsTheMarkerMustHaveTheWrite() {
        add("n1", "write", KEY, Value.of(7));
        markerIsShownBy("n2");
        add("n3", "read", KEY, Value.NIL);
        assertThat(isValid()).isTrue();

        add("n2", "read", KEY, Value.NIL);
        assertThat(isValid()).isFalse();
    }

    @Test
    void theMarkerSaysNothingOfLaterWrites() {
        markerIsShownBy("n2");
        add("n1", "write", KEY, Value.of(7));
        add("n2", "read", KEY, Value.NIL);

        assertThat(isValid()).isTrue();
    }

    @Test
    void aCompareAndSetStillShowsALostWrite() {
        add("n1", "write", KEY, Value.of(7));
        add("n1", "write", KEY, Value.of(8));
        add("n1", "cas", KEY, Value.of(Value.of(7), Value.of(9)));

        assertThat(isValid()).isFalse();
    }
}
