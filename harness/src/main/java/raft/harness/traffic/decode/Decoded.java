package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.Map;

/**
 * One message.
 *
 * @param body its fields, with the program's own names. Fields that the encoding leaves out because
 *     they are zero are filled in.
 * @param label what the transport calls it, such as an HTTP path or the name of a method; empty if
 *     nothing. An answer has the label of its request.
 * @param part whether the transport marks it as a request or as an answer
 * @param exchange a number that a request and its answer share on their connection; -1 if the
 *     transport does not pair them
 * @param encoding the name of the encoding for people, such as "JSON over HTTP"
 * @param end how many bytes its sender had written to the connection at the end of this message
 * @param bytes the message itself, only if the decoder could frame it but not read it; then the
 *     body is missing
 * @param problem why it could not be read, or ""
 * @param unnamed what it has besides its body, such as a type byte or a field that its .proto file
 *     lacks
 */
@SuppressWarnings("ArrayRecordComponent")
public record Decoded(
        JsonNode body,
        String label,
        Part part,
        long exchange,
        String encoding,
        long end,
        byte @Nullable [] bytes,
        String problem,
        Map<String, String> unnamed) {
    static final String REMEDY = "give the client a function 'decode' (docs/messages.md)";

    /** The part of a message in an exchange. A failed call is an answer without a body. */
    public enum Part {
        REQUEST,
        ANSWER,
        UNKNOWN
    }

    static Decoded of(JsonNode body, String encoding) {
        return new Decoded(body, "", Part.UNKNOWN, -1, encoding, 0, null, "", Map.of());
    }

    /** Returns a message that could be framed but not read. */
    static Decoded unread(byte[] bytes) {
        return unread(bytes, "the body of a message has an unknown encoding; " + REMEDY);
    }

    static Decoded unread(byte[] bytes, RuntimeException failure) {
        return failure instanceof Unreadable known && known.isLimit
                ? unread(bytes, String.valueOf(known.getMessage()))
                : unread(bytes);
    }

    static Decoded unread(byte[] bytes, String problem) {
        return new Decoded(
                Values.MISSING, "", Part.UNKNOWN, -1, "unknown bytes", 0, bytes, problem, Map.of());
    }

    /** Returns its body with the unnamed parts, because they may change its meaning. */
    public JsonNode whole() {
        if (unnamed.isEmpty() || !(body instanceof ObjectNode fields)) {
            return body;
        }
        ObjectNode whole = Values.NODES.objectNode().setAll(fields);
        unnamed.forEach((name, value) ->
                Values.put(whole, whole.stringNode(name), whole.stringNode(value)));
        return whole;
    }

    Decoded withUnnamed(Map<String, String> more) {
        return more.isEmpty()
                ? this
                : new Decoded(body, label, part, exchange, encoding, end, bytes, problem, more);
    }

    Decoded withBody(JsonNode newBody) {
        return new Decoded(newBody, label, part, exchange, encoding, end, bytes, problem, unnamed);
    }

    Decoded inCall(String newLabel, Part newPart, long newExchange) {
        return new Decoded(
                body, newLabel, newPart, newExchange, encoding, end, bytes, problem, unnamed);
    }

    Decoded over(String transport) {
        return new Decoded(
                body,
                label,
                part,
                exchange,
                encoding + " over " + transport,
                end,
                bytes,
                problem,
                unnamed);
    }

    Decoded endingAt(long newEnd) {
        return new Decoded(body, label, part, exchange, encoding, newEnd, bytes, problem, unnamed);
    }
}
