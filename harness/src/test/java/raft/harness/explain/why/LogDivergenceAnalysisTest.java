package raft.harness.explain.why;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.cluster.RaftFields;
import raft.harness.cluster.RaftFields.Kind;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

final class LogDivergenceAnalysisTest {
    private static final String BLAME = "but voted for n2, which lacked it";

    private final List<SentMessage> messages = new ArrayList<>();

    /** An append commits all its entries, and each answer says yes. */
    private void send(String from, Kind kind, long term, LogEntryId place, Long... entryTerms) {
        long number = messages.size();
        RaftFields raftFields =
                new RaftFields(
                        number,
                        kind,
                        term,
                        place.index(),
                        place.term(),
                        List.of(entryTerms),
                        place.index() + entryTerms.length,
                        true,
                        null,
                        null,
                        true,
                        Map.of(),
                        Map.of());
        messages.add(
                new SentMessage(
                        number,
                        number,
                        from,
                        from.equals("n1") ? "n2" : "n1",
                        kind.name(),
                        "",
                        raftFields));
    }

    /** n1 commits entry 2 and votes for n2, which then puts another entry in its place. */
    private SuspectNodeAction afterVoteFor(LogEntryId claimed, boolean gotSnapshot) {
        LogEntryId first = new LogEntryId(1, 1);
        send("n2", Kind.APPEND, 1, new LogEntryId(0, 0), 1L);
        send("n1", Kind.APPEND, 2, first, 2L);
        if (gotSnapshot) {
            send("n1", Kind.SNAPSHOT, 2, claimed);
        }
        send("n2", Kind.VOTE_REQUEST, 3, claimed);
        send("n1", Kind.VOTE_ANSWER, 3, claimed);
        send("n2", Kind.APPEND, 3, first, 3L);
        return new LogDivergenceAnalysis(StallAnalysisTest.evidence(messages), messages.size())
                .find();
    }

    @Test
    void aVoteForAnOlderLogIsNamed() {
        assertThat(afterVoteFor(new LogEntryId(1, 1), false).words()).contains(BLAME);
    }

    @Test
    void aSnapshotWithTheEntryMakesTheVoteLegal() {
        assertThat(afterVoteFor(new LogEntryId(2, 2), true)).isNull();
    }

    @Test
    void anOlderSnapshotExcusesNothing() {
        assertThat(afterVoteFor(new LogEntryId(1, 1), true).words()).contains(BLAME);
    }
}
