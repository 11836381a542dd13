package raft.harness.cluster;

import com.fasterxml.jackson.annotation.JsonIgnore;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.stream.Stream;

/**
 * One entry of a node's Raft log, for display.
 *
 * @param index ≥ 1
 * @param term ≥ 1
 * @param kind "command", "noop", "configuration", …
 * @param sizeBytes size of its payload
 * @param summary what it does, for example "put x 1", or ""
 * @param command the same as data; null unless the entry has the form of a client's request
 */
public record LogLine(
        long index,
        long term,
        String kind,
        int sizeBytes,
        String summary,
        @JsonIgnore @Nullable Command command) {
    /**
     * @param type for example "write"
     * @param arguments its key and its values
     */
    public record Command(String type, List<JsonNode> arguments) {}

    private static final int SUMMARY_MAX = 120;

    public LogLine(long index, long term, String kind, int sizeBytes, String summary) {
        this(index, term, kind, sizeBytes, summary, null);
    }

    /**
     * Returns whether it is known to change nothing. Programs also have types such as "read_index".
     */
    public boolean onlyReads() {
        return command != null && command.type.startsWith("read");
    }

    /** Returns whether it is known to change a register. */
    public boolean writes() {
        return command != null
                && List.of("write", "cas").contains(command.type)
                && !command.arguments.isEmpty();
    }

    /** Returns what a list of entries shows. */
    public String words() {
        return summary.isEmpty() ? kind : summary;
    }

    /** Reads an entry as a program reports it: its "term", and its "op" or "command". */
    public static LogLine of(long index, JsonNode entry) {
        JsonNode op = entry.has("op") ? entry.get("op") : entry.path("command");
        JsonNode body = op.path("body").isObject() ? op.path("body") : op;
        Command command = body.isObject() ? commandOf(body) : null;
        return new LogLine(
                index,
                entry.path("term").asLong(0),
                op.isNull() || op.isMissingNode() ? "noop" : "command",
                op.toString().length(),
                summary(body, command),
                command);
    }

    /** Reads an entry in a message, whose fields may have any names. */
    public static LogLine of(long index, long term, JsonNode entry) {
        if (entry.has("op")
                || entry.path("command").has("type")
                || (entry.has("term") && entry.size() == 1)) {
            LogLine line = of(index, entry);
            return new LogLine(index, term, line.kind, line.sizeBytes, line.summary, line.command);
        }
        String text = entry.toString();
        return new LogLine(
                index,
                term,
                "command",
                text.length(),
                text.substring(0, Math.min(text.length(), SUMMARY_MAX)));
    }

    private static Command commandOf(JsonNode request) {
        return new Command(
                request.path("type").asString(""),
                Stream.of("key", "from", "to", "value")
                        .filter(request::has)
                        .map(request::get)
                        .toList());
    }

    /** Returns an operation in a few words, for example "write x 1". */
    private static String summary(JsonNode body, @Nullable Command command) {
        if (command == null) {
            return body.isNull() || body.isMissingNode() ? "" : body.toString();
        }
        StringBuilder words = new StringBuilder(command.type);
        command.arguments.forEach(argument -> words.append(' ').append(argument));
        return words.toString();
    }
}
