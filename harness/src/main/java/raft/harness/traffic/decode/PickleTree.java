package raft.harness.traffic.decode;

import static raft.harness.traffic.decode.Values.NODES;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.decode.Pickled.Global;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/** Turns the values of a pickle into a tree. Shared values are copied and cycles are cut. */
final class PickleTree {
    private static final Set<String> STANDARD_MODULES =
            Set.of("builtins", "__builtin__", "collections", "_codecs");

    private final Limits limits = new Limits();
    private final Set<Pickled> path = Collections.newSetFromMap(new IdentityHashMap<>());

    private PickleTree() {}

    static JsonNode of(Object value) {
        return new PickleTree().tree(value);
    }

    private JsonNode tree(Object value) {
        limits.count(path.size());
        return switch (value) {
            case JsonNode node -> {
                limits.counted(node.isString() || node.isBigInteger() ? node.asString() : "");
                yield node;
            }
            case byte[] bytes -> text(Values.text(bytes));
            case Global global -> text(simpleName(global));
            default -> container((Pickled) value);
        };
    }

    private JsonNode container(Pickled value) {
        if (!path.add(value)) {
            return text("<cycle>");
        }
        Limits.checkDepth(path.size());
        JsonNode tree;
        if (value.maker == null) {
            Unreadable.unless(
                    (value.isDict ? value.items : value.entries).isEmpty(),
                    "a pickle is malformed");
            tree = value.isDict ? dict(value.entries) : list(value.items);
        } else {
            JsonNode standard =
                    STANDARD_MODULES.contains(value.maker.module())
                            ? standard(value.maker.name(), value)
                            : null;
            tree = standard != null ? standard : object(value.maker, value);
        }
        path.remove(value);
        return tree;
    }

    /** Returns the plain value of a type of Python's library, or null for another type. */
    private @Nullable JsonNode standard(String name, Pickled value) {
        List<Object> arguments = value.arguments;
        return switch (name) {
            case "set", "frozenset", "deque" ->
                    arguments.isEmpty() || !value.items.isEmpty()
                            ? list(value.items)
                            : tree(arguments.getFirst());

            case "OrderedDict" -> arguments.isEmpty() ? dict(value.entries) : null;
            case "defaultdict" -> dict(value.entries);
            case "Counter" -> tree(arguments.getFirst());
            case "bytes", "bytearray", "encode" -> bytes(arguments);
            default -> null;
        };
    }

    /** Protocols before 3 write bytes as a call that encodes a string as Latin-1. */
    private JsonNode bytes(List<Object> arguments) {
        if (arguments.size() == 2) {
            String latin = ((JsonNode) arguments.getFirst()).stringValue();
            return text(Values.text(latin.getBytes(ISO_8859_1)));
        }
        return arguments.isEmpty() ? text("") : tree(arguments.getFirst());
    }

    private JsonNode object(Global maker, Pickled value) {
        if (value.isCall && isEnum(value)) {
            return tree(value.arguments.getFirst());
        }
        ObjectNode object = NODES.objectNode().put("__class__", limits.counted(simpleName(maker)));
        if (!value.arguments.isEmpty()) {
            object.set("args", list(value.arguments));
        }
        if (!value.items.isEmpty()) {
            object.set("items", list(value.items));
        }
        addFields(object, dict(value.entries));
        if (value.state != null) {
            addState(object, tree(value.state));
        }
        return object;
    }

    /** A pickle does not mark enums. They are calls of a class with one plain value. */
    private static boolean isEnum(Pickled value) {
        boolean isBare = value.state == null && value.items.isEmpty() && value.entries.isEmpty();
        return isBare
                && value.arguments.size() == 1
                && value.arguments.getFirst() instanceof JsonNode;
    }

    /** An object with slots has two dicts as its state, and the first may be None. */
    private static void addState(ObjectNode object, JsonNode state) {
        boolean hasSlots =
                state.isArray()
                        && state.size() == 2
                        && state.path(1).isObject()
                        && (state.path(0).isNull() || state.path(0).isObject());
        if (hasSlots) {
            state.forEach(fields -> addFields(object, fields));
        } else {
            boolean isDict = state.isObject() && !state.has("__class__");
            addFields(object, isDict ? state : NODES.objectNode().set("state", state));
        }
    }

    private static void addFields(ObjectNode object, JsonNode fields) {
        fields.forEachEntry((name, value) -> Values.put(object, NODES.stringNode(name), value));
    }

    private ObjectNode dict(List<Object> entries) {
        ObjectNode dict = NODES.objectNode();
        for (int i = 0; i < entries.size(); i += 2) {
            Values.put(dict, tree(entries.get(i)), tree(entries.get(i + 1)));
        }
        return dict;
    }

    private ArrayNode list(List<Object> items) {
        ArrayNode list = NODES.arrayNode();
        items.forEach(item -> list.add(tree(item)));
        return list;
    }

    private JsonNode text(String text) {
        return NODES.stringNode(limits.counted(text));
    }

    private String simpleName(Global global) {
        String name = limits.counted(global.name());
        return name.substring(name.lastIndexOf('.') + 1);
    }
}
