package raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.base.Bytes;
import raft.base.Refusal;
import raft.core.Effect.RoleName;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Tests membership (thesis §4), leadership transfer (thesis §3.10), reads (thesis §6.4) and
 * snapshots (Raft paper §7). Most tests drive one node step by step; the last ones run whole
 * clusters.
 */
final class MembershipTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final NodeId N4 = new NodeId("n4");

    private long nowNanos;
    private long ticket;
    private RaftConfig config = RaftConfig.defaults(N1, List.of(N1, N2, N3), 7);

    private List<Effect> step(Raft raft, Event event) {
        List<Effect> effects = raft.step(nowNanos, event);
        for (Effect effect : effects) {
            if (effect instanceof Effect.Persist persist) {
                ticket = persist.ticket();
            }
        }
        return effects;
    }

    private List<Effect> receive(Raft raft, NodeId from, Message message) {
        return step(raft, new Event.Receive(from, message));
    }

    private List<Effect> synced(Raft raft) {
        return step(raft, new Event.Persisted(ticket));
    }

    /**
     * Returns a leader of term 1. Its no-op at index 1 is durable on its own disk, but no follower
     * has acknowledged it.
     */
    private Raft leader() {
        Raft raft = new Raft(config, Recovered.EMPTY, 0);
        nowNanos = Math.max(nowNanos, raft.deadlineNanos());
        step(raft, new Event.Timer());
        receive(raft, N2, new Message.PreVoteReply(0, 1, true));
        synced(raft);
        receive(raft, N2, new Message.VoteReply(1, true));
        synced(raft);
        assertThat(raft.role()).isEqualTo(RoleName.LEADER);
        return raft;
    }

    /** Like {@link #leader}, but the no-op is committed. */
    private Raft settledLeader() {
        Raft raft = leader();
        receive(raft, N2, new Message.AppendAccepted(1, 1));
        assertThat(raft.commitIndex()).isEqualTo(1);
        return raft;
    }

    private Event change(long id, Change change) {
        return new Event.ChangeMembership(id, change);
    }

    private static List<Message> sentTo(NodeId to, List<Effect> effects) {
        return effects.stream()
                .filter(effect -> effect instanceof Effect.Send send && send.to().equals(to))
                .map(effect -> ((Effect.Send) effect).message())
                .toList();
    }

    private static Refusal refusal(List<Effect> effects, long id) {
        return effects.stream()
                .filter(effect -> effect instanceof Effect.Refuse r && r.requestId() == id)
                .map(effect -> ((Effect.Refuse) effect).reason())
                .findFirst()
                .orElseThrow();
    }

    @Nested
    class Thesis4_1_OneServerAtATime {
        @Test
        void configurationIsActiveAsSoonAsItIsAppended() {
            Raft raft = settledLeader();
            List<Effect> effects = step(raft, change(1, new Change.AddLearner(N4, "h:4")));
            assertThat(raft.configuration().learners()).containsExactly(N4);
            assertThat(raft.committedConfiguration().learners()).isEmpty();
            assertThat(sentTo(N4, effects)).isNotEmpty();
        }

        /**
         * Erratum to thesis §4.1: a leader that has committed nothing in its term may not know of
         * another leader's change. Two changes to the same configuration may lead to majorities
         * that do not overlap.
         */
        @Test
        void nothingChangesBeforeAnEntryOfTheOwnTermIsCommitted() {
            Raft raft = leader();
            List<Effect> effects = step(raft, change(1, new Change.AddLearner(N4, "h:4")));
            assertThat(refusal(effects, 1)).isEqualTo(Refusal.NOT_POSSIBLE_NOW);
            assertThat(raft.lastIndex()).isEqualTo(1);
        }

        @Test
        void secondChangeWaitsUntilTheFirstIsCommitted() {
            Raft raft = settledLeader();
            step(raft, change(1, new Change.AddLearner(N4, "h:4")));
            assertThat(refusal(step(raft, change(2, new Change.Remove(N3))), 2))
                    .isEqualTo(Refusal.CHANGE_IN_PROGRESS);
            synced(raft);
            List<Effect> effects = receive(raft, N2, new Message.AppendAccepted(1, 2));
            assertThat(effects)
                    .anyMatch(e -> e instanceof Effect.Apply apply && apply.requestId() == 1);
            step(raft, change(3, new Change.Remove(N3)));
            assertThat(raft.configuration().voters()).containsExactly(N1, N2);
        }

        @Test
        void memberBeyondTheMaximumIsRefused() {
            List<Configuration.Member> members = new ArrayList<>(config.initial().members());
            while (members.size() < Configuration.MEMBER_COUNT_MAX) {
                NodeId id = new NodeId("learner" + members.size());
                members.add(new Configuration.Member(id, "", false));
            }
            config = config.withInitial(new Configuration(members));
            Raft raft = settledLeader();
            List<Effect> effects = step(raft, change(1, new Change.AddLearner(N4, "h:4")));
            assertThat(refusal(effects, 1)).isEqualTo(Refusal.NOT_POSSIBLE_NOW);
            assertThat(raft.configuration()).isEqualTo(config.initial());
        }

        @Test
        void truncatedConfigurationGivesWayToTheOneBefore() {
            Raft raft = new Raft(config, Recovered.EMPTY, 0);
            Configuration smaller = config.initial().without(N3);
            Entry entry = new Entry(1, 1, Entry.Kind.CONFIGURATION, smaller.encode());
            receive(raft, N2, new Message.AppendEntries(1, 0, 0, List.of(entry), 0));
            assertThat(raft.configuration()).isEqualTo(smaller);
            Entry other = new Entry(1, 2, Entry.Kind.NOOP, Bytes.EMPTY);
            List<Effect> effects =
                    receive(raft, N3, new Message.AppendEntries(2, 0, 0, List.of(other), 0));
            assertThat(raft.configuration()).isEqualTo(config.initial());
            assertThat(effects).contains(new Effect.Configured(0, config.initial()));
        }

        @Test
        void removalThatLeavesNoResponsiveMajorityIsRefused() {
            Raft raft = settledLeader();
            // Only n2 has answered lately. Without n2, n1 would need n3, which is silent.
            for (int i = 0; i < 30; i++) {
                nowNanos += config.heartbeatNanos();
                step(raft, new Event.Timer());
                receive(raft, N2, new Message.HeartbeatReply(1, i + 2));
            }
            assertThat(refusal(step(raft, change(1, new Change.Remove(N2))), 1))
                    .isEqualTo(Refusal.NOT_POSSIBLE_NOW);
            step(raft, change(2, new Change.Remove(N3)));
            assertThat(raft.configuration().voters()).containsExactly(N1, N2);
        }
    }

    @Nested
    class Thesis4_2_Availability {
        @Test
        void learnerIsNeverCounted() {
            Raft raft = settledLeader();
            step(raft, change(1, new Change.AddLearner(N4, "h:4")));
            synced(raft);
            receive(raft, N4, new Message.AppendAccepted(1, 2));
            assertThat(raft.commitIndex()).isEqualTo(1);
            receive(raft, N3, new Message.AppendAccepted(1, 2));
            assertThat(raft.commitIndex()).isEqualTo(2);
        }

        @Test
        void deadLearnerCanBeRemovedWhileItsPromotionWaits() {
            Raft raft = settledLeader();
            step(raft, change(1, new Change.AddLearner(N4, "h:4")));
            synced(raft);
            receive(raft, N2, new Message.AppendAccepted(1, 2));
            receive(raft, N3, new Message.AppendAccepted(1, 2));
            step(raft, change(2, new Change.Promote(N4)));
            assertThat(refusal(step(raft, change(3, new Change.Remove(N3))), 3))
                    .isEqualTo(Refusal.CHANGE_IN_PROGRESS);
            List<Effect> effects = step(raft, change(4, new Change.Remove(N4)));
            assertThat(refusal(effects, 2)).isEqualTo(Refusal.NOT_POSSIBLE_NOW);
            assertThat(raft.configuration().learners()).isEmpty();
        }

        @Test
        void learnerBecomesAVoterOnlyOnceItHasCaughtUp() {
            Raft raft = settledLeader();
            step(raft, change(1, new Change.AddLearner(N4, "h:4")));
            synced(raft);
            receive(raft, N2, new Message.AppendAccepted(1, 2));
            step(raft, change(2, new Change.Promote(N4)));
            assertThat(raft.configuration().voters()).containsExactly(N1, N2, N3);
            // The learner's first round of catching up takes too long; the second does not.
            nowNanos += 2 * config.electionTimeoutNanos() / 3;
            receive(raft, N2, new Message.AppendAccepted(1, 2));
            nowNanos += 2 * config.electionTimeoutNanos() / 3;
            receive(raft, N4, new Message.AppendAccepted(1, 2));
            assertThat(raft.configuration().voters()).containsExactly(N1, N2, N3);
            step(raft, new Event.Propose(9, Bytes.EMPTY));
            assertThat(raft.configuration().voters()).containsExactly(N1, N2, N3, N4);
        }

        @Test
        void leaderThatRemovedItselfLeadsUntilThatIsCommittedAndDoesNotCountItself() {
            Raft raft = settledLeader();
            step(raft, change(1, new Change.Remove(N1)));
            synced(raft);
            receive(raft, N2, new Message.AppendAccepted(1, 2));
            // n1 and n2 hold the entry, but only n2 and n3 are still voters.
            assertThat(raft.commitIndex()).isEqualTo(1);
            assertThat(raft.role()).isEqualTo(RoleName.LEADER);
            List<Effect> effects = receive(raft, N3, new Message.AppendAccepted(1, 2));
            assertThat(raft.role()).isEqualTo(RoleName.FOLLOWER);
            assertThat(effects)
                    .anyMatch(e -> e instanceof Effect.Apply apply && apply.requestId() == 1)
                    .anyMatch(e ->
                            e instanceof Effect.Send(NodeId ignored, Message m)
                                    && m.equals(new Message.TimeoutNow(1)));
            // The removed node does not start an election any more.
            nowNanos = raft.deadlineNanos();
            step(raft, new Event.Timer());
            assertThat(raft.role()).isEqualTo(RoleName.FOLLOWER);
        }

        @Test
        void nodeThatWaitsToBeAddedNeitherStartsElectionsNorVotes() {
            config = RaftConfig.defaults(N4, List.of(), 7);
            Raft raft = new Raft(config, Recovered.EMPTY, 0);
            nowNanos = raft.deadlineNanos();
            step(raft, new Event.Timer());
            assertThat(raft.role()).isEqualTo(RoleName.FOLLOWER);
            assertThat(receive(raft, N1, new Message.VoteRequest(5, 9, 4))).isEmpty();
            assertThat(raft.term()).isZero();
        }
    }

    @Nested
    class Thesis3_10_Transfer {
        @Test
        void targetGetsTimeoutNowOnceItHasCaughtUp() {
            Raft raft = settledLeader();
            step(raft, new Event.Propose(1, Bytes.EMPTY));
            List<Effect> effects = step(raft, new Event.TransferLeadership(2, N3));
            assertThat(sentTo(N3, effects)).doesNotContain(new Message.TimeoutNow(1));
            assertThat(refusal(step(raft, new Event.Propose(3, Bytes.EMPTY)), 3))
                    .isEqualTo(Refusal.BUSY);
            effects = receive(raft, N3, new Message.AppendAccepted(1, 2));
            assertThat(sentTo(N3, effects)).contains(new Message.TimeoutNow(1));
            receive(raft, N3, new Message.VoteRequest(2, 2, 1, true));
            assertThat(synced(raft)).as("no winner yet").doesNotContain(new Effect.Done(2));
            assertThat(receive(raft, N3, new Message.Heartbeat(2, 0, 1)))
                    .contains(new Effect.Done(2));
        }

        @Test
        void transferToANamedNodeIsNotDoneWhenAnotherOneLeads() {
            Raft raft = settledLeader();
            step(raft, new Event.TransferLeadership(2, N3));
            List<Effect> effects = receive(raft, N2, new Message.Heartbeat(9, 0, 1));
            assertThat(refusal(effects, 2)).isEqualTo(Refusal.NOT_POSSIBLE_NOW);
        }

        @Test
        void transferToAnyNodeIsDoneWhenAnotherNodeLeads() {
            Raft raft = settledLeader();
            receive(raft, N3, new Message.AppendAccepted(1, 1));
            step(raft, new Event.TransferLeadership(2, null));
            assertThat(receive(raft, N3, new Message.Heartbeat(9, 0, 1)))
                    .contains(new Effect.Done(2));
        }

        @Test
        void transferIsUnknownIfNoLeaderAppearsAfterTimeoutNow() {
            Raft raft = settledLeader();
            receive(raft, N3, new Message.AppendAccepted(1, 1));
            assertThat(sentTo(N3, step(raft, new Event.TransferLeadership(2, N3))))
                    .contains(new Message.TimeoutNow(1));
            assertThat(receive(raft, N2, new Message.HeartbeatReply(2, 0)))
                    .noneMatch(Effect.Done.class::isInstance);
            nowNanos = raft.deadlineNanos();
            assertThat(step(raft, new Event.Timer()))
                    .anyMatch(e -> e instanceof Effect.GiveUp(long id, String _) && id == 2);
        }

        @Test
        void transferTimesOutAndTheLeaderAcceptsCommandsAgain() {
            Raft raft = settledLeader();
            step(raft, new Event.TransferLeadership(2, N3));
            nowNanos += config.electionTimeoutNanos();
            assertThat(refusal(step(raft, new Event.Timer()), 2))
                    .isEqualTo(Refusal.NOT_POSSIBLE_NOW);
            step(raft, new Event.Propose(3, Bytes.EMPTY));
            assertThat(raft.lastIndex()).isEqualTo(2);
        }

        @Test
        void followerWithALiveLeaderVotesOnlyForTheTransferTarget() {
            Raft raft = new Raft(config, Recovered.EMPTY, 0);
            receive(raft, N2, new Message.Heartbeat(1, 0, 1));
            receive(raft, N3, new Message.VoteRequest(2, 0, 0));
            assertThat(raft.term()).isEqualTo(1);
            receive(raft, N3, new Message.VoteRequest(2, 0, 0, true));
            assertThat(raft.votedFor()).isEqualTo(N3);
        }

        @Test
        void followerObeysTimeoutNowOnlyFromItsLeader() {
            Raft raft = new Raft(config, Recovered.EMPTY, 0);
            receive(raft, N2, new Message.Heartbeat(1, 0, 1));
            receive(raft, N3, new Message.TimeoutNow(1));
            assertThat(raft.role()).isEqualTo(RoleName.FOLLOWER);
            receive(raft, N2, new Message.TimeoutNow(1));
            assertThat(raft.role()).isEqualTo(RoleName.CANDIDATE);
        }
    }

    @Nested
    class Thesis6_4_Reads {
        @Test
        void followerServesAReadOnceItHasAppliedTheReadIndex() {
            Raft raft = new Raft(config, Recovered.EMPTY, 0);
            receive(raft, N2, new Message.Heartbeat(1, 0, 1));
            synced(raft);
            List<Effect> effects = step(raft, new Event.Read(5));
            Message.ReadIndexRequest asked =
                    (Message.ReadIndexRequest) sentTo(N2, effects).getFirst();
            assertThat(receive(raft, N2, new Message.ReadIndexReply(1, asked.token() + 1, 0)))
                    .as("a reply with the wrong token")
                    .isEmpty();
            assertThat(receive(raft, N2, new Message.ReadIndexReply(1, asked.token(), 1)))
                    .as("not applied yet")
                    .isEmpty();
            Entry entry = new Entry(1, 1, Entry.Kind.NOOP, Bytes.EMPTY);
            assertThat(receive(raft, N2, new Message.AppendEntries(1, 0, 0, List.of(entry), 1)))
                    .contains(new Effect.ServeRead(5, 1));
        }

        @Test
        void leaderAnswersAFollowerOnlyAfterALaterRoundOfHeartbeats() {
            Raft raft = settledLeader();
            receive(raft, N3, new Message.HeartbeatReply(1, 1));
            List<Effect> effects = receive(raft, N3, new Message.ReadIndexRequest(1, 77));
            assertThat(sentTo(N3, effects)).noneMatch(Message.ReadIndexReply.class::isInstance);
            effects = receive(raft, N2, new Message.HeartbeatReply(1, 2));
            assertThat(sentTo(N3, effects)).contains(new Message.ReadIndexReply(1, 77, 1));
        }

        @Test
        void leaseServesReadsAtOnceUntilItExpires() {
            config = config.withLease(10);
            Raft raft = settledLeader();
            Effect served = new Effect.ServeRead(1, 1);
            assertThat(step(raft, new Event.Read(1, true))).doesNotContain(served);
            receive(raft, N2, new Message.HeartbeatReply(1, 1));
            assertThat(step(raft, new Event.Read(2, true))).contains(new Effect.ServeRead(2, 1));
            nowNanos += config.electionTimeoutNanos() * 100 / 110;
            assertThat(step(raft, new Event.Read(3, true)))
                    .doesNotContain(new Effect.ServeRead(3, 1));
        }

        /**
         * The TimeoutNow may still arrive. Its receiver could then be elected before the lease
         * ends.
         */
        @Test
        void leaseStaysRevokedAfterATransferTimesOut() {
            config = config.withLease(10);
            Raft raft = settledLeader();
            assertThat(sentTo(N2, step(raft, new Event.TransferLeadership(1, N2))))
                    .contains(new Message.TimeoutNow(1));
            nowNanos += config.electionTimeoutNanos();
            List<Effect> effects = step(raft, new Event.Timer());
            assertThat(effects).anyMatch(Effect.GiveUp.class::isInstance);
            var heartbeat = (Message.Heartbeat) sentTo(N2, effects).getLast();
            receive(raft, N2, new Message.HeartbeatReply(1, heartbeat.round()));
            assertThat(raft.role()).isEqualTo(RoleName.LEADER);
            assertThat(step(raft, new Event.Read(2, true)))
                    .noneMatch(Effect.ServeRead.class::isInstance);
        }

        @Test
        void requestedElectionIsRefusedWhileALeaseMayBeValid() {
            config = config.withLease(10);
            Raft raft = new Raft(config, Recovered.EMPTY, 0);
            receive(raft, N2, new Message.Heartbeat(1, 0, 1));
            synced(raft);
            assertThat(step(raft, new Event.StartElection(1)))
                    .anyMatch(effect ->
                            effect instanceof Effect.Refuse refuse
                                    && refuse.reason() == Refusal.NOT_POSSIBLE_NOW);
            nowNanos += config.electionTimeoutNanos();
            assertThat(step(raft, new Event.StartElection(2))).contains(new Effect.Done(2));
        }

        /** A message of a higher term makes n1 forget its leader n2, but n2 still has its lease. */
        @Test
        void followerKeepsItsPromiseToALeaseWhenTheTermRises() {
            config = config.withLease(10);
            Raft raft = new Raft(config, Recovered.EMPTY, 0);
            receive(raft, N2, new Message.Heartbeat(5, 0, 1));
            synced(raft);
            receive(raft, N3, new Message.PreVoteReply(6, 6, false));
            synced(raft);
            assertThat(raft.term()).isEqualTo(6);
            nowNanos += config.electionTimeoutNanos() - 1;
            assertThat(receive(raft, N3, new Message.PreVoteRequest(6, 7, 0, 0))).isEmpty();
            assertThat(receive(raft, N3, new Message.VoteRequest(7, 0, 0))).isEmpty();
            nowNanos++;
            receive(raft, N3, new Message.VoteRequest(7, 0, 0));
            assertThat(raft.votedFor()).isEqualTo(N3);
        }

        @Test
        void restartedNodeKeepsThePromiseThatItMayHaveMade() {
            config = config.withLease(10);
            Recovered recovered = new Recovered(new LogWrite.HardState(5, null), List.of());
            Raft raft = new Raft(config, recovered, 0);
            nowNanos = config.electionTimeoutNanos() - 1;
            assertThat(receive(raft, N3, new Message.VoteRequest(6, 0, 0))).isEmpty();
            nowNanos++;
            receive(raft, N3, new Message.VoteRequest(6, 0, 0));
            assertThat(raft.votedFor()).isEqualTo(N3);
        }

        @Test
        void successorGetsTheVoteAtOnceBecauseItsLeaderGaveUpTheLease() {
            config = config.withLease(10);
            Raft raft = new Raft(config, Recovered.EMPTY, 0);
            receive(raft, N2, new Message.Heartbeat(5, 0, 1));
            receive(raft, N3, new Message.VoteRequest(6, 0, 0, true));
            assertThat(raft.votedFor()).isEqualTo(N3);
        }

        @Test
        void leasesAreOffUnlessAskedFor() {
            Raft raft = settledLeader();
            receive(raft, N2, new Message.HeartbeatReply(1, 1));
            assertThat(step(raft, new Event.Read(1, true)))
                    .noneMatch(Effect.ServeRead.class::isInstance);
        }
    }

    @Nested
    class Section7_Snapshots {
        private Message.InstallSnapshot piece(long offset, int bytes) {
            return new Message.InstallSnapshot(1, 10, 1, 100, offset, Bytes.wrap(new byte[bytes]));
        }

        private Raft follower() {
            Raft raft = new Raft(config, Recovered.EMPTY, 0);
            receive(raft, N2, new Message.Heartbeat(1, 0, 1));
            synced(raft);
            return raft;
        }

        @Test
        void chunksAreStoredInOrderAndOnlyOnce() {
            Raft raft = follower();
            List<Effect> effects = receive(raft, N2, piece(0, 60));
            assertThat(effects).anyMatch(Effect.KeepChunk.class::isInstance);
            assertThat(sentTo(N2, effects)).containsExactly(new Message.SnapshotReply(1, 10, 60));
            effects = receive(raft, N2, piece(0, 60));
            assertThat(effects).noneMatch(Effect.KeepChunk.class::isInstance);
            assertThat(sentTo(N2, effects)).containsExactly(new Message.SnapshotReply(1, 10, 60));
            effects = receive(raft, N2, piece(60, 40));
            assertThat(effects)
                    .contains(new Effect.KeepChunk(10, 1, 60, Bytes.wrap(new byte[40]), true));
            assertThat(raft.commitIndex()).as("the snapshot is not durable yet").isZero();
        }

        @Test
        void snapshotTakesThePlaceOfALogThatDoesNotHoldItsLastEntry() {
            Raft raft = follower();
            Entry old = new Entry(1, 1, Entry.Kind.NOOP, Bytes.EMPTY);
            receive(raft, N2, new Message.AppendEntries(1, 0, 0, List.of(old), 0));
            receive(raft, N2, piece(0, 100));
            Snapshot snapshot = new Snapshot(10, 1, 100, 0, config.initial());
            List<Effect> effects = step(raft, new Event.SnapshotReceived(snapshot));
            assertThat(effects)
                    .contains(new Effect.Restore(snapshot))
                    .contains(
                            new Effect.Persist(
                                    ticket, List.of(new LogWrite.StartAfter(10, 1, false))));
            assertThat(raft.lastIndex()).isEqualTo(10);
            assertThat(sentTo(N2, effects)).as("not durable yet").isEmpty();
            assertThat(sentTo(N2, synced(raft))).contains(new Message.AppendAccepted(1, 10));
        }

        @Test
        void snapshotOlderThanWhatIsCommittedIsOnlyAcknowledged() {
            Raft raft = follower();
            List<Entry> entries = new ArrayList<>();
            for (int i = 1; i <= 12; i++) {
                entries.add(new Entry(i, 1, Entry.Kind.NOOP, Bytes.EMPTY));
            }
            receive(raft, N2, new Message.AppendEntries(1, 0, 0, entries, 12));
            synced(raft);
            List<Effect> effects = receive(raft, N2, piece(0, 100));
            assertThat(effects)
                    .containsExactly(new Effect.Send(N2, new Message.AppendAccepted(1, 10)));
            assertThat(raft.lastIndex()).isEqualTo(12);
        }

        @Test
        void receivedSnapshotLeavesCommittedEntriesInTheLogUntilTheyAreApplied() {
            config = config.withLimits(RaftConfig.Limits.DEFAULT.withSnapshots(40, 1000));
            Raft raft = follower();
            List<Entry> entries = new ArrayList<>();
            for (int i = 1; i <= 12; i++) {
                entries.add(new Entry(i, 1, Entry.Kind.NOOP, Bytes.EMPTY));
            }
            receive(raft, N2, new Message.AppendEntries(1, 0, 0, entries, 0));
            Snapshot snapshot = new Snapshot(10, 1, 100, 0, config.initial());
            List<Effect> effects =
                    raft.step(
                            nowNanos,
                            List.of(
                                    new Event.Receive(N2, new Message.Heartbeat(1, 12, 1)),
                                    new Event.SnapshotReceived(snapshot)));
            assertThat(effects.stream().filter(Effect.Apply.class::isInstance)).hasSize(12);
            assertThat(raft.snapshot()).isEqualTo(snapshot);
        }

        @Test
        void snapshotThatWasBothTakenAndReceivedStays() {
            Raft raft = follower();
            receive(raft, N2, piece(0, 100));
            // While the snapshot is being written, the same entries arrive through the log, and
            // this node takes its own snapshot.
            List<Entry> entries = new ArrayList<>();
            for (int i = 1; i <= 10; i++) {
                entries.add(new Entry(i, 1, Entry.Kind.NOOP, Bytes.EMPTY));
            }
            receive(raft, N2, new Message.AppendEntries(1, 0, 0, entries, 10));
            synced(raft);
            assertThat(step(raft, new Event.TakeSnapshot(7)))
                    .anyMatch(Effect.CaptureState.class::isInstance);
            Snapshot received = new Snapshot(10, 1, 100, 0, config.initial());
            assertThat(step(raft, new Event.SnapshotReceived(received)))
                    .noneMatch(Effect.DeleteSnapshot.class::isInstance);
            Snapshot taken = new Snapshot(10, 1, 99, 0, config.initial());
            assertThat(step(raft, new Event.SnapshotSaved(taken)))
                    .as("both snapshots have the same file name")
                    .containsExactly(new Effect.Done(7));
            assertThat(raft.snapshot()).isEqualTo(received);
        }
    }

    /**
     * An operator starts an election on this node while it still writes a received snapshot.
     * According to the snapshot, the node is a learner now, so it does not start another election.
     */
    @Test
    void candidateThatASnapshotMakesALearnerStartsNoMoreElections() {
        Raft raft = new Raft(config, Recovered.EMPTY, 0);
        receive(raft, N2, new Message.InstallSnapshot(1, 10, 1, 100, 0, Bytes.wrap(new byte[100])));
        step(raft, new Event.StartElection(1));
        assertThat(raft.role()).isEqualTo(RoleName.CANDIDATE);
        Configuration without =
                new Configuration(
                        List.of(
                                new Configuration.Member(N1, "", false),
                                new Configuration.Member(N2, "", true),
                                new Configuration.Member(N3, "", true)));
        step(raft, new Event.SnapshotReceived(new Snapshot(10, 1, 100, 5, without)));
        nowNanos = raft.deadlineNanos();
        List<Effect> effects = step(raft, new Event.Timer());
        assertThat(raft.role()).isEqualTo(RoleName.FOLLOWER);
        assertThat(sentTo(N2, effects)).isEmpty();
    }

    /** The leader sends nothing to a removed node, but answers when the node asks for votes. */
    @Test
    void removedFollowerLearnsOfItsRemovalAndFallsSilent() {
        TestCluster cluster = new TestCluster(4, 3);
        NodeId leader = cluster.awaitSettledLeader();
        NodeId removed =
                cluster.nodes.keySet().stream()
                        .filter(id -> !id.equals(leader))
                        .findFirst()
                        .orElseThrow();
        cluster.cut = (from, to) -> to.equals(removed);
        cluster.ask(leader, id -> change(id, new Change.Remove(removed)));
        for (int i = 0; i < 20; i++) {
            cluster.propose(leader, "value " + i);
        }
        cluster.run(5_000);
        cluster.cut = (from, to) -> false;
        long term = cluster.node(leader).raft().term();
        Raft quiet = cluster.node(removed).raft();
        cluster.await("the removal", () -> !quiet.committedConfiguration().contains(removed));
        cluster.run(5_000);
        cluster.lost =
                message -> {
                    assertThat(message).isNotInstanceOf(Message.PreVoteRequest.class);
                    return false;
                };
        cluster.run(60_000);
        assertThat(quiet.role()).isEqualTo(RoleName.FOLLOWER);
        assertThat(quiet.term()).isEqualTo(term);
        assertThat(cluster.leader()).isEqualTo(leader);
        assertThat(cluster.node(leader).raft().term()).isEqualTo(term);
    }

    /**
     * Random membership changes, crashes, lost and duplicated messages, with frequent snapshots.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void survivesChurnOfItsMembers(long seed) {
        TestCluster cluster =
                new TestCluster(3, seed, RaftConfig.Limits.DEFAULT.withSnapshots(600, 1000));
        cluster.addOutsider(N4);
        cluster.addOutsider(new NodeId("n5"));
        Random random = new Random(seed);
        cluster.lossShare = 0.05;
        cluster.duplicateShare = 0.05;
        cluster.delayMillisMax = 40;
        List<NodeId> ids = List.copyOf(cluster.nodes.keySet());
        for (int turn = 0; turn < 300; turn++) {
            cluster.run(random.nextInt(200));
            NodeId someone = ids.get(random.nextInt(ids.size()));
            NodeId leader = cluster.leader();
            switch (random.nextInt(10)) {
                case 0 -> cluster.node(someone).crash();
                case 1, 2, 3 -> {
                    if (cluster.node(someone).raft == null) {
                        cluster.node(someone).boot();
                    }
                }
                case 4, 5 -> {
                    if (leader != null) {
                        Configuration now = cluster.node(leader).raft().configuration();
                        cluster.ask(
                                leader,
                                id ->
                                        change(
                                                id,
                                                !now.contains(someone)
                                                        ? new Change.AddLearner(someone, "")
                                                        : !now.isVoter(someone)
                                                                ? new Change.Promote(someone)
                                                                : new Change.Remove(someone)));
                    }
                }
                default -> {
                    if (leader != null) {
                        cluster.propose(leader, "turn " + turn);
                    }
                }
            }
        }
        cluster.lossShare = 0;
        cluster.nodes.values().stream()
                .filter(node -> node.raft == null)
                .forEach(TestCluster.Node::boot);
        cluster.run(3_000);
        NodeId leader = cluster.awaitLeader();
        long last = cluster.propose(leader, "last");
        cluster.run(3_000);
        assertThat(cluster.confirmed).as("seed %d", seed).contains(last);
        assertThat(
                        cluster.nodes.values().stream()
                                .mapToLong(node -> node.raft().firstIndex())
                                .max()
                                .orElse(0))
                .as("seed %d: logs were compacted", seed)
                .isGreaterThan(1);
    }
}
