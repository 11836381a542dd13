package raft.harness.support.files;

import raft.checker.history.HistoryFormatException;
import raft.checker.history.JsonSyntax;
import raft.checker.history.Value;

import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A JSON file that a person may have written or edited. Every mistake in it becomes an IOException
 * with one sentence that names the file and the place.
 */
public final class UserJson {
    private static final JsonMapper STRICT =
            JsonMapper.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

    /** JSON has no comments, so people add fields with such names instead. */
    private static final Pattern REMARK =
            Pattern.compile("[_#$/].*|comments?|description|notes?|title|name");

    private final String subject;
    private final String kind;
    private final JsonNode tree;

    private UserJson(String subject, String kind, JsonNode tree) {
        this.subject = subject;
        this.kind = kind;
        this.tree = tree;
    }

    /**
     * @param kind what the file should be, for example "a fault plan"
     */
    public static UserJson read(Path file, String kind) throws IOException {
        String text = UserText.read(file);
        try {
            JsonNode tree = STRICT.readTree(text);
            if (!tree.isObject()) {
                throw new IOException(file + " is not " + kind + ": it must be one JSON object");
            }
            return new UserJson(file.toString(), kind, tree);
        } catch (JacksonException e) {
            throw new IOException(file + " is not JSON: " + syntaxError(text, e), e);
        }
    }

    private static String syntaxError(String text, JacksonException failure) {
        try {
            JsonSyntax.check(text);
        } catch (HistoryFormatException e) {
            return "line %d, column %d: %s".formatted(e.line(), e.column(), e.problem());
        }
        TokenStreamLocation at = failure.getLocation();
        return (at == null
                        ? ""
                        : "line %d, column %d: ".formatted(at.getLineNr(), at.getColumnNr()))
                + "a field appears twice, or a number or string is malformed";
    }

    public JsonNode tree() {
        return tree;
    }

    /**
     * Refuses an object with a field that the record does not have.
     *
     * @param place names the object, for example "fault 2"
     */
    public void requireKnownFields(JsonNode object, Class<? extends Record> type, String place)
            throws IOException {
        List<String> known =
                Stream.of(type.getRecordComponents()).map(RecordComponent::getName).toList();
        for (String name : object.propertyNames()) {
            if (!known.contains(name) && !REMARK.matcher(name).matches()) {
                throw new IOException(
                        "%s: %s has the unknown field \"%s\"; the fields are %s"
                                .formatted(
                                        subject,
                                        place,
                                        Value.shortened(name),
                                        String.join(", ", known)));
            }
        }
    }

    /** Converts the whole file. */
    public <T> T as(Class<T> type, ObjectMapper mapper) throws IOException {
        try (var parser = new CutFractions(mapper.treeAsTokens(tree))) {
            T value = mapper.readValue(parser, type);
            parser.warn(subject);
            return value;
        } catch (JacksonException e) {
            throw new IOException(subject + " is not " + kind + ": " + mismatch(e), e);
        }
    }

    private String mismatch(JacksonException failure) {
        if (failure.getCause() instanceof IllegalArgumentException invalid) {
            return String.valueOf(invalid.getMessage());
        }
        var place = new StringBuilder();
        JsonNode found = tree;
        for (JacksonException.Reference step : failure.getPath()) {
            String name = step.getPropertyName();
            place.append(
                    name == null
                            ? "[" + step.getIndex() + "]"
                            : (place.isEmpty() ? "" : ".") + name);
            found = name == null ? found.path(step.getIndex()) : found.path(name);
        }
        String field = place.isEmpty() ? "the file" : "the field " + place;
        if (found.isMissingNode()) {
            return field + " is missing";
        }
        if (!(failure instanceof MismatchedInputException wrong) || wrong.getTargetType() == null) {
            return field + " is incomplete or has an impossible value";
        }
        return field
                + " must be "
                + words(wrong.getTargetType())
                + ", not "
                + Value.shortened(found.toString());
    }

    private static String words(Class<?> type) {
        if (List.of(long.class, int.class, Long.class, Integer.class).contains(type)) {
            return "a whole number";
        }
        if (type == double.class || type == Double.class) {
            return "a number";
        }
        if (type == boolean.class || type == Boolean.class) {
            return "true or false";
        }
        if (type.isEnum()) {
            return "one of " + List.of(type.getEnumConstants());
        }
        return type == String.class
                ? "a string"
                : Collection.class.isAssignableFrom(type) ? "a list" : "an object";
    }
}
