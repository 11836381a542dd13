package raft.harness.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.Budget;
import raft.checker.history.HistoryEvent.Type;
import raft.harness.cluster.ClientSide;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Offer;
import raft.harness.explain.report.RawStoreAnswers;
import raft.harness.explain.report.ReportPage;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.TerminalSummary;
import raft.harness.faults.FaultChoice;
import raft.harness.judge.Outcome;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Tests runs whose clients are programs of the user. */
final class ClientProgramRunTest {
    @TempDir private Path root;
    private final FakeCluster cluster = new FakeCluster();
    private int askedBeforeStart = -1;

    private Results run(String workload, String... operations) throws Exception {
        cluster.clientSide =
                new ClientSide() {
                    @Override
                    public Offer offer() {
                        return new Offer(Set.of(operations));
                    }

                    @Override
                    public void startFor(int concurrency) {
                        askedBeforeStart = cluster.asked.size();
                    }

                    @Override
                    public String takeRawAnswer(long process) {
                        return "200 <b>\r\n" + "x".repeat(1_000);
                    }
                };
        var parameters =
                new Runs.Given(
                        "fake", "theirs", true, 3, Runs.load(workload, 100, 10, 1_000), 5_000, 42);
        return Runs.run(
                parameters,
                FaultChoice.parse("none"),
                null,
                root,
                (_, _) -> cluster,
                Budget.DEFAULT,
                _ -> {},
                () -> false);
    }

    @Test
    void clientGetsOnlyTheOperationsThatItOffers() throws Exception {
        Results results = run("register", "read", "write");

        assertThat(results.verdict()).isEqualTo("valid");
        assertThat(cluster.asked).extracting(Invocation::f).containsOnly("read", "write");
        assertThat(askedBeforeStart).isZero();
        assertThat(Path.of(results.run(), RawStoreAnswers.FILE)).doesNotExist();
    }

    @Test
    void workloadThatTheClientCannotServeIsRefusedBeforeAnyOperation() {
        assertThatThrownBy(() -> run("txn-list-append", "read", "write"))
                .isInstanceOf(Offer.RefusedException.class)
                .hasMessageContaining("no operation 'txn'");
        assertThat(cluster.asked).isEmpty();
    }

    @Test
    void casRegisterWithoutCasIsNotEnoughEvidence() throws Exception {
        assertThat(run("cas-register", "read", "write").verdict())
                .isEqualTo(Outcome.INSUFFICIENT_EVIDENCE.label());
        assertThat(cluster.asked).isEmpty();
    }

    @Test
    void selfTestOfCasRegisterCoversTheWritesOfFirstValues() throws Exception {
        cluster.refusal = asked -> asked.f().equals("write") ? "refused" : null;

        assertThat(run("cas-register", "read", "write", "cas").reasons().getFirst())
                .contains("no write succeeded");
    }

    @Test
    void paceOfTransactionsIsMeasuredWithTransactions() throws Exception {
        assertThat(PaceMeter.measure(cluster, List.of("txn"))).isNotNull();
        assertThat(cluster.asked).extracting(Invocation::f).containsOnly("txn");
    }

    @Test
    void violationShowsTheRawAnswerOfAWriteThatWasMistakenForFailed() throws Exception {
        cluster.answer =
                (asked, right) ->
                        asked.f().equals("write") && asked.process() < 10
                                ? FakeCluster.operation(asked, Type.FAIL, asked.value(), "refused")
                                : right;
        Results results = run("register", "read", "write");

        assertThat(TerminalSummary.lines(results))
                .anyMatch(
                        line -> line.matches(".*failed write at n.: 200 <b>\\\\r\\\\nx{200,300}…"));
        assertThat(Path.of(results.run(), ReportPage.FILE)).content().contains("200 &lt;b&gt;");
        assertThat(Files.readAllLines(Path.of(results.run(), RawStoreAnswers.FILE)))
                .hasSizeLessThan(9);
    }
}
