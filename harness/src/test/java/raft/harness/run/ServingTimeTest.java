package raft.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.Budget;
import raft.harness.explain.report.Results;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.plan.episodes.ClusterCapabilities;
import raft.harness.plan.episodes.EpisodeChainPlanner;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** A storm on a cluster that refuses all requests after its start and after each fault. */
final class ServingTimeTest {
    private static final long RUN_MILLIS = 30_000;

    @TempDir private Path root;

    private long outageEndNanos;

    private Results storm(long electionMillis, boolean isRealTime) throws Exception {
        FakeCluster cluster = new FakeCluster();
        cluster.mustRecover = isRealTime;
        outageEndNanos = electionMillis * 1_000_000;
        cluster.onHeal =
                _ -> {
                    outageEndNanos = cluster.nowNanos() + electionMillis * 1_000_000;
                    return FakeCluster.PROVEN;
                };
        cluster.refusal = _ -> cluster.nowNanos() < outageEndNanos ? "no leader" : null;
        Set<FaultKind> kinds = Set.of(FaultKind.PARTITION_LEADER_ALONE, FaultKind.PARTITION_ONE);
        FaultPlan plan =
                EpisodeChainPlanner.test(
                        1, ClusterCapabilities.inVirtualTime(cluster.nodes(), kinds), RUN_MILLIS);
        var load = Runs.load("register", 20, 6, 1_000);
        return Runs.run(
                new Runs.Given("bin", "slow", false, cluster.nodes().size(), load, RUN_MILLIS, 1),
                plan,
                root,
                (_, _) -> cluster,
                Budget.DEFAULT,
                _ -> {},
                () -> false);
    }

    private static List<Long> starts(Results results) {
        return results.faults().stream().map(Results.FaultResult::askedMillis).toList();
    }

    @Test
    void aSlowClusterServesBeforeTheFirstFaultAndBetweenEpisodes() throws Exception {
        Results results = storm(4_000, true);

        assertThat(results.verdict()).as("%s", results.gates()).isEqualTo("valid");
        List<Long> starts = starts(results);
        assertThat(starts).hasSizeGreaterThan(2);
        assertThat(starts.getFirst()).as("an election, and as long again").isGreaterThan(7_900);
        assertThat(starts.get(1) - starts.getFirst())
                .as("the fault, an election, and half an election")
                .isGreaterThan(7_900);
    }

    @Test
    void aFastClusterGetsItsFaultsWithoutDelay() throws Exception {
        assertThat(starts(storm(300, true))).isEqualTo(starts(storm(300, false)));
    }
}
