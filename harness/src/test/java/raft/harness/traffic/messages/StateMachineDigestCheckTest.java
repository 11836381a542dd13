package raft.harness.traffic.messages;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.clients.program.Message;
import raft.harness.judge.RaftRules;
import raft.harness.judge.Rules;

import tools.jackson.databind.JsonNode;

final class StateMachineDigestCheckTest {
    private final RaftRules rules = new RaftRules();
    private final StateMachineDigestCheck states = new StateMachineDigestCheck(rules);
    private final ObservedNode n1 = started("n1", 0);
    private final ObservedNode n2 = started("n2", 1);

    private ObservedNode started(String name, int number) {
        ObservedNode node = new ObservedNode(name, number, rules);
        node.started(0);
        return node;
    }

    private void step(ObservedNode node, String fields) {
        JsonNode step = Message.JSON.readTree("{" + fields.replace('\'', '"') + "}");
        node.state.reported(step, 0);
        states.reported(node, step);
    }

    private String finding() {
        assertThat(rules.broken()).hasSize(1);
        assertThat(rules.broken().getFirst().rule()).isEqualTo(Rules.SAME_STATE);
        return rules.broken().getFirst().words();
    }

    @Test
    void nodesMayLagAndApplyTheirLogAgain() {
        step(n1, "'applied':1,'digest':'a'");
        step(n1, "'applied':3,'digest':7");
        step(n2, "'applied':1,'digest':'a'");
        n1.started(0);
        step(n1, "'applied':0,'digest':''");
        step(n1, "'applied':2,'digest':'b'");
        step(n2, "'applied':3,'digest':7");

        assertThat(rules.broken()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'applied':2",
                "'digest':'b'",
                "'applied':2,'digest':null",
                "'applied':[2],'digest':'b'",
                "'applied':2,'digest':{}"
            })
    void incompleteReportIsIgnored(String fields) {
        step(n1, "'applied':2,'digest':'c'");
        step(n2, "'applied':1,'digest':'a'");
        step(n2, fields);

        assertThat(rules.broken()).isEmpty();
    }

    @Test
    void snapshotWithoutSessionsIsExplained() {
        String write = "{'term':1,'op':{'type':'write','key':1,'value':5}}";
        step(n1, "'applied':3,'digest':'a'");
        states.offered(n2);
        step(n2, "'applied':2,'digest':'a'");
        step(n2, "'log':{'from':1,'entries':[" + write + ",{'term':1}," + write + "]}");
        step(n2, "'applied':3,'digest':'b'");
        step(n1, "'applied':3,'digest':'c'");

        assertThat(finding())
                .startsWith("n2 has applied the log up to index 3 and has the digest b, but n1")
                .contains("n2 installed a snapshot and was then at index 2")
                .contains("The entries 1 and 3 are both 'write 1 5'");
    }

    @Test
    void oldSnapshotIsExplained() {
        step(n1, "'applied':16,'digest':'a'");
        step(n1, "'applied':20,'digest':'b'");
        states.offered(n1);
        step(n1, "'applied':20,'digest':'a'");

        assertThat(finding())
                .contains("but earlier it had b there")
                .endsWith("n1 went back to the state of index 16");
    }

    @Test
    void ignoredSnapshotIsNotBlamedButARestartIs() {
        step(n1, "'applied':5,'digest':'a'");
        n1.started(0);
        step(n1, "'applied':4,'digest':'x'");
        states.offered(n1);
        step(n1, "'applied':4,'digest':'x'");
        step(n1, "'applied':5,'digest':'b'");

        assertThat(finding()).endsWith("n1 restarted with a saved state at index 4");
    }
}
