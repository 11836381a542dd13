package raft.harness.cluster;

import tools.jackson.databind.JsonNode;

import java.util.List;

/**
 * One entry of a node's Raft log, for display.
 *
 * @param index ≥ 1
 * @param term ≥ 1
 * @param kind "command", "noop", "configuration", …
 * @param sizeBytes size of its payload
 * @param summary what it does, for example "put x 1", or ""
 */
public record LogLine(long index, long term, String kind, int sizeBytes, String summary) {
    private static final int SUMMARY_MAX = 120;

    /** Reads an entry as a program reports it: its "term", and its "op" or "command". */
    public static LogLine of(long index, JsonNode entry) {
        JsonNode op = entry.has("op") ? entry.get("op") : entry.path("command");
        return new LogLine(
                index,
                entry.path("term").asLong(0),
                op.isNull() || op.isMissingNode() ? "noop" : "command",
                op.toString().length(),
                words(op));
    }

    /** Reads an entry in a message, whose fields may have any names. */
    public static LogLine of(long index, long term, JsonNode entry) {
        if (entry.has("op")
                || entry.path("command").has("type")
                || (entry.has("term") && entry.size() == 1)) {
            LogLine line = of(index, entry);
            return new LogLine(index, term, line.kind, line.sizeBytes, line.summary);
        }
        String text = entry.toString();
        return new LogLine(
                index,
                term,
                "command",
                text.length(),
                text.substring(0, Math.min(text.length(), SUMMARY_MAX)));
    }

    /** Returns an operation in a few words, for example "write x 1". */
    private static String words(JsonNode op) {
        JsonNode body = op.path("body").isObject() ? op.path("body") : op;
        if (!body.isObject()) {
            return body.isNull() || body.isMissingNode() ? "" : body.toString();
        }
        StringBuilder words = new StringBuilder(body.path("type").asString(""));
        for (String field : List.of("key", "from", "to", "value")) {
            if (body.has(field)) {
                words.append(' ').append(body.get(field));
            }
        }
        return words.toString();
    }
}
