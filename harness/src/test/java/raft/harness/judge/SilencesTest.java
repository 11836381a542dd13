package raft.harness.judge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.checker.history.Value;
import raft.harness.cluster.Chronicle;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Outcomes.Ending;

import java.util.Map;

final class SilencesTest {
    @Test
    void nodeIsNotBlamedForRequestsThatWereNotSent() {
        var silences = new Silences();
        var chronicle = new Chronicle();
        var read = new Invocation(0, "n1", "read", Value.of(1), Value.NIL, 1);
        for (int i = 0; i < 20; i++) {
            Ending ending =
                    i < 3
                            ? Ending.TIMED_OUT
                            : i < 10 ? Ending.TIMED_OUT_UNSENT : Ending.CLOSED_UNSENT;
            var invoked = chronicle.invoked(read, i);
            var ended = Completion.Operation.of(read, ending, null, "", i < 3 ? "n1" : null, 0, 0);
            silences.completed(chronicle.ended(ended, i), invoked);
        }

        assertThat(silences.describe(Map.of()))
                .containsExactly("n1 answered none of its 3 requests.");
    }
}
