package raft.harness.traffic.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

/** How the lab finds the meaning of messages, and when it refuses to judge them. */
class InterpretationReportTest {
    private final Scene scene = new Scene("", false);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "VOTE_REQUEST | {'Term':2,'CandidateID':1,'LastLogIdx':4,'LastLogTerm':1}",
                "VOTE_REQUEST | {'candidateTerm':2,'candidateLastEntry':{'term':1,'index':4}}",
                "VOTE_REQUEST | {'method':'Raft.RequestVote','params':[{'term':2}]}",
                "VOTE_ANSWER |"
                        + " {'type':'RequestVoteReply','data':{'term':'2','vote-granted':'True'}}",
                "VOTE_ANSWER | {'type':'response_vote','term':2}",
                "PRE_VOTE | {'type':'RequestPreVote','term':2,'lastLogIndex':4,'lastLogTerm':1}",
                "PRE_VOTE | {'isPreVote':true,'term':2,'lastLogIndex':4,'lastLogTerm':1}",
                "APPEND | {'leaderTerm':2,'previousLog':{'term':1,'index':4},'entries':[]}",
                "APPEND | {'term':2,'prefix_len':4,'prefix_term':1,'suffix':[]}",
                "APPEND_ANSWER | {'current_term':2,'is_success':false}",
                "SNAPSHOT | {'type':'InstallSnapshot','term':2,'lastLogIndex':4,'lastLogTerm':1}",
                "SNAPSHOT | {'type':'snapshot','term':2,'sessions':[{'ok':true,'term':1}]}",
                "OTHER | {'type':'forward','term':2,'command':{'prevLogIndex':4}}",
                "OTHER | {'type':7,'term':2,'lastLogIndex':0,'prevLogIndex':0,'success':false}",
            })
    void usualNamesAreKnownInAnySpelling(RpcKind kind, String body) {
        Rpc said = Scene.read(scene.say(1, 2, body));

        assertThat(said.kind).isEqualTo(kind);
        assertThat(said.term).isEqualTo(2);
    }

    @Test
    void aTableGivesOtherNames() {
        Scene named =
                new Scene(
                        """
                        term = epoch # ours
                        last_log_index = last.1 - 1
                        lastLogTerm=last.0
                        voteGranted = type is 'aye'
                        other = heartbeat
                        """,
                        false);

        Rpc request = Scene.read(named.say(1, 2, "{'epoch':3,'last':[2,8]}"));
        assertThat(List.of(request.term, request.lastTerm, request.lastIndex))
                .containsExactly(3L, 2L, 7L);
        assertThat(Scene.read(named.say(2, 1, "{'type':'aye','epoch':3}")).isYes()).isTrue();
        assertThat(Scene.read(named.say(2, 1, "{'type':'heartbeat','epoch':3}")).kind)
                .isEqualTo(RpcKind.OTHER);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "term epoch | write the paper's name, '=' and your own",
                "epoch = term | the lab does not know 'epoch'; left of '=' write one of term,",
                "term = a or b | cannot read 'a or b'",
                "entries = b | entries is named twice",
            })
    void aWrongLineOfTheTableIsNamed(String line, String problem) {
        assertThatThrownBy(() -> UserFieldNames.parse("entries = a\n" + line, "raft.names"))
                .hasMessageStartingWith("raft.names, line 2: " + problem);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "success = !lacks;",
                "success = not lacks,",
                "success\u00a0=\u00a0type is “has” // ours",
                "success = type is not lacks",
                "success = flags[1]"
            })
    void aLineMayBeTypedInManyWays(String line) {
        Scene named = new Scene("appendAnswer = has, lacks\n" + line, false);
        String answer = "{'type':'%s','term':1,'lacks':%b,'flags':[0,%b]}";

        assertThat(Scene.read(named.say(2, 1, answer, "has", false, true)).yes).isTrue();
        assertThat(Scene.read(named.say(2, 1, answer, "lacks", true, false)).yes).isFalse();
        assertThat(named.summary().unusedNames()).isEmpty();
    }

    @Test
    void linesThatMatchNoMessageAreNamed() {
        Scene named =
                new Scene(
                        """
                        term = epoch
                        appendAnswer = has lacks

                        success = type is had
                        ignore = x
                        """,
                        false);
        named.say(2, 1, "{'type':'has','epoch':1}");

        assertThat(named.summary().unusedNames())
                .containsExactly(
                        "line 2: appendAnswer = has lacks",
                        "line 4: success = type is had",
                        "line 5: ignore = x");
    }

    @Test
    void aTermThatNamesItsNodeTurnsAllRulesOff() {
        voteTwiceWith(scene, "'last_log_id':{'leader_id':{'node_id':1}}");

        assertThat(scene.broken()).isEmpty();
        assertThat(scene.reading())
                .contains("did not check any invariant", "may be a part of the term");
    }

    @Test
    void thePlaceBeforeTheLogIsNoEntry() {
        scene.beginCalmly();
        scene.elect(2, 2, 3, 1, 3, 4);
        scene.append(2, 5, 2, 0, 2, 0, 3);
        scene.append(2, 5, 2, 3, 1, 0, 3);

        assertThat(scene.broken()).isEmpty();
        assertThat(scene.summary().unchecked()).isEmpty();
    }

    @Test
    void votesWithAnOlderTermAreNamedAndChecked() {
        scene.beginCalmly();
        for (int candidate : new int[] {3, 4}) {
            assertThat(scene.broken()).isEmpty();
            scene.ask(candidate, 2, 2, 3, 1);
            scene.say(2, candidate, "{'term':1,'voteGranted':true}");
        }

        assertThat(scene.summary().notes()).singleElement().asString().contains("older term");
        assertThat(scene.broken()).singleElement().asString().startsWith("one vote per term");
    }

    @Test
    void unknownNamesProveNothingAndGetADraft() throws Exception {
        scene.say(1, 2, "{'type':'feed','epoch':1,'after':0,'items':[{'e':1}]}");
        scene.say(2, 1, "{'type':'fed','epoch':1,'fine':true}");
        String draft = scene.messages.overheard(List.of(), "").draft();

        assertThat(scene.reading()).contains("did not check any invariant", "raft.names");
        assertThat(draft)
                .contains(
                        "(not understood) {type: \"fed\"",
                        "# term = epoch or after\n",
                        "# entries = items\n",
                        "# success = fine\n");
        assertThat(UserFieldNames.parse(draft, "draft").source(RaftFieldName.TERM)).isNull();
    }

    @Test
    void aFindingWaitsForTheConfirmation() {
        scene.elect(2, 1, 0, 0, 3);
        scene.elect(1, 1, 0, 0, 3);
        assertThat(scene.broken()).isEmpty();
        scene.beginCalmly();

        assertThat(scene.broken()).singleElement().asString().startsWith("one vote per term");
    }

    private void voteTwiceWith(Scene cluster, String field) {
        cluster.beginCalmly();
        for (int candidate : new int[] {3, 4}) {
            cluster.grant(
                    cluster.say(
                            candidate, 2, "{'term':2,'lastLogIndex':3,'lastLogTerm':1,%s}", field));
        }
    }

    @Test
    void anUnexplainedFlagTurnsTheVotesOffUntilTheUserExplainsIt() {
        voteTwiceWith(scene, "'trial':true");
        assertThat(scene.broken()).isEmpty();
        assertThat(scene.warnings())
                .contains("may be a pre-vote. If not, write 'ignore = trial'", "trial: true}");

        Scene told = new Scene("ignore = trial", false);
        voteTwiceWith(told, "'trial':true");
        assertThat(told.broken()).hasSize(1);
    }

    @Test
    void aSecondTypeOfRequestTurnsTheVotesOff() {
        scene.ask(3, 2, 0, 0, 0);
        voteTwiceWith(scene, "'type':'canvass'");

        assertThat(scene.broken()).isEmpty();
    }

    @Test
    void severalGroupsOnOnePortTurnAllRulesOff() {
        scene.beginCalmly();
        for (int shard : new int[] {1, 2}) {
            scene.say(2, 3, "{'term':1,'prevLogIndex':0,'entries':[],'shard':%d}", shard);
        }

        assertThat(scene.broken()).isEmpty();
        assertThat(scene.reading()).contains("'shard' may tell several Raft groups apart");
    }

    @Test
    void anIndexThatOnlyRejectionsFillLeavesTheRulesOn() {
        scene.elect(1, 1, 0, 0, 2, 3);
        for (int count = 0; count < 8; count++) {
            for (int follower = 2; follower <= 3; follower++) {
                Said append = scene.append(1, follower, 1, count, Math.min(count, 1), 1, count);
                scene.deliver(scene.answer(append, "{'term':1,'success':true,'nextIndex':0}"));
            }
        }

        assertThat(scene.summary().checked()).contains("logs", "commits");
    }

    private void appendInTurns(String... labels) {
        scene.beginCalmly();
        for (int round = 0; round < 8; round++) {
            for (String label : labels) {
                Said plain = scene.writeAppend(1, 2, 1, 3, 1, 0, 3);
                scene.accept(
                        scene.deliver(
                                new Said(
                                        plain.from,
                                        plain.to,
                                        scene.node(1).life(),
                                        label,
                                        plain.body,
                                        plain.millis)));
            }
        }
        scene.messages.endCalm();
    }

    @Test
    void appendsOnTwoPathsMayBelongToTwoGroups() {
        appendInTurns("/red/append", "/blue/append");

        assertThat(scene.reading()).contains("several Raft groups");
    }

    @Test
    void aCallForHeartbeatsIsNoSecondGroup() {
        appendInTurns("Raft.AppendEntries", "Raft.HeartBeat");

        assertThat(scene.reading()).doesNotContain("several Raft groups");
    }

    @Test
    void heartbeatsOfFollowersMakeNoLeaders() {
        scene.beginCalmly();
        scene.say(2, 3, "{'type':'heartbeat','term':1}");

        assertThat(scene.broken()).isEmpty();
    }

    @Test
    void aVoteThatGoesToAllNodesCountsOnlyForTheNodeThatItNames() {
        scene.beginCalmly();
        String request = "{'sender':'s%d','term':2,'lastLogIndex':3,'lastLogTerm':1}";
        scene.say(3, 2, request, 3);
        scene.say(4, 2, request, 4);
        scene.say(2, 3, "{'receiver':'s3','term':2,'voteGranted':true}");
        scene.say(2, 4, "{'receiver':'s3','term':2,'voteGranted':true}");

        assertThat(scene.broken()).isEmpty();
    }

    @Test
    void aCommitIndexMayBeACountOfEntries() {
        scene.elect(1, 1, -1, 0, 2, 3);
        for (int count = 0; count < 8; count++) {
            for (int follower = 2; follower <= 3; follower++) {
                scene.accept(scene.append(1, follower, 1, count - 1, Math.min(count, 1), 0, count));
                scene.accept(scene.append(1, follower, 1, count - 1, Math.min(count, 1), 1, count));
            }
        }

        assertThat(scene.summary().unchecked()).isEmpty();
        assertThat(scene.broken()).isEmpty();
    }

    @Test
    void anUnpairedSuccessMayBeAVoteIfVotesLookTheSame() {
        String success = "{'term':%d,'success':true}";
        for (int term = 1; term <= 2; term++) {
            for (int voter : new int[] {3, 4}) {
                Said request = scene.ask(term, voter, term, 0, 0);
                scene.deliver(
                        term == 1
                                ? scene.answer(request, success, term)
                                : scene.write(voter, term, success, term));
            }
            scene.append(term, 3, term, 0, 0, 0, 0);
        }

        assertThat(scene.reading()).contains("checked one leader per term, votes");
        assertThat(scene.broken()).isEmpty();
    }

    @Test
    void aCaptureThatEndsEarlyClaimsNoCheckButKeepsItsFindings() {
        scene.beginCalmly();
        scene.append(2, 3, 1, 3, 1, 0, 3);
        scene.messages.ended("it fell behind");

        assertThat(scene.reading()).doesNotContain("checked").endsWith("because it fell behind");
        assertThat(scene.broken()).isNotEmpty();
        assertThat(scene.messages.showsLeaders()).isFalse();
    }

    @Test
    void learnersDoNotRaiseTheMajority() {
        scene.elect(1, 1, 0, 0, 2, 3);
        for (int follower = 2; follower <= 5; follower++) {
            scene.accept(scene.append(1, follower, 1, 0, 0, 1, 0));
        }
        scene.elect(2, 2, 1, 1, 3);
        scene.append(2, 4, 2, 1, 1, 0, 0);

        assertThat(scene.broken()).isEmpty();
    }
}
