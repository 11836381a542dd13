package raft.harness.clients.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpServer;

import org.junit.jupiter.api.Test;

import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Transition;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

final class StatusProbeTest {
    @Test
    void votersAreThoseOfACommittedConfigurationOnly() throws Exception {
        String members =
                "\"members\":[{\"id\":\"n1\",\"voter\":true},{\"id\":\"n2\",\"voter\":false}]}}";
        assertThat(
                        StatusProbe.parse("n1", "{\"configuration\":{\"committed\":true," + members)
                                .voters())
                .containsExactly("n1");
        assertThat(
                        StatusProbe.parse(
                                        "n1", "{\"configuration\":{\"committed\":false," + members)
                                .voters())
                .isEmpty();
    }

    @Test
    void aStatusDocumentIsRead() throws IOException {
        String body =
                "{\"id\":\"n1\",\"role\":\"leader\",\"term\":3,\"leader\":\"n1\",\"commitIndex\":7,"
                        + "\"appliedIndex\":6,\"lastIndex\":8,\"more\":{}}";
        assertThat(StatusProbe.parse("n1", body))
                .isEqualTo(new NodeStatus("n1", true, "leader", 3, "n1", 7, 6, 8, body));
    }

    @Test
    void missingFieldsAreEmpty() throws IOException {
        assertThat(StatusProbe.parse("n1", "{\"leader\":null}"))
                .isEqualTo(new NodeStatus("n1", true, "", 0, null, 0, 0, 0, "{\"leader\":null}"));
    }

    @Test
    void otherAnswersAreRefused() {
        assertThatIOException().isThrownBy(() -> StatusProbe.parse("n1", "<html>"));
        assertThatIOException().isThrownBy(() -> StatusProbe.parse("n1", "[]"));
    }

    /**
     * When a node restarts, the probe reads the node's events (/trace) from the beginning again.
     * The probe must not mistake a missing answer for a restart.
     */
    @Test
    void eventsAreNotRepeatedAfterAMissingAnswer() throws IOException {
        var hangs = new AtomicBoolean();
        HttpServer node = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        node.createContext(
                "/trace",
                exchange -> {
                    boolean all = exchange.getRequestURI().getQuery().equals("after=0");
                    String line = "{\"n\":%d,\"term\":1,\"event\":\"term\"}\n";
                    String lines = (all ? line.formatted(1) : "") + line.formatted(2);
                    exchange.sendResponseHeaders(hangs.getAndSet(false) ? 503 : 200, 0);
                    exchange.getResponseBody().write(lines.getBytes(StandardCharsets.UTF_8));
                    exchange.close();
                });
        node.start();
        try (var probe =
                new StatusProbe(
                        ProtocolSystem.ofImage("none"), Map.of("n1", node.getAddress()), null)) {
            List<Transition> first = probe.transitions(Map.of(), 5_000).join();
            assertThat(first).extracting(Transition::number).containsExactly(1L, 2L);
            hangs.set(true);
            for (int i = 0; i < 2; i++) {
                assertThat(probe.transitions(Map.of("n1", first.getLast()), 5_000).join())
                        .isEmpty();
            }
        } finally {
            node.stop(0);
        }
    }
}
