package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Tests how the lab asks nodes whether they lead. The shell commands tell nodes apart by port. */
@Tag("slow")
final class LeaderQuestionTest {
    @TempDir private Path folder;
    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<String, InetSocketAddress> nodes = new TreeMap<>();

    LeaderQuestionTest() {
        for (int port = 1; port <= 3; port++) {
            nodes.put("db" + port, new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        }
    }

    private LeaderQuestion.Answer ask(LeaderQuestion question, String node) {
        return question.ask(http, node, nodes.get(node), 100).join();
    }

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void leaderIsFoundByASlowCommandAndKnownWhileItIsAskedAgain() throws Exception {
        // No command ends before all three have begun.
        var question =
                question(
                        "cd FOLDER; touch {address}; until [ $(ls | wc -l) = 3 ]; do sleep .1; done;"
                                        .replace("FOLDER", folder.toString())
                                + " sleep .5; case {address} in *:2) ;; *) exit 1; esac");
        question.awaitLeader(nodes, 10_000);
        assertThat(ask(question, "db2").role()).isEqualTo("leader");
        assertThat(ask(question, "db1").role()).isEqualTo("follower");
        assertThat(ask(question, "db1").term()).isEqualTo(1);
    }

    /** The term matters: the lab waits for a leader only if some node reports a term above 0. */
    @Test
    void nodeWithoutAnswerStillHasATerm() throws Exception {
        var question = question("case {address} in *:2) ;; *) sleep 9; esac");
        var slow = question.ask(http, "db3", nodes.get("db3"), 60_000);
        question.awaitLeader(nodes, 10_000);
        assertThat(slow.join().words()).isEqualTo("took longer than 3 s");
        assertThat(ask(question, "db3").role()).isEmpty();
        assertThat(ask(question, "db3").term()).isEqualTo(1);
    }

    @Test
    void withoutALeaderTheLastAnswerOfEachNodeIsShown() throws IOException {
        var question =
                question(
                        "case {address} in *:1) exit 2;; *:2) exit 1; esac;"
                                + " echo first >&2; echo no such module >&2; exit 7");
        assertThatThrownBy(() -> question.awaitLeader(nodes, 0))
                .hasMessageEndingWith(
                        "db1: exit status 2; db2: exit status 1;"
                                + " db3: exit status 7, no such module");
    }

    @Test
    void invalidUrlIsRefusedBeforeTheRun() throws IOException {
        for (String url : List.of("http://{host}:{port}/", "http:///leader")) {
            assertThatThrownBy(() -> question(url))
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll("--leader", url, "{address}");
        }
        assertThat(ask(question("http://{address}/{host}"), "db1").leads()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '~',
            textBlock =
                    """
                    http://{host}:8008/leader              ~ http://127.0.0.1:48008/leader
                    http://{host}/leader                   ~ http://127.0.0.1:40080/leader
                    http://{address}/leader?port=9         ~ http://127.0.0.1:1/leader?port=9
                    echo srvr | nc -w 1 {host} 2181        ~ echo srvr | nc -w 1 127.0.0.1 42181
                    redis-cli -h {host} -p 6379 -n 0 role  ~ redis-cli -h 127.0.0.1 -p 46379 -n 0 role
                    PGPORT=5432 psql --host={host}         ~ PGPORT=45432 psql --host=127.0.0.1
                    curl {host}:8008 | grep -p 7           ~ curl 127.0.0.1:48008 | grep -p 7
                    """)
    void publishedPortsReplaceThoseOfTheQuestion(String question, String asked) {
        Placeholders text = new Placeholders(question);
        InetSocketAddress client = nodes.get("db1");
        Map<Integer, InetSocketAddress> published = new TreeMap<>();
        text.ports()
                .forEach(port ->
                        published.put(
                                port, new InetSocketAddress(client.getAddress(), 40_000 + port)));

        assertThat(text.namesItsPorts()).isTrue();
        assertThat(text.filled(client, published)).isEqualTo(asked);
        assertThat(text.filled(client, null))
                .isEqualTo(
                        question.replace("{host}", "127.0.0.1")
                                .replace("{address}", "127.0.0.1:1"));
    }

    @Test
    void nodesBehindPublishedPortsAreAskedThere() throws Exception {
        var question = question("test {host}:8008 = 127.0.0.1:2");
        assertThat(question.ports()).containsExactly(8008);
        for (var node : nodes.entrySet()) {
            question.published(node.getKey(), Map.of(8008, node.getValue()));
        }
        question.awaitLeader(nodes, 10_000);
        assertThat(ask(question, "db2").role()).isEqualTo("leader");
        assertThat(ask(question, "db3").role()).isEqualTo("follower");
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis-cli -h {host} role", "curl {host}:$PORT"})
    void questionWithoutAPortIsNotSentToThisMachine(String text) throws Exception {
        var question = question(text);
        assertThatThrownBy(() -> question.published("db1", Map.of()))
                .hasMessageContaining("--leader must name the port");
    }

    private static LeaderQuestion question(String text) throws IOException {
        return new LeaderQuestion(text, Map.of("X-Token", "t"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void patternAfterTheUrlDecidesAmongNodesThatAllAnswer(boolean isInside) throws Exception {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    byte[] text =
                            ("{\"leader\": "
                                            + "t"
                                                    .equals(
                                                            exchange.getRequestHeaders()
                                                                    .getFirst("X-Token"))
                                            + "}")
                                    .getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(200, text.length);
                    exchange.getResponseBody().write(text);
                    exchange.close();
                });
        server.start();
        try {
            for (String pattern : List.of("^\\{\"leader\": true", "\"leader\": false")) {
                var question = question("http://{address}/self " + pattern);
                question.runInside(isInside ? List.of("env") : List.of(), ClientHost.MACHINE);
                assertThat(question.ask(http, "db1", server.getAddress(), 60_000).join().role())
                        .isEqualTo(pattern.endsWith("true") ? "leader" : "follower");
            }
        } finally {
            server.stop(0);
        }
        assertThatThrownBy(() -> question("http://{address}/self ("))
                .hasMessageContaining("not a regular expression");
    }
}
