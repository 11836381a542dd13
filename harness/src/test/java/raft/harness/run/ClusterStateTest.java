package raft.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.cluster.NodeStatus;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Link;
import raft.harness.faults.Trigger;
import raft.harness.faults.Trigger.Stage;

import java.util.List;
import java.util.stream.Stream;

/** Tests with five nodes, with and without commit indexes in their status. */
final class ClusterStateTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5");

    private final ClusterState state = new ClusterState(NODES, FaultPlan.NONE, false);

    private static NodeStatus status(String node, String leader, long term, long commitIndex) {
        String role = node.equals(leader) ? "leader" : "follower";
        return new NodeStatus(node, true, role, term, leader, commitIndex, 0, 0, "");
    }

    private void observe(String leader, long term, long... commitIndexes) {
        state.observed(
                Stream.iterate(0, i -> i < NODES.size(), i -> i + 1)
                        .map(i ->
                                commitIndexes[i] < 0
                                        ? NodeStatus.unreachable(NODES.get(i))
                                        : status(NODES.get(i), leader, term, commitIndexes[i]))
                        .toList(),
                0);
    }

    private boolean hasCaughtUp(long fault) {
        return state.happened(new Trigger.OfFault(fault, Stage.CAUGHT_UP), 0);
    }

    private static FaultAction kill(String node) {
        return new FaultAction.Kill(List.of(node));
    }

    @Test
    void nodeWithTheLowestCommitIndexIsFurthestBehind() {
        observe("n1", 1, 90, 90, 70, 80, 90);
        assertThat(state.view().behind()).startsWith("n3", "n4");
        observe("n1", 1, 190, 190, -1, 80, 190);
        assertThat(state.view().behind()).startsWith("n3", "n4");
    }

    /**
     * A later fault may select the node that rejoined last. So nodes that rejoin together need a
     * fixed order, or a seed would not repeat its run.
     */
    @Test
    void nodesThatReturnTogetherHaveTheSameOrderInEveryRun() {
        state.faultStarted(1, new FaultAction.Kill(NODES));
        state.faultEnded(1, 0);
        assertThat(state.view().rejoined()).isEqualTo(NODES.reversed());
    }

    @Test
    void withoutCommitIndexesTheNodeThatWasAwayFirstIsFurthestBehind() {
        observe("n1", 1, 0, 0, 0, 0, 0);
        state.faultStarted(1, kill("n4"));
        state.faultStarted(2, kill("n2"));
        assertThat(state.view().away()).containsExactlyInAnyOrder("n2", "n4");
        assertThat(state.view().behind()).startsWith("n4", "n2");
        state.faultEnded(1, 0);
        assertThat(state.view().behind()).startsWith("n4", "n2");
        assertThat(state.view().rejoined()).containsExactly("n4");
        observe("n1", 1, 0, -1, 0, 0, 0);
        assertThat(state.view().behind()).startsWith("n2");
        state.faultEnded(2, 0);
        assertThat(state.view().rejoined()).containsExactly("n2", "n4");
    }

    @Test
    void nodeHasCaughtUpWhenItHasTheEntriesCommittedBeforeItsReturn() {
        observe("n1", 3, 50, 50, 50, 50, 50);
        state.faultStarted(1, kill("n4"));
        observe("n1", 3, 90, 90, 90, -1, 90);
        assertThat(hasCaughtUp(1)).isFalse();
        state.faultEnded(1, 0);
        assertThat(hasCaughtUp(1)).isFalse();
        observe("n1", 3, 99, 99, 99, 60, 99);
        assertThat(hasCaughtUp(1)).isFalse();
        observe("n1", 3, 120, 120, 120, 90, 120);
        assertThat(hasCaughtUp(1)).isTrue();
    }

    @Test
    void nodeOfAnOldTermHasNotCaughtUp() {
        observe("n1", 3, 0, 0, 0, 0, 0);
        state.faultStarted(1, kill("n4"));
        state.faultEnded(1, 0);
        state.observed(
                List.of(
                        status("n1", "n1", 4, 0),
                        status("n2", "n1", 4, 0),
                        status("n4", "n1", 3, 0)),
                0);
        assertThat(hasCaughtUp(1)).isFalse();
        observe("n1", 4, 0, 0, 0, 0, 0);
        assertThat(hasCaughtUp(1)).isTrue();
    }

    @Test
    void nodeThatTwoFaultsKeepAwayReturnsWithTheSecond() {
        state.faultStarted(1, kill("n4"));
        state.faultStarted(2, kill("n4"));
        state.faultEnded(1, 0);
        assertThat(state.view().away()).containsExactly("n4");
        assertThat(state.view().rejoined()).isEmpty();
        state.faultEnded(2, 0);
        assertThat(state.view().rejoined()).containsExactly("n4");
    }

    @Test
    void anotherLeaderIsOnlyNeededIfAMajorityRemainsWithoutTheOldOne() {
        observe("n1", 1, 0, 0, 0, 0, 0);
        assertThat(state.mustElect(kill("n1"))).isTrue();
        assertThat(state.mustElect(kill("n2"))).isFalse();
        assertThat(state.mustElect(new FaultAction.Kill(NODES))).isFalse();
        List<Link> mute =
                Stream.of("n2", "n3", "n4", "n5").map(node -> new Link("n1", node)).toList();
        assertThat(state.mustElect(new FaultAction.Cut(mute))).isTrue();
        assertThat(state.mustElect(new FaultAction.Cut(mute.subList(0, 2)))).isFalse();
        state.faultStarted(1, new FaultAction.Pause(List.of("n2", "n3")));
        assertThat(state.mustElect(kill("n1"))).isFalse();
    }
}
