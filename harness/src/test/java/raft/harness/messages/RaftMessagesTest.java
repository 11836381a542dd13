package raft.harness.messages;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.judge.RaftRules;
import raft.harness.program.Message;

import tools.jackson.databind.node.ObjectNode;

class RaftMessagesTest {
    private final RaftMessages messages = new RaftMessages(5, false);
    private final ObservedNode leader = new ObservedNode("n1", 0, new RaftRules());
    private final ObservedNode follower = new ObservedNode("n2", 1, new RaftRules());
    private final ObservedNode other = new ObservedNode("n3", 2, new RaftRules());

    private String say(ObservedNode from, ObservedNode to, String body) {
        var tree = (ObjectNode) Message.JSON.readTree(body.replace('\'', '"'));
        return messages.sent(from, to, Message.of(from.name, to.name, tree), 0).words();
    }

    private void append(int id, int term, int before, int count) {
        String entry = "{'term':" + term + ",'op':{'type':'write','key':1,'value':2}}";
        String entries = String.join(",", java.util.Collections.nCopies(count, entry));
        String broken =
                say(
                        leader,
                        follower,
                        "{'type':'append_entries','msg_id':%d,'term':%d,'prev_log_index':%d,"
                                        .formatted(id, term, before)
                                + "'entries':["
                                + entries
                                + "],'leader_commit':0}");
        assertThat(broken).isEmpty();
    }

    private String answer(int id, int term, boolean success) {
        return say(
                follower,
                leader,
                "{'type':'append_entries_res','in_reply_to':%d,'term':%d,'success':%b}"
                        .formatted(id, term, success));
    }

    private String candidate(int term, int last) {
        return say(
                follower,
                leader,
                "{'type':'request_vote','msg_id':9,'term':%d,'last_log_index':%d}"
                        .formatted(term, last));
    }

    @Test
    void rolesTermsAndLogsAreReadFromTheMessages() {
        append(1, 3, 0, 2);
        assertThat(answer(1, 3, true)).isEmpty();

        assertThat(leader.state.role()).isEqualTo("leader");
        assertThat(follower.state.role()).isEqualTo("follower");
        assertThat(follower.state.term()).isEqualTo(3);
        assertThat(follower.state.leader()).isEqualTo("n1");
        assertThat(follower.state.window(1, 10).entries())
                .extracting("summary")
                .containsExactly("write 1 2", "write 1 2");
    }

    @Test
    void aFollowerThatLostAnAcknowledgedEntryIsNamed() {
        append(1, 3, 0, 7);
        assertThat(answer(1, 3, true)).isEmpty();
        append(2, 3, 7, 0);

        assertThat(answer(2, 3, false))
                .isEqualTo(
                        "acknowledged entries are kept (§5.3): n2 had acknowledged index 7 in term"
                                + " 3, but now says that it does not have index 7");
        append(3, 3, 2, 3);
        assertThat(answer(3, 3, true)).isEmpty();
        assertThat(candidate(4, 5))
                .endsWith(
                        "index 7 in term 3, but now its log ends at index 5, after it accepted an"
                                + " older append_entries that ends at index 5");
        assertThat(candidate(4, 7)).isEmpty();
    }

    @Test
    void aLeaderThatSendsTheTermOfAnotherEntryIsNamed() {
        append(1, 3, 0, 7);
        assertThat(answer(1, 3, true)).isEmpty();
        say(
                leader,
                follower,
                "{'type':'append_entries','msg_id':2,'term':3,'prev_log_index':7,"
                        + "'prev_log_term':2,'entries':[]}");

        assertThat(answer(2, 3, false))
                .isEqualTo(
                        "log matching (§5.3): n2 acknowledged an entry of term 3 at index 7, but"
                                + " its leader n1 then sent prev_log_term 2 for this index");
    }

    /**
     * The lab itself delivers delayed duplicates. They must not shrink the log that the lab shows
     * for a node.
     */
    @Test
    void aDelayedDuplicateIsNamedAsTheCauseOfALostEntry() {
        append(1, 3, 0, 2);
        assertThat(answer(1, 3, true)).isEmpty();
        append(2, 3, 2, 3);
        assertThat(answer(2, 3, true)).isEmpty();

        assertThat(answer(1, 3, true)).isEmpty();

        assertThat(follower.state.lastIndex()).isEqualTo(5);
        append(3, 3, 5, 0);
        assertThat(answer(3, 3, false))
                .endsWith(
                        "but now says that it does not have index 5, after it accepted an older"
                                + " append_entries that ends at index 2");
    }

    @Test
    void aHeartbeatAcknowledgesNoEntries() {
        append(1, 3, 7, 0);
        assertThat(answer(1, 3, true)).isEmpty();

        assertThat(candidate(4, 2)).isEmpty();
    }

    @Test
    void otherFieldsUnderTheSameMessageNamesProveNothing() {
        say(leader, follower, "{'type':'append_entries','msg_id':1,'term':3,'entries':[{},{}]}");
        say(follower, leader, "{'type':'append_entries_res','in_reply_to':1,'success':true}");
        say(leader, follower, "{'type':'append_entries','msg_id':2,'term':3,'entries':[]}");

        assertThat(answer(2, 3, false)).isEmpty();
        assertThat(candidate(4, 0)).isEmpty();
    }

    @Test
    void aLeaderOfANewerTermMayReplaceEntries() {
        append(1, 3, 0, 7);
        assertThat(answer(1, 3, true)).isEmpty();
        append(2, 4, 5, 1);

        assertThat(candidate(5, 6)).isEmpty();
        assertThat(answer(2, 4, true)).isEmpty();
        assertThat(candidate(5, 6)).isEmpty();
    }

    @Test
    void reorderedAnswersBreakNoRule() {
        append(1, 3, 7, 0);
        append(2, 3, 0, 7);
        assertThat(answer(2, 3, true)).isEmpty();

        assertThat(answer(1, 3, false)).isEmpty();
    }

    @Test
    void aSecondVoteInATermIsNamedAlsoAfterAKillIfTheProgramKeepsItsState() {
        String vote = "{'type':'request_vote_res','term':3,'vote_granted':true}";
        assertThat(say(follower, leader, vote)).isEmpty();
        assertThat(say(follower, leader, vote)).isEmpty();
        assertThat(say(follower, other, vote))
                .isEqualTo(
                        "one vote per term (§5.2): n2 voted for n1 in term 3, and then voted for"
                                + " n3");
        follower.life++;
        assertThat(say(follower, leader, vote)).isEmpty();

        RaftMessages keeping = new RaftMessages(5, true);
        Message granted =
                Message.of("n2", "n1", (ObjectNode) Message.JSON.readTree(vote.replace('\'', '"')));
        assertThat(keeping.sent(follower, leader, granted, 0).words()).isEmpty();
        follower.life++;
        assertThat(keeping.sent(follower, other, granted, 0).words())
                .endsWith("n2 voted for n1 in term 3, was killed, and then voted for n3");
    }

    /** Delivers one entry of term 3 in a request without a msg_id. */
    private void deliver(int before) {
        String body =
                "{'type':'append_entries','term':3,'prev_log_index':%d,'entries':[{'term':3}]}"
                        .formatted(before);
        assertThat(say(leader, follower, body)).isEmpty();
        var tree = (ObjectNode) Message.JSON.readTree(body.replace('\'', '"'));
        messages.received(follower, Message.of(leader.name, follower.name, tree));
    }

    private String answer(boolean success) {
        return say(
                follower,
                leader,
                "{'type':'append_entries_res','term':3,'success':" + success + "}");
    }

    @Test
    void answersWithoutIdsArePairedWithTheDeliveredRequests() {
        deliver(5);
        deliver(6);
        assertThat(answer(true) + answer(true)).isEmpty();
        deliver(7);

        assertThat(answer(false)).endsWith("now says that it does not have index 7");
    }

    @Test
    void answersWithoutIdsProveNothingIfTheirOrderMatters() {
        deliver(9);
        deliver(0);
        assertThat(answer(true) + answer(false)).isEmpty();
        deliver(9);
        deliver(0);
        assertThat(answer(false) + answer(true)).isEmpty();

        assertThat(candidate(4, 1)).isEmpty();
    }

    @Test
    void answersWithoutIdsProveNothingIfSomeAreMissingOrExtra() {
        deliver(9); // The program ignores this request.
        deliver(0);
        assertThat(answer(true)).isEmpty();
        assertThat(candidate(4, 1)).isEmpty();

        follower.life++;
        assertThat(answer(true)).isEmpty();
        deliver(9);
        assertThat(answer(true)).isEmpty();
        assertThat(candidate(4, 1)).isEmpty();
    }

    @Test
    void aLeaderNeedsDifferentVotersOfItsOwnTerm() {
        String heartbeat = "{'type':'append_entries','term':3}";
        String vote = "{'type':'request_vote_res','term':%d,'vote_granted':true}";
        say(leader, follower, "{'type':'request_vote','term':3}");
        say(follower, leader, vote.formatted(3));
        say(follower, leader, vote.formatted(3));
        say(other, leader, vote.formatted(2));
        assertThat(say(leader, follower, heartbeat))
                .endsWith(
                        "n1 leads term 3 with the votes of only 2 of 5 nodes: its own, and that of"
                                + " n2");

        say(other, leader, vote.formatted(3));
        assertThat(say(leader, follower, heartbeat)).isEmpty();
    }

    @Test
    void aVoteForALongerButOlderLogIsNamed() {
        append(1, 3, 0, 7);
        assertThat(answer(1, 3, true)).isEmpty();
        String request = "{'type':'request_vote','term':%d,'last_log_index':%d,'last_log_term':%d}";
        String vote = "{'type':'request_vote_res','term':%d,'vote_granted':true}";
        say(other, follower, request.formatted(4, 7, 3));
        assertThat(say(follower, other, vote.formatted(4))).isEmpty();

        say(other, follower, request.formatted(5, 9, 2));
        assertThat(say(follower, other, vote.formatted(5)))
                .endsWith("in term 5 it voted for n3, whose log ends with term 2 at index 9");
    }

    @Test
    void aFollowerThatKeptAConflictingEntryIsNamed() {
        append(1, 3, 0, 7);
        assertThat(answer(1, 3, true)).isEmpty();

        assertThat(
                        say(
                                follower,
                                leader,
                                "{'type':'request_vote','term':4,'last_log_index':9,'last_log_term':2}"))
                .endsWith("now its last entry has term 2, and the acknowledged one had term 3");
    }

    @Test
    void aLeaderThatRejectsARequestStillLeadsUntilItsTermRises() {
        append(1, 3, 0, 2);
        say(leader, other, "{'type':'append_entries_res','term':3,'success':false}");
        assertThat(leader.state.role()).isEqualTo("leader");
        assertThat(leader.state.lastIndex()).isEqualTo(2);

        say(leader, other, "{'type':'request_vote_res','term':4,'vote_granted':false}");
        assertThat(leader.state.role()).isEqualTo("follower");
    }

    @Test
    void anAnswerToARequestThatNeverArrivedProvesNothing() {
        String append =
                "{'type':'append_entries','term':3,'prev_log_index':7,'entries':[],"
                        + "'leader_commit':0}";
        assertThat(say(leader, follower, append)).isEmpty();
        assertThat(say(follower, leader, "{'type':'append_entries_res','term':3,'success':true}"))
                .isEmpty();

        assertThat(candidate(4, 2)).isEmpty();
    }

    @Test
    void aFollowerMayRejectARequestThatBeginsInsideItsSnapshot() {
        append(1, 3, 0, 7);
        assertThat(answer(1, 3, true)).isEmpty();
        say(
                leader,
                follower,
                "{'type':'append_entries','msg_id':2,'term':3,'prev_log_index':7,'entries':[],"
                        + "'leader_commit':6}");
        assertThat(answer(2, 3, true)).isEmpty();

        append(3, 3, 2, 0);
        assertThat(answer(3, 3, false)).isEmpty();
        append(4, 3, 7, 0);
        assertThat(answer(4, 3, false)).contains("does not have index 7");
    }

    @Test
    void preVotesForTwoNodesAreNotTwoVotes() {
        String granted = "{'type':'request_vote_res','term':3,'vote_granted':true,'pre_vote':true}";

        assertThat(say(follower, leader, granted)).isEmpty();
        assertThat(say(follower, other, granted)).isEmpty();
        assertThat(follower.state.term()).isZero();
    }

    @Test
    void aNewProcessThatKeptNothingIsNotAccused() {
        append(1, 3, 0, 7);
        assertThat(answer(1, 3, true)).isEmpty();
        follower.life++;

        assertThat(candidate(4, 0)).isEmpty();
    }
}
