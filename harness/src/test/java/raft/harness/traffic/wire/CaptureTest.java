package raft.harness.traffic.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.clients.program.Message;
import raft.harness.judge.RaftRules;
import raft.harness.traffic.decode.Decoders;
import raft.harness.traffic.messages.MessageLog;
import raft.harness.traffic.messages.ObservedNode;
import raft.harness.traffic.messages.RaftMessages;
import raft.harness.traffic.messages.UserFieldNames;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Feeds made-up output of two taps to the capture, and reads the recorded messages. */
class CaptureTest {
    private static final int SYN = 2;
    private static final int ACK = 16;
    private static final int FIN = 1;

    @TempDir Path folder;

    private final RaftMessages messages = new RaftMessages(UserFieldNames.NONE, false);
    private final List<Tap> taps = new ArrayList<>();
    private Recording recording;
    private Capture capture;
    private int packetCount;

    @BeforeEach
    void listen() throws IOException {
        recording = new Recording(folder);
        Transcript transcript = new Transcript(messages, recording);
        capture = new Capture(new Network(new Decoders(List.of(), null), transcript), transcript);
        for (int i = 0; i < 2; i++) {
            taps.add(
                    capture.add(
                            new ObservedNode("n" + (i + 1), i, new RaftRules()), "10.0.0." + i));
        }
    }

    private void record(int tap, char type, boolean lacksChecksum, long nanos, byte[] content) {
        ByteBuffer record = ByteBuffer.allocate(16 + content.length).put((byte) type);
        record.put((byte) (lacksChecksum ? 1 : 0)).putShort((short) 0).putInt(content.length);
        taps.get(tap).read(record.putLong(nanos).put(content).array());
        capture.advance();
    }

    private byte[] packet(int from, int protocol, int fragment, byte[] content) {
        ByteBuffer packet = ByteBuffer.allocate(20 + content.length).putShort((short) 0x4500);
        packet.putShort((short) packet.capacity())
                .putShort((short) (fragment == 0 ? ++packetCount : 7));
        packet.putShort((short) fragment).put((byte) 64).put((byte) protocol).putShort((short) 0);
        return packet.putInt(0x0a000000 + from).putInt(0x0a000001 - from).put(content).array();
    }

    private static byte[] udp(String text, int checksum) {
        byte[] data = text.getBytes(StandardCharsets.UTF_8);
        ByteBuffer udp =
                ByteBuffer.allocate(8 + data.length).putShort((short) 7000).putShort((short) 7001);
        return udp.putShort((short) udp.capacity()).putShort((short) checksum).put(data).array();
    }

    private byte[] datagram(int from, String text) {
        return packet(from, Packet.UDP, 0, udp(text, 0));
    }

    private byte[] segment(int from, int sequence, int flags, String text) {
        byte[] data = text.getBytes(StandardCharsets.UTF_8);
        ByteBuffer tcp = ByteBuffer.allocate(20 + data.length);
        tcp.putShort((short) (7000 + from))
                .putShort((short) (7001 - from))
                .putInt(sequence)
                .putInt(0);
        tcp.put((byte) 0x50).put((byte) flags).put(new byte[6]).put(data);
        return packet(from, Packet.TCP, 0, tcp.array());
    }

    private void send(long nanos, byte[] packet) {
        record(1 - packet[15], 'P', true, nanos, packet);
    }

    private void arrive(byte[] packet) {
        byte[] start = Arrays.copyOf(packet, Math.min(128, packet.length));
        start[12] = 127; // The source is translated.
        record(1 - packet[15], 'A', false, 0, start);
    }

    /** Returns each message's sender, field "n" and number of arrivals. */
    private List<String> recorded() throws IOException {
        record(0, 'W', false, Long.MAX_VALUE, new byte[0]);
        record(1, 'W', false, Long.MAX_VALUE, new byte[0]);
        recording.close();
        return Files.readAllLines(folder.resolve(MessageLog.FILE)).stream()
                .map(Message.JSON::readTree)
                .map(line ->
                        line.at("/message/src").asString()
                                + " "
                                + line.at("/message/body/n")
                                + " x"
                                + line.path("arrives").size())
                .toList();
    }

    @Test
    void messagesOfAllTapsAreMergedByTimeWithTheirFates() throws IOException {
        byte[] answer = datagram(1, "{\"n\":2}");
        send(20, answer);
        record(0, 'W', false, 25, new byte[0]);
        send(10, datagram(0, "{\"n\":1}"));
        record(1, 'W', false, 25, new byte[0]);
        arrive(answer);

        assertThat(recorded()).containsExactly("n1 1 x0", "n2 2 x1");
    }

    @Test
    void aCopyIsOneMessageThatArrivesTwiceAndACorruptedOneIsNone() throws IOException {
        byte[] doubled = datagram(0, "{\"n\":1}");
        for (int i = 0; i < 2; i++) {
            send(10 + i, doubled);
            arrive(doubled);
        }
        record(1, 'P', false, 20, packet(0, Packet.UDP, 0, udp("{\"n\":2}", 0x1234)));

        assertThat(recorded()).containsExactly("n1 1 x2");
    }

    @Test
    void fragmentsAreJoinedInAnyOrder() throws IOException {
        byte[] whole = udp("{\"n\":1,\"pad\":\"" + "x".repeat(60) + "\"}", 0);
        send(10, packet(0, Packet.UDP, 48 / 8, Arrays.copyOfRange(whole, 48, whole.length)));
        send(11, packet(0, Packet.UDP, 0x2000, Arrays.copyOf(whole, 48)));

        assertThat(recorded()).containsExactly("n1 1 x0");
    }

    @Test
    void ifArrivalsWereLostAllRecentPacketsCountAsArrived() throws IOException {
        send(10, datagram(0, "{\"n\":1}"));
        record(1, 'U', false, 0, new byte[0]);

        assertThat(recorded()).containsExactly("n1 1 x1");
    }

    @Test
    void aStreamSurvivesReorderingRepetitionAndTheWrapOfItsNumbers() throws IOException {
        int opening = -200;
        send(1, segment(0, opening, SYN, ""));
        send(2, segment(1, 5, SYN | ACK, ""));
        StringBuilder text = new StringBuilder();
        List<String> expected = new ArrayList<>();
        for (int n = 0; n < 100; n++) {
            text.append("{\"n\":").append(n).append("}\n");
            expected.add("n1 " + n + " x1");
        }
        Random random = new Random(1);
        List<byte[]> segments = new ArrayList<>();
        for (int at = 0; at < text.length(); at += 1 + random.nextInt(10)) {
            String part = text.substring(at, Math.min(text.length(), at + 10 + random.nextInt(20)));
            segments.add(segment(0, opening + 1 + at, ACK, part));
        }
        Collections.shuffle(segments, random);
        for (int i = 0; i < segments.size(); i++) {
            send(10 + i, segments.get(i));
            arrive(segments.get(i));
        }

        assertThat(recorded()).isEqualTo(expected);
    }

    @Test
    void aServerMayAnswerBeforeTheLastChunkOfARequest() throws IOException {
        String request = "POST /a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n7\r\n{\"n\":1}\r\n";
        send(1, segment(0, 0, SYN, ""));
        send(2, segment(1, 0, SYN | ACK, ""));
        send(3, segment(0, 1, 0, request));
        send(4, segment(1, 1, 0, "HTTP/1.1 200 OK\r\nContent-Length: 7\r\n\r\n{\"n\":2}"));
        send(5, segment(0, 1 + request.length(), 0, "0\r\n\r\n" + request.replace("1}", "3}")));

        assertThat(recorded()).containsExactly("n1 1 x0", "n2 2 x0", "n1 3 x0");
    }

    @Test
    void aMessageThatAKillCutsOffIsNotMissed() throws IOException {
        send(1, segment(0, 0, SYN, ""));
        send(2, segment(0, 1, ACK | FIN, "{\"n\":1,\"term\":1,\"prevLogIndex\":0}\n{\"n\":"));

        assertThat(recorded()).containsExactly("n1 1 x0");
        assertThat(messages.hasSeenAll()).isTrue();
    }

    @Test
    void unreadableDataBesideRaftsMessagesIsMissed() throws IOException {
        send(1, datagram(0, "{\"n\":1,\"term\":1,\"prevLogIndex\":0}"));
        send(2, datagram(0, "\1\2\3"));

        assertThat(recorded()).hasSize(1);
        assertThat(messages.hasSeenAll()).isFalse();
    }

    @Test
    void lostPacketsAreMissed() {
        record(0, 'L', false, 0, new byte[0]);

        assertThat(messages.hasSeenAll()).isFalse();
    }
}
