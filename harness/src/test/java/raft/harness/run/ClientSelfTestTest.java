package raft.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.harness.cluster.Invocation;
import raft.harness.workload.Workload;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks that the self-test finds typical mistakes in clients. */
final class ClientSelfTestTest {
    private static final Set<String> ALL = Set.of("read", "write", "cas");

    private final FakeCluster cluster = new FakeCluster();

    private String wrong() throws InterruptedException {
        return ClientSelfTest.run(cluster, ALL, 500_000_000, 15_000_000_000L).wrong();
    }

    private boolean isPaused() {
        return cluster.injected.size() > cluster.healed.size();
    }

    @Test
    void aCorrectClientPasses() throws Exception {
        assertThat(wrong()).isEmpty();
        assertThat(cluster.healed).hasSize(1);
    }

    @Test
    void storeWithoutVersionsIsStoppedBeforeItCanBeAccused() throws Exception {
        Set<String> needed = Set.of("read", "write", "cas", Workload.VERSIONS);
        assertThat(ClientSelfTest.run(cluster, needed, 500_000_000, 15_000_000_000L).wrong())
                .contains("instead of a version and the value");
        cluster.executor = new MemoryStore()::apply;
        assertThat(ClientSelfTest.run(cluster, needed, 500_000_000, 15_000_000_000L).wrong())
                .isEmpty();
    }

    @Test
    void runBeginsAfterTheLastNodeHasLeftTheElection() throws Exception {
        cluster.candidatesUntilNanos = 10_000_000_000L;
        assertThat(wrong()).isEmpty();
        assertThat(cluster.nowNanos()).isBetween(10_000_000_000L, 11_000_000_000L);
    }

    @Test
    void aTimeoutMustBeReportedAsUnknown() throws Exception {
        // The store executes the write, but the client gave up and reports a failure.
        cluster.answer =
                (asked, right) ->
                        isPaused()
                                ? FakeCluster.operation(asked, Type.FAIL, asked.value(), "timeout")
                                : right;
        assertThat(wrong())
                .contains("at n1 was reported as failed (timeout), but it happened")
                .endsWith("the outcome is unknown");
        cluster.answer =
                (asked, right) ->
                        isPaused()
                                ? FakeCluster.operation(asked, Type.INFO, asked.value(), "timeout")
                                : right;
        assertThat(wrong()).isEmpty();
    }

    @Test
    void aCompareAndSetInTwoStepsIsNoticed() throws Exception {
        // This client's cas reads first, then writes without comparing again.
        Map<Value, Value> seen = new HashMap<>();
        cluster.answer =
                (asked, right) -> {
                    if (asked.f().equals("cas")
                            && asked.value() instanceof Value.Seq(List<Value> values)) {
                        return values.getFirst().equals(seen.get(asked.key()))
                                ? FakeCluster.operation(asked, Type.OK, asked.value(), null)
                                : right;
                    }
                    seen.put(asked.key(), asked.value());
                    return right;
                };
        assertThat(wrong()).startsWith("two clients replaced the value ");
    }

    @Test
    void aCompareAndSetThatNeverComparesIsNoticed() throws Exception {
        cluster.answer =
                (asked, right) -> FakeCluster.operation(asked, Type.OK, right.value(), null);
        assertThat(wrong()).startsWith("a cas that expected ").endsWith("such a cas must fail");
    }

    @Test
    void aCompareWithAnOldValueIsNoticed() throws Exception {
        cluster.answer =
                (asked, right) ->
                        asked.f().equals("cas")
                                ? FakeCluster.operation(
                                        asked, Type.FAIL, right.value(), "compare-failed")
                                : right;
        assertThat(wrong())
                .startsWith("a cas did not find the value ")
                .endsWith("a cas must not compare with an old value");
    }

    @Test
    void aCompareAndSetThatNeverSucceedsIsNoticed() throws Exception {
        cluster.refusal = asked -> asked.f().equals("cas") ? "refused: bad path" : null;
        assertThat(wrong()).startsWith("no cas succeeded").endsWith("bad path");
    }

    @Test
    void workloadWithoutPlainWritesIsTestedToo() throws Exception {
        cluster.refusal = asked -> asked.f().equals("release") ? "not-supported" : null;
        cluster.answer = (asked, _) -> FakeCluster.operation(asked, Type.OK, asked.value(), null);
        assertThat(ClientSelfTest.run(cluster, Set.of("release"), 1_000_000, 1_000_000_000).wrong())
                .startsWith("no release succeeded");
        assertThat(ClientSelfTest.run(cluster, Set.of("read", "cas"), 9_000_000, 1).events())
                .extracting(event -> event.f())
                .containsExactly("cas", "cas", "read", "read");
    }

    @Test
    void valuesMustComeBackAsTheyWereWritten() throws Exception {
        cluster.answer =
                (asked, right) ->
                        asked.f().equals("read")
                                ? FakeCluster.operation(
                                        asked, Type.OK, Value.of(right.value().toString()), null)
                                : right;
        assertThat(wrong()).isEqualTo("the client wrote 1, but then read \"1\"");
    }

    @Test
    void lastErrorIsReportedIfNoWriteSucceeds() throws Exception {
        cluster.refusal = ClientSelfTestTest::refused;
        assertThat(wrong())
                .isEqualTo(
                        "no write succeeded within 15 s, with no fault active; the last error was:"
                                + " connection refused");
    }

    private static String refused(Invocation asked) {
        return "connection refused";
    }
}
