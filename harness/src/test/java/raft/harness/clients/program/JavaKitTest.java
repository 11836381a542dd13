package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs a client of the kit for Java from its source, as the lab does. */
@Tag("slow")
final class JavaKitTest {
    /** The key says what a request does. */
    private static final String CLIENT =
"""
import java.util.*;
import java.util.concurrent.*;
import raftlab.*;
public class Client {
    static Object act(Node node, String key) throws Exception {
        System.out.println("noise");
        switch (key) {
            case "pid": return ProcessHandle.current().pid();
            case "refuse": throw new NotLeader("no");
            case "wrapped": throw new ExecutionException(new NotLeader());
            case "abort": throw new Aborted();
            case "lost": throw new LeadershipLost();
            case "broken": throw new java.io.IOException(new NotLeader());
            case "hang": new Semaphore(0).acquireUninterruptibly();
            case "crash": throw new AssertionError("fill me in");
            case "ask": return node.ask("x");
            case "http": return node.http("GET", "/", null).text();
            case "kept": return node.keep(() -> UUID.randomUUID().toString());
            case "cluster": return node.secret() + " " + node.all().get(1).port();
            default: return key.equals("empty") ? "" : key.getBytes();
        }
    }
    public static void main(String[] arguments) {
        new RaftLab().read(Client::act).write((node, key, value) -> act(node, key))
            .cas((node, key, old, value) -> old.equals("4"))
            .txn((node, steps) -> List.of(List.of(steps.get(0).element(), "8")))
            .decode(data -> data.length < 2 ? null : new RaftLab.Decoded(data[0] == 0 ? null : Map.of("term", 9 / data[1]), 2))
                        .status(node -> "{\\"role\\":\\"leader\\",\\"term\\":3}").serve();
    }
}
""";

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @TempDir private static Path folder;
    private static ServerSocket node;
    private static ClientLauncher launcher;
    private static final AtomicInteger requestCount = new AtomicInteger();
    private static volatile String answer = "";

    /** The node "a" answers and hangs up; nobody listens for "b". */
    @BeforeAll
    static void start() throws IOException {
        node = new ServerSocket(0, 5, LOOPBACK);
        Thread.ofPlatform().daemon().start(JavaKitTest::serve);
        Path source = Files.writeString(folder.resolve("Client.java"), CLIENT);
        String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
        launcher =
                new ClientLauncher(
                        Kits.around(Kits.client(java + " -cp none/* " + source), folder),
                        Map.of(
                                "a", new InetSocketAddress(LOOPBACK, node.getLocalPort()),
                                "b", new InetSocketAddress(LOOPBACK, 1)));
    }

    private static void serve() {
        while (!node.isClosed()) {
            try (Socket link = node.accept()) {
                var _ = link.getInputStream().read(new byte[9999]);
                requestCount.incrementAndGet();
                link.getOutputStream().write(answer.getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                // The client has hung up, or the tests have ended.
            }
        }
    }

    @AfterAll
    static void stop() throws IOException {
        launcher.close();
        node.close();
    }

    private static RunningClient client(String name) throws IOException {
        RunningClient client = launcher.start(name, folder);
        assertThat(client.awaitOffer().path("type").asString()).isEqualTo("init_ok");
        return client;
    }

    private static JsonNode ask(RunningClient client, String fields) throws IOException {
        ObjectNode body = (ObjectNode) Message.JSON.readTree("{" + fields.replace('\'', '"') + "}");
        if (!body.has("timeout")) {
            body.put("timeout", 60_000);
        }
        return client.exchange(Message.of("c1", "a", body.put("msg_id", 2)), 90_000);
    }

    private static JsonNode read(RunningClient client, String key) throws IOException {
        return ask(client, "'type':'read','key':'" + key + "'");
    }

    private static int codeOfWrite(RunningClient client, String key) throws IOException {
        return ask(client, "'type':'write','value':1,'key':'" + key + "'").path("code").asInt(0);
    }

    @Test
    void oneProcessServesAllClientsAndOutlivesTheFirst() throws IOException {
        RunningClient first = client("a");
        JsonNode pid = read(first, "pid").get("value");
        RunningClient second = client("b");
        first.awaitEnd();

        assertThat(read(second, "pid").get("value")).isNotNull().isEqualTo(pid);
    }

    @ParameterizedTest
    @CsvSource({"7, 0", "refuse, 11", "wrapped, 11", "abort, 30", "lost, 13", "broken, 13"})
    void onlyAClearRefusalMeansThatNothingHappened(String key, int code) throws IOException {
        assertThat(codeOfWrite(client("a"), key)).isEqualTo(code);
    }

    @Test
    void answersHaveTheTypesOfTheProtocol() throws IOException {
        RunningClient client = client("a");

        assertThat(read(client, "7").get("value").toString()).isEqualTo("7");
        assertThat(read(client, "empty").get("value").isNull()).isTrue();
        assertThat(ask(client, "'type':'cas','key':1,'from':4,'to':5").get("type").asString())
                .isEqualTo("cas_ok");
        assertThat(ask(client, "'type':'cas','key':1,'from':3,'to':5").get("code").asInt())
                .isEqualTo(22);
        assertThat(
                        ask(client, "'type':'txn','txn':[['append',1,7],['r',1,null]]")
                                .get("txn")
                                .toString())
                .isEqualTo("[[\"append\",1,7],[\"r\",1,[7,8]]]");
        assertThat(ask(client, "'type':'status'").get("term").asInt()).isEqualTo(3);
        assertThat(ask(client, "'type':'members'").get("code").asInt()).isEqualTo(10);
    }

    @Test
    void requestThatHangsIsUnknownAndLeavesItsConnectionBehind() throws IOException {
        RunningClient client = client("a");
        JsonNode kept = read(client, "kept").get("value");
        assertThat(codeOfWrite(client, "refuse")).isEqualTo(11);
        assertThat(read(client, "kept").get("value")).isEqualTo(kept);

        assertThat(
                        ask(client, "'type':'write','key':'hang','value':1,'timeout':50")
                                .get("code")
                                .asInt())
                .isEqualTo(13);
        assertThat(read(client, "kept").get("value")).isNotNull().isNotEqualTo(kept);
    }

    @ParameterizedTest
    @CsvSource({"ask", "http"})
    void refusedConnectionIsAFailureOnlyIfTheFunctionNeverRan(String key) throws IOException {
        RunningClient client = client("b");

        assertThat(codeOfWrite(client, key)).isEqualTo(13);
        assertThat(codeOfWrite(client, key)).isEqualTo(11);
    }

    @Test
    void httpSendsOnceAndTrustsNoAnswerThatMayBeCut() throws IOException {
        RunningClient client = client("a");
        answer = "";
        int before = requestCount.get();
        assertThat(codeOfWrite(client, "http")).isEqualTo(13);
        assertThat(requestCount).hasValue(before + 1);

        answer = "HTTP/1.0 200 OK\r\n\r\n";
        assertThat(read(client, "http").path("code").asInt(0)).isEqualTo(13);
        answer = "HTTP/1.0 200 OK\r\n\r\n5";
        assertThat(read(client, "http").get("raw").asString()).isEqualTo("200 5");
    }

    @Test
    void runningClientLearnsTheSecret() throws IOException {
        RunningClient client = client("a");
        assertThat(read(client, "7").has("value")).isTrue();
        launcher.tell("key");

        assertThat(read(client, "cluster").get("value").asString()).isEqualTo("key 1");
    }

    @Test
    void mistakeEndsAllClientsWithItsCauseAndTheNextGetsANewProcess() throws IOException {
        RunningClient client = client("a");
        RunningClient other = client("b");

        assertThatThrownBy(() -> read(client, "crash")).hasMessageContaining("fill me in");
        assertThatThrownBy(() -> read(other, "7")).isInstanceOf(IOException.class);
        assertThat(read(client("a"), "7").get("value").asInt()).isEqualTo(7);
    }

    @Test
    void decodesSkipsAndAsksForMore() throws IOException {
        try (var decoder =
                new ClientDecoder(
                        Kits.around(Kits.client(folder.resolve("Client.java").toString()), folder),
                        folder.resolve("decode"))) {
            assertThat(decoder.decode(new byte[] {1})).isNull();
            assertThatThrownBy(() -> decoder.decode(new byte[] {1, 0}))
                    .hasMessageContaining("by zero");
            assertThat(decoder.decode(new byte[] {0, 1}))
                    .isEqualTo(new PrivateEncoding.First(MissingNode.getInstance(), 2));
            assertThat(decoder.decode(new byte[] {1, 3, 7}))
                    .isEqualTo(new PrivateEncoding.First(Message.JSON.readTree("{\"term\":3}"), 2));
        }
    }
}
