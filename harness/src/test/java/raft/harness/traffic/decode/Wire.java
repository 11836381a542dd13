package raft.harness.traffic.decode;

import static raft.harness.traffic.decode.Values.NODES;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import raft.harness.traffic.decode.Connection.Side;
import raft.harness.traffic.decode.Decoded.Part;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/** A connection that a test writes to, and the messages that come out of it. */
final class Wire implements Connection.Listener {
    static final JsonMapper JSON = new JsonMapper();
    static final Decoders PLAIN = new Decoders(List.of(), null);

    private final Map<Side, List<Decoded>> messages =
            Map.of(Side.CALLER, new ArrayList<>(), Side.LISTENER, new ArrayList<>());
    final List<String> problems = new ArrayList<>();
    private final Connection connection;
    private final Random random;
    private final int largestRead;

    Wire() {
        this(PLAIN, 0);
    }

    /** The seed picks the sizes of the reads: 0 means whole, and 1 means single bytes. */
    Wire(Decoders decoders, long seed) {
        connection = decoders.open(this);
        random = new Random(seed);
        largestRead = seed == 0 ? Integer.MAX_VALUE : seed == 1 ? 1 : 1 << (2 + seed % 8);
    }

    Wire send(Side side, byte[] bytes) {
        for (int at = 0; at < bytes.length; ) {
            int length = Math.min(bytes.length - at, 1 + random.nextInt(largestRead));
            connection.read(side, bytes, at, length);
            at += length;
        }
        return this;
    }

    Wire call(String bytes) {
        return send(Side.CALLER, bytes(bytes));
    }

    Wire answer(String bytes) {
        return send(Side.LISTENER, bytes(bytes));
    }

    Wire close() {
        connection.closed(Side.CALLER);
        connection.closed(Side.LISTENER);
        return this;
    }

    List<Decoded> from(Side side) {
        return messages.get(side);
    }

    /** Returns each message as its label, part, exchange, and body if it has one. */
    ArrayNode rows(Side side) {
        ArrayNode rows = JSON.createArrayNode();
        for (Decoded message : from(side)) {
            ArrayNode row =
                    rows.addArray()
                            .add(message.label())
                            .add(message.part().name())
                            .add((int) message.exchange());
            if (!message.body().isMissingNode()) {
                row.add(message.body());
            }
        }
        return rows;
    }

    /** Returns the messages of a side in short, with single quotes. */
    List<String> texts(Side side) {
        return from(side).stream().map(Wire::text).toList();
    }

    private static String text(Decoded message) {
        String call =
                message.part() == Part.UNKNOWN ? "" : message.part() + " " + message.exchange();
        String body =
                message.bytes() != null
                        ? "unread " + new String(message.bytes(), ISO_8859_1)
                        : message.body().toString().replace('"', '\'');
        return String.join(" ", call, message.label(), body).strip().replaceAll(" +", " ");
    }

    @Override
    public void message(Side sender, Decoded message) {
        from(sender).add(message);
    }

    @Override
    public void unreadable(Side sender, String why) {
        problems.add(why);
    }

    /** Treats each character as one byte. */
    static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    static String latin(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }

    static String bigEndian(long value, int width) {
        return latin(ByteBuffer.allocate(8).putLong(value).array()).substring(8 - width);
    }

    static String littleEndian(long value, int width) {
        return new StringBuilder(bigEndian(value, width)).reverse().toString();
    }

    static String varint(long value) {
        return value >>> 7 == 0
                ? "" + (char) value
                : (char) ((value & 127) | 128) + varint(value >>> 7);
    }

    static String gzip(String plain) {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            out.write(bytes(plain));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return latin(packed.toByteArray());
    }

    static ObjectNode randomObject(Random random, int depth) {
        ObjectNode object = JSON.createObjectNode();
        for (int i = random.nextInt(4); i >= 0; i--) {
            object.set("key" + i, randomValue(random, depth + 1));
        }
        return object;
    }

    private static JsonNode randomValue(Random random, int depth) {
        return switch (random.nextInt(depth < 4 ? 8 : 6)) {
            case 0 -> NODES.nullNode();
            case 1 -> NODES.booleanNode(random.nextBoolean());
            case 2, 3 -> JSON.readTree("" + (random.nextLong() >> random.nextInt(64)));
            case 4 -> NODES.numberNode(random.nextDouble());
            case 5 -> NODES.stringNode("a{\"}\\\n'é€😀]".repeat(random.nextInt(4)));
            case 6 -> randomObject(random, depth);
            default ->
                    NODES.arrayNode()
                            .addAll(
                                    Stream.generate(() -> randomValue(random, depth + 1))
                                            .limit(random.nextInt(4))
                                            .toList());
        };
    }
}
