package raft.harness.real.docker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

import raft.harness.cluster.NodeStatus;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Link;
import raft.harness.faults.View;
import raft.harness.real.docker.StandInCluster.Injected;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Injects partitions (except flapping), kills, stops, restarts, pauses and a clock jump on five
 * nodes. Observes the effect on the nodes themselves: which datagrams arrive (over IPv4, and over
 * IPv6 if available), which nodes answer, and what their clocks say. {@link
 * FaultCatalogueContainersTest} and {@link RaftRequestsContainersTest} test all other kinds of
 * faults.
 */
@Tag("containers")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class EveryKindContainersTest {
    private static final List<String> ORDER = List.of("n4", "n1", "n3", "n5", "n2");
    private static final View VIEW = new View("n2", List.of("n1", "n2", "n3", "n4", "n5"));

    private final StandInCluster cluster;

    EveryKindContainersTest(@TempDir Path folder) throws IOException {
        ContainerEngine.require().close();
        cluster = StandInCluster.start(folder, 5);
    }

    @AfterAll
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(
            mode = Mode.MATCH_ANY,
            names = {"PARTITION_(?!FLAPPING).*", "KILL_.*", "STOP_.*"})
    void partitionOrCrashIsProvenAndHealed(FaultKind kind) throws Exception {
        injectLookAndHeal(kind);
    }

    @ParameterizedTest
    @EnumSource(
            mode = Mode.MATCH_ANY,
            names = {"RESTART_ALL", "PAUSE_(?!THREADS).*", "CLOCK_JUMP_LEADER"})
    void restartPauseOrClockIsProvenAndHealed(FaultKind kind) throws Exception {
        injectLookAndHeal(kind);
    }

    private void injectLookAndHeal(FaultKind kind) throws Exception {
        FaultAction action = kind.resolve(ORDER, VIEW, Map.of());

        Injected injected = cluster.inject(action);
        FaultOutcome outcome = injected.outcome();
        assertThat(outcome.status()).as("%s", outcome).isEqualTo(Status.INSTALLED);
        switch (action) {
            case FaultAction.Cut(var links) -> assertOnlyCut(links);

            case FaultAction.Kill(var names) -> assertSilent(names);
            case FaultAction.Stop(var names) -> assertSilent(names);
            case FaultAction.Pause(var names) -> assertSilent(names);
            case FaultAction.ClockJump(var names, long offset) -> assertOffsets(names, offset);
            default -> throw new AssertionError(kind + " belongs to another family: " + action);
        }
        FaultOutcome healed = cluster.heal(injected);
        assertThat(healed.status()).as("%s", healed).isEqualTo(Status.INSTALLED);
        if (action instanceof FaultAction.Cut) {
            assertOnlyOpen(cluster.allLinks());
        }
        assertThat(cluster.observe()).allMatch(NodeStatus::reachable);
    }

    private void assertOnlyCut(List<Link> links) throws Exception {
        Set<Link> open = new TreeSet<>(cluster.allLinks());
        open.removeAll(links);
        assertThat(open).as("something is cut").isNotEqualTo(cluster.allLinks());
        assertOnlyOpen(open);
    }

    private void assertOnlyOpen(Set<Link> open) throws Exception {
        assertThat(cluster.delivered(open)).as("in IPv4").isEqualTo(open);
        if (cluster.hasIpv6()) {
            assertThat(cluster.deliveredInIpv6(open)).as("in IPv6").isEqualTo(open);
        }
    }

    private void assertSilent(List<String> names) throws Exception {
        assertThat(names).isNotEmpty();
        for (NodeStatus status : cluster.observe()) {
            assertThat(status.reachable())
                    .as(status.node())
                    .isEqualTo(!names.contains(status.node()));
        }
    }

    private void assertOffsets(List<String> names, long offset) throws Exception {
        assertThat(Math.abs(offset)).isGreaterThan(2_000);
        for (NodeStatus status : cluster.observe()) {
            long meant = names.contains(status.node()) ? offset : 0;
            assertThat(Objects.requireNonNull(status.clock()).offsetMillis())
                    .as(status.node())
                    .isBetween(meant - 1_000, meant + 1_000);
        }
    }
}
