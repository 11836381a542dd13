package raft.harness.traffic.decode;

import static org.assertj.core.api.Assertions.assertThat;

import static raft.harness.traffic.decode.Connection.Side.CALLER;
import static raft.harness.traffic.decode.Connection.Side.LISTENER;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;

/** Checks protobuf outside gRPC, and values inside other values. */
final class ProtobufTest {
    private static final String MESSAGES =
            """
            syntax = "proto3";
            enum Type { REQUEST_VOTE = 0; VOTE_REPLY = 1; APPEND_ENTRIES = 2; APPEND_REPLY = 3; }
            message VoteRequest { int64 term = 1; string id = 2; }
            message VoteResponse { int64 term = 1; bool granted = 2; }
            message AppendEntriesRequest { int64 term = 1; repeated bytes entries = 5; }
            message AppendEntriesResponse { int64 term = 1; bool success = 2; }
            message LogEntry { int64 term = 1; }
            """;
    private static final String YES = "\b\3\20\1";

    @TempDir Path project;

    private Decoders decoders(String more) throws IOException {
        Files.writeString(project.resolve("raft.proto"), MESSAGES + more);
        return new Decoders(List.of(project), null);
    }

    private static String sized(String bytes) {
        return Wire.bigEndian(bytes.length(), 4) + bytes;
    }

    private static String field(int number, String bytes) {
        return (char) (8 * number + 2) + Wire.varint(bytes.length()) + bytes;
    }

    @Test
    @Tag("slow")
    void readsAnEnvelopeWithItsLastByte() throws IOException {
        Decoders decoders =
                decoders(
                        "message E { oneof m { VoteRequest a = 1; VoteResponse b = 2;"
                                + " AppendEntriesRequest c = 3; AppendEntriesResponse d = 4; } }");
        for (int length = 0; length < 300; length++) {
            String id = "x".repeat(length);
            String first = field(1, "\b\3" + field(2, id));
            List<UnaryOperator<String>> framings =
                    List.of(
                            ProtobufTest::sized,
                            bytes -> Wire.varint(bytes.length()) + bytes,
                            bytes -> Wire.littleEndian(bytes.length(), 4) + bytes);
            for (UnaryOperator<String> framing : framings) {
                Wire wire = new Wire(decoders, length % 2).call(framing.apply(first));
                assertThat(wire.texts(CALLER))
                        .as("%d, %d", length, framings.indexOf(framing))
                        .containsExactly("E {'a':{'term':3,'id':'" + id + "'}}");
                assertThat(wire.call(framing.apply(field(4, YES))).texts(CALLER))
                        .endsWith("E {'d':{'term':3,'success':true}}");
            }
        }
        Wire wire = new Wire();
        decoders.datagram(Wire.bytes(field(2, YES)), wire);
        assertThat(wire.texts(CALLER)).containsExactly("E {'b':{'term':3,'granted':true}}");
    }

    @Test
    void doesNotChooseBetweenTwoTypes() throws IOException {
        assertThat(
                        new Wire(decoders(""), 0)
                                .call(sized(YES))
                                .close()
                                .from(CALLER)
                                .getFirst()
                                .problem())
                .contains("fits both VoteResponse and AppendEntriesResponse", "'decode'");
    }

    @Test
    void aTypeByteNamesTheMessageThroughAnEnum() throws IOException {
        assertThat(
                        new Wire(decoders(""), 1)
                                .call("\1" + sized(YES) + "\3" + sized(YES))
                                .texts(CALLER))
                .containsExactly(
                        "VoteResponse {'term':3,'granted':true}",
                        "AppendEntriesResponse {'term':3,'success':true}");
    }

    @Test
    void aPathNamesTheRequestAndItsAnswer() throws IOException {
        Wire wire =
                new Wire(decoders(""), 1)
                        .call("POST /raft/append HTTP/1.1\r\n" + HttpTest.sized("\b\3"))
                        .answer("HTTP/1.1 200 OK\r\n" + HttpTest.sized(YES));
        assertThat(wire.texts(CALLER))
                .containsExactly("REQUEST 0 /raft/append {'term':3,'entries':[]}");
        assertThat(wire.texts(LISTENER))
                .containsExactly("ANSWER 0 /raft/append {'term':3,'success':true}");
    }

    @Test
    void unpacksAPayloadAndItsEntries() throws IOException {
        Wire wire =
                new Wire(decoders("message E { Type type = 1; bytes payload = 2; }"), 1)
                        .call(sized("\b\2" + field(2, "\b\310\1" + field(5, "\b\7"))));
        assertThat(wire.texts(CALLER))
                .containsExactly(
                        "E {'type':'APPEND_ENTRIES','payload':{'term':200,'entries':[{'term':7}]}}");
    }

    @Test
    void unpacksJsonAndGobButNoSnapshot() {
        String gob = "\30\377\201\3\1\1\1V\1\377\202\0\1\1\1\4Term\1\4\0\0\0" + "\5\377\202\1\6\0";
        for (String inner : List.of("{\"Term\":3}", gob)) {
            String packed = Base64.getEncoder().encodeToString(Wire.bytes(inner));
            Wire wire =
                    new Wire()
                            .call(
                                    "{\"data\":\"%1$s\"}{\"lastIncludedIndex\":9,\"data\":\"%1$s\"}"
                                            .formatted(packed));
            assertThat(wire.texts(CALLER))
                    .containsExactly(
                            "{'data':{'Term':3}}",
                            "{'lastIncludedIndex':9,'data':'" + packed + "'}");
        }
    }

    @Test
    void continuesTheAppendsOfEtcd() {
        String entry = "\20\5";
        String whole = "\b\3\30\1\40\5\50\4\60\11" + field(7, entry);
        String stream =
                "\0\2"
                        + Wire.bigEndian(whole.length(), 8)
                        + whole
                        + "\1"
                        + Wire.bigEndian(1, 8)
                        + Wire.bigEndian(2, 8)
                        + entry
                        + Wire.bigEndian(10, 8);
        for (int seed = 0; seed < 5; seed++) {
            Wire wire =
                    new Wire(Wire.PLAIN, seed)
                            .call(
"""
GET /raft/stream/msgapp/1 HTTP/1.1\r
X-Etcd-Cluster-ID: 1\r
\r
""")
                            .answer("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n");
            for (String chunk : List.of(stream.substring(0, 13), stream.substring(13))) {
                wire.answer("%x\r\n%s\r\n".formatted(chunk.length(), chunk));
            }
            assertThat(wire.texts(LISTENER)).hasSize(2);
            assertThat(wire.texts(LISTENER).getFirst())
                    .contains("'MsgApp'", "'term':5,'logTerm':4,'index':9,");
            assertThat(wire.texts(LISTENER).getLast())
                    .contains("'term':5,'logTerm':5,'index':10,", "'Term':5", "'commit':10");
            assertThat(wire.answer("0\r\n\r\n").close().problems).isEmpty();
            assertThat(wire.texts(CALLER)).isEmpty();
        }
    }
}
