package raft.harness.support.files;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.function.UnaryOperator;

/** Changes the strings of a JSON value. */
public final class JsonStrings {
    private JsonStrings() {}

    /** Returns a changed copy. The names of fields stay as they are. */
    public static JsonNode map(JsonNode value, UnaryOperator<String> change) {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        if (value.isObject()) {
            ObjectNode copy = nodes.objectNode();
            value.forEachEntry((name, field) -> copy.set(name, map(field, change)));
            return copy;
        }
        if (value.isArray()) {
            ArrayNode copy = nodes.arrayNode();
            value.forEach(element -> copy.add(map(element, change)));
            return copy;
        }
        return value.isString() ? nodes.stringNode(change.apply(value.asString())) : value;
    }
}
