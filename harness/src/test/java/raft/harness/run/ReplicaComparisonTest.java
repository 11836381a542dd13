package raft.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.Budget;
import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.cluster.ClientSide;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Offer;
import raft.harness.explain.report.Results;
import raft.harness.judge.Rules;
import raft.harness.plan.PlanFile;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;

/** A follower returns to a cluster at rest. Only its local reads show what it holds. */
final class ReplicaComparisonTest {
    @TempDir private Path root;
    private final FakeCluster cluster = new FakeCluster();

    private static String plan(String kind) {
        return """
        {"schema": 10, "storm": true, "electionMillis": 1000, "faults": [
          {"id": 1, "kind": "%s", "order": ["n3", "n1", "n2"], "startMillis": 5000, "endMillis": 5001, "clients": "rest"}]}
        """
                .formatted(kind);
    }

    /**
     * @param isMissing whether n3 lacks this key, once the fault has begun
     */
    private Results run(String kind, Predicate<Value> isMissing) throws Exception {
        cluster.clientSide =
                new ClientSide() {
                    @Override
                    public Offer offer() {
                        return Offer.ALL;
                    }
                };
        cluster.answer =
                (asked, right) ->
                        isLocalAtN3(asked) && isMissing.test(asked.key())
                                ? FakeCluster.operation(
                                        asked, HistoryEvent.Type.OK, Value.NIL, null)
                                : right;
        Path plan = Files.writeString(root.resolve("plan.json"), plan(kind));
        return Runs.run(
                new Runs.Given(
                        "fake",
                        "raft",
                        false,
                        3,
                        Runs.load("register:cas=off,reads=0", 10, 10, 1_000),
                        200_000,
                        42),
                PlanFile.read(plan, cluster.nodes()),
                root,
                (_, _) -> cluster,
                Budget.DEFAULT,
                _ -> {},
                () -> false);
    }

    private static boolean isLocalAtN3(Invocation asked) {
        return asked.f().equals(Offer.LOCAL_READ) && asked.node().equals("n3");
    }

    private boolean hasWrittenSinceFirstLocalRead() {
        return cluster.asked.stream()
                .dropWhile(one -> !isLocalAtN3(one))
                .anyMatch(one -> one.f().equals("write"));
    }

    @Test
    void aSlowMemberIsRightAndItsReadsAreInNoHistory() throws Exception {
        Results results = run("partition-one", _ -> cluster.nowNanos() < 25_000_000_000L);
        assertThat(results.brokenRules()).isEmpty();
        assertThat(cluster.asked).anyMatch(ReplicaComparisonTest::isLocalAtN3);
        assertThat(Path.of(results.run(), "history.jsonl"))
                .content()
                .doesNotContain(Offer.LOCAL_READ);
    }

    @Test
    void aMemberThatNeverCatchesUpIsAStall() throws Exception {
        assertThat(run("partition-one", _ -> true).brokenRules())
                .singleElement()
                .satisfies(broken -> {
                    assertThat(broken.rule()).isEqualTo(Rules.LIVENESS_OF_REPLICATION.name());
                    assertThat(broken.words()).contains("n3 did not catch up");
                });
    }

    @Test
    void aMemberThatHasLostAnOldKeyBreaksSafety() throws Exception {
        assertThat(run("partition-one", Value.of(0)::equals).brokenRules())
                .singleElement()
                .satisfies(broken -> {
                    assertThat(broken.rule()).isEqualTo(Rules.SAME_STATE.name());
                    assertThat(broken.nodes()).containsExactly("n3");
                });
    }

    @Test
    void aLeaderMustNotWaitForTheNextWrite() throws Exception {
        assertThat(run("partition-one", _ -> !hasWrittenSinceFirstLocalRead()).brokenRules())
                .singleElement()
                .satisfies(broken ->
                        assertThat(broken.words()).contains("n3 caught up only at the next write"));
    }

    @Test
    void aNewLeaderMayWaitForItsFirstWrite() throws Exception {
        assertThat(
                        run("partition-leader-alone", _ -> !hasWrittenSinceFirstLocalRead())
                                .brokenRules())
                .isEmpty();
    }

    @Test
    void aMemberWithoutLocalReadsIsLeftOut() throws Exception {
        cluster.refusal = asked -> isLocalAtN3(asked) ? "a witness has no data" : null;
        assertThat(run("partition-one", _ -> true).brokenRules()).isEmpty();
    }
}
