package raft.harness.support.files;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Reads records from JSON that may be old or damaged. Jackson would reject the whole document, or
 * leave a null where none may be. Here, a field that is missing or has the wrong type becomes null
 * if it is {@link Nullable}, and otherwise empty.
 *
 * @param unknown the value of such a number
 * @param readers for the types that have their own form in JSON; each may return null
 */
public record LenientRecords(long unknown, Map<Class<?>, Reader> readers) {
    /** Reads one type. */
    @FunctionalInterface
    public interface Reader {
        @Nullable Object read(JsonNode json);
    }

    private record Field(String name, Type type, boolean isNullable) {}

    private record Shape(Constructor<?> constructor, List<Field> fields) {}

    /** A list of runs reads thousands of records. */
    private static final Map<Class<?>, Shape> SHAPES = new ConcurrentHashMap<>();

    public <R> R read(JsonNode json, Class<R> type) {
        Shape shape = SHAPES.computeIfAbsent(type, LenientRecords::shapeOf);
        List<@Nullable Object> values = new ArrayList<>();
        for (Field field : shape.fields) {
            JsonNode saved = json.path(field.name);
            values.add(
                    field.isNullable && !fits(saved, field.type) ? null : value(saved, field.type));
        }
        try {
            return type.cast(shape.constructor.newInstance(values.toArray()));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(type + " must accept empty values", e);
        }
    }

    private static Shape shapeOf(Class<?> type) {
        List<RecordComponent> components = List.of(type.getRecordComponents());
        List<Field> fields =
                components.stream()
                        .map(one ->
                                new Field(
                                        one.getName(),
                                        one.getGenericType(),
                                        one.getAnnotatedType().isAnnotationPresent(Nullable.class)))
                        .toList();
        try {
            return new Shape(
                    type.getConstructor(
                            components.stream()
                                    .map(RecordComponent::getType)
                                    .toArray(Class<?>[]::new)),
                    fields);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(type + " must be a public record", e);
        }
    }

    private static boolean fits(JsonNode json, Type type) {
        return switch (rawOf(type).getSimpleName()) {
            case "String" -> json.isString();
            case "Boolean" -> json.isBoolean();
            case "Long", "Double" -> json.isNumber();
            case "List" -> json.isArray();
            default -> json.isObject();
        };
    }

    private @Nullable Object value(JsonNode json, Type type) {
        Class<?> raw = rawOf(type);
        Reader own = readers.get(raw);
        if (own != null) {
            return own.read(json);
        }
        return switch (raw.getSimpleName()) {
            case "String" -> json.asString("");
            case "boolean", "Boolean" -> json.asBoolean(false);
            case "int" -> json.asInt((int) unknown);
            case "long", "Long" -> json.asLong(unknown);
            case "double", "Double" -> json.asDouble((double) unknown);
            case "List" ->
                    json.valueStream()
                            .flatMap(one -> Stream.ofNullable(value(one, elementOf(type))))
                            .toList();
            case "Map" -> map(json, elementOf(type));
            default -> read(json, raw);
        };
    }

    private Map<String, Object> map(JsonNode json, Type element) {
        Map<String, Object> map = new LinkedHashMap<>();
        json.forEachEntry(
                (name, saved) -> map.put(name, Objects.requireNonNull(value(saved, element))));
        return map;
    }

    private static Class<?> rawOf(Type type) {
        return (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
    }

    private static Type elementOf(Type listOrMap) {
        return List.of(((ParameterizedType) listOrMap).getActualTypeArguments()).getLast();
    }
}
