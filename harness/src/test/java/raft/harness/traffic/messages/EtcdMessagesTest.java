package raft.harness.traffic.messages;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the rules on the messages of etcd's Raft library. */
final class EtcdMessagesTest {
    private final Scene scene = new Scene("", false);

    private void send(
            int from, int to, String type, int term, int index, int logTerm, String entries) {
        scene.say(
                from,
                to,
                "{'type':'%s','term':%d,'logTerm':%d,'index':%d,'entries':[%s],'commit':%d,'reject':false,'rejectHint':0}",
                type,
                term,
                logTerm,
                index,
                entries,
                index);
    }

    private void vote(int candidate, int voter, int term, int index) {
        send(candidate, voter, "MsgVote", term, index, 1, "");
        send(voter, candidate, "MsgVoteResp", term, 0, 0, "");
    }

    @BeforeEach
    void replicate() {
        vote(1, 2, 1, 1);
        vote(1, 3, 1, 1);
        for (int index = 1; index < 9; index++) {
            for (int follower = 2; follower <= 3; follower++) {
                send(1, follower, "MsgHeartbeat", 1, 0, 0, "");
                send(1, follower, "MsgApp", 1, index, 1, "{'Term':1}");
                send(follower, 1, "MsgAppResp", 1, index + 1, 0, "");
                send(follower, 1, "MsgHeartbeatResp", 1, 0, 0, "");
            }
        }
        scene.messages.endCalm();
    }

    @Test
    void aPreVoteIsNoVote() {
        send(1, 2, "MsgPreVote", 2, 9, 1, "");
        send(2, 1, "MsgPreVoteResp", 2, 0, 0, "");
        vote(3, 2, 2, 9);
        assertThat(scene.messages.broken()).isEmpty();
        vote(1, 2, 2, 9);
        assertThat(scene.messages.broken()).singleElement().asString().contains("one vote");
    }

    @Test
    void aVoteForAnOlderLogIsFound() {
        vote(1, 2, 2, 4);
        assertThat(scene.messages.broken().toString()).contains("up-to-date");
    }
}
