package raft.harness.traffic.messages;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.clients.program.Message;
import raft.harness.judge.Judgment;
import raft.harness.judge.RaftRules;
import raft.harness.judge.Rules;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/**
 * Reports of a follower with snapshots. The follower has two entries of term 1. The leader has
 * committed four entries, of the terms 1, 2, 2 and 2.
 */
final class NodeStateTest {
    private final RaftRules rules = new RaftRules();
    private final ObservedNode leader = new ObservedNode("n1", 0, rules);
    private final ObservedNode follower = new ObservedNode("n2", 1, rules);
    private final ReportedStateRules steps =
            new ReportedStateRules(List.of(leader, follower), rules, null);

    private static ObjectNode json(String fields) {
        return (ObjectNode) Message.JSON.readTree("{" + fields.replace('\'', '"') + "}");
    }

    private void step(String input, String report) {
        Message message = Message.of("n1", "n2", json(input));
        ReportedStateRules.Before before = ReportedStateRules.before(follower, 0, 0);
        follower.state.handles(message);
        follower.state.reported(json(report), 0);
        steps.stepped(follower, before, message, 0, 0, 0);
    }

    @BeforeEach
    void start() {
        leader.state.reported(
                json(
                        "'role':'leader','term':2,'commit':4,'log':{'from':1,"
                                + "'entries':[{'term':1},{'term':2},{'term':2},{'term':2}]}"),
                0);
        step(
                "'type':'feed'",
                "'role':'follower','term':2,'commit':1,"
                        + "'log':{'from':1,'entries':[{'term':1},{'term':1}]}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'commit':4,'snapshot':{'index':4,'term':2}",
                "'snapshot':{'index':4,'term':2}",
                "'commit':4,'snapshot':4",
                "'commit':4,'snapshot':{'index':4,'term':2},'log':{'from':1,'entries':[]}",
                "'commit':4,'log':{'from':5,'entries':[]}",
                "'commit':4,'log':{'from':1,'entries':[]}",
                "'log':{'from':5,'entries':[]}",
                "'commit':4,'snapshot':null",
                "'commit':4"
            })
    void snapshotBeyondTheEndOfTheLogIsNoViolation(String report) {
        step("'type':'image'", report);
        assertThat(follower.state.lastIndex()).isEqualTo(4);
        step("'type':'feed'", "'commit':4,'log':{'from':5,'entries':[{'term':2}]}");
        step("'type':'vote'", "'role':'leader','term':3");

        assertThat(rules.broken()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'commit':2,'snapshot':{'index':2,'term':2}",
                "'commit':2,'log':{'from':3,'entries':[]}",
                "'commit':2,'log':{'from':3,'entries':[{'term':2}]}",
                "'log':{'from':3,'entries':[]}",
                "'commit':2"
            })
    void snapshotThatReplacesOldEntriesIsNoViolation(String report) {
        step("'type':'install_snapshot'", report);
        step("'type':'feed'", "'commit':4,'log':{'from':3,'entries':[{'term':2},{'term':2}]}");
        step("'type':'vote'", "'role':'leader','term':3");

        assertThat(rules.broken()).isEmpty();
    }

    @Test
    void entriesMayBeReplacedCommittedAndCompactedInOneStep() {
        step("'type':'feed','items':[{'term':2}]", "'commit':2");

        assertThat(rules.broken()).isEmpty();
    }

    @Test
    void snapshotKeepsTheEntriesAfterItsOwn() {
        step("'type':'feed'", "'snapshot':{'index':1,'term':1}");

        assertThat(follower.state.window(1, 10).entries()).extracting("index").containsExactly(2L);
    }

    @Test
    void snapshotOfAnEntryThatWasNotCommittedIsAViolation() {
        step("'type':'feed'", "'snapshot':{'index':2,'term':1}");

        assertThat(rules.broken()).extracting(Judgment::rule).contains(Rules.STATE_MACHINE_SAFETY);
    }

    @Test
    void heartbeatThatCommitsAnOldEntryIsAViolation() {
        step("'type':'feed'", "'commit':2");

        assertThat(rules.broken()).extracting(Judgment::rule).contains(Rules.STATE_MACHINE_SAFETY);
    }

    @Test
    void commitBeyondWhatAppendEntriesCarriesIsAViolation() {
        step("'type':'append_entries','prev_log_index':1,'entries':[]", "'commit':4");

        assertThat(rules.broken()).extracting(Judgment::rule).contains(Rules.COMMIT_INDEX);
    }

    @Test
    void entryInsideAnAssumedSnapshotRevealsTheViolation() {
        step("'type':'beat'", "'commit':4");
        assertThat(rules.broken()).isEmpty();

        step("'type':'feed'", "'log':{'from':2,'entries':[{'term':2},{'term':2},{'term':2}]}");

        assertThat(rules.broken().getFirst().words())
                .startsWith("n2 had committed up to index 4 when its log ended at 2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pre-candidate",
                "pre_candidate",
                "PreCandidate",
                "PRE_CANDIDATE",
                "StatePreCandidate",
                "pre-vote"
            })
    void preCandidateHasManySpellings(String role) {
        step("'type':'wake'", "'role':'" + role + "'");

        assertThat(follower.state.role()).isEqualTo("pre-candidate");
        assertThat(rules.broken()).isEmpty();
    }

    @Test
    void grantedPreVoteStartsNoTerm() {
        step("'type':'request_vote_res','term':3,'pre_vote':true", "'role':'follower'");

        assertThat(rules.broken()).isEmpty();
    }
}
