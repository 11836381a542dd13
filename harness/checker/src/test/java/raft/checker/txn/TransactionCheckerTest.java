package raft.checker.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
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
import raft.checker.model.Isolation;
import raft.checker.model.Model;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

class TransactionCheckerTest {

    private final List<HistoryEvent> events = new ArrayList<>();

    private void add(long process, Type type, String steps) {
        events.add(
                new HistoryEvent(
                        events.size(),
                        events.size() * 1_000_000L + 1,
                        process,
                        type,
                        "txn",
                        Value.NIL,
                        Value.parse("[" + steps + "]"),
                        null,
                        null,
                        0,
                        0));
    }

    /** Adds transactions that run one after the other. */
    private void serial(String... all) {
        for (String steps : all) {
            add(0, Type.INVOKE, steps);
            add(0, Type.OK, steps);
        }
    }

    private History history() {
        return new History(
                new HistoryHeader(HistoryHeader.SCHEMA, "", "", "", List.of(), 0), events);
    }

    private Verdict check(Isolation level) {
        return Checker.check(history(), level.model(), Budget.DEFAULT);
    }

    private Verdict.Explanation why(Isolation level) {
        return ((Verdict.Violation) check(level)).explanation();
    }

    @Test
    void explainsWithOneSentenceAndOneLineForEachStep() {
        serial("[:append :x 1]", "[:append :x 2]", "[:r :x [1]]");

        Verdict.Explanation why = why(Isolation.STRICT_SERIALIZABLE);

        assertThat(why.summary().lines())
                .containsExactly(
                        "Stale read (G-single-realtime): T5 missed an append of T3, which had ended"
                                + " 1 ms earlier.",
                        "T5 before T3: T5 read key \"x\" as [1], without the 2 that T3 appended.",
                        "T3 before T5: T3 ended 1 ms before T5 began.");
        assertThat(why.events()).extracting(HistoryEvent::index).containsExactly(2L, 3L, 4L, 5L);
        assertThat(why.wrongAnswer()).isEqualTo(events.getLast());
        assertThat(check(Isolation.SERIALIZABLE)).isEqualTo(new Verdict.Valid(3));
    }

    @Test
    void showsTheShortestOfSeveralCycles() {
        serial(
                "[:r 1 []] [:append 2 1]",
                "[:r 2 []] [:append 3 1]",
                "[:r 3 []] [:append 1 1]",
                "[:r 4 []] [:append 5 1]",
                "[:r 5 []] [:append 4 1]");

        assertThat(why(Isolation.SERIALIZABLE).anomaly().cycle())
                .extracting(Anomaly.Link::from)
                .containsExactlyInAnyOrder("T7", "T9");
    }

    @Test
    void joinsTheStepsAlongOneList() {
        serial(
                "[:append 1 1]",
                "[:append 1 2]",
                "[:append 1 3] [:append 2 1]",
                "[:r 1 []] [:r 2 [1]]",
                "[:r 1 [1 2 3]]");

        assertThat(why(Isolation.SNAPSHOT_ISOLATION).anomaly().cycle())
                .extracting(Anomaly.Link::from)
                .containsExactly("T7", "T5");
    }

    @Test
    @Tag("slow")
    void findsACycleThroughALongHistory() {
        int count = 20_000;
        for (int i = 0; i < count; i++) {
            serial("[:r %d []] [:append %d 1]".formatted(i, (i + 1) % count));
        }

        assertThat(why(Isolation.SERIALIZABLE).anomaly().cycle()).hasSize(count);
        assertThat(check(Isolation.SNAPSHOT_ISOLATION)).isInstanceOf(Verdict.Valid.class);
    }

    @Test
    void snapshotIsolationOrdersAppendsThatNobodyRead() {
        serial("[:r 1 []] [:append 2 1] [:append 3 1]", "[:r 2 []] [:append 1 1] [:append 3 2]");

        assertThat(why(Isolation.SNAPSHOT_ISOLATION).summary())
                .startsWith("Overlapping appends (G-single): ")
                .contains("suppose that the");
    }

    @Test
    void transactionWithAnUnknownOutcomeCountsOnceItIsSeen() {
        add(1, Type.INVOKE, "[:append 1 1] [:append 2 1]");
        add(1, Type.INFO, "[:append 1 1] [:append 2 1]");
        serial("[:r 1 nil]", "[:r 1 [1]]");
        assertThat(check(Isolation.STRICT_SERIALIZABLE)).isInstanceOf(Verdict.Valid.class);

        serial("[:r 2 nil]");
        assertThat(check(Isolation.STRICT_SERIALIZABLE)).isInstanceOf(Verdict.Violation.class);
    }

    @Test
    void elementMayBeTriedAgainOnlyAfterAFailure() {
        add(1, Type.INVOKE, "[:append 1 7]");
        add(1, Type.FAIL, "[:append 1 7]");
        serial("[:append 1 7]", "[:r 1 [7]]");
        assertThat(check(Isolation.STRICT_SERIALIZABLE)).isInstanceOf(Verdict.Valid.class);

        serial("[:append 1 7]");
        assertThatThrownBy(() -> check(Isolation.SERIALIZABLE))
                .hasMessageStartingWith("event 7: 7 was already appended to key 1 at event 2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[:w 1 2] [:append 2 3] | [:w 1 2] [:append 2 3] | registers",
                "[:append 2 3] [:r 1 nil] | [:append 2 3] [:r 1 2] | on lists and on registers",
                "[:delete 1 2]       | [:delete 1 2]     | must be a list of steps",
                "[:append 1]         | [:append 1]       | must be a list of steps",
                "[:append 1 2]       | [:append 1 3]     | record the same steps in both events"
            })
    void refusesWhatItCannotCheck(String asked, String answered, String words) {
        add(0, Type.INVOKE, asked);
        add(0, Type.OK, answered);

        assertThatThrownBy(() -> check(Isolation.SERIALIZABLE))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(words);
    }

    @Test
    void endOfABudgetGivesNoVerdict() {
        for (int i = 0; i < 30_000; i++) {
            serial("[:append %d 1]".formatted(i));
        }
        Model model = Isolation.SERIALIZABLE.model();

        assertThat(Checker.check(history(), model, new Budget(Duration.ofMinutes(1), 1 << 20)))
                .isInstanceOfSatisfying(
                        Verdict.Unknown.class,
                        unknown ->
                                assertThat(unknown.reason()).startsWith("the memory budget ended"));
        assertThat(Checker.check(history(), model, new Budget(Duration.ZERO, 1 << 30)))
                .isInstanceOfSatisfying(
                        Verdict.Unknown.class,
                        unknown ->
                                assertThat(unknown.reason()).startsWith("the time budget ended"));
    }

    @Test
    void longListIsShownAroundTheElementsThatMatter() {
        IntStream.rangeClosed(1, 20).forEach(element -> serial("[:append 0 " + element + "]"));
        serial("[:r 0 [1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 6]]");

        assertThat(why(Isolation.READ_COMMITTED).summary())
                .contains("[…, 3, 4, 5, 6, 7, 8, 9, …, 18, 19, 20, 6], with 6 twice");
    }

    @Test
    void numberThatComesBackAsTextPointsAtTheClient() {
        serial("[:append 0 7]", "[:r 0 [\"7\"]]");

        assertThat(why(Isolation.READ_COMMITTED).summary())
                .contains("one appended the number 7, so the client may");
    }
}
