package raft.harness.traffic.decode;

import static org.assertj.core.api.Assertions.assertThat;

import static raft.harness.traffic.decode.Connection.Side.CALLER;
import static raft.harness.traffic.decode.Values.NODES;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import raft.harness.clients.program.PrivateEncoding;

import java.util.List;

final class PrivateEncodingTest {
    private static final Decoders DECODERS = new Decoders(List.of(), PrivateEncodingTest::line);

    /** Reads lines such as "*vote". A line with only the star is to be skipped. */
    private static PrivateEncoding.@Nullable First line(byte[] bytes) {
        String text = Wire.latin(bytes);
        if (!text.startsWith("*")) {
            throw new IllegalArgumentException("the star is missing");
        }
        int end = text.indexOf('\n');
        if (end < 0) {
            return null;
        }
        return new PrivateEncoding.First(
                end == 1 ? Values.MISSING : NODES.stringNode(text.substring(1, end)), end + 1);
    }

    @Test
    void getsAStreamThatNoOtherDecoderReads() {
        String longWord = "x".repeat(10_000);
        for (int seed = 0; seed < 10; seed++) {
            Wire wire = new Wire(DECODERS, seed).call("*vote 1 2\n*\n*" + longWord + "\n?");
            assertThat(wire.texts(CALLER)).containsExactly("'vote 1 2'", "'" + longWord + "'");
            assertThat(wire.problems).containsExactly("the star is missing");
        }
    }

    @Test
    void whatItRefusesGoesToTheOtherDecoders() {
        assertThat(new Wire(DECODERS, 1).call("node1\n[1]\n").texts(CALLER)).containsExactly("[1]");
    }

    @Test
    void comesBeforeTheReaderOfJson() {
        PrivateEncoding own =
                bytes -> {
                    int end = Wire.latin(bytes).indexOf('}');
                    return end < 0
                            ? null
                            : new PrivateEncoding.First(NODES.stringNode("own"), end + 1);
                };
        for (int seed = 0; seed < 10; seed++) {
            assertThat(
                            new Wire(new Decoders(List.of(), own), seed)
                                    .call("{\"term\":1}{\"term\":2}")
                                    .texts(CALLER))
                    .containsExactly("'own'", "'own'");
        }
    }

    @Test
    void getsHttpBodiesAndDatagrams() {
        Wire wire = new Wire(DECODERS, 1).call("POST /a HTTP/1.1\r\n" + HttpTest.sized("*b\n"));
        DECODERS.datagram(Wire.bytes("*c\n"), wire);
        assertThat(wire.texts(CALLER)).containsExactly("REQUEST 0 /a 'b'", "'c'");
    }

    @Test
    void faultyDecoderIsReported() {
        PrivateEncoding stuck = _ -> new PrivateEncoding.First(NODES.objectNode(), 0);
        PrivateEncoding crashing =
                _ -> {
                    throw new IllegalStateException();
                };
        for (PrivateEncoding own : List.of(stuck, crashing)) {
            Wire wire = new Wire(new Decoders(List.of(), own), 0).call("*a\n").close();
            assertThat(wire.problems).singleElement().asString().startsWith("its decoder");
        }
    }

    @Test
    void mayPairARequestAndItsAnswer() {
        PrivateEncoding own =
                bytes ->
                        new PrivateEncoding.First(
                                NODES.objectNode()
                                        .put(bytes[0] == '?' ? "__request__" : "__answer__", 7),
                                bytes.length);
        Wire wire =
                new Wire(new Decoders(List.of(), own), 0).call("?".repeat(9)).answer("!".repeat(9));
        assertThat(wire.texts(CALLER)).containsExactly("REQUEST 7 {}");
        assertThat(wire.texts(Connection.Side.LISTENER)).containsExactly("ANSWER 7 {}");
    }
}
