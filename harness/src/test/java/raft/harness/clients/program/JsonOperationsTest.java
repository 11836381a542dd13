package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Outcomes;

class JsonOperationsTest {
    private static Invocation asked(String f, Value value) {
        return new Invocation(0, "n1", f, Value.of("x"), value, 1);
    }

    private static JsonOperations.Answer answer(Invocation asked, String body) {
        return JsonOperations.answer(asked, Message.JSON.readTree(body));
    }

    /** These are the error codes of Maelstrom's protocol. */
    @ParameterizedTest
    @CsvSource({
        "0, INFO",
        "1, FAIL",
        "10, FAIL",
        "11, FAIL",
        "12, FAIL",
        "13, INFO",
        "14, FAIL",
        "20, FAIL",
        "21, FAIL",
        "22, FAIL",
        "30, FAIL",
        "1000, INFO",
        "4711, INFO"
    })
    void definiteErrorsDidNotHappenAndAllOthersMay(int code, Type expected) {
        JsonOperations.Answer answer =
                answer(
                        asked("write", Value.of(1)),
                        "{\"type\":\"error\",\"code\":" + code + ",\"text\":\"no\"}");

        assertThat(Outcomes.type("write", answer.ending())).isEqualTo(expected);
    }

    @Test
    void aMissingKeyReadsAsNothing() {
        assertThat(answer(asked("read", Value.NIL), "{\"type\":\"error\",\"code\":20}").value())
                .isEqualTo(Value.NIL);
    }

    /**
     * Maelstrom never sends null as the expected value, and programs in typed languages may not
     * accept it.
     */
    @Test
    void aProgramIsNeverAskedToCompareWithNothing() {
        Invocation fromNothing = asked("cas", Value.of(Value.NIL, Value.of(2)));
        Invocation fromOne = asked("cas", Value.of(Value.of(1), Value.of(2)));

        assertThat(JsonOperations.request(fromNothing)).isNull();
        assertThat(JsonOperations.request(fromOne)).isNotNull();
        assertThat(answer(fromOne, "{\"type\":\"error\",\"code\":20}").ending())
                .isEqualTo(Outcomes.Ending.COMPARE_FAILED);
    }

    @Test
    void aWrongOrIncompleteAnswerIsUnintelligible() {
        assertThat(answer(asked("write", Value.of(1)), "{\"type\":\"read_ok\"}").ending())
                .isEqualTo(Outcomes.Ending.UNINTELLIGIBLE);
        assertThat(answer(asked("read", Value.NIL), "{\"type\":\"read_ok\"}").ending())
                .isEqualTo(Outcomes.Ending.UNINTELLIGIBLE);
    }
}
