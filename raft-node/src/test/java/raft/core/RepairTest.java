package raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.base.Bytes;
import raft.testing.Size;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Nodes that lost entries which they had acknowledged. {@link TestCluster} checks after every event
 * that no two nodes apply different entries.
 */
@Tag("grows")
@Tag("sized")
final class RepairTest {
    private static final int WHOLE_LOG = 0;

    private TestCluster cluster = new TestCluster(3, 1);

    private List<NodeId> followersOf(NodeId leader) {
        return cluster.nodes.keySet().stream().filter(id -> !id.equals(leader)).toList();
    }

    private void write(NodeId leader, int count) {
        List<Long> ids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ids.add(cluster.propose(leader, "c" + i));
        }
        cluster.await("all confirmed", () -> cluster.confirmed.containsAll(ids));
    }

    private boolean isRepaired(NodeId id) {
        return cluster.node(id).raft().repairTarget() == null;
    }

    @Test
    void aNodeWithoutItsLogDoesNotElectALeaderThatLacksConfirmedEntries() {
        NodeId leader = cluster.awaitSettledLeader();
        NodeId damaged = followersOf(leader).get(0);
        NodeId behind = followersOf(leader).get(1);
        cluster.node(behind).crash();
        write(leader, 10);
        cluster.node(leader).crash();
        cluster.node(damaged).crash();
        cluster.node(damaged).damageLog(WHOLE_LOG);
        cluster.node(damaged).boot();
        cluster.node(behind).boot();
        cluster.run(10_000);
        assertThat(cluster.leader()).as("only the node that is down has the entries").isNull();

        cluster.node(leader).boot();
        assertThat(cluster.awaitSettledLeader()).isEqualTo(leader);
        cluster.await("repair", () -> isRepaired(damaged));
        cluster.await(
                "all have the entries", () -> cluster.node(behind).raft().commitIndex() >= 11);
    }

    /**
     * The leader of term 5 had replaced entry 2, and this node had acknowledged the new entry. Then
     * the disk lost that write without a trace, so the old entry is back and no repair runs.
     */
    @Test
    void aHeartbeatDoesNotCommitAnEntryThatTheLeaderHadReplaced() {
        NodeId self = new NodeId("n1");
        NodeId leader = new NodeId("n2");
        RaftConfig config = RaftConfig.defaults(self, List.of(self, leader, new NodeId("n3")), 7);
        List<Entry> log = List.of(entry(1, 1), entry(2, 2));
        Raft raft = new Raft(config, new Recovered(new LogWrite.HardState(5, null), log), 0);

        raft.step(0, new Event.Receive(leader, new Message.Heartbeat(5, 2, 1)));

        assertThat(raft.commitIndex()).isZero();
    }

    /** A restarted node must learn the commit index even if the leader has no entries to send. */
    @Test
    void aHeartbeatCommitsAnEntryOfTheLeadersTerm() {
        NodeId leader = cluster.awaitSettledLeader();
        write(leader, 3);
        cluster.run(1_000);
        NodeId restarted = followersOf(leader).getFirst();
        cluster.node(restarted).crash();
        cluster.node(restarted).boot();
        cluster.await("commit", () -> cluster.node(restarted).raft().commitIndex() >= 4);
    }

    private static Entry entry(long index, long term) {
        return new Entry(index, term, Entry.Kind.COMMAND, Bytes.EMPTY);
    }

    @Test
    void twoNodesInRepairElectTheIntactOne() {
        NodeId leader = cluster.awaitSettledLeader();
        write(leader, 10);
        cluster.run(1_000);
        NodeId intact = followersOf(leader).getFirst();
        cluster.nodes.keySet().forEach(id -> cluster.node(id).crash());
        followersOf(intact).forEach(id -> cluster.node(id).damageLog(3));
        cluster.nodes.keySet().forEach(id -> cluster.node(id).boot());

        assertThat(cluster.awaitSettledLeader()).isEqualTo(intact);
        cluster.await("repair", () -> followersOf(intact).stream().allMatch(this::isRepaired));
    }

    @Test
    void aNodeThatDoesNotKnowWhatItLostNeverVotes() {
        List<NodeId> nodes = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));
        for (boolean knowsLoss : List.of(true, false)) {
            Recovered damaged =
                    new Recovered(
                            new LogWrite.HardState(1, null),
                            null,
                            0,
                            0,
                            List.of(),
                            new LogEnd(1, 8),
                            knowsLoss);
            Raft raft = new Raft(RaftConfig.defaults(nodes.get(2), nodes, 7), damaged, 0);

            raft.step(1, new Event.Receive(nodes.get(1), new Message.VoteRequest(2, 7, 1)));
            raft.step(2, new Event.Receive(nodes.get(0), new Message.VoteRequest(2, 8, 1)));

            assertThat(raft.votedFor()).isEqualTo(knowsLoss ? nodes.get(0) : null);
        }
    }

    @Test
    void theRepairedNodeVotesAgain() {
        NodeId leader = cluster.awaitSettledLeader();
        write(leader, 10);
        NodeId damaged = followersOf(leader).getFirst();
        cluster.node(damaged).crash();
        cluster.node(damaged).damageLog(3);
        cluster.node(damaged).boot();
        cluster.await("repair", () -> isRepaired(damaged));
        write(leader, 1);
        cluster.node(leader).crash();
        assertThat(cluster.awaitSettledLeader()).isNotEqualTo(leader);
    }

    @Test
    void theLeaderDoesNotCountANodeBeforeItIsRepaired() {
        NodeId leader = cluster.awaitSettledLeader();
        NodeId damaged = followersOf(leader).get(0);
        NodeId other = followersOf(leader).get(1);
        write(leader, 10);
        cluster.node(other).crash();
        cluster.node(damaged).crash();
        cluster.node(damaged).damageLog(WHOLE_LOG);
        // The leader is reachable, but the entries that the node lost do not arrive.
        cluster.lost =
                message ->
                        message instanceof Message.AppendEntries append
                                && append.prevLogIndex() < 5
                                && !append.entries().isEmpty();
        cluster.node(damaged).boot();
        long write = cluster.propose(leader, "waits");
        cluster.run(1_000);
        assertThat(cluster.confirmed).doesNotContain(write);
        assertThat(
                        cluster.node(leader).raft().peerViews().stream()
                                .filter(view -> view.id().equals(damaged))
                                .findFirst()
                                .orElseThrow()
                                .state())
                .isEqualTo("repair");
        cluster.lost = message -> false;
        cluster.await("confirmed", () -> cluster.confirmed.contains(write));
        assertThat(isRepaired(damaged)).isTrue();
    }

    @Test
    void theLeaderHearsOfTheLossAndOfTheRepairInOneStep() {
        NodeId leader = cluster.awaitSettledLeader();
        write(leader, 10);
        NodeId damaged = followersOf(leader).getFirst();
        Raft raft = cluster.node(leader).raft();
        long now = raft.leaderContactNanos() + TestCluster.MILLI;
        raft.step(
                now,
                List.of(
                        new Event.Receive(
                                damaged, new Message.RepairNeeded(raft.term(), 5, raft.term())),
                        new Event.Receive(damaged, new Message.AppendAccepted(raft.term(), 6))));
        assertThat(raft.peerViews())
                .filteredOn(view -> view.id().equals(damaged))
                .extracting(Raft.PeerView::matchIndex)
                .containsExactly(6L);
    }

    /**
     * The node's entry 6 conflicts with the leader's, so RepairNeeded must name an earlier entry.
     * Otherwise a leader that has compacted its log up to entry 6 would repeat the same
     * AppendEntries forever.
     */
    @Test
    void aDamagedNodeAsksForRepairFromBeforeAConflictingEntry() {
        List<NodeId> nodes = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));
        List<Entry> log = new ArrayList<>();
        for (long index = 1; index <= 6; index++) {
            log.add(new Entry(index, 1, Entry.Kind.COMMAND, Bytes.ofText("c" + index)));
        }
        Recovered damaged =
                new Recovered(new LogWrite.HardState(3, null), null, 0, 0, log, new LogEnd(1, 8));
        Raft raft = new Raft(RaftConfig.defaults(nodes.get(2), nodes, 7), damaged, 0);
        Message append = new Message.AppendEntries(3, 6, 2, List.of(), 0);
        List<Effect> effects = raft.step(1, new Event.Receive(nodes.get(0), append));
        assertThat(effects)
                .contains(new Effect.Send(nodes.get(0), new Message.RepairNeeded(3, 5, 1)));
    }

    @Test
    void compactedEntriesAreRepairedWithASnapshot() {
        cluster = new TestCluster(3, 2, RaftConfig.Limits.DEFAULT.withSnapshots(200, 1000));
        NodeId leader = cluster.awaitSettledLeader();
        write(leader, 200);
        cluster.run(1_000);
        assertThat(cluster.node(leader).raft().firstIndex()).isGreaterThan(1);
        NodeId damaged = followersOf(leader).getFirst();
        cluster.node(damaged).crash();
        cluster.node(damaged).damageLog(WHOLE_LOG);
        cluster.node(damaged).boot();
        cluster.await("repair", () -> isRepaired(damaged));
        assertThat(cluster.node(damaged).restored).isNotEmpty();
    }

    @Test
    void anAddedNodeIsRepairedByALeaderThatCannotCommitWithoutIt() {
        NodeId first = cluster.awaitSettledLeader();
        NodeId added = new NodeId("n4");
        cluster.addOutsider(added);
        write(first, 5);
        cluster.node(first)
                .feed(new Event.ChangeMembership(9001, new Change.AddLearner(added, "")));
        cluster.run(2_000);
        cluster.node(first).feed(new Event.ChangeMembership(9002, new Change.Promote(added)));
        cluster.run(2_000);
        assertThat(cluster.node(first).raft().configuration().voters()).contains(added);
        // Only the first leader has a snapshot that covers the addition, and it stays down.
        List<NodeId> others = followersOf(first).stream().filter(id -> !id.equals(added)).toList();
        cluster.nodes.keySet().forEach(id -> cluster.node(id).crash());
        cluster.node(added).damageLog(WHOLE_LOG);

        cluster.node(added).boot();
        others.forEach(id -> cluster.node(id).boot());

        cluster.await("repair", () -> isRepaired(added));
    }

    @Test
    void anOperatorCannotMakeADamagedNodeStartAnElection() {
        NodeId leader = cluster.awaitSettledLeader();
        write(leader, 3);
        NodeId damaged = followersOf(leader).getFirst();
        cluster.node(damaged).crash();
        cluster.node(damaged).damageLog(WHOLE_LOG);
        cluster.cut = (from, to) -> true;
        cluster.node(damaged).boot();
        long request = cluster.ask(damaged, Event.StartElection::new);
        assertThat(cluster.refused).contains(request);
        cluster.run(5_000);
        assertThat(cluster.node(damaged).raft().role()).isEqualTo(Effect.RoleName.FOLLOWER);
    }

    /**
     * Random crashes, cut links, lost messages and damaged logs. A majority of the logs always
     * stays intact.
     */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void nothingConfirmedIsLostWhileAMajorityOfTheLogsIsWhole(int nodeCount) {
        for (int seed = 1; seed <= Size.of(6, 15, 40); seed++) {
            Random random = new Random(seed);
            cluster =
                    new TestCluster(
                            nodeCount,
                            seed,
                            RaftConfig.Limits.DEFAULT.withSnapshots(
                                    seed % 2 == 0 ? 300 : 1 << 20, 900));
            cluster.lossShare = 0.02;
            cluster.duplicateShare = 0.02;
            List<TestCluster.Node> nodes = List.copyOf(cluster.nodes.values());
            for (int round = 0; round < 60; round++) {
                TestCluster.Node one = nodes.get(random.nextInt(nodeCount));
                switch (random.nextInt(5)) {
                    case 0 -> one.crash();
                    case 1 -> damage(one, nodes, random);
                    case 2 -> {
                        NodeId alone = one.config.self();
                        cluster.cut = (from, to) -> from.equals(alone) || to.equals(alone);
                    }
                    default -> cluster.cut = (from, to) -> false;
                }
                for (TestCluster.Node node : nodes) {
                    if (node.raft == null && random.nextBoolean()) {
                        node.boot();
                    }
                }
                for (int i = 0; i < 5; i++) {
                    NodeId leader = cluster.leader();
                    if (leader != null) {
                        cluster.propose(leader, "r" + round + "-" + i);
                    }
                    cluster.run(random.nextInt(120));
                }
            }
            cluster.cut = (from, to) -> false;
            nodes.stream().filter(node -> node.raft == null).forEach(TestCluster.Node::boot);
            cluster.awaitSettledLeader();
            cluster.await(
                    "repair of all",
                    () -> cluster.nodes.keySet().stream().allMatch(this::isRepaired));
        }
    }

    private void damage(TestCluster.Node victim, List<TestCluster.Node> nodes, Random random) {
        long incomplete =
                nodes.stream()
                        .filter(node -> node != victim)
                        .filter(node -> node.isDamaged())
                        .count();
        if (incomplete + 1 > (nodes.size() - 1) / 2) {
            return;
        }
        victim.crash();
        if (random.nextInt(3) == 0) {
            victim.damageLog(WHOLE_LOG);
        } else {
            victim.damageLog(random.nextInt(victim.writeCount() + 1));
        }
    }
}
