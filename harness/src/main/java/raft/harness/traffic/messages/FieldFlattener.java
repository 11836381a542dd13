package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Message;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Flattens a message into a list of its fields, including those inside envelopes. Outer fields come
 * first.
 */
final class FieldFlattener {
    private static final int DEPTH_MAX = 4;
    private static final int COUNT_MAX = 200;

    /** A longer array holds data, not the arguments of a call. */
    private static final int ARGUMENTS_MAX = 12;

    /**
     * @param path names and positions with dots between them
     * @param parent the field that holds it; null at the top
     */
    record Field(String path, JsonNode value, @Nullable Field parent) {}

    /** Says whether a field holds the user's data, whose names mean nothing. */
    interface Payloads {
        boolean holdsData(Field field);
    }

    private FieldFlattener() {}

    static List<Field> of(JsonNode body, Payloads payloads) {
        List<Field> all = new ArrayList<>();
        addChildren(body, null, all);
        int from = 0;
        for (int depth = 1; depth < DEPTH_MAX; depth++) {
            int end = all.size();
            for (Field field : List.copyOf(all.subList(from, end))) {
                if (field.value.isContainer() && !payloads.holdsData(field)) {
                    addChildren(field.value, field, all);
                }
            }
            from = end;
        }
        return all;
    }

    private static void addChildren(JsonNode value, @Nullable Field parent, List<Field> all) {
        String prefix = parent == null ? "" : parent.path + ".";
        if (all.size() + value.size() > COUNT_MAX) {
            return;
        }
        for (Map.Entry<String, JsonNode> child : value.properties()) {
            all.add(new Field(prefix + child.getKey(), unpacked(child.getValue()), parent));
        }
        for (int i = 0; value.isArray() && value.size() <= ARGUMENTS_MAX && i < value.size(); i++) {
            all.add(new Field(prefix + i, unpacked(value.get(i)), parent));
        }
    }

    /** Returns a name in lower case, with only its letters and digits. */
    static String plain(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }

    static String lastPart(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }

    /** Returns the value at a path, or the missing node. */
    static JsonNode at(JsonNode body, String path) {
        JsonNode value = body;
        for (String part : path.split("\\.", -1)) {
            value = unpacked(value).at("/" + part);
        }
        return value;
    }

    /** Returns the JSON inside a text, or else the value itself. */
    static JsonNode unpacked(JsonNode value) {
        String text = value.isString() ? value.asString() : "";
        try {
            return (text.startsWith("{") && text.substring(1).stripLeading().startsWith("\""))
                            || text.startsWith("[")
                    ? Message.JSON.readTree(text)
                    : value;
        } catch (JacksonException e) {
            return value;
        }
    }
}
