package raft.harness.real.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import raft.harness.clients.program.ClientSystem;
import raft.harness.clients.program.Program;
import raft.harness.clients.program.UserClient;
import raft.harness.clients.protocol.StatusProbe;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Timeline;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultAction.AdminRequest.Change;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.system.Operator;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Changes the members of a store whose followers pass nothing on, and whose new members must run.
 */
final class OperationsTest {
    private final List<String> members = new ArrayList<>(List.of("n1", "n2", "n3"));
    private final List<String> deeds = new ArrayList<>();
    private Status nextStart = Status.INSTALLED;
    private String overheardLeader = "n2";
    private boolean reportsRoles = true;
    private StatusProbe statuses;
    private Operations operations;

    private final class Store implements Operator, Operations.Returns {
        @Override
        public boolean rejoinsEmpty() {
            return true;
        }

        @Override
        public boolean rejoinsRunning() {
            return true;
        }

        @Override
        public List<String> members(String via) throws IOException {
            if (!via.equals(members.getFirst())) {
                throw new IOException("not the leader");
            }
            return members;
        }

        @Override
        public void add(String via, String node) {
            deeds.add("add");
            members.add(node);
        }

        @Override
        public void remove(String via, String node) {
            members.remove(node);
        }

        @Override
        public void transfer(String via, String to) {
            deeds.add(via + " hands over to " + to);
            overheardLeader = to;
        }

        @Override
        public FaultOutcome empty(long fault, String node) {
            deeds.add("empty");
            return new FaultOutcome(Status.INSTALLED, List.of("empty"));
        }

        @Override
        public FaultOutcome start(long fault, String node) {
            deeds.add("start");
            return new FaultOutcome(nextStart, List.of("start"));
        }
    }

    @BeforeEach
    void firstMemberLeads() throws IOException {
        var system =
                new ClientSystem(
                        "store", new UserClient(new Program(List.of("unused")), null, false)) {
                    @Override
                    public CompletableFuture<NodeStatus> status(
                            HttpClient http, String node, InetSocketAddress at, long millis) {
                        String role =
                                reportsRoles && node.equals(members.getFirst())
                                        ? "leader"
                                        : "follower";
                        return CompletableFuture.completedFuture(
                                new NodeStatus(node, true, role, 1, null, 0, 0, 0, ""));
                    }
                };
        var unused = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        statuses = new StatusProbe(system, Map.of("n1", unused, "n2", unused, "n3", unused), null);
        Store store = new Store();
        operations =
                new Operations(
                        () -> store, List.copyOf(members), statuses, Eavesdropper.NONE, store);
    }

    @AfterEach
    void close() {
        statuses.close();
    }

    @Test
    void leaderRemovesItselfAndRunsBeforeItIsAdded() {
        assertThat(operations.remove(1, "n1").status()).isEqualTo(Status.INSTALLED);
        assertThat(members).containsExactly("n2", "n3");

        assertThat(operations.restore(1).status()).isEqualTo(Status.INSTALLED);
        assertThat(deeds).startsWith("empty", "start", "add");
    }

    @Test
    void aTransferFindsTheLeaderInTheMessagesIfNoNodeReportsItsRole() {
        var messages =
                new Eavesdropper() {
                    @Override
                    public boolean showsRoles() {
                        return true;
                    }

                    @Override
                    public NodeStatus status(NodeStatus asked) {
                        String role = asked.node().equals(overheardLeader) ? "leader" : "follower";
                        return new NodeStatus(asked.node(), true, role, 1, null, 0, 0, 0, "");
                    }
                };
        reportsRoles = false;
        Store store = new Store();
        var overhearing = new Operations(() -> store, members, statuses, messages, store);

        assertThat(overhearing.transfer("n3").status()).isEqualTo(Status.INSTALLED);
        assertThat(deeds).containsExactly("n2 hands over to n3");
    }

    private void retry() {
        try (var lane = new Lane("requests", Timeline.real())) {
            operations.retryOn(lane);
            lane.submit(() -> true).join();
        }
    }

    @Test
    void retryBringsAMemberBackOnlyAfterItsHealHasFailedAndKeepsTheProof() {
        assertThat(operations.remove(1, "n3").status()).isEqualTo(Status.INSTALLED);
        retry();
        assertThat(members).doesNotContain("n3");

        nextStart = Status.INDETERMINATE;
        assertThat(operations.restore(1).status()).isEqualTo(Status.INDETERMINATE);
        nextStart = Status.INSTALLED;
        retry();

        assertThat(members).contains("n3");

        assertThat(operations.restore(1).status()).isEqualTo(Status.INSTALLED);
    }

    private Status ask(long fault, Change change, String node) {
        return operations.ask(fault, new FaultAction.AdminRequest(change, "n1", node)).status();
    }

    @Test
    void twoMembersCanBeAwayAtOnce() {
        assertThat(operations.remove(1, "n2").status()).isEqualTo(Status.INSTALLED);
        assertThat(ask(2, Change.REMOVE, "n2")).isEqualTo(Status.SKIPPED);
        assertThat(ask(3, Change.REMOVE, "n3")).isEqualTo(Status.INSTALLED);

        assertThat(operations.restore(3).status()).isEqualTo(Status.INSTALLED);
        assertThat(members).containsExactly("n1", "n3");
        assertThat(ask(4, Change.ADD, "n2")).isEqualTo(Status.INSTALLED);
        assertThat(operations.restore(1).status()).isEqualTo(Status.INSTALLED);
        assertThat(members).containsExactly("n1", "n3", "n2");
        assertThat(Collections.frequency(deeds, "empty")).isEqualTo(2);
    }

    @Test
    void aNodeKeepsItsFilesIfItsRemovalWasOverwritten() {
        assertThat(operations.remove(1, "n3").status()).isEqualTo(Status.INSTALLED);
        members.add("n3");

        assertThat(operations.restore(1).status()).isEqualTo(Status.INSTALLED);
        assertThat(deeds).containsExactly("start");
    }

    @Test
    void healingASkippedAdditionRemovesNobody() {
        assertThat(operations.add(1, "n2").status()).isEqualTo(Status.SKIPPED);
        assertThat(operations.undoAddition(1).status()).isEqualTo(Status.SKIPPED);
        assertThat(members).contains("n2");
    }

    @Test
    void theInitialMembersReturnAfterChangesThatWereNeverHealed() {
        assertThat(
                        List.of(
                                operations.add(1, "n4"),
                                operations.remove(2, "n3"),
                                operations.add(3, "n3"),
                                operations.remove(4, "n3")))
                .map(FaultOutcome::status)
                .containsOnly(Status.INSTALLED);
        assertThat(members).containsExactly("n1", "n2", "n4");

        operations.restoreAll();

        assertThat(members).containsExactly("n1", "n2", "n3");
    }

    @Test
    void membersThatCouldNotBeRestoredAreRestoredAgain() {
        assertThat(operations.remove(1, "n3").status()).isEqualTo(Status.INSTALLED);
        nextStart = Status.INDETERMINATE;
        operations.restoreAll();
        assertThat(members).doesNotContain("n3");

        nextStart = Status.INSTALLED;
        operations.restoreAll();

        assertThat(members).contains("n3");
    }
}
