package raft.harness.traffic.decode;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.decode.Connection.Side;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Unpacks JSON, gob and protobuf that a message holds as bytes. It leaves the objects in lists and
 * all snapshots alone, because they hold the user's data.
 */
record NestedValues(ProtoTypes types, Connection.Listener listener) implements Connection.Listener {
    private static final int DEPTH = 3;
    private static final int FIRST_CHARS = 8;
    private static final int WORD_CHARS_MAX = 100;
    private static final Pattern SNAPSHOT = Pattern.compile("(?i)snap|last.?included");
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]{2,}+={0,2}");
    private static final Pattern ENVELOPED =
            Pattern.compile("(?i)payload|data|body|content|msg|message|value");

    @Override
    public void message(Side sender, Decoded message) {
        if (!message.encoding().startsWith(PrivateReader.ENCODING)) {
            unpackFields(message.body(), message.label(), 1);
        }
        listener.message(sender, message);
    }

    @Override
    public void unreadable(Side sender, String why) {
        listener.unreadable(sender, why);
    }

    private void unpackFields(JsonNode value, String label, int depth) {
        if (!(value instanceof ObjectNode object) || depth > DEPTH) {
            return;
        }
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            field.setValue(unpacked(field.getValue(), field.getKey(), object, label));
            if (field.getValue() instanceof ArrayNode list) {
                for (int i = 0; i < list.size(); i++) {
                    list.set(i, unpacked(list.get(i), field.getKey(), object, label));
                }
            } else if (field.getValue().isObject() && !isSnapshot(field.getKey(), object, label)) {
                unpackFields(field.getValue(), label, depth + 1);
            }
        }
    }

    private JsonNode unpacked(JsonNode value, String name, ObjectNode owner, String label) {
        byte[] bytes = value.isString() ? bytes(value.stringValue()) : null;
        if (bytes == null || isSnapshot(name, owner, label)) {
            return value;
        }
        try {
            Format format = Format.of(Input.of(bytes), 0);
            if (format == Format.GOB || bytes[0] == '{' || bytes[0] == '[') {
                return containerOr(Format.readAny(bytes), value);
            }
        } catch (RuntimeException e) {
            // It only starts like such a value.
        }
        return containerOr(
                types.isEmpty()
                        ? null
                        : types.readNamed(
                                bytes,
                                ENVELOPED.matcher(name).matches()
                                        ? typeWords(owner)
                                        : List.of(name)),
                value);
    }

    private static JsonNode containerOr(@Nullable Decoded inner, JsonNode packed) {
        return inner != null && inner.body().isContainer() ? inner.body() : packed;
    }

    /** Undoes {@link Values#text}, and the base64 in JSON. Returns null for plain text. */
    private static byte @Nullable [] bytes(String text) {
        if (text.length() % 4 == 0 && BASE64.matcher(text).matches()) {
            return Base64.getDecoder().decode(text);
        }
        for (int i = 0; i < Math.min(text.length(), FIRST_CHARS); i++) {
            if (text.charAt(i) < ' ') {
                return text.getBytes(UTF_8);
            }
        }
        return null;
    }

    private static List<String> typeWords(ObjectNode owner) {
        return owner.valueStream()
                .map(value -> value.stringValue(""))
                .filter(text -> text.length() <= WORD_CHARS_MAX)
                .toList();
    }

    /** Looks at the names of the field, of the call, and of the numbers beside it. */
    private static boolean isSnapshot(String name, ObjectNode owner, String label) {
        Matcher snapshot = SNAPSHOT.matcher(name);
        if (snapshot.find() || snapshot.reset(label).find()) {
            return true;
        }
        for (Map.Entry<String, JsonNode> other : owner.properties()) {
            if (other.getValue().asLong(0) != 0 && snapshot.reset(other.getKey()).find()) {
                return true;
            }
        }
        return false;
    }
}
