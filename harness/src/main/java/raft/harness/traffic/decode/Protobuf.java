package raft.harness.traffic.decode;

import static raft.harness.traffic.decode.Values.NODES;

import com.google.common.primitives.Doubles;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import com.google.protobuf.WireFormat.FieldType;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.decode.ProtoFile.Enumeration;
import raft.harness.traffic.decode.ProtoFile.Field;
import raft.harness.traffic.decode.ProtoFile.Message;
import raft.harness.traffic.decode.ProtoFile.Shape;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.math.BigInteger;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** One protobuf message as JSON. A field that contradicts its declaration makes it fail. */
final class Protobuf {
    static final String ENCODING = "protobuf";

    private static final String MISMATCH = "a message does not match its .proto file";
    private static final int UNKNOWN_FIELDS_MAX = 20;
    private static final Map<String, FieldType> SCALARS =
            EnumSet.complementOf(EnumSet.of(FieldType.GROUP, FieldType.MESSAGE, FieldType.ENUM))
                    .stream()
                    .collect(
                            Collectors.toMap(
                                    type -> type.name().toLowerCase(Locale.ROOT), type -> type));

    final Message type;
    final ObjectNode body = NODES.objectNode();

    private final Protos protos;
    private final CodedInputStream in;
    private final Limits limits = new Limits();
    private final Map<String, String> unknownFields = new TreeMap<>();
    private int fieldCount;
    private boolean hasOddValue;

    private Protobuf(byte[] bytes, Message type, Protos protos) {
        this.in = CodedInputStream.newInstance(bytes);
        this.type = type;
        this.protos = protos;
    }

    /** Returns null if the bytes are no such message. */
    static @Nullable Protobuf read(byte[] bytes, Message type, Protos protos) {
        Protobuf message = new Protobuf(bytes, type, protos);
        try {
            message.merge(message.body, type, 0, 1);
            return message;
        } catch (IOException | Unreadable e) {
            if (e instanceof Unreadable known && known.isLimit) {
                throw known;
            }
            return null;
        }
    }

    Decoded decoded() {
        return Decoded.of(body, ENCODING).withUnnamed(unknownFields);
    }

    /** Returns how many fields were sent, at all levels. */
    int fieldCount() {
        return fieldCount;
    }

    /** Returns whether nothing suggests that the bytes were written with another declaration. */
    boolean fitsExactly() {
        return unknownFields.isEmpty() && !hasOddValue;
    }

    /**
     * @param endTag 0 unless it is a group
     */
    private void merge(ObjectNode message, Message declared, int endTag, int depth)
            throws IOException {
        if (message.isEmpty()) {
            putDefaults(message, declared, depth);
        }
        for (int tag = in.readTag(); tag != endTag; tag = in.readTag()) {
            Unreadable.unless(tag != 0, MISMATCH);
            Field field = declared.fields().get(WireFormat.getTagFieldNumber(tag));
            if (field == null) {
                skip(declared, tag);
            } else {
                readField(message, field, protos.type(declared, field), tag, depth);
            }
        }
    }

    private void skip(Message owner, int tag) throws IOException {
        boolean isNumber = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_VARINT;
        String value = isNumber ? Long.toString(in.readInt64()) : "data";
        Unreadable.unless(isNumber || in.skipField(tag), MISMATCH);
        if (unknownFields.size() < UNKNOWN_FIELDS_MAX) {
            unknownFields.put(
                    (owner.equals(type) ? "field" : "inner") + WireFormat.getTagFieldNumber(tag),
                    value);
        }
    }

    private void readField(
            ObjectNode message, Field field, ProtoFile.@Nullable Type declared, int tag, int depth)
            throws IOException {
        fieldCount++;
        limits.count(depth);
        int wire = WireFormat.getTagWireType(tag);
        if (declared instanceof Message nested) {
            // A single message may come in parts.
            ObjectNode value =
                    field.shape() != Shape.MAP
                                    && message.get(field.name()) instanceof ObjectNode earlier
                            ? earlier
                            : NODES.objectNode();
            readNested(value, nested, tag, depth + 1);
            add(message, field, value);
            return;
        }
        FieldType scalar =
                declared != null
                        ? FieldType.ENUM
                        : SCALARS.getOrDefault(field.type(), ofMissingImport(wire));
        if (wire == scalar.getWireType()) {
            add(message, field, value(scalar, declared));
            return;
        }
        Unreadable.unless(
                field.shape() == Shape.REPEATED && wire == WireFormat.WIRETYPE_LENGTH_DELIMITED,
                MISMATCH);
        int outer = in.pushLimit(in.readRawVarint32());
        while (!in.isAtEnd()) {
            limits.count(depth);
            add(message, field, value(scalar, declared));
        }
        in.popLimit(outer);
    }

    private static FieldType ofMissingImport(int wire) {
        return wire == WireFormat.WIRETYPE_VARINT ? FieldType.INT64 : FieldType.BYTES;
    }

    private void readNested(ObjectNode value, Message declared, int tag, int depth)
            throws IOException {
        int wire = WireFormat.getTagWireType(tag);
        if (wire == WireFormat.WIRETYPE_START_GROUP) {
            merge(value, declared, tag - wire + WireFormat.WIRETYPE_END_GROUP, depth);
            return;
        }
        Unreadable.unless(wire == WireFormat.WIRETYPE_LENGTH_DELIMITED, MISMATCH);
        int outer = in.pushLimit(in.readRawVarint32());
        merge(value, declared, 0, depth);
        in.popLimit(outer);
    }

    private static void add(ObjectNode message, Field field, JsonNode value) {
        switch (field.shape()) {
            case REPEATED -> message.withArrayProperty(field.name()).add(value);
            case MAP ->
                    message.withObjectProperty(field.name())
                            .set(
                                    value.path("key").asString(""),
                                    value.has("value") ? value.path("value") : NODES.objectNode());
            case SINGLE, OPTIONAL -> message.set(field.name(), value);
        }
    }

    private JsonNode value(FieldType scalar, ProtoFile.@Nullable Type declared) throws IOException {
        if (declared instanceof Enumeration constants) {
            int number = in.readEnum();
            String name = constants.names().get(number);
            hasOddValue |= name == null;
            return name == null ? Values.number(number) : NODES.stringNode(name);
        }
        return switch (scalar) {
            case BOOL -> {
                long bits = in.readInt64();
                hasOddValue |= bits >>> 1 != 0;
                yield NODES.booleanNode(bits != 0);
            }
            case INT32 -> Values.number(in.readInt32());
            case INT64 -> Values.number(in.readInt64());
            case UINT32, UINT64 -> Values.unsigned(in.readUInt64());
            case SINT32, SINT64 -> Values.number(in.readSInt64());
            case FIXED32 -> Values.number(Integer.toUnsignedLong(in.readFixed32()));
            case FIXED64 -> Values.unsigned(in.readFixed64());
            case SFIXED32 -> Values.number(in.readSFixed32());
            case SFIXED64 -> Values.number(in.readSFixed64());
            case FLOAT -> NODES.numberNode((double) in.readFloat());
            case DOUBLE -> NODES.numberNode(in.readDouble());
            default -> {
                byte[] bytes = in.readByteArray();
                hasOddValue |=
                        scalar == FieldType.STRING && bytes.length > 0 && (bytes[0] & 0xff) < ' ';
                yield Values.string(bytes);
            }
        };
    }

    private void putDefaults(ObjectNode message, Message declared, int depth) {
        for (Field field : declared.fields().values()) {
            limits.count(depth);
            JsonNode value =
                    switch (field.shape()) {
                        case REPEATED -> NODES.arrayNode();
                        case MAP -> NODES.objectNode();
                        case SINGLE -> defaultOf(declared, field);
                        case OPTIONAL -> null;
                    };
            if (value != null) {
                message.set(field.name(), value);
            }
        }
    }

    private @Nullable JsonNode defaultOf(Message owner, Field field) {
        String preset = field.preset();
        FieldType scalar = SCALARS.get(field.type());
        if (scalar == null) {
            return protos.type(owner, field) instanceof Enumeration constants
                    ? NODES.stringNode(
                            preset.isEmpty()
                                    ? constants.names().values().stream().findFirst().orElse("")
                                    : preset)
                    : null;
        }
        return switch (scalar.getJavaType()) {
            case BOOLEAN -> NODES.booleanNode(preset.equals("true"));
            case INT, LONG -> preset.isEmpty() ? Values.number(0) : integer(preset);
            case FLOAT, DOUBLE ->
                    NODES.numberNode(Objects.requireNonNullElse(Doubles.tryParse(preset), 0.0));
            default -> NODES.stringNode(preset);
        };
    }

    private static JsonNode integer(String written) {
        String digits = written.replaceFirst("0[xX]", "");
        int radix = !digits.equals(written) ? 16 : written.matches("-?0.+") ? 8 : 10;
        return Values.number(new BigInteger(digits, radix));
    }
}
