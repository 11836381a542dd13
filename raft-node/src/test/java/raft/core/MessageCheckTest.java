package raft.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import raft.base.Bytes;
import raft.core.Effect.RoleName;

import java.util.List;
import java.util.stream.Stream;

/** If a message breaks a rule, the node ignores it and disconnects its sender. */
final class MessageCheckTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final long FAR = 1L << 40;

    private static Entry entry(long index, long term) {
        return new Entry(index, term, Entry.Kind.COMMAND, Bytes.wrap(new byte[] {(byte) term}));
    }

    private static Entry members(long index, long term, NodeId... voters) {
        Configuration members = Configuration.ofVoters(List.of(voters));
        return new Entry(index, term, Entry.Kind.CONFIGURATION, members.encode());
    }

    private static Message append(long prevIndex, long prevTerm, Entry... entries) {
        return new Message.AppendEntries(5, prevIndex, prevTerm, List.of(entries), 0);
    }

    private static Message piece(long index, long sizeBytes, long offsetBytes) {
        return new Message.InstallSnapshot(
                5, index, 4, sizeBytes, offsetBytes, Bytes.wrap(new byte[8]));
    }

    /**
     * Returns a node that follows n2 in term 5, with entries of terms 1, 2, 2 and 4; the first two
     * are committed.
     */
    private static Raft follower() {
        List<Entry> log = List.of(entry(1, 1), entry(2, 2), entry(3, 2), entry(4, 4));
        Recovered recovered = new Recovered(new LogWrite.HardState(4, null), log);
        Raft raft = new Raft(RaftConfig.defaults(N1, List.of(N1, N2, N3), 7), recovered, 0);
        raft.step(0, new Event.Receive(N2, new Message.AppendEntries(5, 2, 2, List.of(), 2)));
        raft.step(0, new Event.Persisted(1));
        assertThat(raft.commitIndex()).isEqualTo(2);
        return raft;
    }

    /** Returns a leader of term 1 in heartbeat round 1; its log ends at index 1. */
    private static Raft leader() {
        Raft raft = new Raft(RaftConfig.defaults(N1, List.of(N1, N2, N3), 7), Recovered.EMPTY, 0);
        long now = raft.deadlineNanos();
        raft.step(now, new Event.Timer());
        raft.step(now, new Event.Receive(N2, new Message.PreVoteReply(0, 1, true)));
        raft.step(now, new Event.Persisted(1));
        raft.step(now, new Event.Receive(N2, new Message.VoteReply(1, true)));
        assertThat(raft.role()).isEqualTo(RoleName.LEADER);
        return raft;
    }

    static Stream<Arguments> wrongMessagesToAFollower() {
        Bytes noMembers = Bytes.wrap(new byte[] {1, 2, 3});
        return Stream.of(
                arguments("terms rise", N3, new Message.Heartbeat(Long.MAX_VALUE, 0, 1)),
                arguments("terms rise", N3, new Message.VoteReply(6 + FAR, false)),
                arguments("terms rise", N3, new Message.VoteReply(-1, false)),
                arguments("terms rise", N3, new Message.PreVoteRequest(5, 9, 4, 4)),
                arguments("election safety", N3, new Message.Heartbeat(5, 0, 1)),
                arguments("election safety", N3, append(4, 4)),
                arguments("leader completeness", N2, new Message.Heartbeat(5, 5, 1)),
                arguments("leader completeness", N2, append(2, 1)),
                arguments("leader completeness", N2, append(1, 1, entry(2, 3))),
                arguments("leader completeness", N3, new Message.Heartbeat(6, 5, 1)),
                arguments("entries have", N2, append(-1, 1)),
                arguments("entries have", N2, append(Long.MAX_VALUE, 1)),
                arguments("entries have", N2, append(3, 6)),
                arguments("entries have", N3, new Message.VoteRequest(6, 9, 7)),
                arguments("a log is contiguous", N2, append(4, 4, entry(6, 4))),
                arguments("a log is contiguous", N2, append(4, 4, entry(5, 3))),
                arguments("a log is contiguous", N2, append(4, 4, entry(5, 6))),
                arguments("majorities overlap", N2, append(4, 4, members(5, 5, N1))),
                arguments("majorities overlap", N2, append(4, 4, members(5, 5))),
                arguments(
                        "majorities overlap",
                        N2,
                        append(4, 4, members(5, 5, N1, N2), entry(6, 5), members(7, 5, N3, N2))),
                arguments(
                        "members are readable",
                        N2,
                        append(4, 4, new Entry(5, 5, Entry.Kind.CONFIGURATION, noMembers))),
                arguments("pieces lie", N2, piece(9, 10, 3)),
                arguments("pieces lie", N2, piece(9, 10, -1)),
                arguments("pieces lie", N2, piece(9, Long.MIN_VALUE, 1)),
                arguments("pieces lie", N2, piece(0, 10, 0)));
    }

    @ParameterizedTest
    @MethodSource("wrongMessagesToAFollower")
    void aFollowerIgnoresAWrongMessageAndDisconnectsItsSender(
            String rule, NodeId from, Message message) {
        assertRefused(follower(), rule, from, message);
    }

    static Stream<Arguments> wrongMessagesToALeader() {
        return Stream.of(
                arguments("election safety", N2, new Message.Heartbeat(1, 0, 1)),
                arguments(
                        "match index is in the leader's log", N2, new Message.AppendAccepted(1, 2)),
                arguments("heartbeats are answered after", N2, new Message.HeartbeatReply(1, 2)),
                arguments("entries have", N2, new Message.AppendRejected(1, 1, -3, 1)));
    }

    @ParameterizedTest
    @MethodSource("wrongMessagesToALeader")
    void aLeaderIgnoresAWrongMessageAndDisconnectsItsSender(
            String rule, NodeId from, Message message) {
        assertRefused(leader(), rule, from, message);
    }

    private static void assertRefused(Raft raft, String rule, NodeId from, Message message) {
        long deadlineNanos = raft.deadlineNanos();
        RoleName role = raft.role();
        long term = raft.term();
        long lastIndex = raft.lastIndex();
        long commitIndex = raft.commitIndex();
        assertThat(raft.step(deadlineNanos - 1, new Event.Receive(from, message)))
                .singleElement()
                .isInstanceOfSatisfying(
                        Effect.Disconnect.class,
                        effect -> {
                            assertThat(effect.from()).isEqualTo(from);
                            assertThat(effect.brokenRule()).startsWith(rule).contains(": ");
                        });
        assertThat(raft.role()).isEqualTo(role);
        assertThat(raft.term()).isEqualTo(term);
        assertThat(raft.lastIndex()).isEqualTo(lastIndex);
        assertThat(raft.commitIndex()).isEqualTo(commitIndex);
        assertThat(raft.deadlineNanos()).isEqualTo(deadlineNanos);
    }

    @Test
    void aLeaderWhoseReadIndexIsBelowTheCommitIndexIsDisconnected() {
        Raft raft = follower();
        List<Effect> effects = raft.step(1, new Event.Read(1));
        Message.ReadIndexRequest asked =
                (Message.ReadIndexRequest) ((Effect.Send) effects.getFirst()).message();
        assertRefused(raft, "read rule", N2, new Message.ReadIndexReply(5, asked.token(), 1));
    }

    @Test
    void aLeaderThatReplacesItsOwnEntriesIsDisconnected() {
        Raft raft = follower();
        raft.step(1, new Event.Receive(N2, append(4, 4, entry(5, 4), entry(6, 5))));
        assertRefused(raft, "leaders only append", N2, append(4, 4, entry(5, 5)));
    }

    /** A node that missed years of elections can rejoin the cluster. */
    @Test
    void aTermThatIsFarAheadButPossibleIsAdopted() {
        Raft raft = follower();
        long term = 5 + MessageCheck.TERM_STEP_MAX;
        raft.step(1, new Event.Receive(N3, new Message.Heartbeat(term, 0, 1)));
        assertThat(raft.term()).isEqualTo(term);
        assertThat(raft.leader()).isEqualTo(N3);
    }

    /**
     * A configuration may differ from the previous one by only one voter. If a message overwrites a
     * configuration, the overwritten one does not count as the previous one.
     */
    @Test
    void membersAreComparedWithThoseBeforeTheFirstNewEntry() {
        Raft raft = follower();
        raft.step(1, new Event.Receive(N2, append(4, 4, members(5, 5, N1, N2))));
        assertThat(raft.configuration().voters()).containsExactly(N1, N2);
        Entry other = members(5, 6, N1, N3);
        Message replacing = new Message.AppendEntries(6, 4, 4, List.of(other), 0);
        raft.step(2, new Event.Receive(N3, replacing));
        assertThat(raft.configuration().voters()).containsExactly(N1, N3);
    }
}
