package raft.harness.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import org.junit.jupiter.api.Test;

import raft.base.Refusal;
import raft.client.Reply;
import raft.client.Request;
import raft.harness.cluster.NodeStatus;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.protocol.ScriptedNode.Step;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

final class AdministrationTest {
    private static NodeStatus node(String name, String role, long term, String... voters) {
        return new NodeStatus(name, true, role, term, null, 9, 9, 9, List.of(voters), null, "{}");
    }

    @Test
    void votersAreThoseOfTheLeaderWhomAMajorityFollows() {
        assertThat(
                        Administration.committedVoters(
                                List.of(
                                        node("n1", "leader", 4, "n1", "n2", "n3"),
                                        node("n2", "leader", 7, "n2", "n3", "n4"),
                                        node("n3", "follower", 7, "n1", "n2", "n3"),
                                        node("n4", "follower", 7))))
                .containsExactly("n2", "n3", "n4");
    }

    @Test
    void deposedLeaderIsNotBelievedWhileItsSuccessorIsDown() {
        assertThat(
                        Administration.committedVoters(
                                List.of(
                                        node("n1", "leader", 4, "n1", "n2", "n3"),
                                        NodeStatus.unreachable("n2"),
                                        node("n3", "follower", 7, "n1", "n2", "n3"))))
                .isEmpty();
    }

    @Test
    void onlyVotersCountTowardsTheMajority() {
        assertThat(
                        Administration.committedVoters(
                                List.of(
                                        node("n1", "leader", 4, "n1", "n2", "n3"),
                                        node("n4", "follower", 4, "n1", "n2", "n3"),
                                        node("n5", "follower", 4, "n1", "n2", "n3"))))
                .isEmpty();
    }

    @Test
    void votersAreUnknownWithoutALeaderOrDuringAChange() {
        assertThat(
                        Administration.committedVoters(
                                List.of(node("n1", "follower", 4, "n1", "n2", "n3"))))
                .isEmpty();
        assertThat(
                        Administration.committedVoters(
                                List.of(node("n1", "leader", 4), node("n2", "follower", 4))))
                .isEmpty();
    }

    @Test
    void votersThatCouldNotBeRestoredAreRestoredAgain() throws IOException {
        withLeaderThatRefuses(
                (administration, leader) -> {
                    administration.grow(1, "n3");
                    administration.restoreAll();
                    leader.received.clear();
                    administration.restoreAll();
                    assertThat(leader.received).containsExactly(new Request.Admin.Remove("n2"));
                });
    }

    @Test
    void healingASkippedGrowthRemovesNoVoter() throws IOException {
        withLeaderThatRefuses(
                (administration, leader) -> {
                    assertThat(administration.grow(1, "n2").status()).isEqualTo(Status.SKIPPED);
                    assertThat(administration.ungrow(1, "n2").status()).isEqualTo(Status.SKIPPED);
                    assertThat(leader.received).isEmpty();
                });
    }

    /**
     * Runs a test in which n2 has replaced the initial member n1 as the only voter. n2 refuses all
     * requests.
     */
    private static void withLeaderThatRefuses(BiConsumer<Administration, ScriptedNode> test)
            throws IOException {
        String status =
                """
                {"role": "leader", "term": 1, "configuration":
                    {"committed": true, "members": [{"id": "n2", "voter": true}]}}
                """;
        HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        http.createContext(
                "/status",
                exchange -> {
                    // On a reused connection, each answer would wait 40 ms for a delayed ACK.
                    exchange.getResponseHeaders().add("Connection", "close");
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write(status.getBytes(StandardCharsets.UTF_8));
                    exchange.close();
                });
        http.start();
        Step refuse = new Step.Say(new Reply.Refused(Refusal.UNSUPPORTED, null, "no"));
        try (var spare = new ScriptedNode(_ -> refuse);
                var statuses =
                        new StatusProbe(
                                ProtocolSystem.ofImage("none"),
                                Map.of("n2", http.getAddress()),
                                null)) {
            var administration =
                    new Administration(
                            Map.of("n2", spare.address()),
                            null,
                            Map.of("n3", "n3:1"),
                            List.of("n1"),
                            statuses);
            test.accept(administration, spare);
        } finally {
            http.stop(0);
        }
    }
}
