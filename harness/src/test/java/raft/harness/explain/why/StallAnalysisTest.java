package raft.harness.explain.why;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.cluster.RaftFields;
import raft.harness.cluster.RaftFields.Kind;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

final class StallAnalysisTest {
    private static final long END_NANOS = 30_000_000_000L;

    private final List<SentMessage> messages = new ArrayList<>();

    private long now = END_NANOS - 1_000_000;
    private Long hint;

    private void send(String from, String to, Kind kind, long term, Long index, Boolean yes) {
        long nanos = now + messages.size();
        RaftFields raftFields =
                new RaftFields(
                        messages.size(),
                        kind,
                        term,
                        index,
                        null,
                        List.of(),
                        null,
                        yes,
                        hint,
                        null,
                        true,
                        Map.of(),
                        Map.of());
        messages.add(new SentMessage(nanos, nanos, from, to, kind.name(), "", raftFields));
    }

    private static StallAnalysis steps(List<SentMessage> messages) {
        IndexedEvidence evidence = evidence(messages);
        return new StallAnalysis(evidence, new StallPeriod(evidence, END_NANOS));
    }

    private SuspectNodeAction step() {
        return steps(messages).find(_ -> List.of());
    }

    private static SuspectNodeAction stepWithBlockedThreads(int count, boolean holdsLock) {
        var frame = new Diagnosis.Pointer("node.py", 7, "step_down", "", "");
        var stack = new Diagnosis.Stack(count, true, holdsLock, List.of(frame));
        return steps(List.of()).find(node -> node.equals("n2") ? List.of(stack) : List.of());
    }

    @Test
    void stacksShowADeadlockWithoutAnyMessage() {
        assertThat(stepWithBlockedThreads(5, true).node()).isEqualTo("n2");
        assertThat(stepWithBlockedThreads(4, true)).isNull();
        assertThat(stepWithBlockedThreads(5, false)).isNull();
    }

    /** Returns the evidence of a run that has recorded nothing but messages. */
    static IndexedEvidence evidence(List<SentMessage> messages) {
        var run = new RunFacts("n1", "n2");
        run.messages.addAll(messages);
        return IndexedEvidence.of(run.facts());
    }

    private void reject(long index) {
        send("n1", "n2", Kind.APPEND, 4, index, null);
        send("n2", "n1", Kind.APPEND_ANSWER, 4, null, false);
    }

    @Test
    void aRepairThatBeginsAgainAndAgainIsAStall() {
        for (int round = 0; round < 6; round++) {
            reject(9);
            reject(7);
        }

        assertThat(step().words())
                .isEqualTo(
                        "n2 rejected 12 appends of n1, which go back to index 7 again and again.");
    }

    @Test
    void aRepairThatGoesOnIsNotAccused() {
        for (int index = 20; index > 5; index--) {
            reject(index);
        }

        assertThat(step()).isNull();
    }

    @Test
    void aVoterThatRefusesAllAndNeverStandsIsNamed() {
        for (int term = 2; term < 8; term++) {
            send("n1", "n2", Kind.VOTE_REQUEST, term, null, null);
            send("n2", "n1", Kind.VOTE_ANSWER, term, null, false);
        }

        assertThat(step().words())
                .isEqualTo("n2 refused the last 6 votes, and asked for none itself in that time.");
    }

    @Test
    void aFollowerOfALaterTermIsRightToRejectTheLeader() {
        for (int round = 0; round < 7; round++) {
            send("n1", "n2", Kind.APPEND, 2, 9L, null);
            send("n2", "n1", Kind.APPEND_ANSWER, 16, 9L, false);
        }

        assertThat(step().node()).isEqualTo("n1");
        assertThat(step().words())
                .startsWith("n1 sent 6 more appends of term 2, although n2 had shown it term 16.");
    }

    @ParameterizedTest
    @CsvSource({"9, n1, REPEATS", "10, n2, REFUSES"})
    void theHintOfARejectionDecidesWhoIsStuck(
            long next, String node, Diagnosis.Behaviour behaviour) {
        hint = next;
        for (int round = 0; round < 6; round++) {
            reject(9);
        }

        assertThat(step().node()).isEqualTo(node);
        assertThat(step().behaviour()).isEqualTo(behaviour);
        assertThat(step().messages()).hasSize(2);
    }

    private void speakOnlyOnceAndGet(Kind kind) {
        now = 1_000_000_000;
        send("n2", "n1", Kind.VOTE_REQUEST, 1, null, null);
        now = END_NANOS - 1_000_000;
        for (int term = 2; term < 8; term++) {
            send("n1", "n2", kind, term, null, null);
        }
    }

    @Test
    void aNodeThatSendsNothingIsSilentAndNoPlaceIsGuessed() {
        speakOnlyOnceAndGet(Kind.VOTE_REQUEST);

        assertThat(step().words())
                .isEqualTo(
                        "n2 has sent no byte to another node since 1.000 s, although 6 messages"
                                + " reached it.");
        assertThat(step().concerns()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"APPEND", "OTHER"})
    void aMessageThatNoNodeHasEverAnsweredNeedsNoAnswer(Kind kind) {
        speakOnlyOnceAndGet(kind);

        assertThat(step()).isNull();
    }

    @Test
    void aSnapshotThatIsSentAgainAndAgainIsAStall() {
        send("n1", "n2", Kind.APPEND, 4, 3L, null);
        for (int round = 0; round < 6; round++) {
            send("n1", "n2", Kind.SNAPSHOT, 4, 50L, null);
            send("n2", "n1", Kind.SNAPSHOT_ANSWER, 4, null, null);
        }

        assertThat(step().words()).isEqualTo("n1 sent the same snapshot to n2 6 times.");
    }

    @Test
    void aNodeThatRefusesEveryPreVoteIsNamed() {
        send("n1", "n2", Kind.APPEND, 1, 1L, null);
        for (int round = 0; round < 6; round++) {
            send("n1", "n2", Kind.PRE_VOTE, 2, null, null);
            send("n2", "n1", Kind.PRE_VOTE, 1, null, false);
        }

        assertThat(step().words()).startsWith("n2 refused the last 6 pre-votes");
    }
}
