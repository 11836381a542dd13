package raft.harness.explain.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryIndex;
import raft.checker.history.Value;

import java.util.ArrayList;
import java.util.List;

final class CounterexampleTest {
    private final List<HistoryEvent> events = new ArrayList<>();

    private void add(long millis, long process, Type type, String f, Value value) {
        events.add(
                new HistoryEvent(
                        events.size(),
                        millis * 1_000_000,
                        process,
                        type,
                        f,
                        Value.of(3),
                        value,
                        null,
                        null,
                        0,
                        0));
    }

    @Test
    void operationsHaveTheirCompletionsAlsoAfterTheViolation() {
        add(0, 1, Type.INVOKE, "write", Value.of(1));
        add(1, 2, Type.INVOKE, "read", Value.NIL);
        add(2, 2, Type.OK, "read", Value.of(7));
        add(3, 1, Type.OK, "write", Value.of(1));
        var header = new HistoryHeader(1, "", "", "cas-register", List.of(), 0);
        var why =
                Counterexample.of(
                        new Verdict.Explanation("words", events.subList(0, 3)),
                        HistoryIndex.of(new History(header, events), List.of()));
        assertThat(why.events()).isEqualTo(events);
        assertThat(why.toNanos()).isEqualTo(2_000_000);
    }

    @Test
    void pictureStretchesTimeToLabelEachOperation() {
        add(11_031, 30, Type.INVOKE, "write", Value.of(364));
        add(11_146, 30, Type.OK, "write", Value.of(364));
        add(11_296, 31, Type.INVOKE, "cas", Value.of(Value.of(364), Value.of(373)));
        add(11_476, 31, Type.OK, "cas", Value.of(Value.of(364), Value.of(373)));
        add(11_797, 34, Type.INVOKE, "write", Value.of(397));
        add(11_900, 9, Type.INVOKE, "write", Value.of(398));
        add(12_041, 34, Type.OK, "write", Value.of(397));
        add(67_270, 454, Type.INVOKE, "read", Value.NIL);
        add(67_319, 454, Type.OK, "read", Value.of(373));
        assertThat(String.join("\n", OperationsPicture.draw(events, 80)))
                .startsWith(
                        """
                                           11.3 s       11.8 s  12.0 s                            67.3 s
                                     ─────────┬────────────┬───────┬───────────────────────────────────┬
                        process 30   [w 3=364]
                        process 31            [c 3=364→373]
                        process 34                         [w 3=397]
                        process 9                           [w 3=398───────────────────────────────────?
                        process 454                                                            [r 3=373]
                        """);
    }

    @Test
    void pictureOfManyOperationsLabelsEachOfThem() {
        for (int i = 10; i < 30; i++) {
            add(2 * i, 1, Type.INVOKE, "write", Value.of(i));
            add(2 * i + 1, 1, Type.OK, "write", Value.of(i));
        }
        List<String> lines = OperationsPicture.draw(events, 80);
        assertThat(lines).allMatch(line -> line.length() <= 80);
        for (int i = 10; i < 30; i++) {
            assertThat(String.join("\n", lines)).contains("w 3=" + i);
        }
    }
}
