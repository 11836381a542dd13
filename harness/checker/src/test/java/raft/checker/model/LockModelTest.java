package raft.checker.model;

import static org.assertj.core.api.Assertions.assertThat;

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

import java.util.ArrayList;
import java.util.List;

/** Tests that the holder may acquire its lock again, in the lock model and in the store model. */
final class LockModelTest {
    /** Each operation has three words: the process, "acquire" or "release", and the token. */
    @ParameterizedTest
    @CsvSource({
        "true, 1 acquire 5, 1 acquire 5, 1 release 5, 2 acquire 6",
        "false, 1 acquire 5, 1 acquire 6, 1 release 5, 2 acquire 7",
        "false, 1 acquire 5, 2 acquire 5, 1 release 5, 2 acquire 6",
        "false, 1 acquire 5, 1 acquire 5, 1 release 5, 1 release 5",
    })
    void holderMayAcquireAgain(
            boolean valid, String first, String second, String third, String fourth) {
        List<HistoryEvent> events = new ArrayList<>();
        for (String operation : List.of(first, second, third, fourth)) {
            String[] words = operation.split(" ");
            Value token = Value.of(Long.parseLong(words[2]));
            boolean release = words[1].equals("release");
            for (Type type : List.of(Type.INVOKE, Type.OK)) {
                events.add(
                        new HistoryEvent(
                                events.size(),
                                0,
                                Long.parseLong(words[0]),
                                type,
                                words[1],
                                Value.NIL,
                                type == Type.OK || release ? token : Value.NIL,
                                null,
                                null,
                                0,
                                0));
            }
        }
        var history = new History(new HistoryHeader(1, "", "", "", List.of(), 0), events);
        for (Model model : List.of(Models.LOCK, Models.STORE)) {
            Verdict verdict = Checker.check(history, model, Budget.DEFAULT);
            assertThat(verdict instanceof Verdict.Valid).as(model.name()).isEqualTo(valid);
        }
    }
}
