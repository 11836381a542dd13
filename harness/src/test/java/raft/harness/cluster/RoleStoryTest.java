package raft.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

final class RoleStoryTest {
    private long number;

    private Transition role(String node, long term, String before, String role, String why) {
        number++;
        return Transition.ofRole(node, number, number, term, before, role, why);
    }

    private Transition vote(String node, long term, String candidate) {
        number++;
        return new Transition(node, number, number, "vote", term, candidate, "");
    }

    private List<String> story(List<Transition> changes, String node) {
        return RoleStory.of(changes, node).stream().map(RoleStory.Line::words).toList();
    }

    @Test
    void leaderWasElectedByVotesAfterATimeout() {
        List<Transition> changes =
                List.of(
                        role("n1", 1, "candidate", "leader", "a majority voted for this node"),
                        vote("n2", 1, "n1"),
                        role("n2", 1, "follower", "pre-candidate", "election timeout"),
                        role("n2", 2, "pre-candidate", "candidate", "a majority would vote"),
                        vote("n2", 2, "n2"),
                        vote("n3", 2, "n2"),
                        role("n2", 2, "candidate", "leader", "a majority voted for this node"),
                        role("n1", 2, "leader", "follower", "saw term 2 of n2"),
                        role("n1", 2, "follower", "follower", "heard of the leader"));
        assertThat(story(changes, "n2"))
                .containsExactly(
                        "n2 became leader in term 2: a majority voted for this node",
                        "n3 voted for n2",
                        "n2 became candidate in term 2: a majority would vote",
                        "n2 became pre-candidate in term 1: election timeout");
        assertThat(story(changes, "n1"))
                .containsExactly("n1 became follower in term 2: saw term 2 of n2");
        assertThat(story(changes, "n3")).isEmpty();
    }
}
