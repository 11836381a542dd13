package raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import raft.base.Bytes;
import raft.base.Refusal;
import raft.client.Answer;
import raft.client.CallException;
import raft.client.ClientConnection;
import raft.client.Reply;
import raft.client.Request;
import raft.client.Result;
import raft.core.Effect.RoleName;
import raft.core.Message;
import raft.core.NodeId;
import raft.peer.Frame;
import raft.peer.FrameBuffer;
import raft.peer.Handshake;
import raft.peer.PeerCodec;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;

/** Three nodes in one process, with real files and sockets. */
@Tag("cluster")
@Execution(ExecutionMode.CONCURRENT)
@Timeout(300)
final class ClusterTest {
    private static final int CALL_MILLIS = 10_000;

    @TempDir private Path folder;
    private TestCluster cluster = TestCluster.NONE;

    @AfterEach
    void stop() {
        cluster.close();
        assertThat(cluster.fatalities()).isEmpty();
    }

    @Test
    void aLeaderServesEveryOperationAndFollowersServeReadsAndRefuseWritesWithAHint()
            throws Exception {
        cluster = TestCluster.startSteady(folder, 3);
        String leader = cluster.awaitLeader();
        try (ClientConnection client = cluster.client(leader)) {
            assertThat(call(client, new Request.Get(bytes("k")))).isEqualTo(new Result.Absent());
            assertThat(call(client, new Request.Put(bytes("k"), bytes("1"))))
                    .isEqualTo(new Result.Done());
            assertThat(call(client, new Request.Get(bytes("k"))))
                    .isEqualTo(new Result.Found(bytes("1")));
            assertThat(call(client, new Request.Cas(bytes("k"), bytes("0"), bytes("2"))))
                    .isEqualTo(new Result.CompareFailed());
            assertThat(call(client, new Request.Cas(bytes("k"), bytes("1"), bytes("2"))))
                    .isEqualTo(new Result.Done());
            assertThat(call(client, new Request.Delete(bytes("k")))).isEqualTo(new Result.Done());
            assertThat(call(client, new Request.Get(bytes("k")))).isEqualTo(new Result.Absent());
        }
        String follower = cluster.anyBut(leader);
        try (ClientConnection client = cluster.client(follower)) {
            assertThat(call(client, new Request.Get(bytes("k")))).isEqualTo(new Result.Absent());
            Reply reply = client.call(new Request.Put(bytes("k"), bytes("3")), CALL_MILLIS);
            assertThat(reply)
                    .isInstanceOfSatisfying(
                            Reply.Refused.class,
                            refused -> {
                                assertThat(refused.reason()).isEqualTo(Refusal.NOT_LEADER);
                                assertThat(refused.leader()).isEqualTo(leader);
                            });
        }
        cluster.awaitConvergence();
    }

    @Test
    @Tag("slow")
    void aKilledLeaderIsReplacedAndCatchesUpFromItsFiles() throws Exception {
        cluster = TestCluster.start(folder, 3);
        String first = cluster.awaitLeader();
        putMany(0, 50);
        cluster.kill(first);
        String second = cluster.awaitLeader();
        assertThat(second).isNotEqualTo(first);
        putMany(50, 100);
        cluster.restart(first);
        cluster.awaitConvergence();
        assertThat(cluster.status(first).keyCount()).isEqualTo(100);
        for (String id : cluster.ids()) {
            cluster.kill(id);
        }
        for (String id : cluster.ids()) {
            cluster.restart(id);
        }
        cluster.awaitConvergence();
        assertThat(cluster.status("n1").keyCount()).isEqualTo(100);
        String third = cluster.awaitLeader();
        assertThat(cluster.status(third).term()).isGreaterThan(cluster.termOf(second));
        for (int i = 0; i < 100; i++) {
            assertThat(cluster.call(new Request.Get(bytes("key" + i))))
                    .isEqualTo(new Result.Found(bytes("value" + i)));
        }
        cluster.awaitConvergence();
    }

    @Test
    @Tag("slow")
    void aNodeWhoseLogWasDeletedWaitsForTheOthersAndGetsItBack() throws Exception {
        cluster = TestCluster.start(folder, 3);
        putMany(0, 50);
        cluster.awaitConvergence();
        for (String id : cluster.ids()) {
            cluster.kill(id);
        }
        Path data = folder.resolve("n1");
        Files.delete(data.resolve("wal-00000000000000000001.log"));
        cluster.restart("n1");
        Status alone = cluster.status("n1");
        assertThat(alone.repairTarget()).isNotNull();
        assertThat(alone.json()).contains("\"repair\":{\"index\":");
        assertThat(cluster.log()).contains("this node has lost acknowledged entries");
        cluster.restart("n2");
        cluster.restart("n3");
        cluster.await("repair", () -> cluster.status("n1").repairTarget() == null);
        cluster.awaitConvergence();
        assertThat(cluster.status("n1").keyCount()).isEqualTo(50);
        assertThat(cluster.log()).contains("this node votes again");

        // Without the file "mark", the node cannot know which entries it had acknowledged.
        cluster.kill("n1");
        Files.delete(data.resolve("wal-00000000000000000001.log"));
        Files.delete(data.resolve("mark"));
        assertThatThrownBy(() -> cluster.restart("n1")).hasMessageContaining("has lost its log");
    }

    @Test
    void withoutAMajorityNothingIsAnsweredOk() throws Exception {
        cluster = TestCluster.start(folder, 3);
        String leader = cluster.awaitLeader();
        for (String id : cluster.ids()) {
            if (!id.equals(leader)) {
                cluster.kill(id);
            }
        }
        int allowed = ClientServer.OUTSTANDING_PER_CONNECTION_MAX;
        try (RawClient raw = RawClient.connect(cluster.node(leader).clientAddress())) {
            raw.greet();
            for (int i = 1; i <= allowed + 1; i++) {
                raw.send(i, new Request.Put(bytes("k"), bytes("v")));
            }
            Answer first = raw.answer();
            assertThat(first.id()).isEqualTo(allowed + 1);
            assertThat(first.reply())
                    .isInstanceOfSatisfying(
                            Reply.Refused.class,
                            refused -> assertThat(refused.reason()).isEqualTo(Refusal.BUSY));
        }
        try (ClientConnection client = cluster.client(leader)) {
            Reply write = client.call(new Request.Put(bytes("k"), bytes("v")), CALL_MILLIS);
            assertThat(write).isNotInstanceOf(Reply.Ok.class);
        }
        try (ClientConnection client = cluster.client(leader)) {
            Reply read = client.call(new Request.Get(bytes("k")), CALL_MILLIS);
            assertThat(read).isInstanceOf(Reply.Refused.class);
        }
        cluster.await(
                "the leader steps down", () -> cluster.status(leader).role() != RoleName.LEADER);
    }

    @Test
    void aGracefulStopAnswersAndKeepsWhatWasWritten() throws Exception {
        cluster = TestCluster.start(folder, 1);
        String only = cluster.awaitLeader();
        putMany(0, 20);
        cluster.node(only).close();
        cluster.node(only).close();
        cluster.restart(only);
        cluster.awaitLeader();
        try (ClientConnection client = cluster.client(only)) {
            assertThat(call(client, new Request.Get(bytes("key19"))))
                    .isEqualTo(new Result.Found(bytes("value19")));
        }
    }

    @Test
    void manyRequestsMayBeOnTheirWayAtOnce() throws Exception {
        cluster = TestCluster.startSteady(folder, 3);
        String leader = cluster.awaitLeader();
        int count = 900;
        try (RawClient raw = RawClient.connect(cluster.node(leader).clientAddress())) {
            raw.greet();
            for (int i = 1; i <= count; i++) {
                raw.send(i, new Request.Put(bytes("key" + i), bytes("value" + i)));
            }
            for (int i = 1; i <= count; i++) {
                assertThat(raw.answer().reply()).isInstanceOf(Reply.Ok.class);
            }
        }
        cluster.awaitConvergence();
        long fsyncs = counter(cluster.status(leader), "fsyncs");
        assertThat(fsyncs).as("group commit").isLessThan(count / 2);
    }

    @Test
    @Tag("slow")
    void largeValuesTravelAndTooLargeOnesAreRefusedClearly() throws Exception {
        cluster = TestCluster.start(folder, 3);
        byte[] megabyte = new byte[1 << 20];
        new Random(1).nextBytes(megabyte);
        for (int i = 0; i < 20; i++) {
            cluster.call(new Request.Put(bytes("large" + i), Bytes.wrap(megabyte.clone())));
        }
        assertThat(cluster.call(new Request.Get(bytes("large7"))))
                .isEqualTo(new Result.Found(Bytes.wrap(megabyte)));
        cluster.awaitConvergence();
        try (RawClient raw = RawClient.connect(cluster.node("n1").clientAddress())) {
            raw.greet();
            // Our client refuses to send such a frame, so build it by hand. It has an id, the type
            // put, the key "k" and a value that is one byte too long.
            int valueBytes = (1 << 20) + 1;
            ByteBuffer frame = ByteBuffer.allocate(4 + 8 + 2 + 2 + 1 + 4 + valueBytes);
            frame.putInt(frame.capacity() - 4).putLong(7).put((byte) 2).put((byte) 0);
            frame.putShort((short) 1).put((byte) 'k').putInt(valueBytes);
            raw.write(frame.position(frame.capacity()));
            assertThat(raw.answer().reply())
                    .isInstanceOfSatisfying(
                            Reply.Refused.class,
                            refused -> assertThat(refused.reason()).isEqualTo(Refusal.TOO_LARGE));
        }
    }

    @Test
    @Tag("slow")
    void garbageOnEveryPortDoesNotDisturbTheCluster() throws Exception {
        cluster = TestCluster.start(folder, 3);
        cluster.awaitLeader();
        Random random = new Random(3);
        List<Socket> silent = new ArrayList<>();
        for (String id : cluster.ids()) {
            for (int port : cluster.ports(id)) {
                for (int round = 0; round < 20; round++) {
                    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                        byte[] noise = new byte[1 + random.nextInt(3000)];
                        random.nextBytes(noise);
                        socket.getOutputStream().write(noise);
                    } catch (IOException e) {
                        // The node closed the connection before all of the noise was sent.
                    }
                }
                silent.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
        }
        putMany(0, 50);
        cluster.awaitConvergence();
        for (Socket socket : silent) {
            socket.close();
        }
    }

    @Test
    @Tag("slow")
    void peerConnectionWithoutAHandshakeIsClosedWithAReason() throws Exception {
        cluster = TestCluster.start(folder, 1);
        cluster.awaitLeader();
        try (Socket peer = connectAsPeer()) {
            assertThat(handshake(peer))
                    .isEqualTo(new Handshake.Goodbye("no handshake within 1000 ms"));
        }
    }

    @Test
    @Tag("slow")
    void aClientThatDoesNotReadItsAnswersDoesNotBlockOthers() throws Exception {
        cluster = TestCluster.start(folder, 1);
        cluster.awaitLeader();
        byte[] megabyte = new byte[1 << 20];
        try (RawClient deaf = RawClient.connect(cluster.node("n1").clientAddress());
                ClientConnection other = cluster.client("n1")) {
            call(other, new Request.Put(bytes("large"), Bytes.wrap(megabyte)));
            deaf.greet();
            for (int i = 1; i <= 900; i++) {
                deaf.send(i, new Request.Get(bytes("large")));
            }
            putMany(0, 50);
            assertThat(call(other, new Request.Get(bytes("large"))))
                    .isEqualTo(new Result.Found(Bytes.wrap(megabyte)));
            for (int i = 1; i <= 900; i++) {
                assertThat(deaf.answer().reply()).isInstanceOf(Reply.Ok.class);
            }
        }
    }

    @Test
    void acknowledgedWritesAreAppliedAndRefusedOnesAreNot() throws Exception {
        cluster = TestCluster.startSteady(folder, 3);
        String leader = cluster.awaitLeader();
        int count = 20_000;
        try (RawClient raw = RawClient.connect(cluster.node(leader).clientAddress())) {
            raw.greet();
            Thread sender =
                    Threads.start(
                            "sender",
                            () -> {
                                try {
                                    for (int i = 1; i <= count; i++) {
                                        raw.send(i, new Request.Put(bytes("k" + i), bytes("v")));
                                    }
                                } catch (IOException e) {
                                    throw new UncheckedIOException(e);
                                }
                            });
            int ok = 0;
            int unknown = 0;
            for (int i = 1; i <= count; i++) {
                switch (raw.answer().reply()) {
                    case Reply.Ok ignored -> ok++;
                    case Reply.Refused ignored -> {}
                    case Reply.Unknown ignored -> unknown++;
                }
            }
            Threads.join(sender);
            assertThat(ok).isPositive();
            cluster.awaitConvergence();
            assertThat(cluster.status(leader).keyCount()).isBetween(ok, ok + unknown);
        }
    }

    @Test
    void aPeerOfAnotherClusterVersionOrNameIsToldWhy() throws Exception {
        cluster = TestCluster.startSteady(folder, 3);
        cluster.awaitLeader();
        assertThat(refusal(new Handshake.Hello(2, "other", new NodeId("n2"), 1, 5, "n:1")))
                .isEqualTo("node n2 belongs to cluster other, node n1 to cluster lab");
        assertThat(refusal(new Handshake.Hello(3, "lab", new NodeId("n2"), 1, 5, "n:1")))
                .isEqualTo("node n2 speaks version 3 of the peer protocol, node n1 version 2");
        assertThat(
                        refusalOf(
                                new Handshake.Hello(2, "lab", new NodeId("n2"), 1, 5, "n:1"),
                                new Message.VoteReply(1, true)))
                .isEqualTo(
                        "node n2 has a new data directory, so it may have lost its votes and"
                                + " entries: remove it from the cluster, then add it again");
        assertThat(refusal(new Handshake.Hello(2, "lab", new NodeId("n1"), 1, 5, "n:1")))
                .isEqualTo("both sides of the connection are node n1");
        assertThat(counter(cluster.status("n1"), "peerRefusals")).isEqualTo(4);
    }

    @Test
    void aPeerWhoseMessageBreaksARuleIsDisconnectedAndTheClusterContinues() throws Exception {
        cluster = TestCluster.startSteady(folder, 3);
        cluster.awaitLeader();
        long term = cluster.status("n1").term();
        Handshake.Hello stranger = new Handshake.Hello(2, "lab", new NodeId("n9"), 1, 5, "");
        assertThat(refusalOf(stranger, new Message.Heartbeat(Long.MAX_VALUE, 0, 1)))
                .startsWith("terms rise one by one (§5.1): ");
        assertThat(refusalOf(stranger, new Message.Heartbeat(term + 1, 1_000_000, 1)))
                .startsWith("leader completeness (§5.4): ");
        assertThat(counter(cluster.status("n1"), "peerProtocolErrors")).isEqualTo(2);
        assertThat(cluster.log())
                .contains("WARN  n1 closed the connection from n9: terms rise one by one (§5.1): ");
        assertThat(cluster.status("n1").term()).isEqualTo(term);
        putMany(0, 10);
        cluster.awaitConvergence();
    }

    /**
     * While a peer sends a large frame, its pings cannot get through. The node must still show that
     * it is alive, or the peer would reconnect.
     */
    @Test
    void aPeerHearsThatItsLargeFrameIsStillArriving() throws Exception {
        cluster = TestCluster.start(folder, 1);
        Handshake.Hello hello = new Handshake.Hello(2, "lab", new NodeId("n9"), 1, 5, "");
        ByteBuffer header = ByteBuffer.allocate(Frame.HEADER_BYTES).putInt(0, 1 << 20);
        try (Socket socket = connectAsPeer()) {
            assertThat(greeting(socket, hello)).isInstanceOf(Handshake.Hello.class);
            socket.getOutputStream().write(header.array());
            int typeAt = Integer.BYTES;
            socket.setSoTimeout(10);
            byte[] answer = {};
            while (answer.length == 0) {
                socket.getOutputStream().write(new byte[100]);
                answer = readUntilTimeout(socket, Frame.HEADER_BYTES);
            }
            assertThat(answer[typeAt]).isEqualTo((byte) PeerCodec.RECEIVING);
        }
    }

    private static byte[] readUntilTimeout(Socket socket, int sizeBytes) throws IOException {
        try {
            return socket.getInputStream().readNBytes(sizeBytes);
        } catch (SocketTimeoutException e) {
            return new byte[0];
        }
    }

    @Test
    void aClientOfAnotherVersionIsToldWhichOneIsSpoken() throws Exception {
        cluster = TestCluster.start(folder, 1);
        cluster.awaitLeader();
        try (RawClient raw = RawClient.connect(cluster.node("n1").clientAddress())) {
            raw.write(ByteBuffer.allocate(10).putInt(6).putInt(0x52414654).putShort((short) 9));
            assertThat(raw.serverHello())
                    .hasToString(
                            "Refused[version=1, reason=This node speaks version 1 of the client"
                                    + " protocol, not 9.]");
            assertThat(raw.isClosedByServer()).isTrue();
        }
    }

    @Test
    void aSecondProcessCannotOpenTheDataDirectory() throws Exception {
        cluster = TestCluster.start(folder, 1);
        cluster.awaitLeader();
        assertThatThrownBy(() -> cluster.startAnother("n1"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("is already open in this process");
    }

    @Test
    void statusAndHealthAreServedAsJson() throws Exception {
        cluster = TestCluster.start(folder, 1);
        cluster.awaitLeader();
        assertThat(cluster.http("n1", "/health"))
                .isEqualTo("200 {\"healthy\":true,\"leader\":\"n1\"}\n");
        assertThat(cluster.http("n1", "/status"))
                .startsWith("200 {\"id\":\"n1\",\"clusterId\":\"lab\",\"bootId\":\"")
                .contains("\"role\":\"leader\"")
                .contains("\"transitions\":[{\"time\":\"");
        assertThat(cluster.http("n1", "/status/x")).startsWith("404");
    }

    @Test
    void theTraceListsEveryTransitionOnceAndInOrder() throws Exception {
        cluster = TestCluster.start(folder, 1);
        cluster.awaitLeader();
        putMany(0, 3);
        String trace = cluster.http("n1", "/trace?after=0");
        List<String> lines = trace.substring("200 ".length()).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            assertThat(lines.get(i)).startsWith("{\"n\":" + (i + 1) + ",\"utc\":").endsWith("}");
        }
        assertThat(lines).anyMatch(line -> line.contains("\"event\":\"term\",\"node\":\"n1\""));
        assertThat(lines).anyMatch(line -> line.contains("\"event\":\"vote\""));
        assertThat(lines).anyMatch(line -> line.contains("\"to\":\"leader\",\"leader\":\"n1\""));
        assertThat(lines.getLast()).contains("\"event\":\"commit\"").contains("\"index\":4");
        String rest = cluster.http("n1", "/trace?after=" + (lines.size() - 1));
        assertThat(rest).isEqualTo("200 " + lines.getLast() + "\n");
        assertThat(cluster.http("n1", "/trace?after=x")).startsWith("400 after must be a number");
    }

    @Test
    void theLogIsServedInPages() throws Exception {
        cluster = TestCluster.start(folder, 1);
        cluster.awaitLeader();
        putMany(0, 5);
        assertThat(cluster.http("n1", "/log?from=1&count=2"))
                .startsWith("200 {\"firstIndex\":1,\"lastIndex\":6,\"commitIndex\":6,\"entries\":[")
                .contains("{\"index\":1,\"term\":1,\"kind\":\"noop\",\"bytes\":0,\"summary\":\"\"}")
                .contains("{\"index\":2,\"term\":1,\"kind\":\"command\"")
                .contains("put key0 value0")
                .doesNotContain("\"index\":3");
        assertThat(cluster.http("n1", "/log?from=7")).endsWith("\"entries\":[]}\n");
    }

    @Test
    void metricsShowTheRoleAndCountTheWrites() throws Exception {
        cluster = TestCluster.start(folder, 1);
        cluster.awaitLeader();
        putMany(0, 5);
        String text = cluster.http("n1", "/metrics").substring("200 ".length());
        assertThat(text).contains("raft_is_leader{cluster=\"lab\",node=\"n1\"} 1\n");
        assertThat(text).contains("raft_commit_seconds_count{cluster=\"lab\",node=\"n1\"} 5\n");
        assertThat(text).containsPattern("raft_fsync_seconds_bucket\\{.*le=\"\\+Inf\"} [1-9]");
    }

    private String refusal(Handshake.Hello hello) throws Exception {
        try (Socket socket = connectAsPeer()) {
            return refusal(socket, hello);
        }
    }

    private Socket connectAsPeer() throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), cluster.ports("n1").getFirst());
    }

    /** Returns the reason with which a node closes a connection after a successful handshake. */
    private String refusalOf(Handshake.Hello hello, Message message) throws Exception {
        try (Socket socket = connectAsPeer()) {
            ByteBuffer bytes = ByteBuffer.allocate(1 << 10).put(PeerCodec.encode(hello));
            PeerCodec.encode(message, bytes);
            socket.getOutputStream().write(bytes.array(), 0, bytes.position());
            FrameBuffer answers = new FrameBuffer();
            answers.space().put(socket.getInputStream().readAllBytes());
            Frame welcome = Objects.requireNonNull(answers.next(Frame.HANDSHAKE_BYTES_MAX));
            assertThat(PeerCodec.decodeHandshake(welcome)).isInstanceOf(Handshake.Hello.class);
            Frame last = Objects.requireNonNull(answers.next(Frame.HANDSHAKE_BYTES_MAX));
            return ((Handshake.Goodbye) PeerCodec.decodeHandshake(last)).reason();
        }
    }

    /** Returns the reason with which a node refuses this hello. */
    static String refusal(Socket socket, Handshake.Hello hello) throws IOException {
        return ((Handshake.Goodbye) greeting(socket, hello)).reason();
    }

    /** Returns a node's answer to a hello. */
    static Handshake greeting(Socket socket, Handshake.Hello hello) throws IOException {
        ByteBuffer encoded = PeerCodec.encode(hello);
        byte[] bytes = new byte[encoded.remaining()];
        encoded.get(bytes);
        socket.getOutputStream().write(bytes);
        return handshake(socket);
    }

    private static Handshake handshake(Socket socket) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(Frame.HEADER_BYTES + Frame.HANDSHAKE_BYTES_MAX);
        frame.put(socket.getInputStream().readNBytes(Frame.HEADER_BYTES));
        frame.put(socket.getInputStream().readNBytes(frame.getInt(0)));
        FrameBuffer buffer = new FrameBuffer();
        buffer.space().put(frame.flip());
        return PeerCodec.decodeHandshake(
                Objects.requireNonNull(buffer.next(Frame.HANDSHAKE_BYTES_MAX)));
    }

    private void putMany(int from, int to) throws Exception {
        for (int i = from; i < to; i++) {
            assertThat(cluster.call(new Request.Put(bytes("key" + i), bytes("value" + i))))
                    .isEqualTo(new Result.Done());
        }
    }

    private static Result call(ClientConnection client, Request request) throws CallException {
        Reply reply = client.call(request, CALL_MILLIS);
        assertThat(reply).isInstanceOf(Reply.Ok.class);
        return ((Reply.Ok) reply).result();
    }

    private static long counter(Status status, String name) {
        return status.counters().stream()
                .filter(count -> count.name().equals(name))
                .findFirst()
                .orElseThrow()
                .value();
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
