package raft.harness.traffic.messages;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.cluster.Invocation;

import java.util.List;

/** Traffic and changes that must not hide a broken invariant. */
final class BlindSpotsTest {
    private static final String PRE_VOTE =
            "{'type':'pre_vote','term':%d,'lastLogIndex':%d,'lastLogTerm':%d}";

    private final Scene scene = Scene.calm(true);

    /** Lets n2 ask for pre-votes as a correct node does, and then win term 2. */
    private void electAfterPreVote() {
        Said poll = scene.say(2, 3, PRE_VOTE, 2, 3, 1);
        scene.deliver(scene.answer(poll, "{'type':'pre_vote_answer','term':1,'voteGranted':true}"));
        scene.elect(2, 2, 3, 1, 3, 4);
        scene.accept(scene.append(2, 3, 2, 3, 1, 1, 3));
    }

    @Test
    void aPreVoteShowsAForgottenTerm() {
        electAfterPreVote();
        scene.restart(3);
        scene.say(3, 4, PRE_VOTE, 3, 4, 2);
        assertThat(scene.broken()).isEmpty();

        scene.restart(3);
        scene.say(3, 4, PRE_VOTE, 1, 4, 2);
        assertThat(scene.broken()).singleElement().asString().contains("n3", "asks for pre-votes");
    }

    @Test
    void aPreVoteShowsALostLog() {
        electAfterPreVote();
        scene.restart(3);
        scene.say(3, 4, PRE_VOTE, 3, 3, 1);

        assertThat(scene.broken())
                .singleElement()
                .asString()
                .contains("n3 had acknowledged index 4");
    }

    @Test
    void aPreVoteMayBeOlderThanTheLastAcknowledgement() {
        electAfterPreVote();

        scene.say(3, 4, PRE_VOTE, 3, 3, 1);

        assertThat(scene.broken()).isEmpty();
    }

    @Test
    void aCallForAPreVoteIsNoRefusalWithoutAFlag() {
        Said poll = scene.say(2, 3, PRE_VOTE, 2, 3, 1);
        scene.deliver(scene.answer(poll, "{'type':'pre_vote','term':1,'voteGranted':true}"));
        scene.elect(2, 2, 3, 1, 3, 4);
        scene.accept(scene.append(2, 3, 2, 3, 1, 1, 3));
        scene.restart(3);

        scene.say(3, 4, PRE_VOTE, 1, 4, 2);

        assertThat(scene.broken()).singleElement().asString().contains("n3", "asks for pre-votes");
    }

    @Test
    void aPreVoteIsNotJudgedBeforeACandidacyHasShownItsMeaning() {
        scene.restart(3);
        scene.say(3, 4, PRE_VOTE, 0, 0, 0);

        assertThat(scene.broken()).isEmpty();
    }

    @Test
    void aFollowersRequestWithAClientsKeyIsForwarded() {
        Scene plain = new Scene("learners = none", true);
        plain.beginCalmly();
        plain.messages.endCalm();
        plain.messages.requested("7");
        for (String key : List.of("7", Long.toString(Invocation.FIRST_PROBE_KEY + 1))) {
            Said request = plain.say(2, 1, "{'key':'/kv/%s'}", key);
            Said answer = plain.deliver(plain.answer(request, "{'log_index':4}"));
            assertThat(List.of(request, answer)).allMatch(Said::isForwarded);
        }
        assertThat(plain.say(2, 1, "{'key':'/v7/status'}").isForwarded()).isFalse();
        assertThat(plain.say(1, 2, "{'key':'/kv/7'}").isForwarded()).isFalse();
    }

    @Test
    void aTypeThatHasCarriedAProbeIsForwardedDespiteItsTerm() {
        String relay = "{'type':'relay','term':1,'line':'get %d'}";
        assertThat(scene.say(2, 1, relay, 7).isForwarded()).isFalse();

        scene.say(2, 1, relay, Invocation.FIRST_PROBE_KEY);

        assertThat(scene.say(3, 1, relay, 7).isForwarded()).isTrue();
        assertThat(scene.say(3, 1, "{'type':'got','term':1,'line':'7'}").isForwarded()).isFalse();
    }

    @Test
    void theNameOfAnEnvelopeIsTheKind() {
        Said said = scene.say(1, 2, "{'install_snapshot_req':{'term':1,'upto':30,'data':'x'}}");

        assertThat(Scene.read(said).kind).isEqualTo(RpcKind.SNAPSHOT);
    }

    @Test
    void appendsShowTheLeaderEvenIfTheirAnswersAreNotUnderstood() {
        Scene silent = new Scene("", true);
        silent.append(1, 2, 1, 0, 0, 1, 0);

        assertThat(silent.messages.areOfRaft()).isFalse();
        assertThat(silent.messages.showsLeaders()).isTrue();
    }

    @Test
    void anotherProtocolAtRaftsPortLeavesTheChecksOn() {
        Scene shared = new Scene(Scene.SETTLED, true);
        shared.messages.unread("byte 5", "it is not readable");
        shared.beginCalmly();
        shared.messages.endCalm();
        shared.elect(2, 2, 3, 1, 3);
        shared.append(2, 3, 2, 3, 1, 0, 3);

        assertThat(shared.broken()).singleElement().asString().contains("only 2 of 5 nodes");
    }

    @Test
    void aProtocolThatBeginsAfterAFaultMayCarryTheMissingVote() {
        scene.messages.unread("byte 5", "it is not readable");
        scene.elect(2, 2, 3, 1, 3);
        scene.append(2, 3, 2, 3, 1, 0, 3);

        assertThat(scene.broken()).isEmpty();
        assertThat(scene.warnings()).contains("only 2 of 5 nodes", "it is not readable");
    }

    @Test
    void majoritiesCountAgainOnceTheVotersHaveShownThemselves() {
        scene.messages.membersChange(1);
        scene.messages.healed(1);
        for (int follower = 2; follower <= 5; follower++) {
            scene.accept(scene.append(1, follower, 1, 3, 1, 1, 3));
        }
        for (int follower = 2; follower <= 5; follower++) {
            scene.accept(scene.append(1, follower, 1, 4, 1, 0, 4));
        }
        for (int candidate = 2; candidate <= 5; candidate++) {
            scene.say(
                    candidate,
                    1,
                    "{'type':'request_vote','term':1,'lastLogIndex':3,'lastLogTerm':1}");
        }
        assertThat(scene.reading()).contains("because a fault changed the members");

        for (int candidate = 2; candidate <= 5; candidate++) {
            scene.ask(candidate, 1, candidate, 4, 1);
        }
        assertThat(scene.summary().unchecked()).isEmpty();
        scene.append(5, 1, 5, 4, 1, 0, 4);
        assertThat(scene.broken()).singleElement().asString().contains("only 1 of 5 nodes");
    }

    @Test
    void aLearnerMayNotRefuseCommittedEntriesEither() {
        List<ObservedNode> connected = List.of(scene.node(1), scene.node(2), scene.node(3));
        scene.messages.membersChange(1);
        scene.messages.healed(1);
        for (int follower : List.of(2, 4, 5)) {
            scene.accept(scene.append(1, follower, 1, 3, 1, 5, 3));
        }
        scene.accept(scene.append(1, 2, 1, 8, 1, 0, 8));
        Said offer = scene.append(1, 3, 1, 3, 1, 5, 8);
        assertThat(scene.messages.mustServeAfterChange(connected, 1_000)).isTrue();

        scene.accept(offer);
        assertThat(scene.messages.mustServeAfterChange(connected, 1_000)).isFalse();
    }
}
