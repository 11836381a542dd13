package raft.harness.explain.why;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.cluster.RaftFields.Kind;
import raft.harness.faults.FaultEffect;
import raft.harness.judge.Rules;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Records that seem to accuse correct code. In each, n1 leads term 1. */
final class RightBlameTest {
    private static final String FAILURE = "java.io.IOException: n2@group: the log is closed";

    private final RunFacts run = new RunFacts("n1", "n2", "n3");

    private void append(String to, long after, String terms) {
        run.send(
                "n1",
                to,
                Kind.APPEND,
                "'term': 1, 'index': %d, 'indexTerm': %d, 'terms': [%s]"
                        .formatted(after, Math.min(after, 1), terms));
    }

    private void beHealthy() {
        for (int index = 1; index <= 10; index++) {
            run.replicate("n2", index);
            append("n2", index, "");
            run.answer(Kind.APPEND_ANSWER, true);
            run.end("write", null);
        }
    }

    private Diagnosis stall(int answersPerRound) {
        beHealthy();
        run.fault(
                "kill-one #1",
                FaultEffect.onNodes("", FaultEffect.Sort.KILL, List.of("n3")),
                false);
        for (int second = 1; second <= 30; second++) {
            run.now = second * RunFacts.SECOND;
            append("n2", 10, "");
            append("n2", 10, "1");
            for (int i = 0; i < answersPerRound; i++) {
                run.send("n2", "n1", Kind.APPEND_ANSWER, "'term': 1, 'yes': true");
            }
            run.logException("n2", FAILURE);
            run.logException("n1", "io.grpc.StatusRuntimeException: INTERNAL: " + FAILURE);
            run.end("write", "timeout");
        }
        return run.explain(Rules.LIVENESS, "");
    }

    @Test
    void answersToHeartbeatsAreNoSuccessForEntries() {
        Diagnosis told = stall(1);

        assertThat(told.step().node()).isEqualTo("n2");
        assertThat(told.exceptions())
                .singleElement()
                .matches(one -> one.node().equals("n2") && one.isSuspicious());
    }

    @Test
    void moreSuccessesThanHeartbeatsShowThatTheLeaderIgnoresThem() {
        assertThat(stall(2).step().words()).startsWith("n1 sent the entries from index 11 on");
    }

    private void remove(String node, boolean returns) {
        var removal = new FaultEffect.Removal("n1", node);
        run.fault(
                "membership-ask-remove #1",
                new FaultEffect(
                        "", FaultEffect.Sort.OTHER, List.of(), List.of(), List.of(), removal, null),
                returns);
    }

    @Test
    void aLearnerThatNobodyAsksMayBeSilent() {
        beHealthy();
        remove("n2", true);
        remove("n1", false);
        for (int second = 1; second <= 30; second++) {
            run.now = second * RunFacts.SECOND;
            run.send("n3", "n1", Kind.PRE_VOTE, "'term': 2");
            run.answer(Kind.PRE_VOTE, false);
            run.end("write", "timeout");
        }

        assertThat(run.explain(Rules.LIVENESS, "").step().words())
                .startsWith("n1 refused the last");
    }

    @Test
    void twoNodesMayThrowTheSameException() {
        run.logException("n1", "IllegalStateException: no entry from n1 at index 7");
        run.logException("n2", "IllegalStateException: no entry from n1 at index 7");

        assertThat(RemoteExceptionFilter.own(run.exceptions)).hasSize(2);
    }

    private SuspectNodeAction afterAppendBehindUnsentEntry() {
        run.send(
                "n1",
                "n3",
                Kind.APPEND,
                "'term': 1, 'index': 0, 'terms': [1], 'entries': {'1': 'x'}");
        append("n2", 1, "1");
        run.answer(Kind.APPEND_ANSWER, true);
        return new WrongAppendAnalysis(IndexedEvidence.of(run.facts()), run.now).ofFollower("n2");
    }

    @Test
    void anEntryThatNoMessageBroughtHasNeverArrived() {
        SuspectNodeAction step = afterAppendBehindUnsentEntry();

        assertThat(step.words()).contains("which had never reached it");
        assertThat(step.claims())
                .map(NonOccurrenceClaim::kind)
                .containsExactly(NonOccurrenceClaim.Kind.NOT_RECEIVED);
    }

    @Test
    void anUnknownMessageMayHaveBroughtTheEntry() {
        run.send("n1", "n2", Kind.OTHER, "'term': 1");

        assertThat(afterAppendBehindUnsentEntry()).isNull();
    }

    private Diagnosis.WrongStep afterShorterLog(boolean restarts) {
        append("n2", 0, "1, 1, 1");
        run.answer(Kind.APPEND_ANSWER, true);
        if (restarts) {
            run.fault(
                    "kill-one #1",
                    FaultEffect.onNodes("", FaultEffect.Sort.KILL, List.of("n2")),
                    true);
        }
        append("n2", 0, "1");
        run.answer(Kind.APPEND_ANSWER, true);
        run.send("n2", "n3", Kind.VOTE_REQUEST, "'term': 2, 'index': 1, 'indexTerm': 1");
        return run.explain(Rules.ACKNOWLEDGED_ARE_KEPT, "n2", 0L, 1L, 2L, 4L).step();
    }

    @Test
    void aShorterAppendCutsALog() {
        assertThat(afterShorterLog(false).words()).contains("until it handled this shorter append");
    }

    @Test
    void aRestartMayHaveEmptiedTheLogBefore() {
        assertThat(afterShorterLog(true).title())
                .endsWith("; broken: " + Rules.PERSISTENT_STATE.name());
    }

    @Test
    void aRareErrorIsQuotedAmongManyWarnings() {
        run.print("n2", "ERROR checksum mismatch, skipping 6 records");
        run.now += 10 * RunFacts.SECOND;
        for (int i = 0; i < 20; i++) {
            run.print("n2", "ERROR request " + i + " was refused");
            run.print("n2", "WARN peer " + i + " has left");
        }

        assertThat(run.explain(Rules.ONE_VOTE, "n2").output().getFirst().words())
                .contains("checksum mismatch");
    }

    @Test
    void aPackageMayBeCalledExample(@TempDir Path folder) throws IOException {
        for (String file :
                List.of(
                        "src/main/java/org/example/A.java",
                        "src/com/example/B.java",
                        "examples/C.java",
                        "src/test/java/org/example/D.java")) {
            Files.createDirectories(folder.resolve(file).getParent());
            Files.createFile(folder.resolve(file));
        }

        assertThat(SourceProject.of(folder, "./node", "").classNames())
                .containsExactlyInAnyOrder("A", "B");
    }
}
