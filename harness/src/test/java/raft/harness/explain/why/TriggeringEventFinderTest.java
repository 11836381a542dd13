package raft.harness.explain.why;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.cluster.Breakpoint;
import raft.harness.cluster.RaftFields.Kind;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;

import java.util.List;

/** The step is where the harm was done, and a debugger stops just before it. */
final class TriggeringEventFinderTest {
    private final RunFacts run = new RunFacts("n1", "n2", "n3");

    private FailureDiagnoser broken(Rule rule, String node, Long... proof) {
        return new FailureDiagnoser(
                run.facts(
                        new DetectedFailure(
                                rule, "broken", node, run.now, run.now, List.of(proof))));
    }

    private void heartbeat(long index) {
        run.send("n1", "n2", Kind.APPEND, "'term': 1, 'index': %d, 'commit': 0".formatted(index));
    }

    private void stand(String node, int term, int lastIndex) {
        run.send(
                node,
                "n3",
                Kind.VOTE_REQUEST,
                "'term': %d, 'index': %d, 'indexTerm': 1".formatted(term, lastIndex));
    }

    @Test
    void aLossLeadsToTheShortAppendAfterTheLastSignOfTheEntry() {
        run.replicate("n2", 5);
        heartbeat(1); // Harmless, as the next one shows.
        run.answer(Kind.APPEND_ANSWER, true);
        heartbeat(5);
        run.answer(Kind.APPEND_ANSWER, true);
        heartbeat(0);
        SentMessage cut = run.messages.getLast();
        run.answer(Kind.APPEND_ANSWER, true);
        heartbeat(5);
        run.answer(Kind.APPEND_ANSWER, false);
        heartbeat(2);
        stand("n2", 2, 0);

        FailureDiagnoser diagnosisBuilder = broken(Rules.ACKNOWLEDGED_ARE_KEPT, "n2", 0L, 1L, 11L);

        assertThat(diagnosisBuilder.trigger().message()).isEqualTo(cut);
        assertThat(diagnosisBuilder.diagnosis().step().seconds()).isEqualTo(cut.nanos() / 1e9);
        assertThat(diagnosisBuilder.diagnosis().messages())
                .filteredOn(Diagnosis.Message::isProof)
                .anyMatch(message -> message.words().contains("no entries after 0"));
    }

    @Test
    void aShorterAppendMayHaveBeenHandledLate() {
        run.send("n1", "n2", Kind.APPEND, "'term': 1, 'index': 3, 'indexTerm': 1, 'terms': [1]");
        SentMessage shorter = run.messages.getLast();
        run.replicate("n2", 5);
        stand("n2", 2, 4);

        assertThat(broken(Rules.ACKNOWLEDGED_ARE_KEPT, "n2", 0L, 1L, 2L, 3L).trigger().message())
                .isEqualTo(shorter);
    }

    @Test
    void aWrongVoteIsNotBlamedOnAHeartbeat() {
        run.replicate("n2", 5);
        heartbeat(0);
        run.answer(Kind.APPEND_ANSWER, true);
        run.send("n3", "n2", Kind.VOTE_REQUEST, "'term': 2, 'index': 1, 'indexTerm': 1");
        SentMessage request = run.messages.getLast();
        run.answer(Kind.VOTE_ANSWER, true);

        FailureDiagnoser diagnosisBuilder = broken(Rules.UP_TO_DATE, "n2", 0L, 1L, 4L, 5L);

        assertThat(diagnosisBuilder.trigger().message()).isEqualTo(request);
        assertThat(diagnosisBuilder.diagnosis().name()).endsWith(Rules.UP_TO_DATE.name());
    }

    @Test
    void aWrongCountShowsTheVotesThatShouldNotHaveCounted() {
        stand("n1", 2, 0);
        run.send("n2", "n1", Kind.VOTE_ANSWER, "'term': 1, 'yes': true");
        SentMessage late = run.messages.getLast();
        run.send("n1", "n2", Kind.APPEND, "'term': 2, 'index': 0");

        FailureDiagnoser diagnosisBuilder = broken(Rules.ELECTION, "n1", 2L);

        assertThat(diagnosisBuilder.trigger().message()).isEqualTo(late);
        assertThat(diagnosisBuilder.diagnosis().messages())
                .filteredOn(Diagnosis.Message::isProof)
                .anyMatch(message -> message.words().contains("yes, term 1"));
    }

    @Test
    void aCrashLeadsToTheLastReadBeforeIt() {
        run.replicate("n2", 1);

        TriggeringEvent trigger = broken(Rules.CRASH, "n2").trigger();

        assertThat(trigger.isLast()).isTrue();
        assertThat(trigger.peer()).isEqualTo(Breakpoint.ANYONE);
    }

    @Test
    void membersThatDifferAtRestBlameNoHeartbeat() {
        run.replicate("n2", 1);
        heartbeat(1);

        assertThat(broken(Rules.SAME_STATE, "n2").diagnosis().step()).isNull();
    }
}
