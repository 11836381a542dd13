package raft.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.Budget;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryReader;
import raft.checker.history.Value;
import raft.harness.cluster.Invocation;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.TerminalSummary;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Whole runs of stores that lack something: an operation, a leader, a fault or right answers. */
@Tag("slow")
final class OtherStoresTest {
    @TempDir private Path root;

    private final FakeCluster cluster = new FakeCluster();
    private boolean selfTest = true;
    private String logOfN2 = "";

    private FakeCluster start(Path folder) {
        try {
            Files.writeString(
                    Files.createDirectories(folder.resolve("nodes/n2")).resolve("node.log"),
                    logOfN2);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return cluster;
    }

    private Results run(String workload, String faults) throws Exception {
        var parameters =
                new Runs.Given(
                        "fake",
                        "theirs",
                        selfTest,
                        3,
                        Runs.load(workload, 100, 10, 1_000),
                        20_000,
                        42);
        return Runs.run(
                parameters,
                FaultChoice.parse(faults),
                null,
                root,
                (folder, _) -> start(folder),
                Budget.DEFAULT,
                _ -> {},
                () -> false);
    }

    private long casCount() {
        return cluster.asked.stream().map(Invocation::f).filter("cas"::equals).count();
    }

    @Test
    void aStoreWithoutCasIsValidForReadsAndWrites() throws Exception {
        cluster.refusal = asked -> asked.f().equals("cas") ? "not-supported: cas" : null;
        Results results = run("register", "none");

        assertThat(TerminalSummary.lines(results))
                .anyMatch(line -> line.startsWith("VALID (reads and writes only): "));
        assertThat(results.untested()).containsExactly("cas");
        assertThat(casCount()).isPositive().isLessThan(results.operations() / 20);
    }

    @Test
    void casRegisterWritesFirstValuesIfAMissingKeyCannotBeCompared() throws Exception {
        cluster.refusal =
                asked ->
                        asked.value() instanceof Value.Seq(List<Value> pair)
                                        && pair.getFirst() instanceof Value.Nil
                                ? "not-supported"
                                : null;

        assertThat(run("cas-register", "none").verdict()).isEqualTo("valid");
    }

    @Test
    void theWorkloadCanLeaveCasOut() throws Exception {
        Results results = run("register:cas=off", "none");

        assertThat(results.verdict()).isEqualTo("valid");
        assertThat(results.untested()).containsExactly("cas");
        assertThat(casCount()).isZero();
    }

    @Test
    void aCasThatFailsForAnotherReasonIsNotDropped() throws Exception {
        selfTest = false;
        cluster.refusal = asked -> asked.f().equals("cas") ? "unavailable" : null;

        assertThat(run("register", "none").verdict()).isEqualTo("insufficient-evidence");
    }

    private void answerReadsWrongly() {
        cluster.answer =
                (asked, right) ->
                        asked.f().equals("read")
                                ? FakeCluster.operation(asked, Type.OK, Value.of(-7), null)
                                : right;
    }

    @Test
    void aFailedSelfTestNamesBothSuspectsAndKeepsItsOperations() throws Exception {
        answerReadsWrongly();
        Results results = run("register", "none");

        assertThat(String.join("\n", TerminalSummary.lines(results)))
                .contains("either the client or the store", "--no-self-test", "self-test.jsonl")
                .doesNotContain("VIOLATION");
        assertThat(results.selfTest()).anyMatch(line -> line.contains("-7"));
        assertThat(HistoryReader.read(Path.of(results.run(), "self-test.jsonl")).events())
                .anyMatch(event -> event.value().equals(Value.of(-7)));
    }

    @Test
    void withoutTheSelfTestTheStoreIsJudged() throws Exception {
        answerReadsWrongly();
        selfTest = false;

        assertThat(run("register", "none").verdict()).isEqualTo("violation");
    }

    @Test
    void answersThatTakeLongerThanTheTimeoutAreNamed() throws Exception {
        cluster.answerNanos = 1_500_000_000;

        assertThat(run("register", "none").reasons())
                .singleElement()
                .asString()
                .contains("1.5 s", "--timeout")
                .doesNotContain("--startup", "wrong");
    }

    @Test
    void nothingRunsIfNoRequestedFaultIsPossible() throws Exception {
        cluster.whyNoLeader = "faults that aim at the leader need --leader";
        cluster.impossible.put(FaultKind.PACKETS_DELAY, "not on this moon");
        Results results = run("register", "kill-leader,packets-delay");

        assertThat(results.verdict()).isEqualTo("insufficient-evidence");
        assertThat(results.gates())
                .singleElement()
                .extracting(Results.GateResult::words)
                .asString()
                .contains("need --leader", "not on this moon");
        assertThat(cluster.asked).isEmpty();
    }

    @Test
    void aFaultForTheLeaderIsNotProvenWhileNoneIsKnown() throws Exception {
        selfTest = false;
        cluster.term = 0;
        cluster.leaderYields = false;
        cluster.leaderless = nanos -> true;
        Results results = run("register", "kill-leader");

        assertThat(results.faults())
                .isNotEmpty()
                .noneMatch(fault -> fault.injected().equals("installed"));
        assertThat(results.verdict()).isEqualTo("insufficient-evidence");
    }

    @Test
    void aStuckClusterNamesItsSilentNodesAndTheirExceptions() throws Exception {
        selfTest = false;
        cluster.mustRecover = true;
        cluster.refusal =
                asked ->
                        cluster.nowNanos() < 5_000_000_000L
                                ? null
                                : asked.node().equals("n2") ? "timeout" : "unavailable";
        logOfN2 = "Exception in thread \"raft\" java.lang.NullPointerException\n";
        Results results = run("register", "none");

        assertThat(results.stuckNodes()).hasSize(2);
        assertThat(results.stuckNodes().getFirst())
                .matches("n2 left \\d+ requests unanswered.* after .* s\\.");
        assertThat(results.stuckNodes().getLast())
                .startsWith("n2's last exception")
                .endsWith("NullPointerException");
    }
}
