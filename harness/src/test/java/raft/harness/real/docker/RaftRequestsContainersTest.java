package raft.harness.real.docker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.cluster.NodeStatus;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.real.docker.StandInCluster.Injected;
import raft.harness.real.docker.engine.Containers;
import raft.harness.real.docker.engine.PodShell;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Injects membership changes and other administrative requests, on three real nodes and a spare
 * one. The results are checked in the nodes' own status, not only in the fault's outcome.
 */
@Tag("containers")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RaftRequestsContainersTest {
    private static final long COMMAND_MILLIS = 20_000;

    private final StandInCluster cluster;

    RaftRequestsContainersTest(@TempDir Path folder) throws IOException {
        ContainerEngine.require().close();
        cluster = StandInCluster.startReal(folder, 3, 1);
    }

    @AfterEach
    void membersAreAsAtTheStart() throws Exception {
        cluster.cluster().healAll();
        assertThat(voters()).containsExactlyInAnyOrder("n1", "n2", "n3");
    }

    @AfterAll
    void close() {
        cluster.close();
    }

    private static FaultOutcome assertProven(FaultOutcome outcome) {
        assertThat(outcome.status()).as("%s", outcome).isEqualTo(Status.INSTALLED);
        return outcome;
    }

    private NodeStatus leader() throws InterruptedException {
        long deadline = System.nanoTime() + 15_000_000_000L;
        while (System.nanoTime() < deadline) {
            NodeStatus leader =
                    cluster.observe().stream()
                            .filter(NodeStatus::isLeader)
                            .max(Comparator.comparingLong(NodeStatus::term))
                            .orElse(null);
            if (leader != null && !leader.voters().isEmpty()) {
                return leader;
            }
            Thread.sleep(50);
        }
        throw new AssertionError("there is no leader");
    }

    private NodeStatus status(String node) throws InterruptedException {
        return cluster.observe().stream()
                .filter(status -> status.node().equals(node))
                .findFirst()
                .orElseThrow();
    }

    private Set<String> voters() throws InterruptedException {
        return new TreeSet<>(leader().voters());
    }

    private String follower() throws InterruptedException {
        String leader = leader().node();
        return voters().stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
    }

    private static long snapshotIndex(NodeStatus status) {
        return JsonMapper.shared().readTree(status.json()).at("/snapshot/index").asLong(0);
    }

    private static String bootId(NodeStatus status) {
        return JsonMapper.shared().readTree(status.json()).at("/bootId").asString();
    }

    @Test
    void spareNodeJoinsAndLeavesTheCluster() throws Exception {
        assertThat(cluster.cluster().nodes()).containsExactly("n1", "n2", "n3");
        assertThat(cluster.cluster().traits().spares()).containsExactly("n4");
        assertThat(cluster.cluster().impossible()).doesNotContainKey(FaultKind.MEMBERSHIP_GROW);
        assertThat(status("n4").lastIndex()).isZero();

        Injected grown = cluster.inject(new FaultAction.AddVoter("n4"));
        assertProven(grown.outcome());
        assertThat(voters()).containsExactlyInAnyOrder("n1", "n2", "n3", "n4");
        assertThat(status("n4").voters()).contains("n4");
        assertThat(status("n4").appliedIndex()).isPositive();

        assertProven(cluster.heal(grown));
        assertThat(voters()).containsExactlyInAnyOrder("n1", "n2", "n3");
        // The second time, the node still has its old log.
        Injected again = cluster.inject(new FaultAction.AddVoter("n4"));
        assertProven(again.outcome());
        assertProven(cluster.heal(again));
    }

    @Test
    void nodeWithoutAPodCannotBeAdded() throws Exception {
        Injected grown = cluster.inject(new FaultAction.AddVoter("n5"));
        assertThat(grown.outcome().status()).isEqualTo(Status.SKIPPED);
        assertThat(grown.outcome().evidence().getFirst()).contains("there is no pod for n5");
    }

    @Test
    void followerIsRemovedAndAddedAgain() throws Exception {
        String follower = follower();
        Injected shrunk = cluster.inject(new FaultAction.RemoveVoter(follower));
        assertProven(shrunk.outcome());
        assertThat(voters()).hasSize(2).doesNotContain(follower);
        // With two voters, none may be removed.
        Injected second = cluster.inject(new FaultAction.RemoveVoter(follower()));
        assertThat(second.outcome().status()).isEqualTo(Status.SKIPPED);
        assertThat(second.outcome().evidence().getFirst()).contains("two voters must stay");
        assertProven(cluster.heal(shrunk));
        assertThat(status(follower).voters()).contains(follower);
    }

    @Test
    void removalThatIsOnlyAskedForHappensAndIsHealed() throws Exception {
        String follower = follower();
        Injected asked =
                cluster.inject(
                        new FaultAction.AdminRequest(
                                FaultAction.AdminRequest.Change.REMOVE, leader().node(), follower));
        assertProven(asked.outcome());
        long deadline = System.nanoTime() + 15_000_000_000L;
        while (voters().contains(follower) && System.nanoTime() < deadline) {
            Thread.sleep(50);
        }
        assertThat(voters()).doesNotContain(follower);
        assertProven(cluster.heal(asked));
        assertThat(status(follower).voters()).contains(follower);
    }

    @Test
    void memberIsAddedAgainOnceAMajorityRuns() throws Exception {
        String out = follower();
        Injected shrunk = cluster.inject(new FaultAction.RemoveVoter(out));
        assertProven(shrunk.outcome());
        // Both remaining voters are needed for a majority.
        Injected frozen = cluster.inject(new FaultAction.Pause(List.of(follower())));
        assertProven(frozen.outcome());
        assertThat(cluster.heal(shrunk).status()).isEqualTo(Status.INDETERMINATE);
        assertProven(cluster.heal(frozen));
        assertProven(cluster.heal(shrunk));
        assertThat(voters()).contains(out);
    }

    @Test
    void anotherNodeLeadsAfterTheLeaderIsRemoved() throws Exception {
        NodeStatus before = leader();
        Injected removed = cluster.inject(new FaultAction.RemoveVoter(before.node()));
        assertProven(removed.outcome());
        NodeStatus after = leader();
        assertThat(after.node()).isNotEqualTo(before.node());
        assertThat(after.term()).isGreaterThan(before.term());
        assertThat(after.voters()).hasSize(2).doesNotContain(before.node());
        assertProven(cluster.heal(removed));
    }

    @Test
    void replacedMemberStartsEmptyAndCatchesUp() throws Exception {
        NodeStatus before = status(follower());
        // A marker file shows whether the data was deleted. The log cannot show this: if a
        // removed node asks for votes, the leader sends it the log again.
        PodShell files = cluster.cluster().pod(before.node()).shell();
        String old = Containers.FILES + "/old-file";
        files.check("touch " + old, COMMAND_MILLIS);
        Injected replaced = cluster.inject(new FaultAction.ReplaceVoter(before.node()));
        assertProven(replaced.outcome());
        NodeStatus wiped = status(before.node());
        assertThat(bootId(wiped)).isNotEqualTo(bootId(before));
        assertThat(files.run("test -e " + old, COMMAND_MILLIS).ok()).as("%s exists", old).isFalse();
        assertThat(voters()).doesNotContain(before.node());
        assertProven(cluster.heal(replaced));
        assertThat(status(before.node()).appliedIndex())
                .isGreaterThanOrEqualTo(before.appliedIndex());
    }

    @Test
    void chosenNodeBecomesLeader() throws Exception {
        NodeStatus before = leader();
        String follower = follower();
        Injected transfer = cluster.inject(new FaultAction.TransferLeadership(follower));
        assertProven(transfer.outcome());
        assertThat(leader().node()).isEqualTo(follower);
        assertThat(leader().term()).isGreaterThan(before.term());
        assertProven(cluster.heal(transfer));
    }

    @Test
    void requestedElectionStartsANewTerm() throws Exception {
        NodeStatus before = leader();
        String follower = follower();
        Injected election = cluster.inject(new FaultAction.StartElection(follower));
        assertProven(election.outcome());
        assertThat(leader().term()).isGreaterThan(before.term());
        assertThat(leader().node()).isEqualTo(follower);
        assertProven(cluster.heal(election));
    }

    @Test
    void snapshotCompactsTheLog() throws Exception {
        List<String> all = List.of("n1", "n2", "n3");
        long applied = leader().appliedIndex();
        Injected snapshot = cluster.inject(new FaultAction.TakeSnapshot(all));
        assertProven(snapshot.outcome());
        assertThat(snapshot.outcome().evidence()).hasSize(3);
        assertThat(snapshotIndex(leader())).isGreaterThanOrEqualTo(applied);
    }

    @Test
    void nodeThatIsDownTakesItsSnapshotWhenItIsBack() throws Exception {
        List<String> down = List.of(follower());
        Injected kill = cluster.inject(new FaultAction.Kill(down));
        assertProven(kill.outcome());
        Injected snapshot =
                cluster.injectWhileHealing(
                        new FaultAction.TakeSnapshot(List.of("n1", "n2", "n3")), kill);
        assertProven(snapshot.outcome());
    }
}
