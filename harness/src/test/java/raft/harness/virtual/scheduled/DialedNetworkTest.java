package raft.harness.virtual.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.harness.clients.etcd.AntietcdSystem;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Timeline;
import raft.harness.real.netns.LocalHosts;
import raft.harness.real.netns.LocalNode;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

@NeedsPrograms({"python3", "unshare", "ip"})
@Tag("slow")
final class DialedNetworkTest {
    private static final int PORT = 7000;
    private static final long SECOND = 1_000_000_000;

    /** A store with etcd's protocol, and paths that misbehave. */
    private static final String SERVER =
            """
            import json, random, socket, threading, time
            store, seen = {}, []
            def answer(peer, path, body):
                seen.append(path)
                if path == "/drop" or path == "/drop-once" and seen.count(path) == 1:
                    return False
                if path == "/hang":
                    time.sleep(100)
                if path == "/chunks" or path == "/cut":
                    text = b"HTTP/1.1 200 OK\\r\\nTransfer-Encoding: chunked\\r\\n\\r\\n2\\r\\nab\\r\\n1\\r\\nc\\r\\n"
                    for byte in text + (b"0\\r\\nTrailer: x\\r\\n\\r\\n" if path == "/chunks" else b""):
                        peer.send(bytes([byte]))
                        time.sleep(0.002)
                    return path == "/chunks"
                if path == "/until-end":
                    peer.send(b"HTTP/1.1 200 OK\\r\\n\\r\\nall")
                    return False
                if path.startswith("/v3/"):
                    time.sleep(random.random() / 100)
                    asked = json.loads(body)
                    if path.endswith("put"):
                        store[asked["key"]] = asked
                    kvs = [store[key] for key in store if key == asked.get("key")]
                    body = json.dumps({"raftState": "leader", "kvs": kvs}).encode()
                body = {"/port": b"%d" % peer.getpeername()[1], "/drops": b"%d" % seen.count("/drop")}.get(path, body)
                peer.sendall(b"HTTP/1.1 200 OK\\r\\nContent-Length: %d\\r\\n\\r\\n%s" % (len(body), body))
                return True
            def serve(peer):
                with peer, peer.makefile("rb") as lines:
                    while first := lines.readline():
                        head = dict(line.split(b": ") for line in iter(lines.readline, b"\\r\\n"))
                        if not answer(peer, first.split()[1].decode(), lines.read(int(head.get(b"Content-Length", 0)))):
                            break
            server = socket.create_server(("", 7000))
            while True:
                threading.Thread(target=serve, args=server.accept()[:1]).start()
            """;

    @TempDir private Path folder;
    private HttpClient http;

    private VirtualNodes start(long seed) throws Exception {
        var node =
                new LocalNode(
                        "n1",
                        LocalHosts.address(0),
                        PORT,
                        "python3 -S -c \"$SERVER\"",
                        Map.of("SERVER", SERVER),
                        Map.of());
        return VirtualNodes.start(folder, List.of(node), new AntietcdSystem(folder), seed);
    }

    private static HttpRequest.Builder request(String address, int port, String path) {
        return HttpRequest.newBuilder(URI.create("http://" + address + ":" + port + path))
                .timeout(Duration.ofSeconds(3));
    }

    private String send(HttpRequest.Builder request) throws Exception {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }

    private String get(String path) throws Exception {
        return send(request(LocalHosts.address(0), PORT, path));
    }

    private String post(String path, String body) throws Exception {
        return send(
                request(LocalHosts.address(0), PORT, path)
                        .POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    @Test
    void httpEndsAsWithJavasOwnClient() throws Exception {
        try (VirtualNodes nodes = start(1)) {
            Timeline timeline = nodes.hosts().timeline();
            http = nodes.hosts().network().newHttpClient(Duration.ofSeconds(1), null);
            assertThat(get("/chunks")).isEqualTo("abc");
            assertThat(get("/until-end")).isEqualTo("all");
            assertThat(get("/port")).as("the connection stays open").isEqualTo(get("/port"));
            String large = "é".repeat(2_000_000);
            assertThat(post("/echo", large).equals(large)).isTrue();
            assertThat(get("/drop-once")).as("a GET request is repeated").isEmpty();

            assertThatThrownBy(() -> post("/drop", "")).isExactlyInstanceOf(IOException.class);
            assertThat(get("/drops")).as("a POST request is not").isEqualTo("1");
            assertThatThrownBy(() -> post("/cut", ""))
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(ConnectException.class);

            long begin = timeline.nanoTime();
            assertThatThrownBy(() -> post("/hang", ""))
                    .isExactlyInstanceOf(HttpTimeoutException.class);
            assertThat(timeline.nanoTime() - begin).isBetween(3 * SECOND, 3 * SECOND + 1_000_000);

            assertThatThrownBy(() -> send(request(LocalHosts.address(0), PORT + 1, "/")))
                    .isExactlyInstanceOf(ConnectException.class);
            // No answer can come that soon.
            http = nodes.hosts().network().newHttpClient(Duration.ofNanos(1_000), null);
            assertThatThrownBy(() -> post("/drop", ""))
                    .isExactlyInstanceOf(HttpConnectTimeoutException.class);
            timeline.sleep(1_000);
            http = nodes.hosts().network().newHttpClient(Duration.ofSeconds(1), null);
            assertThat(get("/drops")).as("that request was never sent").isEqualTo("1");
        }
    }

    private List<String> history(long seed) throws Exception {
        List<String> history = new ArrayList<>();
        try (VirtualNodes nodes = start(seed)) {
            ScheduledCluster cluster = nodes.cluster();
            for (int round = 0; round < 10; round++) {
                for (int process = 0; process < 4; process++) {
                    String function = process % 2 == 0 ? "write" : "read";
                    cluster.invoke(
                            new Invocation(
                                    process,
                                    "n1",
                                    function,
                                    Value.NIL,
                                    Value.of(4 * round + process),
                                    SECOND));
                }
                for (int process = 0; process < 4; process++) {
                    var ended =
                            (Completion.Operation) cluster.poll(cluster.nowNanos() + 2 * SECOND);
                    assertThat(ended.type()).isEqualTo(Type.OK);
                    history.add(cluster.nowNanos() + " " + ended);
                }
            }
        }
        return history;
    }

    @Test
    void theSeedDecidesTheHistory() throws Exception {
        assertThat(history(1)).isEqualTo(history(1)).isNotEqualTo(history(2));
    }
}
