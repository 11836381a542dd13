package raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

import raft.base.Bytes;
import raft.base.Refusal;
import raft.core.Effect.RoleName;

import java.util.ArrayList;
import java.util.List;

/**
 * Tests one node step by step. The tests are grouped by the sections of the Raft paper and thesis.
 * If the order of effects matters, a test compares the whole list.
 */
final class RaftStepTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final long SECOND = 1_000_000_000L;

    private long nowNanos;
    private long ticket;

    private static Raft node(Recovered recovered) {
        return new Raft(RaftConfig.defaults(N1, List.of(N1, N2, N3), 7), recovered, 0);
    }

    private static Recovered log(long term, long... entryTerms) {
        List<Entry> entries = new ArrayList<>();
        for (long entryTerm : entryTerms) {
            entries.add(entry(entries.size() + 1, entryTerm));
        }
        return new Recovered(new LogWrite.HardState(term, null), entries);
    }

    private static Entry entry(long index, long term) {
        return new Entry(
                index,
                term,
                Entry.Kind.COMMAND,
                Bytes.wrap(new byte[] {(byte) index, (byte) term}));
    }

    private List<Effect> step(Raft raft, Event event) {
        List<Effect> effects = raft.step(nowNanos, event);
        for (Effect effect : effects) {
            if (effect instanceof Effect.Persist persist) {
                ticket = persist.ticket();
            }
        }
        return effects;
    }

    private List<Effect> timeout(Raft raft) {
        nowNanos = Math.max(nowNanos, raft.deadlineNanos());
        return step(raft, new Event.Timer());
    }

    private List<Effect> synced(Raft raft) {
        return step(raft, new Event.Persisted(ticket));
    }

    private List<Effect> receive(Raft raft, NodeId from, Message message) {
        return step(raft, new Event.Receive(from, message));
    }

    private Raft candidate(Recovered recovered) {
        Raft raft = node(recovered);
        timeout(raft);
        receive(raft, N2, new Message.PreVoteReply(raft.term(), raft.term() + 1, true));
        assertThat(raft.role()).isEqualTo(RoleName.CANDIDATE);
        return raft;
    }

    private Raft leader(Recovered recovered) {
        Raft raft = candidate(recovered);
        synced(raft);
        receive(raft, N2, new Message.VoteReply(raft.term(), true));
        assertThat(raft.role()).isEqualTo(RoleName.LEADER);
        return raft;
    }

    private static List<Message> sent(List<Effect> effects) {
        return effects.stream()
                .filter(Effect.Send.class::isInstance)
                .map(effect -> ((Effect.Send) effect).message())
                .toList();
    }

    @Nested
    class Section5_1_Terms {
        @Test
        void higherTermMakesAFollowerAndIsSavedBeforeTheAnswer() {
            Raft raft = leader(Recovered.EMPTY);
            List<Effect> effects = receive(raft, N3, new Message.HeartbeatReply(9, 1));
            assertThat(raft.role()).isEqualTo(RoleName.FOLLOWER);
            assertThat(raft.term()).isEqualTo(9);
            assertThat(effects)
                    .contains(new Effect.Persist(ticket, List.of(new LogWrite.HardState(9, null))));
        }

        @Test
        void leaderOfAnOlderTermIsToldTheCurrentOne() {
            Raft raft = node(log(5));
            List<Effect> effects = receive(raft, N2, new Message.Heartbeat(3, 0, 1));
            assertThat(sent(effects)).containsExactly(new Message.HeartbeatReply(5, 0));
            assertThat(raft.leader()).isNull();
        }

        @Test
        void repliesOfAnOlderTermCountForNothing() {
            Raft raft = candidate(log(5));
            synced(raft);
            receive(raft, N2, new Message.VoteReply(5, true));
            assertThat(raft.role()).isEqualTo(RoleName.CANDIDATE);
        }

        @Test
        void leaderOutsideTheConfigurationIsFollowed() {
            // The leader may have been added by an entry that this node has yet to receive (thesis
            // §4.2.2).
            Raft raft = node(log(5));
            NodeId added = new NodeId("n4");
            receive(raft, added, new Message.Heartbeat(9, 0, 1));
            assertThat(raft.term()).isEqualTo(9);
            assertThat(raft.leader()).isEqualTo(added);
        }
    }

    @Nested
    class Section5_2_Elections {
        @Test
        void candidateSavesItsOwnVoteBeforeAskingOthers() {
            Raft raft = node(log(5));
            timeout(raft);
            List<Effect> effects = receive(raft, N2, new Message.PreVoteReply(5, 6, true));
            assertThat(effects)
                    .containsExactly(
                            new Effect.Transition(
                                    RoleName.PRE_CANDIDATE,
                                    RoleName.CANDIDATE,
                                    6,
                                    null,
                                    N1,
                                    "a majority would vote for this node",
                                    Effect.Cause.USUAL),
                            new Effect.Persist(1, List.of(new LogWrite.HardState(6, N1))));
            assertThat(synced(raft))
                    .containsExactly(
                            new Effect.Send(N2, new Message.VoteRequest(6, 0, 0)),
                            new Effect.Send(N3, new Message.VoteRequest(6, 0, 0)));
        }

        @Test
        void voteLeavesOnlyOnceItIsDurable() {
            Raft raft = node(log(5));
            List<Effect> effects = receive(raft, N2, new Message.VoteRequest(6, 0, 0));
            assertThat(sent(effects)).isEmpty();
            assertThat(raft.votedFor()).isEqualTo(N2);
            assertThat(sent(synced(raft))).containsExactly(new Message.VoteReply(6, true));
        }

        @Test
        void secondCandidateOfATermIsDenied() {
            Raft raft = node(log(5));
            receive(raft, N2, new Message.VoteRequest(6, 0, 0));
            receive(raft, N3, new Message.VoteRequest(6, 0, 0));
            assertThat(sent(synced(raft)))
                    .containsExactly(
                            new Message.VoteReply(6, true), new Message.VoteReply(6, false));
        }

        @Test
        void repeatedRequestOfTheSameCandidateIsGrantedAgain() {
            Raft raft = node(log(5));
            receive(raft, N2, new Message.VoteRequest(6, 0, 0));
            synced(raft);
            assertThat(sent(receive(raft, N2, new Message.VoteRequest(6, 0, 0))))
                    .containsExactly(new Message.VoteReply(6, true));
        }

        @Test
        void deniedVoteDoesNotPostponeTheOwnElection() {
            Raft raft = node(log(5, 5));
            long deadline = raft.deadlineNanos();
            nowNanos = SECOND / 10;
            receive(raft, N2, new Message.VoteRequest(6, 0, 0));
            assertThat(raft.deadlineNanos()).isEqualTo(deadline);
        }

        @Test
        void electionTimeoutsAreDrawnFromOneToTwoTimeouts() {
            Raft raft = node(Recovered.EMPTY);
            java.util.TreeSet<Long> waits = new java.util.TreeSet<>();
            for (int i = 0; i < 200; i++) {
                long before = nowNanos;
                timeout(raft);
                waits.add(nowNanos - before);
            }
            assertThat(waits.first()).isGreaterThanOrEqualTo(SECOND / 2);
            assertThat(waits.last()).isLessThan(SECOND);
            assertThat(waits).hasSizeGreaterThan(190);
        }
    }

    @Nested
    class Section5_3_Replication {
        @Test
        void followerAcknowledgesOnlyOnceItsEntriesAreDurable() {
            Raft raft = node(log(1));
            List<Effect> effects =
                    receive(raft, N2, new Message.AppendEntries(1, 0, 0, List.of(entry(1, 1)), 0));
            assertThat(sent(effects)).isEmpty();
            assertThat(sent(synced(raft))).containsExactly(new Message.AppendAccepted(1, 1));
        }

        @Test
        void conflictingSuffixIsTruncatedByARecordAndReplaced() {
            Raft raft = node(log(3, 1, 2, 2));
            List<Effect> effects =
                    receive(raft, N2, new Message.AppendEntries(3, 1, 1, List.of(entry(2, 3)), 0));
            assertThat(effects)
                    .contains(
                            new Effect.Persist(
                                    1,
                                    List.of(
                                            new LogWrite.Truncate(2),
                                            new LogWrite.Append(List.of(entry(2, 3))))));
            assertThat(raft.lastIndex()).isEqualTo(2);
        }

        @Test
        void duplicateOfAnOldMessageTruncatesNothing() {
            Raft raft = node(log(1, 1, 1, 1));
            receive(raft, N2, new Message.AppendEntries(1, 0, 0, List.of(entry(1, 1)), 0));
            assertThat(raft.lastIndex()).isEqualTo(3);
        }

        @Test
        void rejectionSkipsATermAtATime() {
            Raft raft = node(log(5, 1, 4, 4, 4));
            List<Effect> effects =
                    receive(raft, N2, new Message.AppendEntries(5, 4, 3, List.of(), 0));
            assertThat(sent(effects)).containsExactly(new Message.AppendRejected(5, 4, 1, 1));
        }

        @Test
        void followerNeverCommitsBeyondWhatTheMessageVerified() {
            Raft raft = node(log(3, 1, 2, 2, 2));
            receive(raft, N2, new Message.AppendEntries(3, 1, 1, List.of(), 4));
            assertThat(raft.commitIndex()).isEqualTo(1);
        }

        @Test
        void acknowledgementCoversOnlyWhatTheMessageVerified() {
            Raft raft = node(log(3, 1, 2, 2, 2));
            assertThat(sent(receive(raft, N2, new Message.AppendEntries(3, 1, 1, List.of(), 0))))
                    .containsExactly(new Message.AppendAccepted(3, 1));
        }
    }

    @Nested
    class Section5_4_Safety {
        @Test
        void logWithAnOlderLastTermGetsNoVoteHoweverLong() {
            Raft raft = node(log(5, 1, 5));
            receive(raft, N2, new Message.VoteRequest(6, 100, 4));
            assertThat(sent(synced(raft))).containsExactly(new Message.VoteReply(6, false));
        }

        @Test
        void shorterLogOfTheSameLastTermGetsNoVote() {
            Raft raft = node(log(5, 5, 5));
            receive(raft, N2, new Message.VoteRequest(6, 1, 5));
            assertThat(sent(synced(raft))).containsExactly(new Message.VoteReply(6, false));
        }

        /**
         * Figure 8 (c): a majority holds an entry of term 2. That entry is not committed until a
         * majority also holds an entry of the leader's own term.
         */
        @Test
        void entryOfAnEarlierTermIsNotCommittedByCounting() {
            Raft raft = leader(log(3, 1, 2));
            synced(raft);
            receive(raft, N2, new Message.AppendAccepted(4, 2));
            assertThat(raft.commitIndex()).isZero();
            List<Effect> effects = receive(raft, N2, new Message.AppendAccepted(4, 3));
            assertThat(raft.commitIndex()).isEqualTo(3);
            assertThat(effects.stream().filter(Effect.Apply.class::isInstance)).hasSize(3);
        }
    }

    @Nested
    class Thesis10_2_1_ParallelDisk {
        @Test
        void leaderSendsBeforeItsOwnDiskAndCountsItselfOnlyAfterwards() {
            Raft raft = leader(Recovered.EMPTY);
            synced(raft);
            receive(raft, N2, new Message.AppendAccepted(1, 1));
            List<Effect> effects = step(raft, new Event.Propose(42, Bytes.wrap(new byte[] {1})));
            assertThat(effects.getFirst()).isInstanceOf(Effect.Send.class);
            assertThat(effects.getLast()).isInstanceOf(Effect.Persist.class);
            assertThat(raft.durableIndex()).isEqualTo(1);
            assertThat(synced(raft)).isEmpty();
            assertThat(receive(raft, N2, new Message.AppendAccepted(1, 2)))
                    .contains(
                            new Effect.Apply(
                                    new Entry(2, 1, Entry.Kind.COMMAND, Bytes.wrap(new byte[] {1})),
                                    42));
        }

        @Test
        void twoFollowersCommitWithoutTheLeadersDisk() {
            Raft raft = leader(Recovered.EMPTY);
            receive(raft, N2, new Message.AppendAccepted(1, 1));
            assertThat(raft.commitIndex()).isZero();
            receive(raft, N3, new Message.AppendAccepted(1, 1));
            assertThat(raft.commitIndex()).isEqualTo(1);
            assertThat(raft.durableIndex()).isZero();
        }

        @Test
        void syncOfAReplacedEntryDoesNotMakeItsSuccessorDurable() {
            Raft raft = node(log(1));
            receive(
                    raft,
                    N2,
                    new Message.AppendEntries(1, 0, 0, List.of(entry(1, 1), entry(2, 1)), 0));
            long first = ticket;
            receive(raft, N3, new Message.AppendEntries(2, 1, 1, List.of(entry(2, 2)), 0));
            step(raft, new Event.Persisted(first));
            assertThat(raft.durableIndex()).isLessThan(2);
            synced(raft);
            assertThat(raft.durableIndex()).isEqualTo(2);
        }

        /**
         * The follower writes an entry, replaces it, and writes it again. The first write does not
         * make the entry durable, because the pending second write will delete the entry.
         */
        @Test
        void entryThatIsReplacedAndRestoredIsDurableOnlyWithItsLastWrite() {
            Raft raft = node(log(1, 1));
            receive(raft, N2, new Message.AppendEntries(2, 1, 1, List.of(entry(2, 2)), 0));
            long first = ticket;
            receive(raft, N3, new Message.AppendEntries(3, 1, 1, List.of(entry(2, 3)), 0));
            receive(raft, N2, new Message.AppendEntries(4, 1, 1, List.of(entry(2, 2)), 0));
            assertThat(sent(step(raft, new Event.Persisted(first)))).isEmpty();
            assertThat(raft.durableIndex()).isEqualTo(1);
            assertThat(sent(synced(raft))).containsExactly(new Message.AppendAccepted(4, 2));
            assertThat(raft.durableIndex()).isEqualTo(2);
        }
    }

    @Nested
    class Thesis6_4_Reads {
        @Test
        void readWaitsForARoundBegunAfterItArrived() {
            Raft raft = leader(Recovered.EMPTY);
            synced(raft);
            receive(raft, N2, new Message.AppendAccepted(1, 1));
            receive(raft, N2, new Message.HeartbeatReply(1, 1));
            List<Effect> effects = step(raft, new Event.Read(7));
            assertThat(sent(effects))
                    .containsExactly(
                            new Message.Heartbeat(1, 1, 2), new Message.Heartbeat(1, 0, 2));
            assertThat(receive(raft, N3, new Message.HeartbeatReply(1, 1)))
                    .doesNotContain(new Effect.ServeRead(7, 1));
            assertThat(receive(raft, N3, new Message.HeartbeatReply(1, 2)))
                    .contains(new Effect.ServeRead(7, 1));
        }

        @Test
        void readsThatComeTogetherShareOneRound() {
            Raft raft = leader(Recovered.EMPTY);
            synced(raft);
            receive(raft, N2, new Message.AppendAccepted(1, 1));
            receive(raft, N2, new Message.HeartbeatReply(1, 1));
            List<Event> reads = new ArrayList<>();
            for (int id = 1; id <= 100; id++) {
                reads.add(new Event.Read(id));
            }
            assertThat(sent(raft.step(nowNanos, reads)))
                    .containsExactly(
                            new Message.Heartbeat(1, 1, 2), new Message.Heartbeat(1, 0, 2));
            assertThat(receive(raft, N3, new Message.HeartbeatReply(1, 2)))
                    .filteredOn(Effect.ServeRead.class::isInstance)
                    .hasSize(100);
        }

        /**
         * N1 sent many rounds of heartbeats in term 1 and now leads term 2. N3 receives a delayed
         * heartbeat of term 1 and answers in term 2. If the answer repeated that heartbeat's high
         * round number, it would wrongly confirm reads of term 2. A simulated run found this bug
         * (seed 278).
         */
        @Test
        void answerToAHeartbeatOfAnEarlierTermConfirmsNothing() {
            Raft follower = new Raft(RaftConfig.defaults(N3, List.of(N1, N2, N3), 7), log(2, 1), 0);
            List<Message> late =
                    sent(follower.step(0, new Event.Receive(N1, new Message.Heartbeat(1, 0, 500))));

            Raft raft = leader(log(1, 1));
            synced(raft);
            receive(raft, N2, new Message.AppendAccepted(2, 2));
            assertThat(late).hasSize(1);
            receive(raft, N3, late.getFirst());
            List<Effect> asked = step(raft, new Event.Read(7));
            assertThat(asked).noneMatch(Effect.ServeRead.class::isInstance);
            List<Effect> next = timeout(raft);
            assertThat(next).noneMatch(Effect.ServeRead.class::isInstance);
        }

        @Test
        void readWaitsForTheFirstEntryOfTheTerm() {
            Raft raft = leader(log(1, 1));
            step(raft, new Event.Read(7));
            receive(raft, N2, new Message.HeartbeatReply(2, 1));
            List<Effect> confirmed = receive(raft, N2, new Message.HeartbeatReply(2, 2));
            assertThat(confirmed).noneMatch(Effect.ServeRead.class::isInstance);
            synced(raft);
            assertThat(receive(raft, N2, new Message.AppendAccepted(2, 2)))
                    .contains(new Effect.ServeRead(7, 2));
        }

        @Test
        void followerRefusesAndNamesTheLeader() {
            Raft raft = node(log(1));
            receive(raft, N2, new Message.Heartbeat(1, 0, 1));
            assertThat(step(raft, new Event.Propose(8, Bytes.EMPTY)))
                    .containsExactly(new Effect.Refuse(8, Refusal.NOT_LEADER, N2));
        }
    }

    @Nested
    class Thesis9_6_PreVote {
        @Test
        void preVoteChangesNeitherTermNorVote() {
            Raft raft = node(log(5));
            List<Effect> effects = timeout(raft);
            assertThat(raft.role()).isEqualTo(RoleName.PRE_CANDIDATE);
            assertThat(raft.term()).isEqualTo(5);
            assertThat(effects).noneMatch(Effect.Persist.class::isInstance);
            assertThat(sent(effects)).containsOnly(new Message.PreVoteRequest(5, 6, 0, 0));
        }

        @Test
        void nodeWithALiveLeaderIgnoresVoteRequests() {
            Raft raft = node(log(5));
            receive(raft, N2, new Message.Heartbeat(5, 0, 1));
            assertThat(receive(raft, N3, new Message.PreVoteRequest(5, 6, 9, 5))).isEmpty();
            assertThat(receive(raft, N3, new Message.VoteRequest(6, 9, 5))).isEmpty();
            assertThat(raft.term()).isEqualTo(5);
            nowNanos = SECOND;
            assertThat(sent(receive(raft, N3, new Message.PreVoteRequest(5, 6, 9, 5))))
                    .containsExactly(new Message.PreVoteReply(5, 6, true));
        }
    }

    @Nested
    class Thesis6_2_CheckQuorum {
        @Test
        void leaderWithoutAQuorumStepsDownAndAnswersPendingRequests() {
            Raft raft = leader(Recovered.EMPTY);
            step(raft, new Event.Propose(1, Bytes.EMPTY));
            step(raft, new Event.Read(2));
            List<Effect> effects = List.of();
            while (raft.role() == RoleName.LEADER) {
                effects = timeout(raft);
            }
            assertThat(nowNanos).isLessThan(3 * SECOND);
            assertThat(effects)
                    .contains(
                            new Effect.GiveUp(1, "leadership lost before the entry was committed"),
                            new Effect.Refuse(2, Refusal.NOT_LEADER, null));
        }

        /**
         * A leader with a stalled disk must step down, because its heartbeats would keep the others
         * from electing a node that can write.
         */
        @Test
        void leaderWhoseDiskIsSilentForAnElectionTimeoutHandsOver() {
            Raft raft = leader(Recovered.EMPTY);
            synced(raft);
            step(raft, new Event.Propose(1, Bytes.EMPTY));
            List<Effect> effects = List.of();
            long begun = nowNanos;
            while (raft.role() == RoleName.LEADER) {
                assertThat(nowNanos - begun).isLessThan(SECOND);
                effects = timeout(raft);
                if (raft.role() == RoleName.LEADER) {
                    receive(raft, N2, new Message.HeartbeatReply(1, 1));
                }
            }
            assertThat(nowNanos - begun).isGreaterThanOrEqualTo(SECOND / 2);
            assertThat(sent(effects)).contains(new Message.TimeoutNow(1));
            assertThat(raft.tally().of(Tally.Kind.STEP_DOWN_DISK_STALLED)).isEqualTo(1);
            assertThat(effects)
                    .contains(
                            new Effect.GiveUp(1, "leadership lost before the entry was committed"));
        }

        @Test
        void leaderWithASlowOrIdleDiskDoesNotStepDown() {
            Raft raft = leader(Recovered.EMPTY);
            for (int i = 0; i < 100; i++) {
                timeout(raft);
                receive(raft, N2, new Message.HeartbeatReply(1, 1));
                // The disk answers every 400 ms (four heartbeats). The election timeout is 500 ms.
                if (i < 50 && i % 4 == 0) {
                    synced(raft);
                    step(raft, new Event.Propose(i, Bytes.EMPTY));
                } else if (i == 50) {
                    synced(raft);
                }
            }
            assertThat(raft.role()).isEqualTo(RoleName.LEADER);
        }

        @Test
        void oneAnsweringFollowerOfTwoKeepsTheLeader() {
            Raft raft = leader(Recovered.EMPTY);
            for (int i = 0; i < 100; i++) {
                timeout(raft);
                receive(raft, N3, new Message.HeartbeatReply(1, i));
                synced(raft);
            }
            assertThat(raft.role()).isEqualTo(RoleName.LEADER);
        }
    }

    @Test
    void proposalsBeyondTheBoundAreRefusedAsBusy() {
        RaftConfig small =
                RaftConfig.defaults(N1, List.of(N1, N2, N3), 7)
                        .withLimits(
                                RaftConfig.Limits.DEFAULT
                                        .withAppends(1000, 4)
                                        .withUncommittedBytes(100));
        Raft raft = new Raft(small, Recovered.EMPTY, 0);
        timeout(raft);
        receive(raft, N2, new Message.PreVoteReply(0, 1, true));
        synced(raft);
        receive(raft, N2, new Message.VoteReply(1, true));
        step(raft, new Event.Propose(1, Bytes.wrap(new byte[60])));
        assertThat(step(raft, new Event.Propose(2, Bytes.wrap(new byte[60]))))
                .contains(new Effect.Refuse(2, Refusal.BUSY, N1));
    }

    @Test
    void entriesInFlightAreBounded() {
        RaftConfig narrow =
                RaftConfig.defaults(N1, List.of(N1, N2, N3), 7)
                        .withLimits(RaftConfig.Limits.DEFAULT.withAppends(1, 4));
        Raft raft = new Raft(narrow, Recovered.EMPTY, 0);
        timeout(raft);
        receive(raft, N2, new Message.PreVoteReply(0, 1, true));
        synced(raft);
        receive(raft, N2, new Message.VoteReply(1, true));
        receive(raft, N2, new Message.AppendAccepted(1, 1));
        long toN2 = 0;
        for (int i = 1; i <= 20; i++) {
            toN2 +=
                    step(raft, new Event.Propose(i, Bytes.EMPTY)).stream()
                            .filter(effect ->
                                    effect
                                                    instanceof
                                                    Effect.Send(
                                                            NodeId to,
                                                            Message.AppendEntries ignored)
                                            && to.equals(N2))
                            .count();
        }
        assertThat(toN2).isEqualTo(4);
    }
}
