package raft.harness.explain.why;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.cluster.LinkTraffic;
import raft.harness.cluster.RaftFields.Kind;
import raft.harness.faults.FaultEffect;
import raft.harness.judge.Rules;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Stalls of a cluster that was healthy before. Like etcd, it has heartbeats of their own type. */
final class StallExplanationTest {
    private final RunFacts run = new RunFacts("n1", "n2");

    @BeforeEach
    void beHealthy() {
        for (int index = 1; index <= 20; index++) {
            run.replicate("n2", index);
            beat();
            run.print("n1", "applied " + index);
            run.end("write", null);
            run.end("read", null);
        }
    }

    private void beat() {
        run.send("n1", "n2", Kind.OTHER, "'term': 1");
        run.send("n2", "n1", Kind.OTHER, "'term': 1");
        run.print("n2", "warning: slow disk, " + run.now + " ns");
    }

    private Diagnosis stall(Runnable eachSecond) {
        for (int second = 1; second <= 30; second++) {
            run.now = second * RunFacts.SECOND;
            eachSecond.run();
        }
        return run.explain(Rules.LIVENESS, "");
    }

    private void failWrite() {
        beat();
        run.end("write", "timeout");
        run.end("read", null);
    }

    private void sendSnapshot() {
        run.send("n1", "n2", Kind.SNAPSHOT, "'term': 1, 'index': 30");
    }

    private void recordBytes(String from, String to, boolean isDecoded) {
        run.links =
                new RecordedFacts.Links(
                        List.of(new LinkTraffic(from, to, 25_000_000, 25_500_000, 99, isDecoded)),
                        Long.MAX_VALUE,
                        Long.MIN_VALUE,
                        Long.MAX_VALUE);
    }

    @Test
    void aRareSnapshotAndItsErrorStandOutAmongHeartbeats(@TempDir Path folder) throws IOException {
        Files.writeString(
                folder.resolve("raft.go"),
                "func Restore() {\n\tlog.Printf(\"failed to restore %d: %v\", id, err)\n}\n");
        run.project = SourceProject.of(folder, "./node", "");
        Diagnosis told =
                stall(() -> {
                    failWrite();
                    if (Long.bitCount(run.now / RunFacts.SECOND) == 1) {
                        sendSnapshot();
                        run.print(
                                "n2",
                                "failed to restore " + run.now / RunFacts.SECOND + ": no file");
                    }
                });

        assertThat(told.step().node()).isEqualTo("n2");
        assertThat(told.differences())
                .extracting(Diagnosis.Difference::line)
                .containsExactly(
                        "new, 5 times: n2 | failed to restore 16: no file",
                        "new, 5 times: n1 → n2 snapshot",
                        "stopped at 0.158 s: n1 | applied 20",
                        "stopped at 0.153 s: n1 → n2 append with entries",
                        "stopped at 0.154 s: n2 → n1 success of an append");
        assertThat(told.pointers())
                .extracting(Diagnosis.Pointer::place)
                .containsExactly("raft.go:2 Restore()");
    }

    @Test
    void aSnapshotThatIsNeitherAnsweredNorRepeatedIsNamed() {
        sendSnapshot();
        Diagnosis told = stall(this::failWrite);

        assertThat(told.step().words())
                .startsWith(
                        "n1 sent a snapshot to n2 at 0.161 s. That was neither answered nor"
                                + " repeated");
        assertThat(told.situation()).contains("0 of 30 writes succeeded, and 31 of 31 reads");
    }

    @Test
    void undecodedBytesMayBeTheMissingMessage() {
        sendSnapshot();
        recordBytes("n1", "n2", false);
        Diagnosis told = stall(this::failWrite);

        assertThat(told.step()).isNull();
        assertThat(told.differences()).noneMatch(one -> one.peer().equals("n2"));
    }

    @Test
    void aRemovedLeaderThatStillLeadsIsNamed() {
        run.fault("remove #1", FaultEffect.removing("", "", "n1"), false);

        assertThat(stall(this::failWrite).step().words())
                .startsWith("n1 was to be removed, but still leads.");
    }

    @Test
    void readsAreToldFromWrites() {
        Diagnosis told =
                stall(() -> {
                    beat();
                    run.end("read", "refused");
                    run.end("write", null);
                });

        assertThat(told.step().words()).endsWith("But no read succeeds.");
        assertThat(told.claims())
                .extracting(NonOccurrenceClaim::kind)
                .contains(NonOccurrenceClaim.Kind.NO_READ)
                .doesNotContain(NonOccurrenceClaim.Kind.NO_WRITE);
    }

    @Test
    void aNodeThatSendsAnyByteIsNotSilent() {
        recordBytes("n1", "n2", false);

        assertThat(stall(() -> {}).step().words())
                .isEqualTo("n2 has sent no byte to another node since 0.156 s.");
    }

    @Test
    void aRecordThatEndsEarlyShowsNoSilence() {
        run.links =
                new RecordedFacts.Links(
                        List.of(), RunFacts.SECOND, Long.MIN_VALUE, RunFacts.SECOND);
        Diagnosis told = stall(() -> {});

        assertThat(told.step()).isNull();
        assertThat(told.claims()).isEmpty();
    }

    @Test
    void aFollowerThatRejectsWhatItHadAcknowledgedHasLostIt() {
        run.cutPower("n2");
        Diagnosis told =
                stall(() -> {
                    run.send("n1", "n2", Kind.APPEND, "'term': 1, 'index': 20, 'commit': 20");
                    run.answer(Kind.APPEND_ANSWER, false);
                });

        assertThat(told.step().node()).isEqualTo("n2");
        assertThat(told.step().rule()).isEqualTo(Rules.PERSISTENT_STATE.name());
    }

    @Test
    void aNodeThatGivesUpAfterARestartIsQuoted() {
        run.cutPower("n1");
        run.print("n1", "warning: no known peers");
        Diagnosis told = stall(() -> {});

        assertThat(told.situation()).contains("cut the power of n1");
        assertThat(told.differences().getFirst().line())
                .isEqualTo("new at 0.163 s: n1 | warning: no known peers");
    }
}
