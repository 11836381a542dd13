package raft.harness.traffic.decode;

import static java.nio.charset.StandardCharsets.UTF_8;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;

/** Makes JSON values in the same way for all encodings. */
final class Values {
    static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    static final JsonNode MISSING = MissingNode.getInstance();

    private Values() {}

    /** Returns the node that Jackson would parse, so that equal numbers have equal nodes. */
    static JsonNode number(long value) {
        return value == (int) value ? NODES.numberNode((int) value) : NODES.numberNode(value);
    }

    static JsonNode number(BigInteger value) {
        return value.bitLength() < Long.SIZE ? number(value.longValue()) : NODES.numberNode(value);
    }

    static JsonNode unsigned(long value) {
        return value >= 0 ? number(value) : number(new BigInteger(Long.toUnsignedString(value)));
    }

    /** Returns the bytes as UTF-8 if they are valid, and as base64 otherwise. */
    static String text(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        boolean isValid = text.indexOf(0xfffd) < 0 || Arrays.equals(text.getBytes(UTF_8), bytes);
        return isValid ? text : Base64.getEncoder().encodeToString(bytes);
    }

    static JsonNode string(byte[] bytes) {
        return NODES.stringNode(text(bytes));
    }

    /** Adds an entry of a map whose keys need not be strings. */
    static void put(ObjectNode map, JsonNode key, JsonNode value) {
        String name = key.isString() ? key.stringValue() : key.toString();
        // Keys inside keys would double their escapes at each level.
        Unreadable.unless(key.isString() || name.length() <= 1024, "a key of a map is too long");
        // Python tells the keys 1 and "1" apart.
        map.set(map.has(name) ? name + "#" + map.size() : name, value);
    }

    /** Returns the body of a call: its only parameter if that is a struct, or all parameters. */
    static JsonNode parameters(JsonNode list) {
        boolean isOneStruct = list.size() == 1 && list.path(0).isObject();
        return isOneStruct ? list.path(0) : NODES.objectNode().set("params", list);
    }

    /** Takes bytes from a message, and checks their count before it allocates them. */
    static byte[] take(ByteBuffer from, long count) {
        Unreadable.unless(count >= 0 && count <= from.remaining(), "a value is cut short");
        byte[] bytes = new byte[(int) count];
        from.get(bytes);
        return bytes;
    }
}
