package raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.core.Change;
import raft.core.Event;
import raft.core.LogEnd;
import raft.storage.DiskCluster.Node;
import raft.storage.DiskCluster.Packet;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** Faults of the network, of processes and of disks that do harm only together. */
final class CombinedFaultsTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void anUncommittedPromotionBlocksNoElection(int learnerCount) throws Exception {
        DiskCluster cluster = new DiskCluster(3, learnerCount);
        Node first = cluster.node(1);
        cluster.isLost = packet -> packet.touches(first);
        first.ask(new Event.ChangeMembership(1_000, new Change.Promote(cluster.node(4).id)));
        assertThat(first.raft.configuration().voters()).hasSize(4);
        // The next leader's entries can reach only learners.
        cluster.isLost =
                packet ->
                        packet.touches(first)
                                || (packet.isAppend() && packet.to() == cluster.node(3));
        cluster.node(2).elect();
        cluster.run(300);
        cluster.node(2).kill();

        cluster.healAndWrite("last");

        assertThat(cluster.node(3).applied).contains("last");
        assertThat(cluster.node(3 + learnerCount).applied).contains("last");
    }

    @Test
    void aLateMarkAndAFlippedBitLoseNoCommittedWrite() throws Exception {
        DiskCluster cluster = new DiskCluster(3, 0);
        Node damaged = cluster.node(2);
        MemoryDisk earlier = damaged.disk.copy();
        cluster.isLost = packet -> packet.touches(cluster.node(3));
        cluster.node(1).write("confirmed");
        assertThat(cluster.node(1).applied).contains("confirmed");
        cluster.node(1).kill();
        damaged.restore(earlier, Mark.FILE);
        byte[] log = damaged.disk.files.get(WalFormat.segmentName(1));
        log[WalFormat.dataEnd(ByteBuffer.wrap(log)) - 1] ^= 1;
        damaged.start();

        cluster.healAndWrite("too early");
        assertThat(damaged.raft.repairTarget()).isEqualTo(new LogEnd(1, 2));
        cluster.node(1).start();
        cluster.healAndWrite("last");

        assertThat(cluster.node(3).applied)
                .contains("confirmed", "last")
                .doesNotContain("too early");
    }

    /**
     * The old log that comes back may be shorter or longer than the lost one. If the leader needs
     * this follower, it commits nothing, so its heartbeats do not show the loss.
     */
    @ParameterizedTest
    @CsvSource({"0,false", "0,true", "4,false", "4,true"})
    void aFollowerThatLostEntriesOfAnOlderTermCatchesUp(int ownWrites, boolean isNeeded)
            throws Exception {
        DiskCluster cluster = new DiskCluster(3, 0);
        Node leader = cluster.node(1);
        Node follower = cluster.node(3);
        cluster.isLost = packet -> packet.touches(leader) || packet.isAppend();
        leader.write("a".repeat(2_000));
        leader.write("b".repeat(2_000));
        follower.elect();
        for (int i = 0; i < ownWrites; i++) {
            follower.write("never committed");
        }
        MemoryDisk earlier = follower.disk.copy();
        cluster.isLost = Packet::isAppend;
        cluster.run(200);
        cluster.isLost =
                packet ->
                        packet.isAppend()
                                && (packet.to() == follower
                                        ? follower.raft.lastIndex() == 3
                                        : isNeeded || packet.from() == follower);
        leader.elect();
        cluster.run(300);
        assertThat(new LogEnd(follower.raft.lastTerm(), follower.raft.lastIndex()))
                .isEqualTo(new LogEnd(1, 3));
        if (isNeeded) {
            cluster.node(2).kill();
        }
        follower.restore(earlier, "wal-");
        follower.start();
        assertThat(follower.raft.repairTarget()).as("the mark shows no loss").isNull();

        cluster.healAndWrite("last");

        assertThat(follower.applied).contains("b".repeat(2_000), "last");
        assertThat(follower.raft.term()).as("no other leader was needed").isEqualTo(3);
    }

    @Test
    void aWriteThatIsTornOnAllNodesNeedsNoOperator() throws Exception {
        for (int lostBytes : new int[] {1, 7, 8, 100, 512, 930}) {
            DiskCluster cluster = new DiskCluster(3, 0);
            cluster.node(1).write("confirmed");
            List<Node> nodes = List.of(cluster.node(1), cluster.node(2), cluster.node(3));
            List<MemoryDisk> earlier = nodes.stream().map(node -> node.disk.copy()).toList();
            cluster.isLost = packet -> !packet.isAppend();
            cluster.node(1).write("t".repeat(900));
            for (Node node : nodes) {
                node.restore(earlier.get(nodes.indexOf(node)), Mark.FILE);
                byte[] log = node.disk.files.get(WalFormat.segmentName(1));
                int end = WalFormat.dataEnd(ByteBuffer.wrap(log));
                Arrays.fill(log, end - lostBytes, end, (byte) 0);
                node.start();
                assertThat(node.raft.repairTarget()).isNull();
            }

            cluster.healAndWrite("last");

            assertThat(cluster.node(3).applied).contains("confirmed", "last");
        }
    }
}
