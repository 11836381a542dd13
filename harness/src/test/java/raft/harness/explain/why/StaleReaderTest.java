package raft.harness.explain.why;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.checker.WrongAnswer;
import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;

import java.util.List;
import java.util.Map;

final class StaleReaderTest {

    private static final long SECOND_MICROS = 1_000_000;

    /** n1 leads until it steps down after 3 s. n2 has replaced it after 1 s, and n3 never leads. */
    private static final Map<String, List<ObservedRole>> ROLES =
            Map.of(
                    "n1",
                            List.of(
                                    new ObservedRole(0, "leader", 1, false),
                                    new ObservedRole(3 * SECOND_MICROS, "follower", 2, false)),
                    "n2", List.of(new ObservedRole(SECOND_MICROS, "leader", 2, false)),
                    "n3", List.of());

    private static WrongAnswer.Call read(String node, long second) {
        var event =
                new HistoryEvent(
                        0,
                        second * SECOND_MICROS * 1000,
                        0,
                        HistoryEvent.Type.OK,
                        "read",
                        Value.of(1),
                        Value.NIL,
                        node,
                        null,
                        -1,
                        -1);
        return new WrongAnswer.Call(event, event);
    }

    @ParameterizedTest
    @CsvSource({
        "n1, 2, LEADER",
        "n1, 4, FOLLOWER",
        "n2, 2, LEADER",
        "n2, 0, FOLLOWER",
        "n3, 2, FOLLOWER"
    })
    void aDeposedLeaderIsALeaderUntilItStepsDown(String node, long second, StaleReader expected) {
        assertThat(StaleReader.of(ROLES, List.of(read(node, second)))).containsExactly(expected);
    }

    @Test
    void withoutAKnownLeaderNoRoleIsKnown() {
        assertThat(StaleReader.of(Map.of("n1", List.of()), List.of(read("n1", 1)))).isEmpty();
    }
}
