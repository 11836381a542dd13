package raft.harness.clients.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.sun.net.httpserver.HttpServer;

import org.junit.jupiter.api.Test;

import raft.base.Refusal;
import raft.client.Reply;
import raft.client.Request;
import raft.harness.clients.protocol.ScriptedNode.Step;
import raft.harness.cluster.NodeStatus;
import raft.harness.faults.ImpossibleRequestException;
import raft.harness.system.network.ClientNetwork;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

final class ProtocolOperatorTest {
    private static NodeStatus node(String name, String role, long term, String... voters) {
        return new NodeStatus(name, true, role, term, null, 9, 9, 9, List.of(voters), null, "{}");
    }

    @Test
    void votersAreThoseOfTheLeaderWhomAMajorityFollows() {
        assertThat(
                        ProtocolOperator.committedVoters(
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
                        ProtocolOperator.committedVoters(
                                List.of(
                                        node("n1", "leader", 4, "n1", "n2", "n3"),
                                        NodeStatus.unreachable("n2"),
                                        node("n3", "follower", 7, "n1", "n2", "n3"))))
                .isEmpty();
    }

    @Test
    void onlyVotersCountTowardsTheMajority() {
        assertThat(
                        ProtocolOperator.committedVoters(
                                List.of(
                                        node("n1", "leader", 4, "n1", "n2", "n3"),
                                        node("n4", "follower", 4, "n1", "n2", "n3"),
                                        node("n5", "follower", 4, "n1", "n2", "n3"))))
                .isEmpty();
    }

    @Test
    void votersAreUnknownWithoutALeaderOrDuringAChange() {
        assertThat(
                        ProtocolOperator.committedVoters(
                                List.of(node("n1", "follower", 4, "n1", "n2", "n3"))))
                .isEmpty();
        assertThat(
                        ProtocolOperator.committedVoters(
                                List.of(node("n1", "leader", 4), node("n2", "follower", 4))))
                .isEmpty();
    }

    @Test
    void anUnsupportedRequestIsImpossible() throws IOException {
        withLeaderThatRefuses((operator, leader) -> {
            assertThatThrownBy(() -> operator.add("n2", "n3"))
                    .isInstanceOf(ImpossibleRequestException.class);
            assertThatThrownBy(() -> operator.remove("n2", "n3"))
                    .isInstanceOf(ImpossibleRequestException.class);
            assertThat(leader.received)
                    .containsExactly(
                            new Request.Admin.AddLearner("n3", "n3:1"),
                            new Request.Admin.Remove("n3"));
        });
    }

    @Test
    void votersComeFromTheStatusWithoutARequest() throws IOException {
        withLeaderThatRefuses((operator, leader) -> {
            assertThat(operator.changesMembers()).isTrue();
            assertThat(assertDoesNotThrow(() -> operator.members("n1"))).containsExactly("n2");
            assertThat(leader.received).isEmpty();
        });
    }

    /**
     * Runs a test in which n2 has replaced the initial member n1 as the only voter. n2 refuses all
     * requests.
     */
    private static void withLeaderThatRefuses(BiConsumer<ProtocolOperator, ScriptedNode> test)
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
            var operator =
                    new ProtocolOperator(
                            new AdminClient(
                                    Map.of("n2", spare.address()), null, ClientNetwork.real()),
                            Map.of("n3", "n3:1"),
                            List.of("n1"),
                            statuses);
            test.accept(operator, spare);
        } finally {
            http.stop(0);
        }
    }
}
