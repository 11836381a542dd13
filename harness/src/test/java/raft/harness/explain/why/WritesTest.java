package raft.harness.explain.why;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** A workload may write the same value to the same key again. */
final class WritesTest {
    private final List<HistoryEvent> events = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();

    /** Adds a write that takes one second, and its entry. Returns its invocation. */
    private HistoryEvent write(long second) {
        changes.add(
                new Change(second * 1_000_000, "log", 1, (changes.size() + 1) + "/1", "write 7 8"));
        HistoryEvent invocation = event(second, Type.INVOKE);
        var _ = event(second + 1, Type.OK);
        return invocation;
    }

    private HistoryEvent event(long second, Type type) {
        events.add(
                new HistoryEvent(
                        events.size(),
                        second * 1_000_000_000,
                        changes.size(),
                        type,
                        "write",
                        Value.of(7),
                        Value.of(8),
                        "n1",
                        null,
                        0,
                        0));
        return events.getLast();
    }

    private Writes writes() {
        return Evidence.of(
                        new Facts(
                                List.of(),
                                events,
                                List.of(),
                                null,
                                List.of(),
                                Set.of(),
                                new TreeMap<>(),
                                List.of(),
                                Map.of("n1", changes),
                                Map.of(),
                                List.of(),
                                List.of(),
                                Map.of(),
                                RunFacts.ALL_LINKS,
                                List.of(),
                                List.of(),
                                new Facts.Coverage(true, true, true, false, true, false),
                                null))
                .writes();
    }

    @Test
    void eachRepetitionHasItsOwnEntry() {
        List<HistoryEvent> all = List.of(write(1), write(3), write(5));

        for (int i = 0; i < all.size(); i++) {
            assertThat(writes().entriesOf(all.get(i))).containsExactly(new Entry(i + 1, 1));
            assertThat(writes().in(new Entry(i + 1, 1)).invocation()).isEqualTo(all.get(i));
        }
    }

    @Test
    void anEntryOfOneOfTwoConcurrentWritesHasNoOwner() {
        List<HistoryEvent> all = List.of(write(1), write(3), write(3));

        assertThat(writes().in(new Entry(2, 1))).isNull();
        assertThat(writes().entriesOf(all.getLast()))
                .containsExactly(new Entry(2, 1), new Entry(3, 1));
    }
}
