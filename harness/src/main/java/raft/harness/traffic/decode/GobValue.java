package raft.harness.traffic.decode;

import static raft.harness.traffic.decode.Values.NODES;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** Parses one value of gob, or one definition of a type. */
final class GobValue {
    /** Signals that an interface value has defined a type, and continues in the next frame. */
    static final class Continued extends RuntimeException {
        private static final long serialVersionUID = 1;

        Continued() {
            super(null, null, false, false);
        }
    }

    private static final int TYPES = 1000;

    private final Map<Integer, GobType> types;
    private final Iterator<byte[]> frames;
    private final Limits limits = new Limits();
    private ByteBuffer bytes;

    GobValue(List<byte[]> frames, Map<Integer, GobType> types) {
        this.types = types;
        this.frames = frames.iterator();
        this.bytes = ByteBuffer.wrap(this.frames.next());
    }

    /** Returns the value, or null if the frame only defines a type. */
    @Nullable JsonNode read() {
        int id = Math.toIntExact(signed());
        JsonNode value = null;
        if (id < 0) {
            define(-id);
        } else {
            value = outermost(id, 0);
        }
        Unreadable.unless(!bytes.hasRemaining(), "bytes follow a gob value");
        return value;
    }

    private void define(int id) {
        Unreadable.unless(
                id >= GobType.FIRST_DEFINED && types.size() < TYPES, "a gob type is out of range");
        int start = bytes.position();
        // A program that makes a new encoder for each message defines its types again.
        types.put(id, GobType.of(value(GobType.DEFINITION, 0)));
        Unreadable.unless(bytes.position() - start <= 8192, "a gob type is too large");
    }

    /** Gob writes a value that is not a struct as the only field of one. */
    private JsonNode outermost(int id, int depth) {
        boolean isStruct = id > GobType.INTERFACE && type(id).kind() == GobType.Kind.STRUCT;
        Unreadable.unless(isStruct || unsigned() == 0, "a gob value is malformed");
        return value(id, depth);
    }

    private JsonNode value(int id, int depth) {
        limits.count(depth);
        return switch (id) {
            case GobType.BOOL -> NODES.booleanNode(unsigned() != 0);
            case GobType.INT -> Values.number(signed());
            case GobType.UINT -> Values.unsigned(unsigned());
            case GobType.FLOAT -> NODES.numberNode(real());
            case GobType.BYTES, GobType.STRING -> string();
            case GobType.COMPLEX -> NODES.arrayNode().add(real()).add(real());
            case GobType.INTERFACE -> concrete(depth + 1);
            default -> defined(type(id), depth + 1);
        };
    }

    private JsonNode defined(GobType type, int depth) {
        return switch (type.kind()) {
            case STRUCT -> struct(type.fields(), depth);
            case OPAQUE -> string();
            case LIST -> {
                ArrayNode list = NODES.arrayNode();
                for (long left = unsigned(); left != 0; left--) {
                    list.add(value(type.element(), depth));
                }
                yield list;
            }
            case MAP -> {
                ObjectNode map = NODES.objectNode();
                for (long left = unsigned(); left != 0; left--) {
                    Values.put(map, value(type.key(), depth), value(type.element(), depth));
                }
                yield map;
            }
        };
    }

    private JsonNode struct(List<GobType.Field> fields, int depth) {
        ObjectNode struct = NODES.objectNode();
        for (GobType.Field field : fields) {
            limits.count(depth);
            struct.set(limits.counted(field.name()), zero(field.type()));
        }
        int index = -1;
        for (long step = unsigned(); step != 0; step = unsigned()) {
            Unreadable.unless(step > 0 && step < fields.size() - index, "a gob field is unknown");
            index += (int) step;
            struct.set(fields.get(index).name(), value(fields.get(index).type(), depth));
        }
        return struct;
    }

    /**
     * Go always sends a nested struct, even if it is zero. One that is left out is a nil pointer.
     */
    private JsonNode zero(int id) {
        return switch (id) {
            case GobType.BOOL -> NODES.booleanNode(false);
            case GobType.INT, GobType.UINT -> Values.number(0);
            case GobType.FLOAT -> NODES.numberNode(0.0);
            case GobType.BYTES, GobType.STRING -> NODES.stringNode("");
            case GobType.COMPLEX -> NODES.arrayNode().add(0.0).add(0.0);
            case GobType.INTERFACE -> NODES.nullNode();
            default ->
                    switch (type(id).kind()) {
                        case LIST -> NODES.arrayNode();
                        case MAP -> NODES.objectNode();
                        case STRUCT, OPAQUE -> NODES.nullNode();
                    };
        };
    }

    /** Reads an interface value. A struct in it gets the name of its type, as in a pickle. */
    private JsonNode concrete(int depth) {
        String name = string().stringValue();
        if (name.isEmpty()) {
            return NODES.nullNode();
        }
        int id = Math.toIntExact(signed());
        for (; id < 0; id = Math.toIntExact(signed())) {
            define(-id);
            if (bytes.hasRemaining()) {
                unsigned(); // Inside another interface value, the next frame follows in place.
            } else if (frames.hasNext()) {
                bytes = ByteBuffer.wrap(frames.next());
            } else {
                throw new Continued();
            }
        }
        unsigned(); // The length serves only readers that skip the value.
        JsonNode value = outermost(id, depth);
        if (value instanceof ObjectNode struct && type(id).kind() == GobType.Kind.STRUCT) {
            String simpleName = name.substring(name.lastIndexOf('.') + 1);
            return NODES.objectNode().put("__class__", simpleName).setAll(struct);
        }
        return value;
    }

    private GobType type(int id) {
        GobType type = (id < 0 ? GobType.BUILT_IN : types).get(id);
        if (type == null) {
            throw new Unreadable("a gob value has a type that was not defined");
        }
        return type;
    }

    private JsonNode string() {
        return Values.string(Values.take(bytes, unsigned()));
    }

    private double real() {
        return Double.longBitsToDouble(Long.reverseBytes(unsigned()));
    }

    private long signed() {
        long value = unsigned();
        return (value & 1) == 0 ? value >>> 1 : ~(value >>> 1);
    }

    private long unsigned() {
        int first = bytes.get();
        Unreadable.unless(first >= -Long.BYTES, "a gob number is malformed");
        return first >= 0 ? first : Input.of(Values.take(bytes, -first)).bigEndian(0, -first);
    }
}
