package raft.harness.traffic.messages;

import raft.harness.traffic.messages.Fields.Field;

import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decides the {@link Kind} of a message: by its request, the user's table of names, its type, or
 * else its fields.
 */
final class Kinds {
    private static final int TYPES_MAX = 100;
    private static final Pattern PRE = Pattern.compile("(?i)pre.?(vote|election|candidate)?");

    private final Glossary glossary;
    private final Names names;

    /** For each kind of request, the types that have named a place in the log. */
    private final Map<Kind, Set<String>> placingTypes = new EnumMap<>(Kind.class);

    Kinds(Glossary glossary) {
        this.glossary = glossary;
        this.names = glossary.names;
    }

    /** Returns the program's word for the kind. An envelope may have a type that tells nothing. */
    String typeOf(FieldValues values) {
        String outer = values.text(Glossary.Role.TYPE);
        TypeWords words = glossary.words(outer);
        if (words.topic() == Kind.OTHER && !words.isForClients()) {
            for (Field field : values.of(Glossary.Role.TYPE)) {
                if (glossary.namesTopic(field.value().asString(""))) {
                    return field.value().asString("");
                }
            }
        }
        return outer;
    }

    TypeWords wordsOf(Rpc rpc, FieldValues values) {
        TypeWords words = glossary.words(rpc.label + " " + rpc.type);
        return glossary.words(values.text(Glossary.Role.TYPE)).isAnswer()
                ? words.ofAnswer()
                : words;
    }

    Kind of(Rpc rpc, FieldValues values, TypeWords words) {
        Kind given = names.kind(rpc.label, rpc.type, values.all());
        rpc.isNamedByUser = given != null || names.assumes(Names.PLAIN_MESSAGES);
        Rpc request = rpc.request;
        boolean isPaired =
                request != null && (!rpc.onlyFollows || request.kind.answer() != Kind.OTHER);
        Kind kind =
                request != null && isPaired
                        ? request.kind.answer()
                        : given != null ? given : guess(rpc, values, words);
        boolean isAboutVotes = kind == Kind.VOTE_REQUEST || kind == Kind.VOTE_ANSWER;
        return isAboutVotes && values.all().stream().anyMatch(this::marksPreVote)
                ? Kind.PRE_VOTE
                : kind;
    }

    private boolean marksPreVote(Field field) {
        return glossary.meaning(field).role() == Glossary.Role.PRE_VOTE
                ? field.value().asBoolean(false)
                : PRE.matcher(field.value().asString("")).matches();
    }

    private Kind guess(Rpc rpc, FieldValues values, TypeWords words) {
        boolean asksVote = values.has(Name.LAST_LOG_INDEX) || values.has(Name.LAST_LOG_TERM);
        boolean appends = values.has(Name.PREV_LOG_INDEX) || values.has(Name.ENTRIES);
        boolean votes = values.shows(Name.VOTE_GRANTED);
        // A flag deep inside a snapshot belongs to the state.
        boolean succeeds =
                values.shows(Name.SUCCESS)
                        && (words.topic() != Kind.SNAPSHOT
                                || !isDeep(values.candidates(Name.SUCCESS).getFirst()));
        // With one structure for all messages, every message has every field.
        boolean hasAll = asksVote && appends;
        boolean answers = rpc.isAnswer || words.isAnswer() || ((votes || succeeds) && !hasAll);
        if (!answers && !values.has(Name.TERM) && words.topic() != Kind.PRE_VOTE) {
            return Kind.OTHER;
        }
        if (words.topic() == Kind.OTHER && Fields.plain(rpc.label).matches(".*vote") && !answers) {
            return Kind.VOTE_REQUEST; // As a type, "vote" may be the request or the answer.
        }
        if (words.topic() != Kind.OTHER) {
            return answers
                    ? words.topic().answer()
                    : request(
                            words.topic(),
                            rpc.type,
                            asksVote || appends || values.has(Name.LEADER_COMMIT));
        }
        if (hasAll || rpc.mentionsSnapshot || words.isForClients()) {
            return Kind.OTHER;
        }
        if (votes) {
            return Kind.VOTE_ANSWER;
        }
        if (succeeds) {
            // Without a term or an index, it may be the answer to a forwarded request.
            return values.has(Name.TERM) || values.has(Name.MATCH_INDEX)
                    ? Kind.APPEND_ANSWER
                    : Kind.OTHER;
        }
        if (answers) {
            return Kind.OTHER;
        }
        return values.has(Name.PREV_LOG_INDEX)
                ? Kind.APPEND
                : values.has(Name.LAST_LOG_INDEX) && values.has(Name.LAST_LOG_TERM)
                        ? Kind.VOTE_REQUEST
                        : Kind.OTHER;
    }

    /**
     * A new type that lacks the fields of a request may be its answer, as "append_entries_busy" is.
     */
    private Kind request(Kind topic, String type, boolean namesPlace) {
        Set<String> known = placingTypes.computeIfAbsent(topic, _ -> new HashSet<>());
        if (namesPlace && known.size() < TYPES_MAX) {
            known.add(type);
        }
        boolean isNew = !namesPlace && !known.isEmpty() && !known.contains(type);
        boolean isJudged = topic == Kind.APPEND || topic == Kind.VOTE_REQUEST;
        return isNew
                        && isJudged
                        && !Fields.plain(type).matches(".*heartbeat(req(uest)?|args|msg|message)?")
                ? Kind.OTHER
                : topic;
    }

    private static boolean isDeep(Field field) {
        Field parent = field.parent();
        return parent != null && parent.parent() != null;
    }
}
