package raft.harness.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.checker.Budget;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.harness.cluster.NodeCrash;
import raft.harness.explain.report.Results;
import raft.harness.faults.ActiveFault;
import raft.harness.plan.PlanFile;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Plans that name nodes, direct the clients, and leave changes of members open. */
@Tag("slow")
final class DirectedPlansTest {
    @TempDir private Path root;
    private final FakeCluster cluster = new FakeCluster();

    /**
     * Each fault is a list of fields. The clients send only two requests per second by themselves.
     */
    private Results run(String... faults) throws Exception {
        List<String> lines = new ArrayList<>();
        for (String fault : faults) {
            lines.add(
                    "{'id':%d,'startMillis':5000,'endMillis':5001,%s}"
                            .formatted(lines.size() + 1, fault));
        }
        Path file =
                Files.writeString(
                        root.resolve("plan.json"),
                        ("{'schema':7,'storm':true,'electionMillis':1000,'faults':" + lines + "}")
                                .replace('\'', '"'));
        return Runs.run(
                new Runs.Given(
                        "fake",
                        "raft",
                        false,
                        3,
                        Runs.load("register:cas=off,reads=0", 2, 20, 1_000),
                        200_000,
                        42),
                PlanFile.read(file, cluster.nodes()),
                root,
                (_, _) -> cluster,
                Budget.DEFAULT,
                _ -> {},
                () -> false);
    }

    @Test
    void aFaultFindsTheNodeOfAnEarlierOneAndTheSavedPlanDoesToo() throws Exception {
        cluster.leader = "n3";
        Results results =
                run(
                        "'kind':'pause-leader'",
                        "'kind':'kill-one','trigger':'fault 1 recovered','like':[1]",
                        "'kind':'stop-one','trigger':'fault 2"
                            + " ended','target':'not-leader','unlike':[2],'order':['n3','n1','n2']");

        assertThat(cluster.injected)
                .map(fault -> fault.action().toString())
                .containsExactly("pause [n3]", "kill [n3]", "stop [n2]");
        assertThat(PlanFile.read(Path.of(results.run(), "plan.json"), cluster.nodes()))
                .isEqualTo(PlanFile.read(root.resolve("plan.json"), cluster.nodes()));
    }

    @Test
    void badFieldsAreNamed() {
        assertThatThrownBy(() -> run("'kind':'kill-one','like':[4]"))
                .hasMessageContaining("names the node of fault 4");
        assertThatThrownBy(() -> run("'kind':'kill-one','unlike':[null]"))
                .hasMessageContaining("must list ids");
        assertThatThrownBy(() -> run("'kind':'kill-one','clients':'many'"))
                .hasMessageContaining("usual, probe, read-back, burst, audit and rest");
    }

    @ParameterizedTest
    @CsvSource({"probe,violation", "read-back,violation", "usual,valid"})
    void aProbeHitsAStaleReadThatIsPossibleForMilliseconds(String clients, String verdict)
            throws Exception {
        Map<Value, Long> writtenNanos = new HashMap<>();
        cluster.answer =
                (asked, right) -> {
                    if (!asked.isRead()) {
                        writtenNanos.put(asked.key(), cluster.nowNanos());
                    }
                    boolean isStale =
                            asked.isRead()
                                    && asked.node().equals("n1")
                                    && cluster.injected.size() > cluster.healed.size()
                                    && cluster.nowNanos()
                                                    - writtenNanos.getOrDefault(asked.key(), 0L)
                                            < 15_000_000;
                    return isStale ? FakeCluster.operation(asked, Type.OK, Value.NIL, null) : right;
                };

        assertThat(
                        run("'kind':'partition-leader-alone','until':'2000 ms','clients':'"
                                        + clients
                                        + "'")
                                .linearizability())
                .isEqualTo(verdict);
    }

    @Test
    void anAuditReadsKeysOfAllAgesAtTheLeader() throws Exception {
        List<Integer> askedBefore = new ArrayList<>();
        cluster.onInject =
                _ -> {
                    askedBefore.add(cluster.asked.size());
                    return FakeCluster.PROVEN;
                };
        run(
                "'kind':'pause-one','target':'not-leader','clients':'burst','until':'2000 writes"
                        + " after new-write'",
                "'kind':'pause-one','target':'not-leader','trigger':'fault 1"
                        + " ended','clients':'audit'");
        assertThat(cluster.asked.subList(askedBefore.getLast(), askedBefore.getLast() + 12))
                .filteredOn(one -> one.isRead() && one.node().equals(cluster.leader))
                .map(one -> one.key())
                .hasSizeGreaterThan(8);
    }

    @Test
    void aWaitForWritesOutlastsTheUsualPatience() throws Exception {
        cluster.answerNanos = 200_000_000;
        List<Long> writesAtHeal = new ArrayList<>();
        cluster.onHeal =
                _ -> {
                    writesAtHeal.add(cluster.asked.stream().filter(one -> !one.isRead()).count());
                    return FakeCluster.PROVEN;
                };

        Results results =
                run(
                        "'kind':'partition-one','target':'not-leader','clients':'burst','until':'300"
                            + " writes after new-write'");

        assertThat(writesAtHeal.getFirst()).isBetween(300L, 330L);
        assertThat(results.seconds()).isBetween(10.0, 40.0);
    }

    @Test
    void aStormSkipsTheWaitForAMessageThatTheLabCannotRead() throws Exception {
        Results results =
                run(
                        "'kind':'pause-one'",
                        "'kind':'kill-one','trigger':'snapshot after fault 1 started'");

        assertThat(
                        results.faults().getLast().askedMillis()
                                - results.faults().getFirst().askedMillis())
                .isLessThan(1_000);
    }

    @Test
    void anOpenRemovalIsHealedOnlyAfterAllOtherFaults() throws Exception {
        run(
                "'kind':'partition-leader-alone','until':'2000 ms'",
                "'kind':'membership-ask-remove','trigger':'fault 1 started'");

        assertThat(cluster.healed).map(ActiveFault::id).containsExactly(1L, 2L);
    }

    @ParameterizedTest
    @CsvSource({
        "membership-ask-remove,pause-one,true",
        "membership-ask-remove,membership-ask-remove,false",
        "disk-sync-fails-once,disk-sync-fails-once,false"
    })
    void onlyASureMajorityMustMakeProgress(String first, String second, boolean isViolation)
            throws Exception {
        cluster.refusal = _ -> cluster.injected.isEmpty() ? null : "refused";

        Results results =
                run(
                        "'kind':'pause-one','until':'500 ms'",
                        "'kind':'" + first + "'",
                        "'kind':'" + second + "','unlike':[2]");

        assertThat(results.verdict())
                .isEqualTo(isViolation ? "violation" : "insufficient-evidence");
        assertThat(cluster.healed).map(ActiveFault::kind).doesNotContain("membership-ask-remove");
    }

    @Test
    void aNodeThatCannotStartAgainIsAViolation() throws Exception {
        cluster.failedRestarts = List.of(new NodeCrash("n1", "n1 cannot start again"));

        assertThat(run("'kind':'kill-one'").brokenRules())
                .map(Results.BrokenRule::rule)
                .containsExactly("crash");
    }

    @ParameterizedTest
    @CsvSource({"pause-one,violation", "disk-sync-fails-once,insufficient-evidence"})
    void aBareMajorityNeedNotServeAfterAFailedSync(String first, String verdict) throws Exception {
        cluster.refusal = _ -> cluster.injected.isEmpty() ? null : "refused";

        assertThat(
                        run(
                                        "'kind':'" + first + "'",
                                        "'kind':'partition-bare-majority','trigger':'fault 1"
                                                + " ended','unlike':[1]")
                                .verdict())
                .isEqualTo(verdict);
    }

    @Test
    void aRemovalAndANodeThatIsDownLeaveNoSureMajority() throws Exception {
        cluster.refusal = _ -> cluster.injected.isEmpty() ? null : "refused";
        cluster.down = List.of("n3");

        assertThat(
                        run("'kind':'pause-one','until':'500 ms'", "'kind':'membership-ask-remove'")
                                .verdict())
                .isEqualTo("insufficient-evidence");
    }
}
