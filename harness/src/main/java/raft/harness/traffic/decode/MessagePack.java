package raft.harness.traffic.decode;

import static org.msgpack.core.MessagePack.newDefaultUnpacker;

import static raft.harness.traffic.decode.Values.NODES;

import org.msgpack.core.ExtensionTypeHeader;
import org.msgpack.core.MessageFormat;
import org.msgpack.core.MessageUnpacker;
import org.msgpack.value.ValueType;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Turns one MessagePack value into JSON. */
final class MessagePack {
    static final String ENCODING = "MessagePack";

    private static final Pattern NAME = Pattern.compile("[A-Za-z_][\\w.:/ -]*");
    private static final int NAME_BYTES_MAX = 31;

    static {
        // Otherwise the library uses sun.misc.Unsafe, about which Java warns.
        System.setProperty("msgpack.universal-buffer", "true");
    }

    private final byte[] bytes;
    private final MessageUnpacker unpacker;
    private final Limits limits = new Limits();
    private boolean hasName;

    private MessagePack(byte[] bytes) {
        this.bytes = bytes;
        this.unpacker = newDefaultUnpacker(bytes);
    }

    static JsonNode read(byte[] bytes) {
        return new MessagePack(bytes).whole();
    }

    /** Returns whether a value has names in it. Almost any bytes are MessagePack without them. */
    static boolean hasNames(byte[] bytes) {
        MessagePack parser = new MessagePack(bytes);
        var _ = parser.whole();
        return parser.hasName;
    }

    static boolean isMap(int type) {
        return is(type, ValueType.MAP);
    }

    static boolean isContainer(int type) {
        return isMap(type) || is(type, ValueType.ARRAY);
    }

    private static boolean is(int type, ValueType wanted) {
        MessageFormat format = MessageFormat.valueOf((byte) type);
        return format != MessageFormat.NEVER_USED && format.getValueType() == wanted;
    }

    private JsonNode whole() {
        try {
            JsonNode value = value(0);
            Unreadable.unless(!unpacker.hasNext(), "bytes follow a MessagePack value");
            return value;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private JsonNode value(int depth) throws IOException {
        ValueType type = unpacker.getNextFormat().getValueType();
        limits.count(type.isMapType() || type.isArrayType() ? depth + 1 : depth);
        return switch (type) {
            case NIL -> {
                unpacker.unpackNil();
                yield NODES.nullNode();
            }
            case BOOLEAN -> NODES.booleanNode(unpacker.unpackBoolean());
            case INTEGER -> Values.number(unpacker.unpackBigInteger());
            case FLOAT -> NODES.numberNode(unpacker.unpackDouble());
            case STRING -> string(payload(unpacker.unpackRawStringHeader()));
            case BINARY -> Values.string(payload(unpacker.unpackBinaryHeader()));
            case ARRAY -> {
                ArrayNode array = NODES.arrayNode();
                for (int left = unpacker.unpackArrayHeader(); left > 0; left--) {
                    array.add(value(depth + 1));
                }
                yield array;
            }
            case MAP -> {
                ObjectNode map = NODES.objectNode();
                for (int left = unpacker.unpackMapHeader(); left > 0; left--) {
                    Values.put(map, value(depth + 1), value(depth + 1));
                }
                yield map;
            }
            case EXTENSION -> {
                ExtensionTypeHeader header = unpacker.unpackExtensionTypeHeader();
                yield NODES.objectNode()
                        .put("__ext__", (int) header.getType())
                        .put("data", Values.text(payload(header.getLength())));
            }
        };
    }

    private byte[] payload(int length) throws IOException {
        Unreadable.unless(length <= bytes.length, "a value is cut short");
        return unpacker.readPayload(length);
    }

    private JsonNode string(byte[] data) {
        if (!hasName && data.length <= NAME_BYTES_MAX) {
            // One letter is enough only as the first key of the outermost map.
            boolean isFirstKey =
                    isMap(bytes[0]) && unpacker.getTotalReadBytes() == data.length + 2L;
            hasName =
                    (data.length >= 3 || isFirstKey)
                            && NAME.matcher(new String(data, StandardCharsets.UTF_8)).matches();
        }
        return Values.string(data);
    }
}
