package raft.harness.decode;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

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
 */
@SuppressWarnings("ArrayRecordComponent")
public record Decoded(
        JsonNode body,
        String label,
        Part part,
        long exchange,
        String encoding,
        long end,
        byte @Nullable [] bytes) {
    /** The part of a message in an exchange. A failed call is an answer without a body. */
    public enum Part {
        REQUEST,
        ANSWER,
        UNKNOWN
    }

    static Decoded of(JsonNode body, String encoding) {
        return new Decoded(body, "", Part.UNKNOWN, -1, encoding, 0, null);
    }

    /** Returns a message that could be framed but not read. */
    static Decoded unread(byte[] bytes) {
        return new Decoded(Values.MISSING, "", Part.UNKNOWN, -1, "unknown bytes", 0, bytes);
    }

    Decoded withBody(JsonNode newBody) {
        return new Decoded(newBody, label, part, exchange, encoding, end, bytes);
    }

    Decoded inCall(String newLabel, Part newPart, long newExchange) {
        return new Decoded(body, newLabel, newPart, newExchange, encoding, end, bytes);
    }

    Decoded over(String transport) {
        return new Decoded(
                body, label, part, exchange, encoding + " over " + transport, end, bytes);
    }

    Decoded endingAt(long newEnd) {
        return new Decoded(body, label, part, exchange, encoding, newEnd, bytes);
    }
}
