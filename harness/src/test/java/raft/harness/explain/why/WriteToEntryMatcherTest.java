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
final class WriteToEntryMatcherTest {
    private final List<HistoryEvent> events = new ArrayList<>();
    private final List<LogOrVoteChange> changes = new ArrayList<>();

    /** Adds a write that takes one second, and its entry. Returns its invocation. */
    private HistoryEvent write(long second) {
        changes.add(
                new LogOrVoteChange(
                        second * 1_000_000, "log", 1, (changes.size() + 1) + "/1", "write 7 8"));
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

    private WriteToEntryMatcher writeToEntryMatcher() {
        return IndexedEvidence.of(
                        new RecordedFacts(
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
                                new RecordedFacts.Coverage(true, true, true, false, true, false),
                                null))
                .writes();
    }

    @Test
    void eachRepetitionHasItsOwnEntry() {
        List<HistoryEvent> all = List.of(write(1), write(3), write(5));

        for (int i = 0; i < all.size(); i++) {
            assertThat(writeToEntryMatcher().entriesOf(all.get(i)))
                    .containsExactly(new LogEntryId(i + 1, 1));
            assertThat(writeToEntryMatcher().in(new LogEntryId(i + 1, 1)).invocation())
                    .isEqualTo(all.get(i));
        }
    }

    @Test
    void anEntryOfOneOfTwoConcurrentWritesHasNoOwner() {
        List<HistoryEvent> all = List.of(write(1), write(3), write(3));

        assertThat(writeToEntryMatcher().in(new LogEntryId(2, 1))).isNull();
        assertThat(writeToEntryMatcher().entriesOf(all.getLast()))
                .containsExactly(new LogEntryId(2, 1), new LogEntryId(3, 1));
    }
}
