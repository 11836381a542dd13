package raft.harness.traffic.messages;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.clients.program.Message;
import raft.harness.cluster.RaftFields;
import raft.harness.faults.CoverageGoal;
import raft.harness.judge.RaftRules;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;

final class HardSituationsTest {
    private final RaftRules rules = new RaftRules();
    private final ObservedNode n1 = new ObservedNode("n1", 0, rules);
    private final ObservedNode n2 = new ObservedNode("n2", 1, rules);
    private final ClusterObserver observer =
            new ClusterObserver(List.of(n1, n2), rules, true, UserFieldNames.NONE, () -> {});

    private static Message message(String from, String to, String fields) {
        return Message.of(
                from,
                to,
                (ObjectNode) Message.JSON.readTree("{" + fields.replace('\'', '"') + "}"));
    }

    private void step(ObservedNode node, String fields) {
        long ledBefore = node.termAsLeader();
        Message step = message(node.name, Message.LAB, "'type':'step'," + fields);
        node.state.reported(step.body(), 0);
        observer.sent(node, null, step, ledBefore);
    }

    private Message send(ObservedNode from, ObservedNode to, String fields) {
        Message message = message(from.name, to.name, fields);
        observer.check(from, to, message, 0);
        observer.sent(from, to, message, from.termAsLeader());
        return message;
    }

    private void ask(ObservedNode node, String type) {
        observer.received(message("c1", node.name, "'type':'" + type + "'"));
    }

    @Test
    void readsAtOldAndNewLeaders() {
        step(n1, "'role':'leader','term':1");
        ask(n1, "read");
        step(n1, "'commit':2");
        ask(n1, "read");
        assertThat(observer.progress().goals().reached()).isEmpty();

        step(n2, "'role':'leader','term':2,'commit':1");
        ask(n1, "read");
        assertThat(observer.progress().goals().reached())
                .contains(CoverageGoal.READ_AT_OLD_LEADER)
                .doesNotContain(CoverageGoal.READ_AT_NEW_LEADER);
        ask(n2, "read");
        assertThat(observer.progress().goals().reached()).contains(CoverageGoal.READ_AT_NEW_LEADER);
    }

    @Test
    void snapshotAndThenLeadership() {
        step(n1, "'role':'leader','term':1");
        observer.received(send(n1, n2, "'type':'install_snapshot','term':1"));
        assertThat(observer.progress().goals().reached()).containsExactly(CoverageGoal.SNAPSHOT);

        step(n2, "'role':'leader','term':2");
        assertThat(observer.progress().goals().reached())
                .contains(CoverageGoal.LEADS_AFTER_SNAPSHOT);
    }

    @Test
    void onlyAForwardedWriteThatArrivesTwiceIsRepeated() {
        step(n2, "'role':'follower','term':1");
        ask(n2, "read");
        Message read = send(n2, n1, "'type':'relay'");
        ask(n2, "write");
        Message write = send(n2, n1, "'type':'relay'");
        List.of(read, read, write).forEach(message -> observer.received(message));
        assertThat(observer.progress().goals().reached()).isEmpty();

        observer.received(write);
        assertThat(observer.progress().goals().reached())
                .containsExactly(CoverageGoal.REPEATED_WRITE);
    }

    @Test
    void aSnapshotInsideAnAppend() {
        Scene scene = new Scene("", false);
        scene.beginCalmly();
        String append = "{'type':'append_entries','term':1,'commit_index':3%s}";
        scene.say(1, 2, append, "");
        assertThat(scene.messages.progress().goals().count(CoverageGoal.SNAPSHOT)).isZero();

        Said part = scene.say(1, 2, append, ",'serialized':['H4sIAAAA',true,false]");

        assertThat(scene.messages.progress().goals().count(CoverageGoal.SNAPSHOT)).isOne();
        assertThat(part.gists().getFirst().kind()).isEqualTo(RaftFields.Kind.SNAPSHOT);
    }
}
