package raft.harness.traffic.decode;

import static org.assertj.core.api.Assertions.assertThat;

import static raft.harness.traffic.decode.Connection.Side.CALLER;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** Checks JSON in every framing, and how the framing is chosen. */
final class FramingTest {
    @SuppressWarnings("ImmutableEnumChecker")
    enum Framing {
        LINES(value -> value + "\n"),
        CRLF(value -> value + "\r\n"),
        BARE(value -> value),
        NUL(value -> value + "\0"),
        BAR(value -> value + "|"),
        SEQUENCE(value -> "\036" + value + "\n"),
        BYTE(value -> Wire.bigEndian(value.length(), 1) + value),
        BIG_2(value -> Wire.bigEndian(value.length(), 2) + value),
        BIG_4(value -> Wire.bigEndian(value.length(), 4) + value),
        BIG_8(value -> Wire.bigEndian(value.length(), 8) + value),
        LITTLE_2(value -> Wire.littleEndian(value.length(), 2) + value),
        LITTLE_4(value -> Wire.littleEndian(value.length(), 4) + value),
        LITTLE_8(value -> Wire.littleEndian(value.length(), 8) + value),
        VARINT(value -> Wire.varint(value.length()) + value),
        ZEROS(value -> "%08d%s".formatted(value.length(), value)),
        BLANKS_BEFORE(value -> "%10d%s".formatted(value.length(), value)),
        BLANKS_AFTER(value -> "%-10d%s".formatted(value.length(), value)),
        NETSTRING(value -> value.length() + ":" + value + ","),
        LENGTH_LINE(value -> value.length() + "\n" + value + "\n"),
        VERSION(value -> "\1" + Wire.bigEndian(value.length(), 4) + value),
        TYPE_BEFORE(value -> type(value) + Wire.bigEndian(value.length(), 4) + value),
        TYPE_AFTER(value -> Wire.bigEndian(value.length(), 4) + type(value) + value),
        COUNTED_TYPE(value -> Wire.littleEndian(value.length() + 1, 4) + type(value) + value),
        SHORT_TYPE(value -> "\0" + type(value) + Wire.bigEndian(value.length(), 2) + value),
        WIDE_TYPE(value -> "\0\0\0" + type(value) + Wire.bigEndian(value.length(), 4) + value),
        COUNTS_ITSELF(value -> Wire.bigEndian(value.length() + 4, 4) + value),
        MAGIC(value ->
                "RAFT\1" + type(value) + Wire.bigEndian(value.length(), 4) + crc(value) + value),
        CHECKSUM_BEFORE(value -> Wire.littleEndian(value.length(), 4) + crc(value) + value),
        CHECKSUM_AFTER(value -> Wire.bigEndian(value.length(), 4) + value + crc(value)),
        HASH(value -> value.length() + "#" + value);

        final UnaryOperator<String> frame;

        Framing(UnaryOperator<String> frame) {
            this.frame = frame;
        }
    }

    private static String type(String value) {
        return "" + (char) (value.length() % 5);
    }

    private static String crc(String value) {
        CRC32 sum = new CRC32();
        sum.update(Wire.bytes(value));
        return Wire.bigEndian(sum.getValue(), 4);
    }

    @Test
    void keepsATypeButNoChecksum() {
        String value = "{\"term\":10}";
        assertThat(
                        new Wire()
                                .call(Framing.TYPE_BEFORE.frame.apply(value))
                                .from(CALLER)
                                .getFirst()
                                .whole())
                .hasToString("{\"term\":10,\"header\":\"0x01\"}");
        assertThat(
                        new Wire()
                                .call(Framing.CHECKSUM_BEFORE.frame.apply(value))
                                .from(CALLER)
                                .getFirst()
                                .whole())
                .hasToString(value);
    }

    @Test
    void aLostFramingPointsToDecode() {
        Wire wire = new Wire().call("\0\0\0\3[1]" + "\0\177\377\377" + "\7".repeat(40));
        assertThat(wire.texts(CALLER)).containsExactly("[1]");
        assertThat(wire.problems)
                .singleElement()
                .asString()
                .contains("lost the framing", "'decode'");
    }

    @Test
    void onePicklerMayWriteAllMessages() {
        Wire wire = new Wire().call("\200\4}\224\214\4term\224K\3s." + "\200\4}\224h\1K\4s.");
        assertThat(wire.texts(CALLER)).containsExactly("{'term':3}", "{'term':4}");
    }

    @Test
    void keysOfDifferentTypesBothStay() {
        assertThat(new Wire().call("\200\4}(K\1K\7\214\0011K\10u.").texts(CALLER))
                .containsExactly("{'1':7,'1#1':8}");
    }

    @ParameterizedTest
    @EnumSource
    void deliversEachMessageWithItsLastByte(Framing framing) {
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            Wire wire = new Wire(Wire.PLAIN, seed);
            long sent = 0;
            for (int count = 0; count < 6; ) {
                JsonNode value = Wire.randomObject(random, 0);
                String json = Wire.latin(Wire.JSON.writeValueAsBytes(value));
                if (framing == Framing.BYTE && json.length() > 255) {
                    continue;
                }
                String frame = framing.frame.apply(json);
                assertThat(wire.call(frame).from(CALLER)).hasSize(++count);
                assertThat(wire.from(CALLER).getLast().body()).isEqualTo(value);
                assertThat(wire.from(CALLER).getLast().end())
                        .isEqualTo(sent + frame.indexOf(json) + json.length());
                sent += frame.length();
            }
            assertThat(wire.close().problems).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void noLengthOfTheFirstMessageMisleads(Framing framing) {
        for (int length = 8; length < (framing == Framing.BYTE ? 256 : 600); length++) {
            String first = "{'a':'" + "x".repeat(length - 8) + "'}";
            String second = "{'b':'" + "y".repeat(26) + "'}";
            Wire wire = new Wire();
            Stream.of(first, second)
                    .forEach(value -> wire.call(framing.frame.apply(value.replace('\'', '"'))));
            assertThat(wire.texts(CALLER)).as("length %d", length).containsExactly(first, second);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void damageDoesNotMakeMessagesDependOnTheSplit(Framing framing) {
        for (int seed = 1; seed < 60; seed++) {
            String frames = framing.frame.apply("{\"a\":[1,{\"b\":\"c\"}]}").repeat(3);
            byte[] bytes = SamplesTest.damage(seed).apply(Wire.bytes(frames));
            Wire whole = new Wire().send(CALLER, bytes).close();
            Wire split = new Wire(Wire.PLAIN, 1).send(CALLER, bytes).close();
            assertThat(split.texts(CALLER)).as("seed %d", seed).isEqualTo(whole.texts(CALLER));
            assertThat(split.problems).hasSameSizeAs(whole.problems);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node1\n",
                "client 2\r\n",
                "5001\n",
                "\2",
                "\0\0\0\3",
                "\3\0\0\0\0\0\0\0",
                "\0\5node1"
            })
    void skipsAGreeting(String greeting) {
        for (Framing framing : List.of(Framing.LINES, Framing.BIG_4)) {
            Wire wire =
                    new Wire(Wire.PLAIN, 1)
                            .call(greeting + framing.frame.apply("{\"term\":1}").repeat(2));
            assertThat(wire.texts(CALLER)).containsExactly("{'term':1}", "{'term':1}");
            assertThat(wire.close().problems).isEmpty();
        }
    }

    @Test
    void tagBecomesTheLabel() {
        Wire wire = new Wire(Wire.PLAIN, 1).call("VOTE {\"a\":\"{}\"}\ncommit:[1]\n");
        assertThat(wire.texts(CALLER)).containsExactly("VOTE {'a':'{}'}", "commit [1]");
    }

    @Test
    void readsScalarsAndPythonLiterals() {
        assertThat(new Wire().call("true\n5\n\"ok\"\n").texts(CALLER))
                .containsExactly("true", "5", "'ok'");
        assertThat(new Wire().call("{'a': (True,), 2: None, 'b': '\\x41\\\\'}").texts(CALLER))
                .containsExactly("{'a':[true],'2':null,'b':'A\\\\'}");
    }

    @Test
    void readsWriteUtf() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new DataOutputStream(bytes).writeUTF("[\"é😀\"]");
        assertThat(new Wire().send(CALLER, bytes.toByteArray()).texts(CALLER))
                .containsExactly("['é😀']");
    }

    @Test
    void readsDatagrams() {
        Wire wire = new Wire();
        Stream.of("{\"a\":1}\n", "\0\3[2]", "\b\1\22\7{\"a\":1}")
                .forEach(bytes -> Wire.PLAIN.datagram(Wire.bytes(bytes), wire));
        assertThat(wire.texts(CALLER)).containsExactly("{'a':1}", "[2]");
        assertThat(wire.problems).hasSize(1);
    }

    @Test
    void keepsTheBytesOfAnUnreadableMessageInAnIntactFrame() {
        assertThat(new Wire().call("[1]\nPING 3\n[2]\n").texts(CALLER))
                .containsExactly("[1]", "unread PING 3", "[2]");
        assertThat(new Wire().call("\0\3[1]\0\2no\0\3[2]").texts(CALLER))
                .containsExactly("[1]", "unread no", "[2]");
    }

    @Test
    void saysWhyItCannotRead() {
        assertThat(new Wire().call("\26\3\1\2\0\1\0\1\374\3\3" + "\252".repeat(30)).problems)
                .containsExactly("it is TLS");
        assertThat(new Wire().call("*1\r\n$4\r\nPING\r\n").problems)
                .containsExactly("its encoding is unknown (it starts with 2a 31 0d 0a)");
        assertThat(new Wire().call("[1]\n{\"a\":").close().problems)
                .containsExactly("it ends in the middle of a message");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\b\1\22\7{\"a\":1}",
                "[{\"a\":1},oops]",
                "{\"a\":\"\377\"}",
                "OK\n",
                "12\n",
                "\222\1\2"
            })
    void doesNotGuess(String bytes) {
        Wire wire = new Wire().call(bytes).close();
        assertThat(wire.from(CALLER)).isEmpty();
        assertThat(wire.problems).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\1\201\243abc\1\2\201\243abc\1", "1{\"abc\":1}2{\"abc\":1}"})
    void typeBytesAreNotMessages(String bytes) {
        Wire wire = new Wire().call(bytes).close();
        assertThat(wire.texts(CALLER)).containsExactly("{'abc':1}");
        assertThat(wire.problems).hasSize(1);
    }

    @Test
    @Tag("slow")
    void randomBytesAreNeverAMessage() {
        Random random = new Random(1);
        for (int i = 0; i < 2000; i++) {
            byte[] bytes = new byte[1 + random.nextInt(200)];
            random.nextBytes(bytes);
            Wire wire = new Wire().send(CALLER, bytes).close();
            assertThat(wire.texts(CALLER)).as(Arrays.toString(bytes)).isEmpty();
            assertThat(wire.problems).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1_400, 4_096, 65_536})
    void aLargeFirstAppendOfHashicorpRaftIsOneMessage(int packetBytes) {
        // Each entry holds a command of Consul, which looks like a message after a header.
        String command = "\2\202\252Datacenter\243dc1\242Op\243set";
        String entry =
                "\202\244Data\332" + Wire.bigEndian(command.length(), 2) + command + "\244Term\2";
        String large =
                "\202\244Data\333"
                        + Wire.bigEndian(100_000, 4)
                        + "0".repeat(100_000)
                        + "\244Term\2";
        String append =
                "\1\0\203\247Entries\235"
                        + entry.repeat(12)
                        + large
                        + "\257ProtocolVersion\3\244Term\2";
        Wire wire = new Wire();
        for (int at = 0; at < append.length(); at += packetBytes) {
            wire.call(append.substring(at, Math.min(at + packetBytes, append.length())));
        }

        assertThat(wire.problems).isEmpty();
        assertThat(wire.from(CALLER)).extracting(Decoded::label).containsExactly("AppendEntries");
    }
}
