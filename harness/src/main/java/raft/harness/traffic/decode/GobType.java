package raft.harness.traffic.decode;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;

/**
 * A type that a gob stream has defined.
 *
 * @param key ID of the type of a map's keys
 * @param element ID of the type of the elements of a list or a map
 */
record GobType(Kind kind, int key, int element, List<Field> fields) {
    enum Kind {
        STRUCT,
        LIST,
        MAP,
        /** The type writes its own bytes, as a GobEncoder or a marshaler. */
        OPAQUE
    }

    record Field(String name, int type) {}

    static final int BOOL = 1;
    static final int INT = 2;
    static final int UINT = 3;
    static final int FLOAT = 4;
    static final int BYTES = 5;
    static final int STRING = 6;
    static final int COMPLEX = 7;
    static final int INTERFACE = 8;
    static final int FIRST_DEFINED = 64;

    /** Gob describes types with values of these types. The IDs are private to this class. */
    static final int DEFINITION = -1;

    private static final int ARRAY = -2;
    private static final int STRUCT = -3;
    private static final int MAP = -4;
    private static final int NAMED = -5;
    private static final int FIELDS = -6;
    private static final Field COMMON = new Field("common", NAMED);
    private static final Field ELEMENT = new Field("element", INT);

    static final Map<Integer, GobType> BUILT_IN =
            Map.of(
                    DEFINITION,
                            struct(
                                    new Field("array", ARRAY),
                                    new Field("slice", ARRAY),
                                    new Field("struct", STRUCT),
                                    new Field("map", MAP),
                                    new Field("gob", ARRAY),
                                    new Field("binary", ARRAY),
                                    new Field("text", ARRAY)),
                    ARRAY, struct(COMMON, ELEMENT, new Field("length", INT)),
                    STRUCT, struct(COMMON, new Field("fields", FIELDS)),
                    MAP, struct(COMMON, new Field("key", INT), ELEMENT),
                    NAMED, struct(new Field("name", STRING), new Field("id", INT)),
                    FIELDS, new GobType(Kind.LIST, 0, NAMED, List.of()));

    private static GobType struct(Field... fields) {
        return new GobType(Kind.STRUCT, 0, 0, List.of(fields));
    }

    /** Makes a type from a value of the type {@link #DEFINITION}. */
    static GobType of(JsonNode definition) {
        List<JsonNode> given = definition.valueStream().filter(JsonNode::isObject).toList();
        Unreadable.unless(
                given.size() == 1 && given.getFirst().path("common").isObject(),
                "a gob type is malformed");
        JsonNode type = given.getFirst();
        if (type.has("fields")) {
            List<Field> fields =
                    type.path("fields")
                            .valueStream()
                            .map(field ->
                                    new Field(
                                            field.path("name").stringValue(), id(field.path("id"))))
                            .toList();
            return new GobType(Kind.STRUCT, 0, 0, fields);
        }
        if (type.has("key")) {
            return new GobType(Kind.MAP, id(type.path("key")), id(type.path("element")), List.of());
        }
        boolean isList = definition.hasNonNull("array") || definition.hasNonNull("slice");
        return new GobType(
                isList ? Kind.LIST : Kind.OPAQUE,
                0,
                isList ? id(type.path("element")) : 0,
                List.of());
    }

    private static int id(JsonNode id) {
        Unreadable.unless(id.intValue() > 0, "a gob type is malformed");
        return id.intValue();
    }
}
