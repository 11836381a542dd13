package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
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
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** What the kits for Java and Go both do. Each client runs from its source, as in the lab. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class KitContract {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private Path folder;
    private Program program;
    private ServerSocket node;
    private ClientLauncher launcher;
    private final AtomicInteger requestCount = new AtomicInteger();
    private volatile String answer = "";

    abstract Program program(Path scratch) throws IOException;

    /** The node "a" answers and hangs up; nobody listens for "b". */
    @BeforeAll
    void start(@TempDir Path scratch) throws IOException {
        node = new ServerSocket(0, 5, LOOPBACK);
        Thread.ofPlatform().daemon().start(this::serve);
        folder = scratch;
        program = program(folder);
        launcher =
                new ClientLauncher(
                        program,
                        Map.of(
                                "a", new InetSocketAddress(LOOPBACK, node.getLocalPort()),
                                "b", new InetSocketAddress(LOOPBACK, 1)));
    }

    private void serve() {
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
    void stop() throws IOException {
        launcher.close();
        node.close();
    }

    private RunningClient client(String name) throws IOException {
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
        assertThat(ask(client, "'type':'status'").get("type").asString()).isEqualTo("status_ok");
        assertThat(ask(client, "'type':'members'").get("code").asInt()).isEqualTo(10);
    }

    @Test
    void servesDeletesLocalReadsAndMaintenance() throws IOException {
        RunningClient client = launcher.start("a", folder);
        assertThat(client.awaitOffer().toString()).contains("delete", "read_local", "maintain");
        assertThat(ask(client, "'type':'read_local','key':7").get("value").asInt()).isEqualTo(7);
        assertThat(ask(client, "'type':'delete','key':7").get("type").asString())
                .isEqualTo("delete_ok");
        assertThat(ask(client, "'type':'delete','key':'refuse'").get("code").asInt()).isEqualTo(11);
        assertThat(ask(client, "'type':'maintain'").get("type").asString())
                .isEqualTo("maintain_ok");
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
        try (var decoder = new ClientDecoder(program, folder.resolve("decode"))) {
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
