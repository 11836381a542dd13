package raft.harness.judge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.cluster.LogLine;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.Transition;

import java.util.stream.IntStream;

class RaftRulesTest {
    private final RaftRules rules = new RaftRules();
    private long number;

    private void see(String node, String topic, long term, Object value) {
        long millis = 10 * ++number;
        rules.see(new Transition(node, number, millis, topic, term, String.valueOf(value), ""));
    }

    private static LogWindow log(String node, long commitIndex, int... terms) {
        return new LogWindow(
                node,
                "",
                1,
                commitIndex,
                IntStream.range(0, terms.length)
                        .mapToObj(i -> new LogLine(i + 1, terms[i], "command", 0, ""))
                        .toList());
    }

    private void assertBroken(String... words) {
        assertThat(rules.broken()).extracting(Judgment::words).containsExactly(words);
    }

    @Test
    void wrongVoteNamesTheOwnerOfEachLog() {
        var own = new RaftRules.LastEntry(48, 2);
        assertThat(RaftRules.wrongVote("n3", "n2", 4, own, new RaftRules.LastEntry(53, 1)))
                .isEqualTo(
                        "n3 voted for n2 in term 4, but n3's last entry is newer (term 2) than"
                                + " n2's (term 1)");
        assertThat(RaftRules.wrongVote("n3", "n2", 4, own, new RaftRules.LastEntry(47, 2)))
                .isEqualTo(
                        "n3 voted for n2 in term 4, but n3's log is longer (48 entries) than n2's"
                                + " (47)");
    }

    @Test
    void correctReportsBreakNoRule() {
        see("n1", "vote", 1, "n1");
        see("n2", "vote", 1, "n1");
        see("n1", "role", 1, "leader");
        see("n1", "commit", 1, 3);
        see("n2", "truncate", 1, 2);
        see("n1", "role", 1, "");
        see("n1", "commit", 1, 1);
        see("n2", "vote", 2, "n2");
        see("n2", "role", 2, "leader");
        rules.see(log("n1", 2, 1, 1, 1));
        rules.see(log("n2", 3, 1, 1, 2));
        rules.leads("n2", 3, 1, index -> index == 3 ? 2 : 1);

        assertBroken();
    }

    @Test
    void aTermHasOneLeaderAndOneVoteOfEachNode() {
        see("n1", "role", 5, "leader");
        see("n2", "role", 5, "leader");
        see("n3", "vote", 17, "n1");
        see("n3", "role", 17, "");
        see("n3", "vote", 17, "n2");

        assertBroken(
                "n1 and n2 both led term 5",
                "n3 voted for n1 and for n2 in term 17, with a restart in between");
        assertThat(rules.broken()).extracting(Judgment::millis).containsExactly(20L, 50L);
    }

    @Test
    void termsAndCommitIndexesNeverDecrease() {
        see("n1", "term", 3, "");
        see("n1", "commit", 3, 9);
        see("n1", "commit", 3, 7);
        see("n1", "truncate", 3, 7);
        see("n1", "term", 2, "");

        assertBroken(
                "n1's commit index went back from 9 to 7",
                "n1 removed its log from index 7 on, but had committed up to 7",
                "n1 went back from term 3 to term 2");
    }

    @Test
    void aTermThatGoesBackNamesTheRestartBeforeIt() {
        see("n1", "term", 3, "");
        see("n1", "role", 0, "");
        see("n1", "term", 2, "");
        see("n1", "term", 1, "");

        assertBroken(
                "n1 went back from term 3 to term 2, with a restart in between",
                "n1 went back from term 2 to term 1");
    }

    @Test
    void aKilledNodeMayForgetATermThatOnlyItsRoleReported() {
        see("n1", "term", 3, "");
        see("n1", "role", 4, "candidate");
        see("n1", "role", 3, "");
        see("n1", "term", 3, "");

        assertBroken();
    }

    @Test
    void aNodeWithANewDiskMayForgetItsVoteAfterARestart() {
        see("n1", "vote", 7, "n2");
        see("n2", "vote", 7, "n2");
        rules.mayForget("n1");
        see("n1", "vote", 7, "n1");
        see("n1", "role", 0, "");
        see("n1", "vote", 7, "n3");
        see("n2", "role", 0, "");
        see("n2", "vote", 7, "n3");

        assertBroken(
                "n1 voted for n2 and for n1 in term 7",
                "n2 voted for n2 and for n3 in term 7, with a restart in between");
    }

    @Test
    void entriesOfOneTermAtOneIndexAreTheSame() {
        rules.holds("n1", 4, 2, 1, "put x 1");
        rules.holds("n2", 4, 3, 1, "put x 2");
        rules.holds("n3", 4, 2, 1, "put x 2");

        assertBroken("n3 and n1 have different entries of term 2 at index 4");
    }

    @Test
    void leaderOfAnOldTermMayLackWhatANewerTermCommitted() {
        see("n1", "term", 6, "");
        rules.committed("n1", 1, 1);
        rules.leads("n2", 5, 1, index -> -1);
        assertBroken();
        rules.leads("n2", 7, 1, index -> -1);
        assertBroken("n2 leads term 7 without the entry at index 1, which n1 had committed");
    }

    @Test
    void logsAgreeAndLeadersHaveAllCommittedEntries() {
        rules.see(log("n1", 2, 1, 1, 3));
        rules.see(log("n2", 2, 1, 2, 3));
        rules.leads("n3", 4, 1, index -> index == 1 ? 1 : -1);

        assertBroken(
                "n2 committed an entry of term 2 at index 2, but n1 committed one of term 1",
                "n2 and n1 have the same entry at index 3, but different ones before it",
                "n3 leads term 4 without the entry at index 2, which n1 had committed");
    }
}
