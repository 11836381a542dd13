package raft.harness.decode;

import static raft.harness.decode.Values.NODES;

import static java.nio.charset.StandardCharsets.UTF_8;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.regex.Pattern;

/** Parses one MessagePack value. */
final class MessagePack {
    static final String ENCODING = "MessagePack";

    private static final Pattern NAME = Pattern.compile("[A-Za-z_][\\w.:/ -]*");

    private final ByteBuffer bytes;
    private final Limits limits = new Limits();
    private boolean hasName;

    private MessagePack(byte[] bytes) {
        this.bytes = ByteBuffer.wrap(bytes);
    }

    static JsonNode read(byte[] bytes) {
        MessagePack parser = new MessagePack(bytes);
        JsonNode value = parser.value(0);
        Unreadable.unless(!parser.bytes.hasRemaining(), "bytes follow a MessagePack value");
        return value;
    }

    /** Returns whether a value has names in it. Almost any bytes are MessagePack without them. */
    static boolean hasNames(byte[] bytes) {
        MessagePack parser = new MessagePack(bytes);
        parser.value(0);
        return parser.hasName;
    }

    static boolean isMap(int type) {
        return (type & 0xf0) == 0x80 || type == 0xde || type == 0xdf;
    }

    static boolean isContainer(int type) {
        return isMap(type) || (type & 0xf0) == 0x90 || type == 0xdc || type == 0xdd;
    }

    /** Returns the number of bytes after a type byte that hold a length or a count. */
    static int countWidth(int type) {
        return switch (type) {
            case 0xc4, 0xc7, 0xd9 -> 1;
            case 0xc5, 0xc8, 0xda, 0xdc, 0xde -> 2;
            case 0xc6, 0xc9, 0xdb, 0xdd, 0xdf -> 4;
            case 0xc1 -> throw new Unreadable("it is not MessagePack");
            default -> 0;
        };
    }

    /** Returns the number of entries of a container, or the number of bytes of another value. */
    static long count(int type, long written) {
        if (type >= 0x80 && type < 0xc0) {
            return type & (type < 0xa0 ? 0x0f : 0x1f);
        }
        return switch (type) {
            case 0xc7, 0xc8, 0xc9 -> written + 1;
            case 0xca -> 4;
            case 0xcb -> 8;
            case 0xcc, 0xcd, 0xce, 0xcf, 0xd0, 0xd1, 0xd2, 0xd3 -> 1L << (type & 3);
            case 0xd4, 0xd5, 0xd6, 0xd7, 0xd8 -> 1 + (1L << (type - 0xd4));
            default -> written;
        };
    }

    private JsonNode value(int depth) {
        int type = bytes.get() & 0xff;
        limits.count(isContainer(type) ? depth + 1 : depth);
        long count = count(type, unsigned(Values.take(bytes, countWidth(type))));
        if (isMap(type)) {
            ObjectNode map = NODES.objectNode();
            for (long i = 0; i < count; i++) {
                Values.put(map, value(depth + 1), value(depth + 1));
            }
            return map;
        }
        if (isContainer(type)) {
            ArrayNode array = NODES.arrayNode();
            for (long i = 0; i < count; i++) {
                array.add(value(depth + 1));
            }
            return array;
        }
        byte[] data = Values.take(bytes, count);
        if (!hasName && type > 0xa0 && type < 0xc0) {
            // One letter is enough only as the first key of the outermost map.
            boolean isFirstKey = isMap(bytes.get(0) & 0xff) && bytes.position() == count + 2;
            hasName = (count >= 3 || isFirstKey) && NAME.matcher(new String(data, UTF_8)).matches();
        }
        return scalar(type, data);
    }

    private static JsonNode scalar(int type, byte[] data) {
        if (type < 0x80 || type >= 0xe0) {
            return Values.number((byte) type);
        }
        return switch (type) {
            case 0xc0 -> NODES.nullNode();
            case 0xc2, 0xc3 -> NODES.booleanNode(type == 0xc3);
            case 0xca -> NODES.numberNode((double) ByteBuffer.wrap(data).getFloat());
            case 0xcb -> NODES.numberNode(ByteBuffer.wrap(data).getDouble());
            case 0xcc, 0xcd, 0xce, 0xcf -> Values.unsigned(unsigned(data));
            case 0xd0, 0xd1, 0xd2, 0xd3 -> Values.number(new BigInteger(data));
            case 0xc7, 0xc8, 0xc9, 0xd4, 0xd5, 0xd6, 0xd7, 0xd8 ->
                    NODES.objectNode()
                            .put("__ext__", (int) data[0])
                            .put("data", Values.text(Arrays.copyOfRange(data, 1, data.length)));
            default -> Values.string(data);
        };
    }

    private static long unsigned(byte[] data) {
        return Input.of(data).bigEndian(0, data.length);
    }
}
