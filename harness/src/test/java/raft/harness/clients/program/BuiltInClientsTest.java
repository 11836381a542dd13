package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.support.files.ShellWords;
import raft.testing.NeedsPrograms;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Checks what the clients for HTTP and Redis conclude from a node's answers. */
@NeedsPrograms("python3")
@Tag("slow")
final class BuiltInClientsTest {
    private static final String HTTP =
            "--http-read 'GET /{key}' --http-write 'PUT /{key}?{value}' ";
    private static final String HEAD_ONLY = "HTTP/1.0 200 OK\r\n\r\n";

    /**
     * Returns the client's answers to init and to one request.
     *
     * @param answers what the node sends on each connection before it closes it
     */
    private static List<JsonNode> ask(String options, String type, String... answers)
            throws IOException {
        return ask(0, options, type, answers);
    }

    private static List<JsonNode> ask(long key, String options, String type, String... answers)
            throws IOException {
        List<String> command =
                new ArrayList<>(List.of("python3", "-B", "../kit/raftlab_stores.py"));
        command.addAll(ShellWords.split(options));
        try (ServerSocket node = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread.ofPlatform().daemon().start(() -> serve(node, answers));
            Process client = new ProcessBuilder(command).redirectErrorStream(true).start();
            try (var input = client.outputWriter()) {
                input.write(
"""
{"src":"c","dest":"a","body":{"type":"init","msg_id":1,"node_id":"a","node_ids":["a"],"address":"127.0.0.1:%d"}}
{"src":"c","dest":"a","body":{"type":"%s","msg_id":2,"key":%d,%s"timeout":60000}}
"""
                                .formatted(
                                        node.getLocalPort(),
                                        type,
                                        key,
                                        switch (type) {
                                            case "write" -> "\"value\":5,";
                                            case "cas" -> "\"from\":4,\"to\":5,";
                                            default -> "";
                                        }));
            }
            return client.inputReader()
                    .lines()
                    .map(line -> Message.JSON.readTree(line).get("body"))
                    .toList();
        }
    }

    private static void serve(ServerSocket node, String[] answers) {
        try (node) {
            for (String answer : answers) {
                try (Socket link = node.accept()) {
                    var _ = link.getInputStream().read(new byte[9999]);
                    link.getOutputStream().write(answer.getBytes(StandardCharsets.UTF_8));
                }
            }
        } catch (IOException e) {
            // The test has ended, and needed fewer answers.
        }
    }

    /** Returns the error code, the value of a read, or "ok". */
    private static String outcome(String options, String type, String... answers)
            throws IOException {
        JsonNode answer = ask(options, type, answers).getLast();
        return answer.has("code")
                ? "code " + answer.get("code")
                : answer.has("value") ? answer.get("value").toString() : "ok";
    }

    private static String http(int status, String text) {
        return "HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(status, text.length(), text);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            textBlock =
                    """
                    --not-leader 503                  ; write ; 200 ; {"revision": 503} ; ok
                    --not-leader 503                  ; write ; 503 ; busy              ; code 11
                    --not-leader '(502|503)'          ; write ; 200 ; {"revision": 503} ; ok
                    --not-leader 5..                  ; write ; 200 ; {"revision": 15}  ; ok
                    --not-leader 502,503              ; write ; 503 ; busy              ; code 11
                    --not-leader '(?i)503|no leader'  ; write ; 200 ; 503               ; ok
                    --not-leader '(?i)503|no leader'  ; write ; 500 ; No Leader         ; code 11
                    --not-leader 'code=(502|503)'     ; write ; 200 ; code=503          ; code 11
                    --http-missing 404                ; read  ; 200 ; 404               ; 404
                    --http-missing 404                ; read  ; 404 ; gone              ; null
                    --http-cas 'PUT /{key}' --http-unequal 409 ; cas ; 200 ; 409        ; ok
                    """)
    void bareNumberMeansTheStatus(
            String options, String type, int status, String text, String expected)
            throws IOException {
        assertThat(outcome(HTTP + options, type, http(status, text))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            textBlock =
                    """
                    ``               ; write ; Error: database is locked  ; code 13
                    ``               ; read  ; Error: database is locked  ; code 13
                    ``               ; write ; {"results":[{"error":"x"}]} ; code 13
                    ``               ; write ; {"error": null}            ; ok
                    ``               ; write ; {"Err":"OK"}               ; ok
                    ``               ; write ; {"error": "<nil>"}         ; ok
                    ``               ; write ; error: none                ; ok
                    ``               ; write ; {"Err":"not OK"}           ; code 13
                    ``               ; write ; {"Err":"OK","ok":false}    ; code 13
                    --http-field V   ; read  ; {"Err":"OK","V":"7"}       ; 7
                    --http-field V   ; read  ; {"Err":"Down","V":""}      ; code 13
                    --http-ok done   ; write ; database is locked         ; code 13
                    --http-ok done   ; read  ; database is locked         ; code 13
                    --http-ok done   ; write ; done                       ; ok
                    --http-ok done   ; read  ; 7                          ; 7
                    """)
    void errorWithTheStatus200IsNoSuccess(String options, String type, String text, String expected)
            throws IOException {
        assertThat(outcome(HTTP + options, type, http(200, text))).isEqualTo(expected);
    }

    @Test
    void answerThatIsCutOffIsNotAMissingValue() throws IOException {
        for (String cut :
                List.of(
                        "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\n",
                        "HTTP/1.1 404",
                        "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\n1",
                        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n0",
                        HEAD_ONLY)) {
            assertThat(outcome(HTTP, "read", cut, http(404, ""))).as(cut).isEqualTo("code 13");
        }
    }

    @Test
    void answerMayComeInChunksAndAfterAContinue() throws IOException {
        String chunked =
                """
                HTTP/1.1 100 Continue\r
                \r
                HTTP/1.1 200 OK\r
                transfer-encoding: Chunked\r
                \r
                1;note\r
                4\r
                2\r
                27\r
                0\r
                Trailer: x\r
                \r
                """;

        assertThat(outcome(HTTP, "read", chunked)).isEqualTo("427");
        assertThat(outcome(HTTP, "read", "200 7\r\n\r\n")).isEqualTo("code 13");
    }

    @Test
    void storeMayAnswerForEveryMissingKeyWithNothing() throws IOException {
        assertThat(outcome(HTTP, "read", http(200, ""))).isEqualTo("null");
        assertThat(outcome(HTTP, "read", HEAD_ONLY, HEAD_ONLY, HEAD_ONLY)).isEqualTo("null");
        assertThat(outcome(HTTP, "read", HEAD_ONLY, HEAD_ONLY, HEAD_ONLY + "7")).isEqualTo("7");
        assertThat(outcome(HTTP, "write", HEAD_ONLY)).isEqualTo("ok");
    }

    @ParameterizedTest
    @CsvSource({
        "--redis,                    MOVED 0 a:1, 13",
        "--redis,                    CLUSTERDOWN, 13",
        "--redis,                    ERR NOTLEADER, 13",
        "--redis,                    READONLY,    11",
        "--redis --not-leader MOVED, MOVED 0 a:1, 11",
        "--redis --not-leader MOVED, READONLY,    13"
    })
    void redirectOfRedisMayFollowALostLeadership(String options, String error, int code)
            throws IOException {
        JsonNode answer = ask(options, "write", "-" + error + "\r\n").getLast();
        assertThat(answer.path("code").asInt()).isEqualTo(code);
        assertThat(answer.path("try_another").asBoolean(false)).isEqualTo(code == 13);
        assertThat(answer.path("raw").asString()).startsWith("-" + error);
    }

    @ParameterizedTest
    @CsvSource({
        "1000000000, Fine, 200, true",
        "1000000000, Fine, 500, false",
        "1000000000, timeout, 200, false",
        "0, Fine, 200, false"
    })
    void complaintIsAnIdiomOnlyIfWritesWorkWithItBeforeTheFaults(
            long key, String word, int lastStatus, boolean isIdiom) throws IOException {
        String written = http(200, "{\"Err\":\"" + word + "\"}");
        List<String> answers = new ArrayList<>(List.of(written));
        for (int status : List.of(200, 200, 200, 200, lastStatus)) {
            answers.addAll(List.of(http(404, ""), written, http(status, "1")));
        }

        JsonNode answer = ask(key, HTTP, "write", answers.toArray(String[]::new)).getLast();

        assertThat(answer.path("code").asInt(0)).isEqualTo(isIdiom ? 0 : 13);
        assertThat(answer.has("idioms")).isEqualTo(isIdiom);
    }

    @Test
    void patternForTextsKeepsTheRedirectsOfHttp() throws IOException {
        assertThat(outcome(HTTP + "--not-leader 'no leader'", "write", http(307, "")))
                .isEqualTo("code 11");
        assertThat(outcome(HTTP + "--not-leader 503", "write", http(307, ""))).isEqualTo("code 13");
    }

    @Test
    void userCanReplaceTheRedirectsOfHttp() throws IOException {
        assertThat(outcome(HTTP, "write", http(307, ""))).isEqualTo("code 11");
        assertThat(outcome(HTTP + "--not-leader ''", "write", http(307, ""))).isEqualTo("code 13");
    }

    @Test
    void compareAndSetIsDeclaredOnlyWithItsOption() throws IOException {
        assertThat(ask(HTTP, "cas").getFirst().get("operations"))
                .hasToString("[\"read\",\"write\"]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    X-Index ; 200 ; {"v": 4}           ; 200 ; true  ; ok
                    rev.n   ; 200 ; {"v": 4, "rev": {"n": 9}} ; 200 ; true ; ok
                    X-Index ; 200 ; {"v": 3}           ; 200 ; true  ; code 22
                    X-Index ; 404 ; gone               ; 200 ; true  ; code 22
                    X-Index ; 500 ; busy               ; 200 ; true  ; code 11
                    X-Index ; 200 ; {"v": 4}           ; 200 ; false ; code 30
                    X-Index ; 200 ; {"v": 4}           ; 409 ; old   ; code 30
                    X-Index ; 200 ; {"v": 4}           ; 500 ; busy  ; code 13
                    """)
    void compareAndSetByVersionSaysUnequalOnlyIfTheValueDiffers(
            String place, int readStatus, String read, int status, String text, String expected)
            throws IOException {
        String options =
                HTTP + "--http-field v --http-cas 'PUT /{key}?cas={version:" + place + "}'";
        assertThat(
                        outcome(
                                options,
                                "cas",
                                http(readStatus, read).replaceFirst("\r\n", "\r\nX-Index: 9\r\n"),
                                http(status, text)))
                .isEqualTo(expected);
    }
}
