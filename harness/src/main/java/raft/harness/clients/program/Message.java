package raft.harness.clients.program;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;

/**
 * A message in JSON: one line that a program and the lab exchange.
 *
 * @param line the text, as the program wrote it or will read it
 * @param to "dest" in JSON
 */
public record Message(String line, String from, String to, JsonNode body) {
    public static final JsonMapper JSON = JsonMapper.shared();

    /**
     * The "dest" of messages for the lab itself, such as a program's report of its role and term.
     */
    public static final String LAB = "lab";

    private static final ObjectReader TREES = JSON.readerFor(JsonNode.class);

    /** A program printed a line that is not a message. */
    public static final class NotAMessageException extends Exception {
        private static final long serialVersionUID = 1;

        NotAMessageException(String line, String problem) {
            super(
                    "printed a line that is not a message ("
                            + problem
                            + "): "
                            + Excerpt.of(line)
                            + "; print log text to standard error");
        }
    }

    /**
     * Parses a line that a program printed.
     *
     * <p>A line usually holds one message. If two threads print at the same time, one line can hold
     * several messages, and the next line can be empty. A leading byte order mark is ignored,
     * because some languages print one.
     */
    public static List<Message> read(String line) throws NotAMessageException {
        String text = (line.startsWith("\uFEFF") ? line.substring(1) : line).strip();
        List<Message> messages = new ArrayList<>(1);
        try (MappingIterator<JsonNode> trees = TREES.readValues(text)) {
            while (trees.hasNext()) {
                JsonNode tree = trees.next();
                String problem = problem(tree);
                if (!problem.isEmpty()) {
                    throw new NotAMessageException(line, problem);
                }
                messages.add(
                        new Message(
                                messages.isEmpty() && !trees.hasNext() ? text : tree.toString(),
                                tree.path("src").asString(""),
                                tree.path("dest").asString(),
                                tree.get("body")));
            }
        } catch (JacksonException e) {
            throw new NotAMessageException(line, "not JSON");
        }
        return messages;
    }

    private static String problem(JsonNode tree) {
        return !tree.isObject()
                ? "not a JSON object"
                : !tree.path("dest").isString()
                        ? "no \"dest\""
                        : !tree.path("body").isObject() ? "no \"body\"" : "";
    }

    /** Creates a message from the lab or from a client. */
    public static Message of(String from, String to, ObjectNode body) {
        ObjectNode tree = JSON.createObjectNode();
        tree.put("src", from);
        tree.put("dest", to);
        tree.set("body", body);
        return new Message(tree.toString(), from, to, body);
    }

    /**
     * Returns the line with the time added, for programs that accepted the lab's protocol extension
     * (see {@link Abilities}).
     */
    public String at(long millis) {
        return "{\"time\":" + millis + "," + line.substring(line.indexOf('{') + 1);
    }

    public String type() {
        return body.path("type").asString("");
    }
}
