package raft.harness.traffic.decode;

import static raft.harness.traffic.decode.Values.NODES;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.math.BigInteger;
import java.net.URLDecoder;
import java.util.Map;
import java.util.regex.Pattern;

/** Turns the body and the query of an HTTP message into fields. */
final class HttpContent {
    private static final Pattern INTEGER = Pattern.compile("0|-?[1-9]\\d{0,30}");
    private static final Pattern FRACTION = Pattern.compile("-?(0|[1-9]\\d{0,15})\\.\\d{1,20}");
    private static final Pattern FORM = Pattern.compile("[\\w.%\\[\\]-]++=[!-~]*+");

    private final byte[] bytes;
    private final String type;
    private final String coding;
    private final Payloads payloads;
    private final String path;

    HttpContent(byte[] bytes, String type, String coding, String path, Payloads payloads) {
        this.path = path;
        this.bytes = bytes;
        this.type = type;
        this.coding = coding;
        this.payloads = payloads;
    }

    Decoded request(String target) {
        Decoded message = body(true);
        int mark = target.indexOf('?');
        if (mark < 0 || message.body().isMissingNode()) {
            return message;
        }
        ObjectNode query = fields(target.substring(mark + 1));
        if (!(message.body() instanceof ObjectNode object)) {
            return message.withBody(merged(NODES.objectNode().set("body", message.body()), query));
        }
        return message.withBody(merged(object, query));
    }

    /** Adds the query's fields. One whose name is taken gets a question mark in front. */
    private static ObjectNode merged(ObjectNode body, ObjectNode query) {
        for (Map.Entry<String, JsonNode> field : query.properties()) {
            JsonNode earlier = body.putIfAbsent(field.getKey(), field.getValue());
            if (earlier != null && !earlier.equals(field.getValue())) {
                body.set("?" + field.getKey(), field.getValue());
            }
        }
        return body;
    }

    Decoded answer(int status) {
        if (status < 400) {
            return body(false);
        }
        Decoded message = Payloads.readKnown(plain());
        boolean isJson =
                message != null
                        && message.encoding().equals(JsonText.ENCODING)
                        && message.label().isEmpty();
        return message != null && isJson ? message : Decoded.of(Values.MISSING, "an error");
    }

    private Decoded body(boolean isRequest) {
        byte[] plain = plain();
        // A protobuf message with only defaults has no bytes.
        Decoded named =
                plain.length == 0 && type.contains("proto")
                        ? payloads.types.readNamed(plain, payloads.types.namesAt(path, isRequest))
                        : null;
        if (named != null) {
            return named.inCall("", named.part(), -1);
        }
        if (plain.length == 0) {
            return Decoded.of(NODES.objectNode(), "form fields");
        }
        Decoded own = payloads.readOwn(plain);
        if (own != null) {
            return own.inCall("", Decoded.Part.UNKNOWN, -1);
        }
        Decoded message = Payloads.readKnown(plain);
        // The path is the label, so a tag in front of the body would be lost.
        if (message != null
                && (message.label().isEmpty() || message.encoding().equals(XmlRpc.ENCODING))) {
            return message;
        }
        // Some clients give every body this type, so the body must look like a form too.
        if (type.contains("x-www-form-urlencoded")
                && FORM.matcher(new String(plain, UTF_8)).matches()) {
            return Decoded.of(fields(new String(plain, UTF_8)), "form fields");
        }
        return payloads.readTyped(plain, payloads.types.namesAt(path, isRequest))
                .inCall("", Decoded.Part.UNKNOWN, -1);
    }

    private byte[] plain() {
        boolean isPacked =
                bytes.length > 0 && (coding.contains("gzip") || coding.equals("deflate"));
        return isPacked ? Compression.expand(bytes) : bytes;
    }

    private static ObjectNode fields(String form) {
        ObjectNode fields = NODES.objectNode();
        String[] pairs = form.split("&", Limits.VALUES + 1);
        Unreadable.unless(pairs.length <= Limits.VALUES, "a form has too many fields");
        for (String pair : pairs) {
            if (pair.isEmpty()) {
                continue;
            }
            String[] parts = pair.split("=", 2);
            String name = unescaped(parts[0]);
            JsonNode value = typed(parts.length == 2 ? unescaped(parts[1]) : "");
            JsonNode earlier = fields.putIfAbsent(name, value);
            if (earlier instanceof ArrayNode list) {
                list.add(value);
            } else if (earlier != null) {
                fields.putArray(name).add(earlier).add(value);
            }
        }
        return fields;
    }

    private static String unescaped(String text) {
        return Values.text(URLDecoder.decode(text, ISO_8859_1).getBytes(ISO_8859_1));
    }

    private static JsonNode typed(String text) {
        if (INTEGER.matcher(text).matches()) {
            return Values.number(new BigInteger(text));
        }
        if (FRACTION.matcher(text).matches()) {
            return NODES.numberNode(Double.parseDouble(text));
        }
        return switch (text) {
            case "true", "True" -> NODES.booleanNode(true);
            case "false", "False" -> NODES.booleanNode(false);
            default -> NODES.stringNode(text);
        };
    }
}
