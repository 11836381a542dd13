package raft.harness.messages;

import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides the kind of a message: by its request, the user's table, its type, or else its fields.
 */
final class Kinds {
    private static final int TYPES_MAX = 10_000;

    private final Names names;
    private final Map<String, TypeWords> types = new HashMap<>();

    Kinds(Names names) {
        this.names = names;
    }

    /**
     * @param found the fields of Raft that the message has
     */
    Kind of(Said said, Map<Name, JsonNode> found) {
        Said request = said.request;
        if (request != null && (!said.onlyFollows || request.kind.answer() != Kind.OTHER)) {
            return request.kind.answer();
        }
        for (String word : List.of(said.label, said.type)) {
            Kind given = names.kind(word);
            if (given != null) {
                return given;
            }
        }
        if (types.size() > TYPES_MAX) {
            types.clear();
        }
        TypeWords words = types.computeIfAbsent(said.label + " " + said.type, TypeWords::of);
        boolean asksVote =
                found.containsKey(Name.LAST_LOG_INDEX) || found.containsKey(Name.LAST_LOG_TERM);
        boolean appends = found.containsKey(Name.PREV_LOG_INDEX) || found.containsKey(Name.ENTRIES);
        boolean votes = has(Name.VOTE_GRANTED, found);
        boolean succeeds = has(Name.SUCCESS, found);
        // With one structure for all messages, every message has every field.
        boolean hasAll = asksVote && appends;
        boolean answers = said.isAnswer || words.isAnswer() || ((votes || succeeds) && !hasAll);
        if (!answers && !found.containsKey(Name.TERM) && words.topic() != Kind.PRE_VOTE) {
            return Kind.OTHER;
        }
        if (words.topic() == Kind.OTHER && Fields.plain(said.label).matches(".*vote") && !answers) {
            return Kind.VOTE_REQUEST; // As a type, "vote" may be the request or the answer.
        }
        if (words.topic() != Kind.OTHER) {
            return answers ? words.topic().answer() : words.topic();
        }
        if (hasAll || said.mentionsSnapshot || words.isForClients()) {
            return Kind.OTHER;
        }
        if (votes) {
            return Kind.VOTE_ANSWER;
        }
        if (succeeds) {
            // Without a term or an index, it may be the answer to a forwarded request.
            return found.containsKey(Name.TERM) || found.containsKey(Name.MATCH_INDEX)
                    ? Kind.APPEND_ANSWER
                    : Kind.OTHER;
        }
        if (answers) {
            return Kind.OTHER;
        }
        return found.containsKey(Name.PREV_LOG_INDEX)
                ? Kind.APPEND
                : found.containsKey(Name.LAST_LOG_INDEX) && found.containsKey(Name.LAST_LOG_TERM)
                        ? Kind.VOTE_REQUEST
                        : Kind.OTHER;
    }

    /** A test such as "type is vote" can be made on every message, so only a match counts. */
    private boolean has(Name name, Map<Name, JsonNode> found) {
        Names.Source source = names.source(name);
        JsonNode value = found.get(name);
        return value != null && (source == null || source.value() == null || value.asBoolean());
    }
}
