package raft.harness.traffic.decode;

import static org.assertj.core.api.Assertions.assertThat;

import static raft.harness.traffic.decode.Connection.Side.CALLER;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Checks the frames and .proto files that the recorded samples do not have. */
final class GrpcTest {
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final String SERVICE = "service S { rpc M(A) returns (A); }";
    private static final String PROTO = "syntax = 'proto3'; message A { int32 a = 1; } " + SERVICE;
    private static final String HEADERS =
            literal(":path", "/S/M") + literal("content-type", "application/grpc");

    @TempDir Path project;

    private static String literal(String name, String value) {
        return "\0" + (char) name.length() + name + (char) value.length() + value;
    }

    private static String frame(int type, int flags, int stream, String content) {
        return Wire.bigEndian(content.length(), 3)
                + (char) type
                + (char) flags
                + Wire.bigEndian(stream, 4)
                + content;
    }

    private static String message(String protobuf) {
        return Wire.bigEndian(protobuf.length(), 5) + protobuf;
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(project.resolve(name).getParent());
        Files.writeString(project.resolve(name), text);
    }

    private Wire open() {
        return new Wire(new Decoders(List.of(project), null), 1).call(PREFACE);
    }

    private Wire call(String protobuf) {
        return open().call(frame(1, 4, 1, HEADERS) + frame(0, 1, 1, message(protobuf)));
    }

    @Test
    void readsPaddingContinuationAndInterleavedStreams() throws IOException {
        write("a.proto", PROTO);
        Wire wire =
                open().call(
                                frame(
                                        1,
                                        8 | 32,
                                        1,
                                        "\2" + "\0\0\0\0\1" + HEADERS.substring(0, 5) + "\0\0"))
                        .call(frame(9, 4, 1, HEADERS.substring(5)) + frame(1, 4, 3, HEADERS))
                        .call(frame(0, 8, 1, "\1" + message("\b\1").substring(0, 3) + "\0"))
                        .call(
                                frame(0, 1, 3, message("\b\3"))
                                        + frame(0, 1, 1, message("\b\1").substring(3)));
        assertThat(wire.texts(CALLER))
                .containsExactly("REQUEST 3 M {'a':3}", "REQUEST 1 M {'a':1}");
        assertThat(wire.close().problems).isEmpty();
    }

    @Test
    void dropsDataAfterAResetAsTheReceiverDoes() throws IOException {
        write("a.proto", PROTO);
        Wire wire =
                open().call(frame(1, 4, 1, HEADERS) + frame(3, 0, 1, Wire.bigEndian(8, 4)))
                        .call(frame(1, 4, 3, HEADERS) + frame(0, 1, 1, message("\b\1")))
                        .call(frame(0, 1, 3, message("\b\3")));
        assertThat(wire.texts(CALLER)).containsExactly("REQUEST 3 M {'a':3}");
        assertThat(wire.close().problems).isEmpty();
    }

    @Test
    void asksForTheProtoFile() throws IOException {
        write("node_modules/a.proto", PROTO);
        assertThat(call("").from(CALLER).getFirst().problem())
                .contains("no .proto file declares the gRPC method /S/M");
    }

    @Test
    void toleratesBrokenFilesAndMissingImports() throws IOException {
        write("broken.proto", "message A { /* ");
        write("deep.proto", "message A {".repeat(10_000));
        write("api/s.proto", "import 'a.proto'; import 'gone.proto'; " + SERVICE);
        write("api/a.proto", "message A { optional int32 a = 1; optional Gone b = 2; }");
        write("other/a.proto", "message A { optional int32 wrong = 1; }");
        assertThat(call("\22\2hi").texts(CALLER)).containsExactly("REQUEST 1 M {'a':0,'b':'hi'}");
    }

    @Test
    void doesNotReadWithAFileThatDoesNotMatch() throws IOException {
        write("a.proto", PROTO);

        assertThat(call("\n\1x").from(CALLER).getFirst().bytes()).isNotNull();
    }

    @Test
    void acceptsCopiesButNotRivals() throws IOException {
        write("a.proto", PROTO);
        write("copy/a.proto", PROTO);
        assertThat(call("\b\1").texts(CALLER)).containsExactly("REQUEST 1 M {'a':1}");
        write("old/a.proto", PROTO.replace("a = 1", "b = 1"));
        assertThat(call("\b\1").from(CALLER).getFirst().problem()).contains("differently");
    }

    @Test
    void findsProtoFilesInAJar() throws IOException {
        try (ZipOutputStream jar =
                new ZipOutputStream(Files.newOutputStream(project.resolve("lib-proto.jar")))) {
            jar.putNextEntry(new ZipEntry("a.proto"));
            jar.write(Wire.bytes(PROTO));
        }
        assertThat(call("").texts(CALLER)).containsExactly("REQUEST 1 M {'a':0}");
    }

    @Test
    void anUnknownFieldStaysBesideTheBody() throws IOException {
        write("a.proto", PROTO);
        Decoded message = call("\b\3\110\1").from(CALLER).getFirst();
        assertThat(message.body()).hasToString("{\"a\":3}");
        assertThat(message.whole()).hasToString("{\"a\":3,\"field9\":\"1\"}");
    }

    @Test
    void takesATypeOnlyFromTheImportedFile() throws IOException {
        write("v1/b.proto", "message A { int64 index = 1; int64 term = 2; }");
        write("v2/b.proto", "message A { int64 term = 1; int64 index = 2; }");
        write("s.proto", "import 'v2/b.proto';" + SERVICE);
        assertThat(call("\b\3\20\11").texts(CALLER))
                .containsExactly("REQUEST 1 M {'term':3,'index':9}");
        write("s.proto", "import 'b.proto';" + SERVICE);
        assertThat(call("\b\3\20\11").from(CALLER).getFirst().bytes()).isNotNull();
    }

    @Test
    void readsDefaultsGroupsAndTheStandardTypes() throws IOException {
        write(
                "a.proto",
                """
                edition = "2024"; import "google/protobuf/timestamp.proto";
                export message A {
                  enum K { Y = 2; X = 0; }
                  int64 prev = 1 [default = -1]; K kind = 4; extensions 5 to 9 [verification = UNVERIFIED];
                  extend A { int64 other = 1; }
                  optional group E = 2 { int64 term = 1; }
                  google.protobuf.Timestamp at = 3;
                }
                """
                        + SERVICE);
        assertThat(call("\23\b\3\24\32\2\b\5").texts(CALLER))
                .containsExactly(
                        "REQUEST 1 M"
                            + " {'prev':-1,'kind':'Y','e':{'term':3},'at':{'seconds':5,'nanos':0}}");
    }

    @Test
    void skipsHealthChecksAndReadsJson() {
        String check =
                literal(":path", "/grpc.health.v1.Health/Check")
                        + literal("content-type", "application/grpc");
        Wire wire =
                open().call(frame(1, 4, 1, check) + frame(0, 1, 1, message("")))
                        .call(frame(1, 4, 3, HEADERS) + frame(0, 1, 3, message("{\"a\":1}")));
        assertThat(wire.texts(CALLER)).containsExactly("REQUEST 3 M {'a':1}");
    }
}
