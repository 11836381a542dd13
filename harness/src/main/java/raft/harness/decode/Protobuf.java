package raft.harness.decode;

import static raft.harness.decode.Values.NODES;

import org.jspecify.annotations.Nullable;

import raft.harness.decode.ProtoFile.Enumeration;
import raft.harness.decode.ProtoFile.Field;
import raft.harness.decode.ProtoFile.Message;
import raft.harness.decode.ProtoFile.Shape;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Parses one protobuf message. A field that does not match its declaration makes it fail. */
final class Protobuf {
    private static final int VARINT = 0;
    private static final int FIXED_64 = 1;
    private static final int SIZED = 2;
    private static final int FIXED_32 = 5;
    private static final int NOT_SCALAR = -1;
    private static final String MISMATCH = "a message does not match its .proto file";

    private final Protos protos;
    private final Limits limits = new Limits();

    private Protobuf(Protos protos) {
        this.protos = protos;
    }

    static JsonNode read(byte[] bytes, Message type, Protos protos) {
        return new Protobuf(protos).message(ByteBuffer.wrap(bytes), type, 1);
    }

    private ObjectNode message(ByteBuffer bytes, Message type, int depth) {
        bytes.order(ByteOrder.LITTLE_ENDIAN);
        ObjectNode message = zeros(type, depth);
        while (bytes.hasRemaining()) {
            long tag = varint(bytes);
            int wire = (int) (tag & 7);
            Field field = type.fields().get(Math.toIntExact(tag >>> 3));
            if (field == null) {
                throw new Unreadable(MISMATCH);
            }
            ProtoFile.Type declared = declared(type, field);
            int expected = declared instanceof Enumeration ? VARINT : wireOf(field.type());
            if (field.shape() == Shape.REPEATED
                    && wire == SIZED
                    && expected != SIZED
                    && expected != NOT_SCALAR) {
                for (ByteBuffer packed = sized(bytes); packed.hasRemaining(); ) {
                    add(message, field, value(packed, expected, field, declared, depth));
                }
            } else {
                Unreadable.unless(wire == expected || expected == NOT_SCALAR, MISMATCH);
                add(message, field, value(bytes, wire, field, declared, depth));
            }
        }
        return message;
    }

    private ObjectNode zeros(Message type, int depth) {
        limits.count(depth);
        ObjectNode message = NODES.objectNode();
        for (Field field : type.fields().values()) {
            limits.count(depth);
            ProtoFile.Type declared =
                    field.shape() == Shape.IMPLICIT ? declared(type, field) : null;
            if (field.shape() == Shape.REPEATED) {
                message.putArray(field.name());
            } else if (field.shape() == Shape.MAP) {
                message.putObject(field.name());
            } else if (declared instanceof Enumeration names) {
                message.set(field.name(), constant(names, 0));
            } else if (field.shape() == Shape.IMPLICIT && wireOf(field.type()) != NOT_SCALAR) {
                message.set(
                        field.name(),
                        wireOf(field.type()) == SIZED
                                ? NODES.stringNode("")
                                : number(field.type(), 0));
            }
        }
        return message;
    }

    private ProtoFile.@Nullable Type declared(Message owner, Field field) {
        return wireOf(field.type()) == NOT_SCALAR
                ? protos.type(owner.file(), owner.name(), field.type())
                : null;
    }

    private static void add(ObjectNode message, Field field, JsonNode value) {
        switch (field.shape()) {
            case REPEATED -> message.withArrayProperty(field.name()).add(value);
            case MAP -> {
                JsonNode entry = value.has("value") ? value.path("value") : NODES.objectNode();
                Values.put(message.withObjectProperty(field.name()), value.path("key"), entry);
            }
            case IMPLICIT, OPTIONAL -> {
                JsonNode earlier = message.replace(field.name(), value);
                Unreadable.unless(
                        earlier == null || !earlier.isObject(), "a message comes in parts");
            }
        }
    }

    private JsonNode value(
            ByteBuffer bytes, int wire, Field field, ProtoFile.@Nullable Type declared, int depth) {
        limits.count(depth);
        if (declared instanceof Message nested) {
            Unreadable.unless(wire == SIZED, MISMATCH);
            return message(sized(bytes), nested, depth + 1);
        }
        if (declared instanceof Enumeration names) {
            return constant(names, (int) varint(bytes));
        }
        // A type from a missing import gives its number or its bytes.
        return switch (wire) {
            case VARINT -> number(field.type(), varint(bytes));
            case FIXED_64 -> number(field.type(), bytes.getLong());
            case FIXED_32 -> number(field.type(), bytes.getInt());
            case SIZED -> Values.string(Values.take(bytes, varint(bytes)));
            default -> throw new Unreadable(MISMATCH);
        };
    }

    private static JsonNode constant(Enumeration type, int number) {
        String name = type.names().get(number);
        return name == null ? Values.number(number) : NODES.stringNode(name);
    }

    private static int wireOf(String type) {
        return switch (type) {
            case "bool", "int32", "int64", "uint32", "uint64", "sint32", "sint64" -> VARINT;
            case "double", "fixed64", "sfixed64" -> FIXED_64;
            case "float", "fixed32", "sfixed32" -> FIXED_32;
            case "string", "bytes" -> SIZED;
            default -> NOT_SCALAR;
        };
    }

    private static JsonNode number(String type, long bits) {
        return switch (type) {
            case "bool" -> NODES.booleanNode(bits != 0);
            case "int32" -> NODES.numberNode((int) bits);
            case "uint32", "fixed32" -> Values.number(bits & 0xffffffffL);
            case "uint64", "fixed64" -> Values.unsigned(bits);
            case "sint32", "sint64" -> Values.number((bits >>> 1) ^ -(bits & 1));
            case "double" -> NODES.numberNode(Double.longBitsToDouble(bits));
            case "float" -> NODES.numberNode((double) Float.intBitsToFloat((int) bits));
            default -> Values.number(bits);
        };
    }

    private static ByteBuffer sized(ByteBuffer bytes) {
        int length = Math.toIntExact(varint(bytes));
        ByteBuffer slice = bytes.slice(bytes.position(), length);
        bytes.position(bytes.position() + length);
        return slice.order(ByteOrder.LITTLE_ENDIAN);
    }

    private static long varint(ByteBuffer bytes) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte b = bytes.get();
            value |= (b & 0x7fL) << shift;
            if (b >= 0) {
                return value;
            }
        }
        throw new Unreadable(MISMATCH);
    }
}
