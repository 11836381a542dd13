package raft.harness.real.docker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import raft.checker.Budget;
import raft.checker.history.Value;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterReport;
import raft.harness.cluster.ClusterTraits;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.explain.report.Results;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.judge.NodeLogs;
import raft.harness.judge.OutputScan;
import raft.harness.run.Runs;
import raft.harness.support.files.OutputWatch;
import raft.harness.workload.Workloads;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs each workload on real nodes. All runs share one cluster, because starting a cluster costs
 * more than a run.
 */
@Tag("containers")
@Tag("nightly")
final class EveryWorkloadContainersTest {
    @TempDir private static Path folder;
    private static StandInCluster shared;
    private static long faultCount;

    @BeforeAll
    static void start() throws Exception {
        ContainerEngine.require().close();
        shared = StandInCluster.startReal(folder, 3, 0);
    }

    @AfterAll
    static void stop() {
        if (shared != null) {
            shared.close();
        }
    }

    static List<String> workloads() {
        return Workloads.names();
    }

    @ParameterizedTest
    @MethodSource("workloads")
    void isValidWhileTheLeaderIsCutOff(String workload) throws Exception {
        Cluster cluster = new OwnKeys(shared.cluster(), workload + "/");
        var cut =
                new PlannedFault(
                        ++faultCount,
                        FaultKind.PARTITION_LEADER_ALONE,
                        1_000,
                        3_000,
                        cluster.nodes());
        long timeMillis = 5_000;
        double rate = 45;
        int clients = 15;
        var parameters =
                new Runs.Given(
                        "docker",
                        "raft",
                        true,
                        3,
                        Runs.load(workload, rate, clients, 500),
                        timeMillis,
                        11);

        Results results =
                Runs.run(
                        parameters,
                        new FaultPlan(List.of(cut)),
                        folder,
                        (_, _) -> cluster,
                        Budget.DEFAULT,
                        _ -> {},
                        () -> false);

        assertThat(results.verdict()).as("%s", results).isEqualTo("valid");
        assertThat(results.faults())
                .extracting(Results.FaultResult::healed)
                .containsExactly("installed");
        var scan = new OutputScan(List.of());
        try (var watch = OutputWatch.open(folder)) {
            watch.add(scan);
            watch.finish();
        }
        assertThat(NodeLogs.of(scan, List.of(), Map.of(), true).findings()).isEmpty();
    }

    /**
     * One run's view of the shared cluster. It adds a prefix to each key and never closes the
     * cluster.
     */
    private static final class OwnKeys implements Cluster {
        private final Cluster cluster;
        private final String prefix;
        private final Map<Long, Invocation> byProcess = new HashMap<>();

        OwnKeys(Cluster cluster, String prefix) {
            this.cluster = cluster;
            this.prefix = prefix;
        }

        @Override
        public void invoke(Invocation asked) {
            byProcess.put(asked.process(), asked);
            Value key = Value.of(prefix + asked.key());
            cluster.invoke(
                    new Invocation(
                            asked.process(),
                            asked.node(),
                            asked.f(),
                            key,
                            asked.value(),
                            asked.timeoutNanos(),
                            asked.retry()));
        }

        @Override
        public Completion poll(long deadlineNanos) throws InterruptedException {
            Completion next = cluster.poll(deadlineNanos);
            if (!(next instanceof Completion.Operation ended)) {
                return next;
            }
            Invocation asked = byProcess.remove(ended.invocation().process());
            return new Completion.Operation(
                    asked,
                    ended.type(),
                    ended.value(),
                    ended.node(),
                    ended.error(),
                    ended.term(),
                    ended.logIndex());
        }

        @Override
        public ClusterTraits traits() {
            return cluster.traits();
        }

        @Override
        public List<String> nodes() {
            return cluster.nodes();
        }

        @Override
        public long nowNanos() {
            return cluster.nowNanos();
        }

        @Override
        public void inject(ActiveFault fault) {
            cluster.inject(fault);
        }

        @Override
        public void heal(ActiveFault fault) {
            cluster.heal(fault);
        }

        @Override
        public void observe() {
            cluster.observe();
        }

        @Override
        public void healAll() {
            cluster.healAll();
        }

        @Override
        public ClusterReport report() {
            return cluster.report();
        }

        @Override
        public void close() {}
    }
}
