package raft.harness.traffic.decode;

import static org.assertj.core.api.Assertions.assertThat;

import static raft.harness.traffic.decode.Connection.Side.CALLER;
import static raft.harness.traffic.decode.Connection.Side.LISTENER;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.traffic.decode.Connection.Side;

import tools.jackson.databind.JsonNode;

import java.util.Random;

final class HttpTest {
    private static final String OK = "HTTP/1.1 200 OK\r\n";
    private static final String FORM = "Content-Type: application/x-www-form-urlencoded\r\n";

    static String sized(String body) {
        return "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private static String randomlyFramed(JsonNode value, Random random) {
        String json = Wire.latin(Wire.JSON.writeValueAsBytes(value));
        boolean isPacked = random.nextBoolean();
        String body = isPacked ? Wire.gzip(json) : json;
        StringBuilder text = new StringBuilder(isPacked ? "content-encoding: gzip\r\n" : "");
        if (random.nextBoolean()) {
            return text + sized(body);
        }
        text.append("Transfer-Encoding: chunked\r\n\r\n");
        for (int at = 0; at < body.length(); ) {
            int size = 1 + random.nextInt(body.length() - at);
            text.append("%x;a=b\r\n%s\r\n".formatted(size, body.substring(at, at + size)));
            at += size;
        }
        return text + "0\r\nTrailer: 1\r\n\r\n";
    }

    @Test
    void pairsPipelinedRequestsWithTheirAnswers() {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            Wire wire = new Wire(Wire.PLAIN, seed);
            for (Side side : Side.values()) {
                for (int i = 0; i < 4; i++) {
                    JsonNode value = Wire.randomObject(random, 0);
                    String start = side == CALLER ? "POST /p" + i + " HTTP/1.1\r\n" : OK;
                    wire.send(side, Wire.bytes(start + randomlyFramed(value, random)));
                    assertThat(wire.from(side).get(i))
                            .extracting(Decoded::body, Decoded::label, Decoded::exchange)
                            .containsExactly(value, "/p" + i, (long) i);
                }
            }
            assertThat(wire.close().problems).isEmpty();
        }
    }

    @Test
    void queriesAndFormsBecomeTypedFields() {
        Wire wire =
                new Wire()
                        .call("GET /a?term=3&ok=true&id=007&n=%C3%A9+x&l=1&l=2 HTTP/1.1\r\n\r\n")
                        .call("POST /b HTTP/1.1\r\n" + FORM + sized("a=-1&b=False"))
                        .call("POST /c?from=2&a=5 HTTP/1.1\r\n" + sized("{\"a\":1}"))
                        .call("GET http://n1:80/d HTTP/1.0\r\n\r\n");
        assertThat(wire.texts(CALLER))
                .containsExactly(
                        "REQUEST 0 /a {'term':3,'ok':true,'id':'007','n':'é x','l':[1,2]}",
                        "REQUEST 1 /b {'a':-1,'b':false}",
                        "REQUEST 2 /c {'a':1,'from':2,'?a':5}",
                        "REQUEST 3 /d {}");
    }

    @Test
    void readsEveryKindOfAnswer() {
        Wire wire =
                new Wire(Wire.PLAIN, 1)
                        .call("POST /a HTTP/1.1\r\nExpect: 100-continue\r\n")
                        .call("Content-Length: 2\r\n\r\n")
                        .answer("HTTP/1.1 100 Continue\r\n\r\n")
                        .call("{}HEAD /b HTTP/1.1\r\n\r\n" + "GET /c HTTP/1.1\r\n\r\n".repeat(4))
                        .answer("HTTP/1.1 409 Conflict\r\n" + sized("{\"term\":2}"))
                        .answer(OK + "Content-Length: 9\r\n\r\n")
                        .answer("HTTP/1.1 500\r\n" + sized("oops"))
                        .answer(
                                "HTTP/1.1 204 No Content\r\n\r\n"
                                        + OK
                                        + sized("fine")
                                        + OK
                                        + "\r\n[1]")
                        .close();
        assertThat(wire.texts(LISTENER))
                .containsExactly(
                        "ANSWER 0 /a {'term':2}",
                        "ANSWER 1 /b {}",
                        "ANSWER 2 /c",
                        "ANSWER 3 /c {}",
                        "ANSWER 4 /c unread fine",
                        "ANSWER 5 /c [1]");
        assertThat(wire.problems).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Content-Length: -1\r\n\r\n", "Content-Length: 1\r\nContent-Length: 2\r\n\r\n",
                        "Content-Length: 99999999\r\n\r\n",
                "Transfer-Encoding: chunked\r\n\r\n1\r\n{}\r\n",
                        "Content-Type: application/x-ndjson\r\n\r\n", "no colon\r\n"
            })
    void reportsBadFraming(String rest) {
        Wire wire = new Wire().call("POST / HTTP/1.1\r\n" + rest);
        assertThat(wire.from(CALLER)).isEmpty();
        assertThat(wire.problems).hasSize(1);
    }

    @Test
    void xmlWithEntitiesIsNotRead() {
        String xml =
                "<!DOCTYPE a [<!ENTITY e"
                        + " 'x'>]><methodCall><methodName>&e;</methodName></methodCall>";
        assertThat(new Wire().call("POST / HTTP/1.1\r\n" + sized(xml)).texts(CALLER))
                .containsExactly("REQUEST 0 / unread " + xml);
    }
}
