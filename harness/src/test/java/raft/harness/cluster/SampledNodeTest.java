package raft.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.judge.Judgment;
import raft.harness.judge.RaftRules;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

final class SampledNodeTest {
    private final Map<String, SampledNode> nodes =
            Map.of("a", new SampledNode("a"), "b", new SampledNode("b"));
    private long millis;

    /** Gives the same answer several times, 250 ms apart. */
    private void answers(
            String node, int count, String role, long term, String vote, long commit, long... log) {
        List<LogLine> lines =
                IntStream.range(0, log.length)
                        .mapToObj(i -> new LogLine(i + 1, log[i], "command", 0, ""))
                        .toList();
        for (int i = 0; i < count; i++) {
            millis += 250;
            nodes.get(node).see(new SampledNode.Sample(role, term, vote, commit, lines, 0), millis);
        }
    }

    private List<Rule> broken() {
        RaftRules rules = new RaftRules();
        nodes.values().forEach(node -> node.transitionsAfter(0).forEach(rules::see));
        nodes.values().forEach(node -> rules.see(node.window(1, 100)));
        return rules.broken().stream().map(Judgment::rule).toList();
    }

    @Test
    void entriesThatASnapshotHasReplacedAreNotCommitted() {
        answers("a", 2, "leader", 2, "a", 2, 1, 2);
        answers("b", 2, "follower", 2, "a", 1, 1, 1);
        for (int i = 0; i < 2; i++) {
            nodes.get("b").see(new SampledNode.Sample("follower", 2, "a", 2, null, 2), millis);
        }

        assertThat(broken()).isEmpty();
        assertThat(nodes.get("b").window(1, 100).firstIndex()).isEqualTo(3);
    }

    @Test
    void twoLeadersOfOneTermAreFound() {
        answers("a", 2, "leader", 3, "a", 0);
        answers("b", 2, "leader", 3, "b", 0);
        assertThat(broken()).containsExactly(Rules.ONE_LEADER);
    }

    @Test
    void leaderOfTwoTermsInARowIsSeenInBoth() {
        answers("a", 2, "leader", 3, "a", 0);
        answers("a", 2, "leader", 4, "a", 0);
        answers("b", 2, "leader", 4, "b", 0);
        assertThat(broken()).containsExactly(Rules.ONE_LEADER);
    }

    @Test
    void answerWithAnOldRoleAndANewTermAccusesNobody() {
        answers("a", 4, "leader", 3, "a", 0);
        answers("a", 1, "leader", 4, "b", 0);
        answers("a", 2, "follower", 4, "b", 0);
        answers("b", 2, "leader", 4, "b", 0);
        assertThat(broken()).isEmpty();
    }

    @Test
    void nodeMayForgetWhatItHasJustReported() {
        answers("a", 12, "follower", 3, "b", 5);
        answers("a", 2, "candidate", 4, "a", 5);
        answers("a", 2, "follower", 3, "b", 0);
        answers("a", 2, "follower", 4, "b", 5);
        assertThat(broken()).isEmpty();
    }

    @Test
    void nodeMustNotForgetAnOldTerm() {
        answers("a", 12, "follower", 3, "b", 5);
        answers("a", 2, "candidate", 4, "a", 5);
        answers("a", 2, "follower", 0, "", 0);
        assertThat(broken()).containsExactly(Rules.TERMS);
    }

    @Test
    void nodeMustNotChangeAnOldVote() {
        answers("a", 12, "follower", 3, "b", 5);
        answers("a", 2, "follower", 3, "c", 5);
        assertThat(broken()).containsExactly(Rules.ONE_VOTE);
    }

    @Test
    void commitIndexThatWasReadAfterTheLogCommitsNoReplacedEntry() {
        answers("b", 2, "leader", 2, "b", 2, 1, 2);
        answers("a", 2, "follower", 2, "b", 1, 1, 1);
        answers("a", 1, "follower", 2, "b", 2, 1, 1);
        assertThat(broken()).isEmpty();
    }

    @Test
    void differentCommittedEntriesAreFound() {
        answers("b", 2, "leader", 2, "b", 2, 1, 2);
        answers("a", 2, "follower", 2, "b", 2, 1, 1);
        assertThat(broken()).containsExactly(Rules.STATE_MACHINE_SAFETY);
    }
}
