package raft.harness.traffic.decode;

import static org.assertj.core.api.Assertions.assertThat;

import static raft.harness.traffic.decode.Connection.Side.CALLER;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import raft.harness.traffic.decode.Connection.Side;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Checks that large and hostile messages cost bounded time and memory. */
@Timeout(300)
@Tag("slow")
final class LimitsTest {
    private static String prefixed(String value) {
        return Wire.bigEndian(value.length(), 4) + value;
    }

    private static List<String> problems(String bytes) {
        Wire wire = new Wire().call(bytes).close();
        assertThat(wire.from(CALLER)).isEmpty();
        return wire.problems;
    }

    @Test
    void largeMessagesInSmallPiecesTakeLinearTime() {
        String text = "x".repeat(2 << 20);
        String json = "[\"" + text + "\"]";
        List<String> streams =
                List.of(
                        json,
                        prefixed(json),
                        "POST / HTTP/1.1\r\n" + HttpTest.sized(json),
                        "(lV" + text + "\na.",
                        "\222\333" + prefixed(text) + "\243abc");
        for (String stream : streams) {
            Wire wire = new Wire(Wire.PLAIN, 2).call(stream);
            assertThat(wire.from(CALLER)).hasSize(1);
            assertThat(wire.from(CALLER).getFirst().body().path(0).asString()).hasSameSizeAs(text);
        }
    }

    @Test
    void depthIsLimited() {
        assertThat(new Wire().call("[".repeat(64) + "]".repeat(64)).from(CALLER)).hasSize(1);
        List<String> streams =
                List.of(
                        "[".repeat(100_000),
                        "\221".repeat(100_000) + "\1",
                        "\200\2N" + "\205".repeat(100_000) + ".");
        for (String stream : streams) {
            assertThat(problems(stream))
                    .containsExactly("a message is nested more than 64 levels deep");
        }
    }

    @Test
    void sizeIsLimited() {
        String large = "[\"" + "x".repeat(18 << 20);
        for (String stream :
                List.of(large, "\2\0\0\0{\"a\":\"" + "x".repeat(64), prefixed(Wire.gzip(large)))) {
            assertThat(problems(stream)).containsExactly("a message is larger than 16 MB");
        }
    }

    @Test
    void numberOfValuesIsLimited() {
        assertThat(problems("[" + "0,".repeat(2_000_001) + "0]")).hasSize(1);
    }

    @Test
    void sharedValuesOfAPickleCannotBlowUp() {
        // Each pair of opcodes doubles the value on the stack.
        String doubling = "2\206".repeat(50) + ".";
        assertThat(problems("\200\2N" + doubling))
                .containsExactly("a message has more than " + Limits.VALUES + " values");
        String text = "X" + Wire.littleEndian(50_000, 4) + "x".repeat(50_000);
        assertThat(problems("\200\2" + text + doubling))
                .containsExactly("a message is larger than 16 MB");
    }

    @Test
    void failingListenerEndsOnlyItsDirection() {
        List<String> problems = new ArrayList<>();
        Connection connection =
                Wire.PLAIN.open(
                        new Connection.Listener() {
                            @Override
                            public void message(Side sender, Decoded message) {
                                throw new IllegalStateException("full");
                            }

                            @Override
                            public void unreadable(Side sender, String why) {
                                problems.add(why);
                            }
                        });
        connection.read(CALLER, Wire.bytes("[1][2]"), 0, 6);
        connection.closed(CALLER);
        assertThat(problems).singleElement().asString().contains("full");
    }

    /** Runs in a process with a small heap. */
    static final class Flood {
        private Flood() {}

        public static void main(String[] arguments) {
            System.out.println(
                    new Wire().call("\200\2]" + "]a".repeat(1_900_000) + ".").close().problems);
            byte[] piece = Wire.bytes("x".repeat(1 << 20));
            List<Wire> open = new ArrayList<>();
            for (int i = 0; i < 28; i++) {
                boolean isHttp = i % 2 == 0;
                Wire wire =
                        new Wire()
                                .call(
                                        isHttp
                                                ?
"""
POST / HTTP/1.1\r
Transfer-Encoding: chunked\r
\r
"""
                                                : "\0\377\0\0{\"a\":\"");
                for (int count = 0; count < 12; count++) {
                    wire.call(isHttp ? "100000\r\n" : "")
                            .send(CALLER, piece)
                            .call(isHttp ? "\r\n" : "");
                }
                open.add(wire);
            }
            System.out.println(
                    open.getFirst().problems + " " + new Wire().call("[7]").texts(CALLER));
        }
    }

    @Test
    void aSmallHeapSurvivesManyLargeMessages() throws Exception {
        Process flood =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                                "-Xmx256m",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Flood.class.getName())
                        .redirectErrorStream(true)
                        .start();
        assertThat(Wire.latin(flood.getInputStream().readAllBytes()))
                .contains(
                        "a pickle has too many values",
                        "unfinished messages of all connections",
                        "[[7]]");
    }
}
