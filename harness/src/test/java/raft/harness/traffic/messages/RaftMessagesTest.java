package raft.harness.traffic.messages;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.stream.IntStream;

/** Each test begins after {@link Scene#calm}: n1 leads term 1, and three entries are committed. */
class RaftMessagesTest {
    private final Scene scene = Scene.calm(true);

    private void assertBroken(String... findings) {
        assertThat(scene.broken()).containsExactly(findings);
    }

    /** Lets n2 alone acknowledge the entries 4 to 7. */
    private void acknowledgeSeven() {
        scene.accept(scene.append(1, 2, 1, 3, 1, 4, 3));
    }

    @Test
    void aLeaderThatBacksUpIsRepairingButOneThatRepeatsItselfIsNot() {
        for (int i = 0; i < 10; i++) {
            scene.reject(scene.append(2, 3, 2, 50, 1, 0, 3));
            scene.reject(scene.append(2, 3, 2, 49, 1, 0, 3));
        }
        assertThat(scene.messages.isRepairing(1_000)).isFalse();

        for (int before = 48; before > 40; before--) {
            scene.reject(scene.append(2, 3, 2, before, 1, 0, 3));
        }

        assertThat(scene.messages.isRepairing(1_000)).isTrue();
        assertThat(scene.messages.isRepairing(60_000)).isFalse();
    }

    @Test
    void aNodeThatOnlyGetsEntriesIsNoVoter() {
        Scene learning = new Scene("", true);
        learning.elect(1, 1, 0, 0, 2, 3, 4);
        for (int follower = 5; follower >= 2; follower--) {
            learning.accept(learning.append(1, follower, 1, 0, 0, 1, 0));
        }

        assertThat(learning.messages.voterCount()).isEqualTo(4);
        assertThat(scene.messages.voterCount()).isEqualTo(5);
    }

    @Test
    void theCalmClusterTurnsAllRulesOn() {
        assertThat(scene.summary().unchecked()).isEmpty();
        assertThat(scene.summary().checked())
                .containsExactly("one leader per term", "votes", "logs", "commits");
        assertBroken();
    }

    @Test
    void rolesTermsAndLogsAreReadFromTheMessages() {
        scene.accept(
                scene.say(
                        1,
                        2,
                        "{'type':'append_entries','term':1,'prev_log_index':3,'entries':[{'term':1,'op':{'type':'write','key':1,'value':2}}]}"));
        scene.reject(scene.append(3, 1, 0, 0, 0, 0, 0));

        assertThat(scene.node(1).state.role()).isEqualTo("leader");
        NodeState follower = scene.node(2).state;
        assertThat(follower.role()).isEqualTo("follower");
        assertThat(follower.term()).isEqualTo(1);
        assertThat(follower.leader()).isEqualTo("n1");
        assertThat(follower.window(4, 10).entries())
                .extracting("summary")
                .containsExactly("write 1 2");

        scene.say(1, 3, "{'type':'request_vote_res','term':4,'vote_granted':false}");
        assertThat(scene.node(1).state.role()).isEqualTo("follower");
    }

    // ---- Elections ----

    @Test
    void twoLeadersOfATermAreNamed() {
        scene.append(2, 3, 1, 3, 1, 0, 3);

        assertThat(scene.broken())
                .contains("one leader per term (§5.2): n1 and n2 both led term 1");
    }

    @Test
    void aSecondVoteIsNamedWithItsMessagesAlsoAfterAKill() {
        scene.elect(2, 2, 3, 1, 3, 3);
        assertBroken();
        scene.restart(3);
        scene.elect(4, 2, 3, 1, 3);

        assertThat(scene.messages.broken().getFirst().words())
                .isEqualTo(
"""
one vote per term (§5.2): n3 voted for n2 in term 2, restarted, and then voted for n4
  n2 to n3: {term: 2, lastLogIndex: 3, lastLogTerm: 1}
  n3 to n2: {term: 2, voteGranted: true}
  n4 to n3: {term: 2, lastLogIndex: 3, lastLogTerm: 1}
  n3 to n4: {term: 2, voteGranted: true}\
""");
    }

    @Test
    void aNodeWithADamagedDiskIsReleasedAtItsRestart() {
        acknowledgeSeven();
        scene.elect(3, 2, 7, 1, 2);
        scene.messages.damaged(scene.node(2));
        scene.restart(2);
        scene.elect(4, 2, 3, 1, 2);
        scene.ask(2, 1, 1, 0, 0);

        assertBroken();
    }

    @Test
    void aLeaderNeedsDifferentVotersWhoseVotesArrived() {
        scene.elect(2, 2, 3, 1, 3, 3);
        scene.lose(scene.answer(scene.ask(2, 4, 2, 3, 1), "{'term':2,'voteGranted':true}"));
        scene.append(2, 3, 2, 3, 1, 0, 3);

        assertBroken(
                "election (§5.2): n2 leads term 2 with the votes of only 2 of 5 nodes: its own, and"
                        + " that of n3");
    }

    @Test
    void aLeaderCannotCountAVoteThatItGaveAway() {
        scene.elect(3, 2, 3, 1, 2);
        scene.elect(2, 2, 3, 1, 4, 5);
        scene.append(2, 4, 2, 3, 1, 0, 3);

        assertBroken(
                "one vote per term (§5.2): n2 voted for n3 in term 2, but leads that term with its"
                        + " own vote");
    }

    @Test
    void aLeadersVoteForItsRivalComesBeforeTheSecondLeader() {
        scene.elect(2, 2, 3, 1, 3, 4);
        scene.append(2, 3, 2, 3, 1, 0, 3);
        scene.elect(5, 2, 3, 1, 1, 2);
        scene.append(5, 1, 2, 3, 1, 0, 3);

        assertBroken(
                "one vote per term (§5.2): n2 voted for itself in term 2 and became its leader, but"
                        + " then voted for n5",
                "one leader per term (§5.2): n2 and n5 both led term 2");
    }

    @Test
    void aCandidateThatDoesNotLeadMayGiveItsOwnVoteUp() {
        scene.ask(2, 3, 2, 3, 1);
        scene.elect(5, 2, 3, 1, 1, 2);
        scene.append(5, 1, 2, 3, 1, 0, 3);

        assertBroken();
    }

    @Test
    void anAppendWithoutACandidacyComesBeforeTheSecondLeader() {
        scene.elect(2, 2, 3, 1, 3, 4);
        scene.append(2, 3, 2, 3, 1, 0, 3);
        scene.append(1, 5, 2, 3, 1, 0, 3);

        assertBroken(
                "election (§5.2): n1 sends appends in term 2, in which it was no candidate",
                "one leader per term (§5.2): n2 and n1 both led term 2");
    }

    @Test
    void aMissedPacketEndsTheCountingOfMajorities() {
        scene.messages.missed("a packet was lost");
        scene.append(2, 3, 2, 3, 1, 1, 4);

        assertBroken();
        assertThat(scene.reading()).endsWith("because a packet was lost");
    }

    @Test
    void aChangeOfMembersEndsTheCountingOfMajorities() {
        scene.say(1, 2, "{'term':1,'prevLogIndex':3,'entries':[{'term':1,'type':'ConfChange'}]}");
        scene.append(2, 3, 2, 4, 1, 1, 5);

        assertBroken();
    }

    @Test
    void anEntryThatRepeatsTheMembersChangesNothing() {
        assertThat(readingAfterMembers("5,4,3,2,1")).doesNotContain("did not check");
        assertThat(readingAfterMembers("1,2,3")).contains("an entry may have changed the members");
    }

    private static String readingAfterMembers(String members) {
        String append =
                "{'term':1,'prevLogIndex':%d,'prevLogTerm':1,'leaderCommit':3,'entries':[{'term':1,'type':'CONFIGURATION','peers':[%s]}]}";
        Scene configured = new Scene(Scene.SETTLED, true);
        configured.beginCalmly();
        configured.accept(configured.say(1, 2, append, 3, "1,2,3,4,5"));
        configured.messages.endCalm();
        configured.accept(configured.say(1, 2, append, 4, members));
        return configured.reading();
    }

    @Test
    void aTermThatGoesBackIsNamed() {
        scene.elect(3, 5, 3, 1, 2);
        scene.restart(2);
        scene.accept(scene.append(1, 2, 1, 3, 1, 1, 3));

        assertBroken(
                "terms (§5.1): n2 was in term 5, restarted, but now accepts an append in term 1");
    }

    @Test
    void aCandidateInAnOldTermIsNamedOnlyAfterARestart() {
        scene.elect(3, 5, 3, 1, 2);
        scene.ask(2, 4, 2, 3, 1);
        assertBroken();
        scene.restart(2);
        scene.ask(2, 4, 2, 3, 1);

        assertBroken("terms (§5.1): n2 was in term 5, restarted, but now asks for votes in term 2");
    }

    @Test
    void aSlowThreadMaySendASuccessOfAnOldTerm() {
        Said append = scene.append(1, 2, 1, 3, 1, 1, 3);
        scene.elect(3, 5, 4, 1, 2);
        scene.accept(append);

        assertBroken();
    }

    @Test
    void preVotesForTwoNodesAreNotTwoVotes() {
        for (int candidate : new int[] {3, 4}) {
            scene.say(candidate, 2, "{'type':'request_vote','term':2,'pre_vote':true}");
            scene.say(
                    2,
                    candidate,
                    "{'type':'request_vote_res','term':2,'vote_granted':true,'pre_vote':true}");
        }

        assertBroken();
        assertThat(scene.node(2).state.term()).isEqualTo(1);
    }

    @Test
    void aVoteForALongerButOlderLogIsNamed() {
        scene.elect(3, 2, 3, 1, 2, 4);
        scene.accept(scene.append(3, 2, 2, 3, 1, 1, 3));
        scene.elect(4, 3, 4, 2, 2);
        assertBroken();
        scene.elect(1, 4, 9, 1, 2);

        assertBroken(
                "up-to-date (§5.4.1): n2 had acknowledged an entry of term 2 at index 4, but in"
                        + " term 4 it voted for n1, whose log ends with term 1 at index 9");
    }

    // ---- Logs ----

    @Test
    void aFollowerThatLostAnAcknowledgedEntryIsNamedWithTheCause() {
        Said older = scene.append(1, 2, 1, 3, 1, 1, 3);
        acknowledgeSeven();
        scene.accept(older);
        assertThat(scene.node(2).state.lastIndex()).isEqualTo(7);
        scene.reject(scene.append(1, 2, 1, 7, 1, 0, 3));

        assertBroken(
                "acknowledged entries are kept (§5.3): n2 had acknowledged index 7 in term 1, but"
                    + " now says that it does not have index 7, after it accepted an older append"
                    + " that ends at index 4");
    }

    @Test
    void aCandidateWithAShorterLogThanItAcknowledgedIsNamed() {
        acknowledgeSeven();
        scene.ask(2, 3, 2, 7, 1);
        assertBroken();
        scene.ask(2, 3, 3, 5, 1);

        assertBroken(
                "acknowledged entries are kept (§5.3): n2 had acknowledged index 7 in term 1, but"
                        + " now its log ends at index 5");
    }

    @Test
    void aFollowerThatKeptAConflictingEntryIsNamed() {
        scene.elect(3, 2, 3, 1, 2, 4);
        scene.accept(scene.append(3, 2, 2, 3, 1, 1, 3));
        scene.ask(2, 4, 3, 9, 1);

        assertThat(scene.broken())
                .singleElement()
                .asString()
                .endsWith("now its last entry has term 1, and the acknowledged one had term 2");
    }

    @Test
    void aLeaderThatSendsTheTermOfAnotherEntryIsNamed() {
        scene.elect(3, 2, 3, 1, 2, 4);
        scene.accept(scene.append(3, 2, 2, 3, 1, 2, 3));
        scene.reject(scene.append(3, 2, 2, 5, 1, 0, 3));

        assertBroken(
                "log matching (§5.3): n2 acknowledged an entry of term 2 at index 5, but its leader"
                        + " n3 then sent the term 1 for this index");
    }

    @Test
    void aLaterLeaderMayReplaceEntriesAsFarAsItsLogDiffers() {
        acknowledgeSeven();
        scene.elect(3, 2, 3, 1, 4, 5);
        scene.append(3, 2, 2, 3, 1, 1, 3); // It arrives, but the answer is lost.
        scene.elect(4, 3, 3, 1, 2);
        scene.ask(2, 4, 4, 3, 1);
        assertBroken();
        scene.ask(2, 4, 5, 1, 1);

        assertThat(scene.broken()).singleElement().asString().contains("had acknowledged index 3");
    }

    @Test
    void anAppendThatNeverArrivedReplacesNothing() {
        acknowledgeSeven();
        scene.elect(3, 2, 3, 1, 4, 5);
        scene.lose(scene.writeAppend(3, 2, 2, 3, 1, 1, 3));
        scene.elect(4, 3, 3, 1, 2);

        assertThat(scene.broken()).singleElement().asString().startsWith("up-to-date");
    }

    @Test
    void aSnapshotMayReplaceTheWholeLog() {
        acknowledgeSeven();
        scene.say(1, 2, "{'type':'InstallSnapshot','term':1,'lastIncludedIndex':3}");
        scene.ask(2, 4, 2, 3, 1);

        assertBroken();
    }

    @Test
    void aHeartbeatAcknowledgesNoEntries() {
        scene.accept(scene.append(1, 2, 1, 7, 1, 0, 3));
        scene.ask(2, 3, 2, 3, 1);

        assertBroken();
    }

    @Test
    void aRejectionMayComeAfterALaterSuccess() {
        Said early = scene.append(1, 2, 1, 7, 1, 0, 3);
        acknowledgeSeven();
        scene.reject(early);

        assertBroken();
    }

    @Test
    void aFollowerMayRejectARequestThatBeginsInsideItsSnapshot() {
        scene.reject(scene.append(1, 2, 1, 1, 1, 0, 3));

        assertBroken();
    }

    @Test
    void onTheWireARejectionNeedsACauseAndARepetition() {
        Scene wire = Scene.calm(false);
        wire.accept(wire.append(1, 2, 1, 3, 1, 4, 3));
        wire.reject(wire.append(1, 2, 1, 7, 1, 0, 3));
        wire.reject(wire.append(1, 2, 1, 6, 1, 1, 3));
        wire.restart(2);
        wire.reject(wire.append(1, 2, 1, 7, 1, 0, 3));
        assertThat(wire.broken()).isEmpty();
        wire.reject(wire.append(1, 2, 1, 6, 1, 1, 3));

        assertThat(wire.broken())
                .singleElement()
                .asString()
                .endsWith("restarted, but now says that it does not have index 6");
    }

    @Test
    void aSuccessForAnAppendThatCannotMatchIsNamed() {
        scene.lose(scene.writeAppend(1, 2, 1, 3, 1, 2, 3));
        scene.accept(scene.append(1, 2, 1, 5, 1, 1, 3));

        assertBroken(
                "log matching (§5.3): n2 accepted entries after an entry of term 1 at index 5,"
                        + " which never reached it");
    }

    @Test
    void aFollowerIsNotAccusedForASnapshotOfUncommittedEntries() {
        scene.lose(scene.writeAppend(1, 2, 1, 3, 1, 2, 3));
        scene.say(1, 2, "{'type':'InstallSnapshot','term':1,'lastIncludedIndex':5}");
        scene.say(2, 1, "{'type':'InstallSnapshotReply','term':1}");
        scene.accept(scene.append(1, 2, 1, 5, 1, 1, 3));

        assertThat(scene.broken()).isEmpty();
    }

    @Test
    void aSnapshotMayHoldEntriesThatNoAppendHasShown() {
        scene.say(1, 2, "{'type':'InstallSnapshot','term':1,'lastIncludedIndex':5}");
        scene.say(2, 1, "{'type':'InstallSnapshotReply','term':1}");
        scene.accept(scene.append(1, 2, 1, 5, 1, 1, 3));
        assertThat(scene.broken()).isEmpty();

        scene.lose(scene.writeAppend(1, 2, 1, 6, 1, 2, 3));
        scene.accept(scene.append(1, 2, 1, 8, 1, 1, 3));

        assertThat(scene.broken()).singleElement().asString().contains("at index 8");
    }

    // ---- Answers that the transport does not pair ----

    private void answer(boolean success) {
        scene.say(2, 1, "{'type':'append_entries_res','term':1,'success':%b}", success);
    }

    @Test
    void answersArePairedByCounting() {
        scene.append(1, 2, 1, 3, 1, 1, 3);
        scene.append(1, 2, 1, 4, 1, 1, 3);
        answer(true);
        answer(true);
        scene.append(1, 2, 1, 5, 1, 1, 3);
        answer(false);

        assertThat(scene.broken()).singleElement().asString().endsWith("does not have index 5");
    }

    @Test
    void answersArePairedByTheirIds() {
        String append =
                "{'msg_id':%d,'term':1,'prevLogIndex':%d,'entries':[{'term':1},{'term':1}]}";
        scene.say(1, 2, append, 1, 9);
        scene.say(1, 2, append, 2, 3);
        scene.say(2, 1, "{'in_reply_to':2,'term':1,'success':true}");
        scene.ask(2, 3, 2, 3, 1);

        assertThat(scene.broken()).singleElement().asString().contains("had acknowledged index 5");
    }

    @Test
    void answersProveNothingIfTheirOrderMatters() {
        scene.append(1, 2, 1, 9, 1, 1, 3);
        scene.append(1, 2, 1, 3, 1, 1, 3);
        answer(true);
        answer(false);
        scene.ask(2, 3, 2, 3, 1);

        assertBroken();
    }

    @Test
    void answersProveNothingIfSomeAreMissingOrExtra() {
        scene.lose(scene.writeAppend(1, 2, 1, 9, 1, 1, 3));
        answer(true);
        scene.append(1, 2, 1, 9, 1, 1, 3);
        answer(true);
        scene.ask(2, 3, 2, 3, 1);

        assertBroken();
    }

    // ---- Commits ----

    @Test
    void aCommitWithoutAMajorityIsNamed() {
        acknowledgeSeven();
        scene.accept(scene.append(1, 3, 1, 3, 1, 2, 3));
        scene.append(1, 2, 1, 7, 1, 0, 5);
        assertBroken();
        scene.append(1, 2, 1, 7, 1, 0, 6);

        assertBroken(
                "committed entries are on a majority (§5.3): n1 committed index 6 in term 1, but"
                        + " only 2 of the nodes had acknowledged it");
    }

    @Test
    void aCommitOfAnEarlierTermByCountingIsNamed() {
        acknowledgeSeven();
        scene.elect(2, 2, 7, 1, 3, 4);
        for (int follower : new int[] {3, 4}) {
            scene.accept(
                    scene.say(
                            2,
                            follower,
                            "{'term':2,'prevLogIndex':3,'prevLogTerm':1,'entries':[{'term':1}]}"));
        }
        scene.append(2, 3, 2, 4, 1, 0, 4);

        assertBroken(
                "commit rule (§5.4.2): n2 leads term 2 and committed index 4 of term 1 by counting"
                        + " replicas");
    }

    @Test
    void aLeaderInheritsACommitIndexThatItNeverSent() {
        acknowledgeSeven();
        scene.accept(scene.append(1, 3, 1, 3, 1, 4, 3));
        scene.elect(1, 3, 7, 1, 4, 5);
        scene.append(1, 4, 3, 7, 1, 0, 7);

        assertBroken();
    }

    @Test
    void aThreadOfADeposedLeaderMaySendTheLogOfItsSuccessor() {
        scene.elect(2, 2, 3, 1, 1, 3);
        scene.accept(scene.append(2, 1, 2, 3, 1, 2, 3));
        scene.accept(scene.append(2, 3, 2, 3, 1, 2, 3));
        scene.say(1, 4, "{'term':1,'prevLogIndex':3,'entries':[{'term':2}],'leaderCommit':5}");
        scene.append(2, 4, 2, 3, 1, 2, 5);

        assertBroken();
        assertThat(scene.summary().unchecked()).isEmpty();
    }

    @Test
    void twoEntriesForOneCommittedIndexAreNamed() {
        acknowledgeSeven();
        scene.accept(scene.append(1, 3, 1, 3, 1, 4, 3));
        scene.append(1, 2, 1, 7, 1, 0, 7);
        scene.messages.missed("to keep the other rules quiet");
        scene.append(4, 5, 2, 3, 1, 1, 3);
        scene.append(4, 5, 2, 4, 2, 0, 4);

        assertBroken(
                "leader completeness (§5.4): n4 leads term 2 and has an entry of term 2 at index 4,"
                        + " where n1 had committed another one in term 1",
                "state machine safety (§5.4.3): n4 leads term 2 and has committed an entry of term"
                        + " 2 at index 4, where n1 had committed another one in term 1");
    }

    @Test
    void twoOfFourVotersMayCommitButTheLeaderAloneMayNot() {
        Scene four = new Scene("", true);
        four.beginCalmly(4);
        four.messages.endCalm();
        four.accept(four.append(1, 2, 1, 3, 1, 4, 3));
        four.append(1, 2, 1, 7, 1, 1, 7);
        assertThat(four.broken()).isEmpty();

        four.append(1, 2, 1, 8, 1, 0, 8);
        assertThat(four.broken()).singleElement().asString().contains("only 1 of the nodes");
    }

    @Test
    void halfOfAnEvenClusterMayCommitBecauseEveryElectionMeetsIt() {
        assertThat(IntStream.rangeClosed(1, 7).map(CommitRules::quorum))
                .containsExactly(1, 2, 2, 2, 3, 3, 4);
    }

    @Test
    void halfOfFourMayCommitWithAVoterThatMissedTheElection() {
        Scene scene = new Scene("", false);
        scene.beginCalmly(3);
        scene.accept(scene.append(1, 4, 1, 0, 0, 6, 3));
        scene.append(1, 4, 1, 6, 1, 0, 6);

        assertThat(scene.broken()).isEmpty();
    }
}
