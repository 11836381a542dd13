package raft.harness.real.docker;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.cluster.NodeStatus;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Link;
import raft.harness.real.docker.StandInCluster.Injected;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Injects clock, packet, disk and resource faults, and stops nodes gracefully. Checks the effect of
 * each fault on the nodes.
 */
@Tag("containers")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class FaultCatalogueContainersTest {
    private static final List<String> N1 = List.of("n1");

    private final StandInCluster cluster;

    FaultCatalogueContainersTest(@TempDir Path folder) throws IOException {
        ContainerEngine.require().close();
        cluster = StandInCluster.start(folder, 3);
    }

    @AfterEach
    void healAll() throws Exception {
        cluster.cluster().healAll();
        assertThat(cluster.observe()).allMatch(NodeStatus::reachable);
        assertThat(cluster.cluster().report().crashes()).isEmpty();
    }

    @AfterAll
    void close() {
        cluster.close();
    }

    private static FaultOutcome assertProven(FaultOutcome outcome) {
        assertThat(outcome.status()).as("%s", outcome).isEqualTo(Status.INSTALLED);
        return outcome;
    }

    private NodeStatus status(String node) throws InterruptedException {
        return cluster.observe().stream()
                .filter(status -> status.node().equals(node))
                .findFirst()
                .orElseThrow();
    }

    /** Allows one second of error, because a busy machine answers late. */
    private void assertOffset(String node, long meantMillis) throws InterruptedException {
        assertThat(offset(node)).as(node).isBetween(meantMillis - 1_000, meantMillis + 1_000);
    }

    private long offset(String node) throws InterruptedException {
        return Objects.requireNonNull(status(node).clock()).offsetMillis();
    }

    private long number(String node, String field) throws InterruptedException {
        return JsonMapper.shared().readTree(status(node).json()).required(field).asLong();
    }

    // ---- Clocks ----

    @Test
    void clockJumpsOnlyInOneNode() throws Exception {
        long hostBefore = System.currentTimeMillis() - System.nanoTime() / 1_000_000;
        Injected jump = cluster.inject(new FaultAction.ClockJump(N1, -16_000));
        assertProven(jump.outcome());
        assertOffset("n1", -16_000);
        assertOffset("n2", 0);
        assertOffset("n3", 0);
        long hostNow = System.currentTimeMillis() - System.nanoTime() / 1_000_000;
        assertThat(hostNow - hostBefore).isBetween(-1_000L, 1_000L);

        // The offsets of two jumps add up, and each can be healed alone.
        Injected other = cluster.inject(new FaultAction.ClockJump(N1, 288_000));
        assertProven(other.outcome());
        assertOffset("n1", 272_000);
        assertProven(cluster.heal(jump));
        assertOffset("n1", 288_000);
        assertProven(cluster.heal(other));
        assertOffset("n1", 0);
    }

    @Test
    void strobedClockJumpsBackAndForth() throws Exception {
        Injected strobe = cluster.inject(new FaultAction.ClockStrobe(N1, 60_000, 3_000));
        assertProven(strobe.outcome());
        boolean there = false;
        boolean back = false;
        long deadline = System.nanoTime() + 20_000_000_000L;
        while (!(there && back) && System.nanoTime() < deadline) {
            long offset = offset("n1");
            there |= offset > 59_000;
            back |= offset < 1_000;
            Thread.sleep(100);
        }
        assertThat(there && back).isTrue();
        FaultOutcome healed = assertProven(cluster.heal(strobe));
        assertThat(healed.evidence().getLast()).contains("jumped");
        assertOffset("n1", 0);
    }

    @Test
    void resetEndsAllClockJumps() throws Exception {
        Injected jump = cluster.inject(new FaultAction.ClockJump(N1, 60_000));
        assertProven(jump.outcome());
        assertProven(cluster.inject(new FaultAction.ClockReset(N1)).outcome());
        assertOffset("n1", 0);
        assertProven(cluster.heal(jump));
    }

    @Test
    void clockOfAFrozenNodeIsCheckedAfterThePause() throws Exception {
        Injected jump = cluster.inject(new FaultAction.ClockJump(N1, 60_000));
        assertProven(jump.outcome());
        Injected pause = cluster.inject(new FaultAction.Pause(N1));
        assertProven(pause.outcome());
        assertThat(cluster.heal(jump).status()).isEqualTo(Status.INDETERMINATE);
        assertProven(cluster.heal(pause));
        assertProven(cluster.heal(jump));
        assertOffset("n1", 0);
    }

    @Test
    void driftAlsoChangesMeasuredDurations() throws Exception {
        Injected drift = cluster.inject(new FaultAction.ClockDrift(N1, 150));
        assertProven(drift.outcome());
        NodeStatus.Clock first = Objects.requireNonNull(status("n1").clock());
        long began = System.nanoTime();
        Thread.sleep(1_000);
        long tookAtLeast = System.nanoTime() - began;
        NodeStatus.Clock second = Objects.requireNonNull(status("n1").clock());
        assertThat(second.monotonicNanos() - first.monotonicNanos())
                .isGreaterThan(tookAtLeast * 145 / 100);
        assertProven(cluster.heal(drift));
        assertOffset("n1", 0);
    }

    // ---- Packets ----

    /**
     * Checks that the lab sends enough probe packets to see a loss of 1 %. A single run could pass
     * by luck, so this test is repeated.
     */
    @RepeatedTest(5)
    void smallestPacketLossIsProvenOnAllLinks() throws Exception {
        Injected loss =
                cluster.inject(new FaultAction.PacketLoss(List.copyOf(cluster.allLinks()), 1));
        assertProven(loss.outcome());
        assertProven(cluster.heal(loss));
    }

    @Test
    void packetLossesOfOneLinkAddUp() throws Exception {
        List<Link> link = List.of(new Link("n1", "n2"));
        Injected loss = cluster.inject(new FaultAction.PacketLoss(link, 20));
        assertProven(loss.outcome());
        for (String family : cluster.hasIpv6() ? List.of("IPv4", "IPv6") : List.of("IPv4")) {
            assertThat(loss.outcome().evidence())
                    .anyMatch(words -> words.startsWith(family + " probes on n1->n2: "));
        }
        Injected more = cluster.inject(new FaultAction.PacketLoss(link, 50));
        assertThat(assertProven(more.outcome()).evidence())
                .anyMatch(words -> words.endsWith("expected 60.0 %"));
        assertProven(cluster.heal(loss));
        assertProven(cluster.heal(more));
        assertThat(cluster.delivered(cluster.allLinks())).isEqualTo(cluster.allLinks());
    }

    @Test
    void rateIsLimitedOnOneLinkOrAll() throws Exception {
        for (List<Link> links :
                List.of(List.of(new Link("n1", "n2")), List.copyOf(cluster.allLinks()))) {
            Injected rate = cluster.inject(new FaultAction.PacketRate(links, 256));
            assertProven(rate.outcome());
            assertThat(rate.outcome().evidence()).hasSize(links.size());
            assertProven(cluster.heal(rate));
        }
    }

    @Test
    void theProofOfALowRateLeavesTheLinksFreeForThatOfACut() throws Exception {
        Injected rate =
                cluster.inject(new FaultAction.PacketRate(List.copyOf(cluster.allLinks()), 32));
        assertProven(rate.outcome());
        assertProven(cluster.inject(new FaultAction.Cut(List.of(new Link("n3", "n2")))).outcome());
    }

    /**
     * Injects a packet fault, which needs a kernel that can pass packets to a user-space program.
     * On other kernels, this method checks that the fault was skipped, and returns null.
     */
    private @Nullable Injected injectPackets(FaultAction.Packets packets) throws Exception {
        Injected fault = cluster.inject(packets);
        String impossible = cluster.cluster().impossible().get(FaultKind.PACKETS_DELAY);
        if (impossible == null) {
            assertProven(fault.outcome());
            return fault;
        }
        assertThat(fault.outcome().status()).isEqualTo(Status.SKIPPED);
        assertThat(fault.outcome().evidence()).containsExactly(impossible);
        assertThat(cluster.heal(fault).status()).isEqualTo(Status.SKIPPED);
        return null;
    }

    private long handshakeMillis(String from, String to) throws Exception {
        String address = cluster.cluster().pod(to).address();
        return Long.parseLong(
                cluster.cluster()
                        .pod(from)
                        .shell()
                        .check(
                                "a=$(date +%s%N); (exec 3<>/dev/tcp/"
                                        + address
                                        + "/7000) && b=$(date +%s%N) && echo $(((b - a) /"
                                        + " 1000000))",
                                30_000)
                        .strip());
    }

    /** May take long: TCP repeats lost packets until the connection succeeds. */
    private void assertConnects(String from, String to) throws Exception {
        assertThat(handshakeMillis(from, to)).isNotNegative();
    }

    @Test
    void packetDelaysOfOneLinkAddUp() throws Exception {
        Injected one =
                injectPackets(new FaultAction.PacketDelay(List.of(new Link("n1", "n2")), 150, 50));
        if (one == null) {
            return;
        }
        // The fault delays the TCP handshake between the two nodes.
        assertThat(handshakeMillis("n1", "n2")).isGreaterThanOrEqualTo(100);
        Injected all =
                Objects.requireNonNull(
                        injectPackets(
                                new FaultAction.PacketDelay(
                                        List.copyOf(cluster.allLinks()), 100, 0)));
        assertThat(handshakeMillis("n1", "n2")).isGreaterThanOrEqualTo(300);
        assertThat(handshakeMillis("n2", "n3")).isGreaterThanOrEqualTo(200);
        assertThat(assertProven(cluster.heal(one)).evidence())
                .contains("n1->n2 is still affected by another fault");
        assertThat(handshakeMillis("n1", "n2")).isGreaterThanOrEqualTo(200);
        assertProven(cluster.heal(all));
        assertThat(cluster.cluster().pod("n1").shell().check("pgrep packets || true", 5_000))
                .isEmpty();
        assertThat(cluster.delivered(cluster.allLinks())).isEqualTo(cluster.allLinks());
    }

    @Test
    void delayLongerThanTheProofIsProvenByMissingPackets() throws Exception {
        Injected late =
                injectPackets(
                        new FaultAction.PacketDelay(List.of(new Link("n1", "n2")), 30_000, 0));
        if (late != null) {
            assertThat(late.outcome().evidence()).allMatch(words -> words.contains(" 0 arrived"));
            assertProven(cluster.heal(late));
            // A long delay is proven if no probe arrives within a second. This shorter delay lets
            // some probes arrive that soon, so the lab must wait for all of them instead.
            var shorter = new FaultAction.PacketDelay(List.of(new Link("n1", "n2")), 1_400, 700);
            assertProven(cluster.heal(Objects.requireNonNull(injectPackets(shorter))));
        }
    }

    @Test
    void packetsArriveTwice() throws Exception {
        Injected twice =
                injectPackets(new FaultAction.PacketDuplication(List.of(new Link("n1", "n2")), 50));
        if (twice == null) {
            return;
        }
        long sent = 0;
        long before = datagrams("n2");
        for (; sent < 200; sent++) {
            cluster.cluster()
                    .pod("n1")
                    .shell()
                    .check(
                            "echo x >/dev/udp/" + cluster.cluster().pod("n2").address() + "/9",
                            10_000);
        }
        long arrived = -1;
        for (long now = 0; now != arrived; now = datagrams("n2") - before) {
            arrived = now;
            Thread.sleep(500); // The packet queue may still hold packets.
        }
        // Expect 100 duplicates for 200 packets, plus or minus 6 standard deviations.
        assertThat(arrived).isBetween(sent + 58, sent + 142);
        assertConnects("n1", "n2");
        assertProven(cluster.heal(twice));
    }

    /** Returns the number of received UDP packets for ports on which no program listens. */
    private long datagrams(String node) throws Exception {
        return counter(node, "$3");
    }

    /** Returns the number of received UDP packets with a wrong checksum. */
    private long checksumErrors(String node) throws Exception {
        return counter(node, "$8");
    }

    private long counter(String node, String column) throws Exception {
        return Long.parseLong(
                cluster.cluster()
                        .pod(node)
                        .shell()
                        .check("awk '/^Udp: [0-9]/ {print " + column + "}' /proc/net/snmp", 5_000)
                        .strip());
    }

    @Test
    void packetsOvertakeEachOther() throws Exception {
        Injected reordered =
                injectPackets(
                        new FaultAction.PacketReordering(List.of(new Link("n1", "n2")), 30, 150));
        if (reordered != null) {
            assertConnects("n1", "n2");
            assertProven(cluster.heal(reordered));
        }
    }

    @Test
    void receiverNoticesCorruptedPackets() throws Exception {
        long before = checksumErrors("n2");
        Injected corrupted =
                injectPackets(new FaultAction.PacketCorruption(List.of(new Link("n1", "n2")), 20));
        if (corrupted != null) {
            // The lab sent probe packets to prove the fault. About a fifth were corrupted.
            assertThat(checksumErrors("n2") - before).isGreaterThanOrEqualTo(5);
            assertProven(cluster.heal(corrupted));
        }
    }

    @Test
    void packetFaultsCanOverlapAndEndInAnyOrder() throws Exception {
        List<Link> all = List.copyOf(cluster.allLinks());
        Injected delay = injectPackets(new FaultAction.PacketDelay(all, 50, 25));
        if (delay == null) {
            return;
        }
        Injected cut = cluster.inject(new FaultAction.Cut(List.of(new Link("n1", "n2"))));
        assertProven(cut.outcome());
        Injected twice =
                Objects.requireNonNull(injectPackets(new FaultAction.PacketDuplication(all, 20)));
        Injected wrong =
                Objects.requireNonNull(injectPackets(new FaultAction.PacketCorruption(all, 5)));
        Injected loss = cluster.inject(new FaultAction.PacketLoss(all, 20));
        assertThat(loss.outcome().evidence()).isNotEmpty();
        Injected reorder =
                Objects.requireNonNull(
                        injectPackets(new FaultAction.PacketReordering(all, 20, 40)));
        assertProven(cluster.heal(delay));
        cluster.heal(loss);
        assertProven(cluster.heal(twice));
        assertProven(cluster.heal(reorder));
        assertProven(cluster.heal(wrong));
        assertProven(cluster.heal(cut));
        assertThat(cluster.delivered(cluster.allLinks())).isEqualTo(cluster.allLinks());
    }

    @Test
    void flappingLinkIsCutAndReopenedRepeatedly() throws Exception {
        List<Link> link = List.of(new Link("n1", "n2"));
        Injected flap = cluster.inject(new FaultAction.Flap(link, 600));
        assertProven(flap.outcome());
        Thread.sleep(4_000);
        FaultOutcome healed = assertProven(cluster.heal(flap));
        assertThat(healed.evidence().getLast())
                .matches("the links were cut or restored [1-9]\\d* times");
        assertThat(cluster.delivered(cluster.allLinks())).isEqualTo(cluster.allLinks());
    }

    // ---- Processes ----

    @Test
    void stoppedNodeEndsBySigtermAndRestarts() throws Exception {
        long starts = status("n2").term();
        Injected stop = cluster.inject(new FaultAction.Stop(List.of("n2")));
        assertProven(stop.outcome());
        assertThat(stop.outcome().evidence().getFirst()).contains("SIGTERM").contains("143");
        assertThat(status("n2").reachable()).isFalse();
        assertProven(cluster.heal(stop));
        assertThat(status("n2").term()).isEqualTo(starts + 1);
    }

    @Test
    void rollingRestartRestartsOneNodeAtATime() throws Exception {
        long starts = cluster.observe().stream().mapToLong(NodeStatus::term).sum();
        Injected roll = cluster.inject(new FaultAction.RollingRestart(List.of("n3", "n1", "n2")));
        assertProven(roll.outcome());
        assertThat(roll.outcome().evidence()).hasSize(6);
        assertThat(cluster.observe().stream().mapToLong(NodeStatus::term).sum())
                .isEqualTo(starts + 3);
        assertProven(cluster.heal(roll));
    }

    // ---- Disks ----

    @Test
    void powerLossLosesOnlyUnsyncedData() throws Exception {
        long synced = number("n1", "synced");
        Injected loss = cluster.inject(new FaultAction.LostWrites(N1, 0));
        assertProven(loss.outcome());
        assertThat(loss.outcome().evidence().getLast())
                .contains("n1 lost 200 of 200 bytes that were not synced: wal-1.log ends at");
        assertProven(cluster.heal(loss));
        assertThat(number("n1", "recovered")).isGreaterThanOrEqualTo(synced);
        assertThat((number("n1", "recovered") - synced) % 200).isZero();
    }

    @Test
    void tornWriteKeepsAPartOfTheLastBytes() throws Exception {
        long synced = number("n1", "synced");
        Injected loss = cluster.inject(new FaultAction.LostWrites(N1, 50));
        assertProven(loss.outcome());
        assertProven(cluster.heal(loss));
        assertThat((number("n1", "recovered") - synced) % 200).isEqualTo(100);
    }

    @Test
    void processSeesFullAndBrokenDisks() throws Exception {
        for (FaultAction action :
                List.of(new FaultAction.FullDisk(N1), new FaultAction.DiskErrors(N1))) {
            Injected fault = cluster.inject(action);
            assertProven(fault.outcome());
            cluster.awaitSilence("n1");
            FaultOutcome healed = assertProven(cluster.heal(fault));
            assertThat(healed.evidence().getFirst()).contains("had ended with exit code 3");
            assertThat(cluster.observe()).allMatch(NodeStatus::reachable);
        }
    }

    @Test
    void powerLossIsProvenIfOneOfItsNodesLosesData() throws Exception {
        Injected kill = cluster.inject(new FaultAction.Kill(N1));
        Injected loss = cluster.inject(new FaultAction.LostWrites(List.of("n1", "n2"), 0));
        assertProven(loss.outcome());
        assertProven(cluster.heal(loss));
        assertProven(cluster.heal(kill));
    }

    @Test
    void aFaultIsHealedAlthoughABrokenDiskStopsItsNodeAgain() throws Exception {
        // The kill comes first, because the broken disk may stop the node at any moment.
        Injected kill = cluster.inject(new FaultAction.Kill(N1));
        assertProven(kill.outcome());
        Injected errors = cluster.inject(new FaultAction.DiskErrors(N1));
        FaultOutcome restarted = assertProven(cluster.heal(kill));
        assertThat(restarted.evidence().getFirst()).contains("another fault fails its disk");
        assertProven(cluster.heal(errors));
    }

    @Test
    void slowDiskSlowsEverySync() throws Exception {
        Injected slow = cluster.inject(new FaultAction.SlowDisk(N1, 200));
        assertProven(slow.outcome());
        long began = System.nanoTime();
        long before = number("n1", "synced");
        Thread.sleep(1_000);
        long synced = number("n1", "synced") - before;
        long tookMillis = (System.nanoTime() - began) / 1_000_000;
        // The node writes 200 bytes for each sync.
        assertThat(synced / 200).isBetween(0L, tookMillis / 200 + 1);
        assertProven(cluster.heal(slow));
    }

    @Test
    void flippedBitIsReadBack() throws Exception {
        Injected flip = cluster.inject(new FaultAction.BitFlip(N1));
        assertProven(flip.outcome());
        // The byte may have been 0x00, because another test writes zeros into the log.
        assertThat(flip.outcome().evidence().getFirst())
                .matches(
                        "n1 has a flipped bit: byte \\d+ of wal-1.log was"
                                + " (0x01 and is 0x09|0x00 and is 0x08)");
        assertProven(cluster.heal(flip));
    }

    @Test
    void endOfTheLogHasAFlippedBitOrZeros() throws Exception {
        Injected flip = cluster.inject(new FaultAction.DamagedLogEnd(N1, 0));
        assertProven(flip.outcome());
        assertThat(flip.outcome().evidence().getFirst()).endsWith("was 0x01 and is 0x09");
        assertProven(cluster.heal(flip));
        Injected zeros = cluster.inject(new FaultAction.DamagedLogEnd(N1, 64));
        assertProven(zeros.outcome());
        assertThat(zeros.outcome().evidence().getFirst()).contains("holds zeros from");
        assertProven(cluster.heal(zeros));
    }

    @Test
    void onlyTheLogIsDeleted() throws Exception {
        long starts = status("n1").term();
        long recovered = number("n1", "synced");
        assertThat(recovered).isPositive();
        Injected missing = cluster.inject(new FaultAction.MissingLog(N1));
        assertProven(missing.outcome());
        assertThat(number("n1", "recovered")).isZero();
        assertThat(status("n1").term()).isEqualTo(starts + 1);
        assertProven(cluster.heal(missing));
    }

    @Test
    void majorityOfTheLogsStaysIntact() throws Exception {
        Injected kill = cluster.inject(new FaultAction.Kill(N1));
        Injected first = cluster.inject(new FaultAction.MissingLog(N1));
        assertProven(first.outcome());
        Injected second = cluster.inject(new FaultAction.MissingLog(List.of("n2")));
        assertThat(second.outcome().status()).isEqualTo(Status.SKIPPED);
        assertThat(second.outcome().evidence())
                .containsExactly("n2 was skipped: a majority of the logs must stay intact");
        assertProven(cluster.heal(kill));
        assertProven(cluster.inject(new FaultAction.MissingLog(List.of("n2"))).outcome());
    }

    @Test
    void oneSyncFailsAndItsDataIsLost() throws Exception {
        long synced = number("n1", "synced");
        Injected fault = cluster.inject(new FaultAction.FailedSync(N1));
        assertProven(fault.outcome());
        assertThat(fault.outcome().evidence().getFirst())
                .contains("lost the 200 bytes written before it; the process stopped");
        assertProven(cluster.heal(fault));
        assertThat(number("n1", "recovered")).isGreaterThanOrEqualTo(synced);
        assertThat((number("n1", "recovered") - synced) % 200).isZero();
    }

    // ---- Resources ----

    @Test
    void cpuAndMemoryAreLimitedAndRestored() throws Exception {
        Injected cpu = cluster.inject(new FaultAction.CpuQuota(N1, 20));
        assertProven(cpu.outcome());
        Injected memory = cluster.inject(new FaultAction.MemoryLimit(N1, 32L << 20));
        assertProven(memory.outcome());
        assertProven(cluster.heal(memory));
        assertProven(cluster.heal(cpu));
    }

    // ---- Several kinds of faults at once ----

    @Test
    void memoryLimitIsHealedWhileTheNodeIsPaused() throws Exception {
        Injected memory = cluster.inject(new FaultAction.MemoryLimit(N1, 32L << 20));
        Injected pause = cluster.inject(new FaultAction.Pause(N1));
        assertProven(cluster.heal(memory));
        assertProven(cluster.heal(pause));
    }

    @Test
    void faultsOfSeveralFamiliesOverlapOnOneNode() throws Exception {
        List<Link> aroundN1 =
                List.of(
                        new Link("n1", "n2"),
                        new Link("n2", "n1"),
                        new Link("n1", "n3"),
                        new Link("n3", "n1"));
        Injected jump = cluster.inject(new FaultAction.ClockJump(N1, 60_000));
        Injected cut = cluster.inject(new FaultAction.Cut(aroundN1));
        Injected slow = cluster.inject(new FaultAction.SlowDisk(N1, 100));
        Injected cpu = cluster.inject(new FaultAction.CpuQuota(N1, 50));
        for (Injected fault : List.of(jump, cut, slow, cpu)) {
            assertProven(fault.outcome());
        }
        assertOffset("n1", 60_000);
        Set<Link> open = Set.of(new Link("n2", "n3"), new Link("n3", "n2"));
        assertThat(cluster.delivered(open)).isEqualTo(open);

        Injected pause = cluster.inject(new FaultAction.Pause(N1));
        assertProven(pause.outcome());
        assertProven(cluster.heal(slow));
        assertProven(cluster.heal(cut));
        assertThat(status("n1").reachable()).isFalse();
        assertProven(cluster.heal(pause));
        assertOffset("n1", 60_000);
        assertThat(cluster.delivered(cluster.allLinks())).isEqualTo(cluster.allLinks());

        // After a restart, the new process has the same wrong clock and the same CPU limit.
        Injected kill = cluster.inject(new FaultAction.Kill(N1));
        assertProven(kill.outcome());
        assertProven(cluster.heal(kill));
        assertOffset("n1", 60_000);
        assertProven(cluster.heal(jump));
        assertOffset("n1", 0);
        assertProven(cluster.heal(cpu));
    }
}
