package raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import raft.base.Bytes;
import raft.base.Refusal;
import raft.client.ClientCodec;
import raft.client.Limits;
import raft.client.Reply;
import raft.client.Request;
import raft.client.ServerHello;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Checks the limits for clients, and that a client is told when it exceeds one. */
@Timeout(300)
final class LimitsTest {
    @TempDir private Path folder;
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();

    @SuppressWarnings("NullAway.Init") // set by each test
    private Node node;

    private void startNode(String... limits) throws Exception {
        int port;
        try (ServerSocket any = TestCluster.freePort()) {
            port = any.getLocalPort();
        }
        List<String> options = new ArrayList<>(List.of(limits));
        options.addAll(
                List.of(
                        "--node-id=n1",
                        "--cluster-id=lab",
                        "--members=n1=127.0.0.1:" + port,
                        "--client-listen=127.0.0.1:0",
                        "--data-dir=" + folder.resolve("data")));
        node =
                Node.start(
                        NodeConfig.parse(Map.of(), options),
                        new Log(log, NodeClock.SYSTEM, "n1"),
                        (status, what, cause) -> {
                            throw new AssertionError(what, cause);
                        });
    }

    @AfterEach
    void stopNode() {
        node.close();
    }

    @Test
    void aNewConnectionTakesThePlaceOfTheOneThatIsIdleForTheLongestTime() throws Exception {
        startNode("--client-connections-max=2");
        try (RawClient first = greeted();
                RawClient second = greeted()) {
            ask(first);
            try (RawClient third = greeted()) {
                assertThat(second.isClosedByServer()).isTrue();
                ask(third);
                ask(first);
            }
        }
        assertThat(count("clientsClosedIdle")).isEqualTo(1);
    }

    @Test
    void aNewConnectionIsRefusedIfAllOthersAreInTheMiddleOfARequest() throws Exception {
        startNode("--client-connections-max=1");
        try (RawClient busy = greeted()) {
            ByteBuffer first = ClientCodec.encodeCall(1, new Request.Get(Bytes.ofText("k")));
            ByteBuffer second = ClientCodec.encodeCall(2, new Request.Get(Bytes.ofText("k")));
            // Send the first request and the start of the second in one write. The first answer
            // then proves that the node has received a part of the second request.
            busy.write(ByteBuffer.allocate(100).put(first).put(second.slice(0, 5)));
            assertThat(busy.answer().id()).isEqualTo(1);
            try (RawClient newcomer = connect()) {
                assertThat(newcomer.serverHello())
                        .isEqualTo(
                                new ServerHello.Refused(1, "This node has too many connections."));
                assertThat(newcomer.isClosedByServer()).isTrue();
            }
            busy.write(ByteBuffer.allocate(100).put(second.position(5)));
            assertThat(busy.answer().id()).isEqualTo(2);
        }
    }

    private static void ask(RawClient client) throws IOException {
        client.send(1, new Request.Get(Bytes.ofText("k")));
        assertThat(client.answer().id()).isEqualTo(1);
    }

    private long count(String counter) throws Exception {
        return node.status().counters().stream()
                .filter(count -> count.name().equals(counter))
                .findAny()
                .orElseThrow()
                .value();
    }

    @Test
    void silentConnectionsAreClosed() throws Exception {
        startNode("--client-idle-ms=300", "--handshake-ms=300");
        try (RawClient silent = connect();
                RawClient idle = greeted()) {
            assertThat(silent.serverHello())
                    .isEqualTo(new ServerHello.Refused(1, "No handshake within 300 ms."));
            assertThat(silent.isClosedByServer()).isTrue();
            assertThat(idle.isClosedByServer()).isTrue();
        }
    }

    @Test
    void aFrameTooLongIsRefusedBeforeItArrives() throws Exception {
        startNode();
        try (RawClient client = greeted()) {
            client.write(ByteBuffer.allocate(4).putInt(Limits.FRAME_BYTES_MAX + 1));
            assertThat(client.answer().reply())
                    .isInstanceOfSatisfying(
                            Reply.Refused.class,
                            refused -> assertThat(refused.reason()).isEqualTo(Refusal.TOO_LARGE));
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void aFullStoreTakesNothingMoreUntilSomethingIsDeleted() throws Exception {
        startNode("--store-mib=8");
        try (RawClient client = greeted()) {
            int stored = 0;
            while (put(client, stored) instanceof Reply.Ok) {
                stored++;
            }
            assertThat(stored).isEqualTo(7);
            assertThat(put(client, stored))
                    .isEqualTo(
                            new Reply.Refused(
                                    Refusal.NO_SPACE,
                                    "n1",
                                    "The store is full; delete something first."));
            assertThat(node.status().space().lacking()).isEqualTo("the store is full");
            assertThat(log.toString(StandardCharsets.UTF_8))
                    .contains("no space: the store is full");
            client.send(1, new Request.Get(key(0)));
            assertThat(client.answer().reply()).isInstanceOf(Reply.Ok.class);
            client.send(2, new Request.Delete(key(0)));
            assertThat(client.answer().reply()).isInstanceOf(Reply.Ok.class);
            assertThat(put(client, stored)).isInstanceOf(Reply.Ok.class);
        }
    }

    /** Sends a put, and retries until the node is the leader. */
    private static Reply put(RawClient client, int number) throws IOException {
        while (true) {
            client.send(1, new Request.Put(key(number), Bytes.wrap(new byte[1 << 20])));
            Reply reply = client.answer().reply();
            if (!(reply instanceof Reply.Refused refused)
                    || refused.reason() != Refusal.NOT_LEADER) {
                return reply;
            }
        }
    }

    private static Bytes key(int number) {
        return Bytes.ofText("k" + number);
    }

    @Test
    void httpIsOffWithoutAListenAddress() throws Exception {
        startNode();
        assertThat(node.httpAddress()).isNull();
        assertThat(log.toString(StandardCharsets.UTF_8)).doesNotContain("HTTP");
    }

    private RawClient connect() throws IOException {
        InetSocketAddress address = node.clientAddress();
        return RawClient.connect(address);
    }

    private RawClient greeted() throws IOException {
        RawClient client = connect();
        client.greet();
        return client;
    }
}
