package raft.harness.explain.why;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.cluster.FileChange;
import raft.harness.cluster.LossSeverity;
import raft.harness.cluster.RaftFields.Kind;
import raft.harness.judge.Rules;

import java.util.stream.Stream;

/** Who answers for what is lost around a restart. */
final class RestartLossAnalysisTest {
    private final RunFacts run = new RunFacts("n1", "n2", "n3");

    /** n1 commits entry 5 and loses its power. Then n3 replaces that entry. */
    private Diagnosis loseEntry(String... holders) {
        run.send("n1", "n3", Kind.APPEND, "'term': 1, 'index': 3, 'indexTerm': 1, 'terms': [1]");
        Stream.of(holders).forEach(node -> run.replicate(node, 5));
        run.send("n1", "n2", Kind.APPEND, "'term': 1, 'index': 5, 'indexTerm': 1, 'commit': 5");
        SentMessage commit = run.messages.removeLast();
        run.messages.add(
                new SentMessage(
                        commit.nanos(), SentMessage.LOST, "n1", "n2", "", "", commit.gist()));
        run.fileChanges.add(
                new FileChange(
                        "n1",
                        FileChange.Fate.UNDONE,
                        "write",
                        "wal",
                        7,
                        1_000,
                        run.now / 1_000 + 1_000,
                        LossSeverity.WHOLE));
        run.cutPower("n1");
        run.send("n1", "n3", Kind.VOTE_REQUEST, "'term': 2, 'index': 4, 'indexTerm': 1");
        run.send("n3", "n1", Kind.APPEND, "'term': 3, 'index': 4, 'indexTerm': 1, 'terms': [3]");
        return run.explain(Rules.LEADER_COMPLETENESS, "n3");
    }

    @Test
    void aLeaderAnswersForItsOwnCopy() {
        Diagnosis told = loseEntry("n2");

        assertThat(told.step().node()).isEqualTo("n1");
        assertThat(told.step().words()).endsWith("It restarted without it.");
        assertThat(told.situation()).contains("n1 had not synced its writes to wal since 0.001 s");
    }

    @Test
    void anUnsyncedFileIsInnocentIfAPlainKillFailsToo() {
        run.experiments.add(
                new ReplayExperiment(ReplayExperiment.Kind.WITHOUT_DATA_LOSS, "", true, ""));

        assertThat(loseEntry("n2").situation()).doesNotContain("wal");
    }

    @Test
    void aLeaderNeedNotKeepWhatAMajorityHasWithoutIt() {
        assertThat(loseEntry("n2", "n3").step().node()).isEqualTo("n3");
    }

    @Test
    void aLeaderAnswersForTooFewCopies() {
        assertThat(loseEntry().step().words())
                .isEqualTo(
                        "n1 called entry 5 of term 1 committed when it had reached no other node.");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTermThatOutlastsARestartWasNotForgotten(boolean outlasts) {
        run.send("n2", "n3", Kind.VOTE_REQUEST, "'term': 9");
        run.cutPower("n2");
        run.now += RunFacts.SECOND;
        run.send(outlasts ? "n2" : "n1", "n3", Kind.VOTE_REQUEST, "'term': 10");
        run.replicate("n2", 5);

        assertThat(run.explain(Rules.TERMS, "n2", 0L, 2L, 3L).step().rule())
                .isEqualTo((outlasts ? Rules.TERMS : Rules.PERSISTENT_STATE).name());
    }

    @Test
    void aLogThatGrowsInARestartWasRestoredWrongly() {
        run.replicate("n2", 5);
        run.cutPower("n2");
        run.send("n2", "n3", Kind.APPEND, "'term': 2, 'index': 7, 'indexTerm': 1");

        assertThat(run.explain(Rules.STATE_MACHINE_SAFETY, "n3").step().words())
                .startsWith("After a restart, n2 has entry 7 of term 1.");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestartIsBlamedOnlyForAnEntryThatWasStored(boolean isStored) {
        run.send("n1", "n2", Kind.APPEND, "'term': 2, 'index': 4, 'indexTerm': 1, 'terms': [2]");
        run.answer(Kind.APPEND_ANSWER, true);
        run.send("n1", "n2", Kind.APPEND, "'term': 2, 'index': 5, 'indexTerm': 2, 'commit': 5");
        run.answer(Kind.APPEND_ANSWER, isStored);
        run.cutPower("n2");
        run.send("n2", "n3", Kind.APPEND, "'term': 3, 'index': 5, 'indexTerm': 1");

        assertThat(run.explain(Rules.LEADER_COMPLETENESS, "n2").step().rule())
                .isEqualTo((isStored ? Rules.PERSISTENT_STATE : Rules.LOG_MATCHING).name());
    }

    @Test
    void whatAnotherNodeHasLostIsNoSuspect() {
        run.experiments.add(
                new ReplayExperiment(ReplayExperiment.Kind.WITHOUT_DATA_LOSS, "", false, ""));

        assertThat(loseEntry("n2", "n3").situation()).doesNotContain("wal");
    }

    @Test
    void aCandidateAnswersForTheLastEntryThatItNames() {
        run.send("n2", "n3", Kind.VOTE_REQUEST, "'term': 8, 'index': 5, 'indexTerm': 7");
        run.send("n2", "n3", Kind.APPEND, "'term': 8, 'index': 5, 'indexTerm': 2");

        assertThat(run.explain(Rules.LEADER_COMPLETENESS, "n2").step().words())
                .endsWith("entry 5 of term 7, but its first append shows term 2 there.");
    }
}
