package raft.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.base.Bytes;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Repairs that begin because a heartbeat commits more than the log has. A false claim must end, and
 * a true one must protect the lost entries.
 */
final class ClaimedLossTest {
    private static final long FALSE_INDEX = 1_000_000;
    private static final long TERM = 3;
    private static final NodeId SELF = new NodeId("n1");
    private static final NodeId LEADER = new NodeId("n2");
    private static final NodeId OTHER = new NodeId("n3");

    private TestCluster cluster = new TestCluster(3, 1);

    // ---- A false claim ends ----

    private List<NodeId> followersOf(NodeId leader) {
        return cluster.nodes.keySet().stream().filter(id -> !id.equals(leader)).toList();
    }

    private void restart(NodeId id) {
        cluster.node(id).crash();
        cluster.node(id).boot();
    }

    private void claim(NodeId leader, NodeId follower, long index) {
        Message heartbeat = new Message.Heartbeat(cluster.node(leader).raft().term(), index, 1);
        cluster.node(follower).feed(new Event.Receive(leader, heartbeat));
        assertThat(cluster.node(follower).raft().repairTarget()).isNotNull();
    }

    private void awaitRepair(NodeId id) {
        cluster.await("repair", () -> cluster.node(id).raft().repairTarget() == null);
    }

    private void write(NodeId leader) {
        long id = cluster.propose(leader, "write");
        cluster.await("confirmed", () -> cluster.confirmed.contains(id));
    }

    private long messagesInOneSecond() {
        long before = cluster.messageCount;
        cluster.run(1_000);
        return cluster.messageCount - before;
    }

    @ParameterizedTest
    @CsvSource({"3,2", "3,1000000", "3,9223372036854775807", "5,1000000"})
    void aFalseClaimInAnIdleClusterBlocksNoElection(int nodeCount, long index) {
        cluster = new TestCluster(nodeCount, 1);
        NodeId leader = cluster.awaitSettledLeader();
        cluster.run(1_000);
        long usualCount = messagesInOneSecond();
        followersOf(leader).forEach(this::restart);
        followersOf(leader).forEach(id -> claim(leader, id, index));

        followersOf(leader).forEach(this::awaitRepair);

        cluster.run(1_000);
        assertThat(messagesInOneSecond()).isCloseTo(usualCount, withinPercentage(10));
        cluster.node(leader).crash();
        write(cluster.awaitSettledLeader());
    }

    @Test
    void repeatedFalseClaimsStopNoWriteAndEndOnALossyNetwork() {
        NodeId leader = cluster.awaitSettledLeader();
        cluster.run(1_000);
        followersOf(leader).forEach(this::restart);
        cluster.lossShare = 0.1;
        cluster.duplicateShare = 0.1;
        long write = cluster.propose(leader, "write");
        for (int i = 0; i < 100; i++) {
            long index = FALSE_INDEX + i % 7;
            followersOf(leader).forEach(id -> claim(leader, id, index));
            cluster.run(10);
        }
        assertThat(cluster.confirmed).contains(write);

        followersOf(leader).forEach(this::awaitRepair);
    }

    /** The leader answers with a read index only after it has committed an entry of its term. */
    @Test
    void aFalseClaimEndsIfTheLeadersFirstCommitNeedsTheFollower() {
        cluster.lost = message -> message instanceof Message.AppendAccepted;
        NodeId leader = cluster.awaitLeader();
        NodeId follower = followersOf(leader).getFirst();
        cluster.await("the first entry", () -> cluster.node(follower).raft().durableIndex() == 1);
        cluster.node(followersOf(leader).getLast()).crash();
        restart(follower);
        claim(leader, follower, FALSE_INDEX);
        cluster.lost = _ -> false;

        awaitRepair(follower);
    }

    @Test
    void theNextLeaderEndsAFalseClaimOfALeaderThatDiedAtOnce() {
        cluster = new TestCluster(5, 1);
        NodeId leader = cluster.awaitSettledLeader();
        cluster.run(1_000);
        NodeId follower = followersOf(leader).getFirst();
        restart(follower);
        claim(leader, follower, FALSE_INDEX);
        cluster.node(leader).crash();

        awaitRepair(follower);
    }

    @Test
    void aFalseAppendBeginsNoRepair() {
        Follower follower = new Follower(1, LogEnd.EMPTY);

        follower.receive(new Message.AppendEntries(TERM, 5, TERM, List.of(), FALSE_INDEX));
        follower.receive(new Message.AppendEntries(TERM, FALSE_INDEX, TERM, List.of(), 5));

        assertThat(follower.raft.repairTarget()).isNull();
    }

    @Test
    void aFalseAnswerIsFollowedByAnotherRequest() {
        Follower follower = new Follower(1, LogEnd.EMPTY);
        follower.heartbeat(FALSE_INDEX);
        follower.answer(follower.tokens.getLast(), FALSE_INDEX);

        follower.heartbeat(0);
        assertThat(follower.tokens).hasSize(2);
        follower.answer(follower.tokens.getLast(), 5);

        assertThat(follower.raft.repairTarget()).isNull();
    }

    @Test
    void aSlowAnswerCountsAfterTheRequestWasRepeated() {
        Follower follower = new Follower(1, LogEnd.EMPTY);
        follower.heartbeat(FALSE_INDEX);
        follower.heartbeat(0);

        follower.answer(follower.tokens.getFirst(), 5);

        assertThat(follower.raft.repairTarget()).isNull();
    }

    @Test
    void theHeartbeatThatARequestCausesCausesNoFurtherRequest() {
        Follower follower = new Follower(1, LogEnd.EMPTY);
        follower.heartbeat(FALSE_INDEX);

        follower.receive(new Message.Heartbeat(TERM, FALSE_INDEX, 2));

        assertThat(follower.tokens).hasSize(1);
    }

    /** A leader of a later term has acknowledgements only from the running process. */
    @Test
    void aLeaderOfALaterTermCannotRaiseTheClaim() {
        Follower follower = new Follower(1, LogEnd.EMPTY);
        follower.heartbeat(8);

        follower.receive(new Message.Heartbeat(TERM + 1, FALSE_INDEX, 1));

        assertThat(follower.raft.repairTarget()).isEqualTo(new LogEnd(TERM, 8));
    }

    // ---- A true claim holds ----

    @Test
    void anAnswerThatConfirmsTheClaimKeepsIt() {
        Follower follower = new Follower(1, LogEnd.EMPTY);
        follower.heartbeat(8);

        follower.answer(follower.tokens.getLast(), 9);

        follower.assertProtects(8);
    }

    @Test
    void entriesThatAreCommittedStayProtectedAfterAFalseClaim() {
        Follower follower = new Follower(1, LogEnd.EMPTY);
        follower.heartbeat(FALSE_INDEX);

        follower.answer(follower.tokens.getLast(), 8);

        follower.assertProtects(8);
    }

    @Test
    void aRepairEndsOnlyWhenTheCommittedEntriesAreDurable() {
        Follower follower = new Follower(1, LogEnd.EMPTY);
        follower.heartbeat(FALSE_INDEX);
        follower.receive(new Message.AppendEntries(TERM, 5, TERM, entries(6, 8), 8));

        follower.answer(follower.tokens.getLast(), 8);
        assertThat(follower.raft.repairTarget()).isEqualTo(new LogEnd(TERM, 8));

        follower.step(new Event.Persisted(1));
        assertThat(follower.raft.repairTarget()).isNull();
    }

    /** The leader sent these messages when its log still ended at index 5. */
    @Test
    void delayedMessagesOfTheLeaderRefuteNoClaim() {
        Follower follower = new Follower(1, LogEnd.EMPTY);
        follower.heartbeat(8);

        follower.heartbeat(5);
        follower.heartbeat(6);
        follower.receive(new Message.AppendEntries(TERM, 5, TERM, List.of(), 5));
        follower.receive(new Message.InstallSnapshot(TERM, 5, TERM, 1, 0, Bytes.ofText("s")));

        follower.assertProtects(8);
    }

    @Test
    void anAnswerToAnEarlierProcessRefutesNoClaim() {
        Follower earlier = new Follower(1, LogEnd.EMPTY);
        earlier.heartbeat(FALSE_INDEX);
        Follower follower = new Follower(2, LogEnd.EMPTY);
        follower.heartbeat(8);

        follower.answer(earlier.tokens.getLast(), 5);

        follower.assertProtects(8);
    }

    /** The leader answers, and then commits index 8 with an acknowledgement of the lost entries. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAnswerRefutesNoClaimThatArrivedAfterTheRequest(boolean isDuplicate) {
        Follower follower = new Follower(1, LogEnd.EMPTY);
        follower.heartbeat(6);
        long token = follower.tokens.getLast();
        if (isDuplicate) {
            follower.answer(token, 5);
        }
        follower.heartbeat(8);

        follower.answer(token, 5);

        follower.assertProtects(8);
    }

    @Test
    void anAnswerOfAnEarlierTermRefutesNoClaim() {
        Follower follower = new Follower(1, LogEnd.EMPTY);
        follower.heartbeat(8);

        follower.receive(new Message.ReadIndexReply(TERM - 1, follower.tokens.getLast(), 5));

        follower.assertProtects(8);
    }

    @Test
    void anAnswerOfAnotherNodeRefutesNoClaim() {
        Follower follower = new Follower(1, LogEnd.EMPTY);
        follower.heartbeat(8);

        Message answer = new Message.ReadIndexReply(TERM, follower.tokens.getLast(), 5);
        follower.step(new Event.Receive(OTHER, answer));

        follower.assertProtects(8);
    }

    /** The next leader has replaced entries 4 and 5, so they prove nothing. */
    @Test
    void aReadIndexIsNotReachedByEntriesOfAnEarlierTerm() {
        Follower follower = new Follower(1, LogEnd.EMPTY);
        follower.heartbeat(FALSE_INDEX);
        follower.receive(new Message.Heartbeat(TERM + 1, 0, 1));

        follower.receive(new Message.ReadIndexReply(TERM + 1, follower.tokens.getLast(), 4));

        assertThat(follower.raft.repairTarget()).isNotNull();
    }

    /** A leader may commit without its own copy, and then lose that copy in a power loss. */
    @Test
    void theShortLogOfTheRestartedLeaderRefutesNoClaim() {
        Follower follower = new Follower(1, LogEnd.EMPTY);
        follower.heartbeat(8);

        follower.receive(new Message.VoteRequest(TERM + 1, 5, TERM, true));

        follower.assertProtects(8);
    }

    /** The leader may still commit entries 6 to 8 with an acknowledgement that is under way. */
    @Test
    void aLossThatTheMarkShowsIsNeverRefuted() {
        Follower follower = new Follower(1, new LogEnd(TERM, 8));
        follower.heartbeat(FALSE_INDEX);
        follower.heartbeat(0);
        follower.step(new Event.Read(1));

        follower.tokens.forEach(token -> follower.answer(token, 5));

        follower.assertProtects(8);
    }

    private static List<Entry> entries(long firstIndex, long lastIndex) {
        return LongStream.rangeClosed(firstIndex, lastIndex)
                .mapToObj(index -> new Entry(index, TERM, Entry.Kind.COMMAND, Bytes.EMPTY))
                .toList();
    }

    /** A node that has restarted in the leader's term, with a log that ends at index 5. */
    private static final class Follower {
        final Raft raft;

        /** Tokens of the requests for a read index that the node has sent. */
        final List<Long> tokens = new ArrayList<>();

        private final RaftConfig config;
        private long nowNanos;

        Follower(long seed, LogEnd mark) {
            config = RaftConfig.defaults(SELF, List.of(SELF, LEADER, OTHER), seed);
            LogWrite.HardState hardState = new LogWrite.HardState(TERM, null);
            raft = new Raft(config, new Recovered(hardState, null, 0, 0, entries(1, 5), mark), 0);
        }

        void step(Event event) {
            for (Effect effect : raft.step(nowNanos, event)) {
                if (effect instanceof Effect.Send(NodeId _, Message.ReadIndexRequest request)) {
                    tokens.add(request.token());
                }
            }
        }

        void receive(Message message) {
            step(new Event.Receive(LEADER, message));
        }

        /** Receives the next regular heartbeat. */
        void heartbeat(long commitIndex) {
            nowNanos += config.heartbeatNanos();
            receive(new Message.Heartbeat(TERM, commitIndex, 1));
        }

        void answer(long token, long readIndex) {
            receive(new Message.ReadIndexReply(TERM, token, readIndex));
        }

        /** Checks that the node votes for a log that reaches the index, and for no shorter one. */
        void assertProtects(long index) {
            assertThat(raft.repairTarget()).isEqualTo(new LogEnd(TERM, index));
            step(new Event.Receive(OTHER, new Message.VoteRequest(9, index - 1, TERM, true)));
            assertThat(raft.votedFor()).isNull();
            step(new Event.Receive(OTHER, new Message.VoteRequest(9, index, TERM, true)));
            assertThat(raft.votedFor()).isEqualTo(OTHER);
        }
    }
}
