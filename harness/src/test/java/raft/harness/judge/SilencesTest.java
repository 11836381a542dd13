package raft.harness.judge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.checker.history.Value;
import raft.harness.cluster.Completion;
import raft.harness.cluster.HistoryEventFactory;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Outcomes.Ending;

import java.util.Map;

final class SilencesTest {
    @Test
    void nodeIsNotBlamedForRequestsThatWereNotSent() {
        var silences = new Silences();
        var historyEventFactory = new HistoryEventFactory();
        var read = new Invocation(0, "n1", "read", Value.of(1), Value.NIL, 1);
        for (int i = 0; i < 20; i++) {
            Ending ending =
                    i < 3
                            ? Ending.TIMED_OUT
                            : i < 10 ? Ending.TIMED_OUT_UNSENT : Ending.CLOSED_UNSENT;
            var invoked = historyEventFactory.invoked(read, i);
            var ended = Completion.Operation.of(read, ending, null, "", i < 3 ? "n1" : null, 0, 0);
            silences.completed(historyEventFactory.ended(ended, i), invoked);
        }

        assertThat(silences.describe(Map.of()))
                .containsExactly(
                        "n1 left 3 requests unanswered. The history has no definite answer of it.");
    }

    @ParameterizedTest
    @CsvSource({"30, true", "9, false"})
    void theTimeoutOfAClientProgramIsNoAnswer(int seconds, boolean isTold) {
        var silences = new Silences();
        var historyEventFactory = new HistoryEventFactory();
        var read = new Invocation(0, "n1", "read", Value.of(1), Value.NIL, 1);
        for (long second = 1; second <= seconds; second++) {
            Ending ending =
                    second == 1
                            ? Ending.REFUSED
                            : second % 2 == 0 ? Ending.UNKNOWN : Ending.TIMED_OUT;
            var invoked = historyEventFactory.invoked(read, second * 1_000_000_000);
            silences.completed(
                    historyEventFactory.ended(
                            Completion.Operation.of(read, ending, null, "", "n1", 0, 0),
                            invoked.timeNanos()),
                    invoked);
        }

        assertThat(silences.describe(Map.of()))
                .hasSize(isTold ? 1 : 0)
                .allMatch(words -> words.endsWith("after 1.000 s."));
    }
}
