package raft.harness.traffic.messages;

import raft.harness.traffic.messages.FieldFlattener.Field;

import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides the {@link RpcKind} of a message: by its request, the user's table of names, its type, or
 * else its fields.
 */
final class RpcClassifier {
    private static final int TYPES_MAX = 100;
    private static final Pattern PRE = Pattern.compile("(?i)pre.?(vote|election|candidate)?");

    private final FieldNameGlossary glossary;
    private final UserFieldNames names;

    /** For each kind of request, the types that have named a place in the log. */
    private final Map<RpcKind, Set<String>> placingTypes = new EnumMap<>(RpcKind.class);

    RpcClassifier(FieldNameGlossary glossary) {
        this.glossary = glossary;
        this.names = glossary.names;
    }

    /**
     * Returns the name of the object that holds a message, as in {"request_vote": {…}}, if that
     * tells its kind; otherwise "".
     */
    String envelopeOf(Rpc rpc, ConsumableMessageFields values) {
        Field envelope = null;
        for (Field field : values.all()) {
            boolean isNamed =
                    field.value().isObject()
                            && !values.isIgnored(field)
                            && glossary.namesTopic(FieldFlattener.lastPart(field.path()));
            if (isNamed && envelope == null) {
                envelope = field;
            } else if (isNamed && envelope != null && !isInside(field, envelope)) {
                return ""; // One structure has a member for each kind.
            }
        }
        return envelope != null
                        && !glossary.namesTopic(rpc.label)
                        && holdsAllButTerm(envelope, values)
                ? FieldFlattener.lastPart(envelope.path())
                : "";
    }

    private static boolean holdsAllButTerm(Field envelope, ConsumableMessageFields values) {
        return Stream.of(RaftFieldName.values())
                .filter(name -> name != RaftFieldName.TERM)
                .flatMap(name -> values.candidates(name).stream())
                .allMatch(field -> isInside(field, envelope));
    }

    private static boolean isInside(Field field, Field outer) {
        return field.path().startsWith(outer.path() + ".");
    }

    /** Returns the program's word for the kind. An envelope may have a type that tells nothing. */
    String typeOf(ConsumableMessageFields values) {
        String outer = values.text(FieldNameGlossary.Role.TYPE);
        MessageTypeMeaning words = glossary.words(outer);
        if (words.topic() == RpcKind.OTHER && !words.isForClients()) {
            for (Field field : values.of(FieldNameGlossary.Role.TYPE)) {
                if (glossary.namesTopic(field.value().asString(""))) {
                    return field.value().asString("");
                }
            }
        }
        return outer;
    }

    MessageTypeMeaning wordsOf(Rpc rpc, ConsumableMessageFields values) {
        MessageTypeMeaning words = glossary.words(rpc.label + " " + rpc.type);
        return glossary.words(values.text(FieldNameGlossary.Role.TYPE)).isAnswer()
                ? words.ofAnswer()
                : words;
    }

    RpcKind of(Rpc rpc, ConsumableMessageFields values, MessageTypeMeaning words) {
        RpcKind given = names.kind(rpc.label, rpc.type, values.all());
        rpc.isNamedByUser = given != null || names.assumes(UserFieldNames.PLAIN_MESSAGES);
        Rpc request = rpc.request;
        boolean isPaired =
                request != null && (!rpc.onlyFollows || request.kind.answer() != RpcKind.OTHER);
        RpcKind kind =
                request != null && isPaired
                        ? request.kind.answer()
                        : given != null ? given : guess(rpc, values, words);
        boolean isAboutVotes = kind == RpcKind.VOTE_REQUEST || kind == RpcKind.VOTE_ANSWER;
        return isAboutVotes && values.all().stream().anyMatch(this::marksPreVote)
                ? RpcKind.PRE_VOTE
                : kind;
    }

    private boolean marksPreVote(Field field) {
        return glossary.meaning(field).role() == FieldNameGlossary.Role.PRE_VOTE
                ? field.value().asBoolean(false)
                : PRE.matcher(field.value().asString("")).matches();
    }

    private RpcKind guess(Rpc rpc, ConsumableMessageFields values, MessageTypeMeaning words) {
        boolean asksVote =
                values.has(RaftFieldName.LAST_LOG_INDEX) || values.has(RaftFieldName.LAST_LOG_TERM);
        boolean appends =
                values.has(RaftFieldName.PREV_LOG_INDEX) || values.has(RaftFieldName.ENTRIES);
        boolean votes = values.shows(RaftFieldName.VOTE_GRANTED);
        // A flag deep inside a snapshot belongs to the state.
        boolean succeeds =
                values.shows(RaftFieldName.SUCCESS)
                        && (words.topic() != RpcKind.SNAPSHOT
                                || !isDeep(values.candidates(RaftFieldName.SUCCESS).getFirst()));
        // With one structure for all messages, every message has every field.
        boolean hasAll = asksVote && appends;
        boolean answers = rpc.isAnswer || words.isAnswer() || ((votes || succeeds) && !hasAll);
        if (!answers && !values.has(RaftFieldName.TERM) && words.topic() != RpcKind.PRE_VOTE) {
            return RpcKind.OTHER;
        }
        if (words.topic() == RpcKind.OTHER
                && FieldFlattener.plain(rpc.label).matches(".*vote")
                && !answers) {
            return RpcKind.VOTE_REQUEST; // As a type, "vote" may be the request or the answer.
        }
        if (words.topic() != RpcKind.OTHER) {
            return answers
                    ? words.topic().answer()
                    : request(
                            words.topic(),
                            rpc.type,
                            asksVote || appends || values.has(RaftFieldName.LEADER_COMMIT));
        }
        if (hasAll || rpc.mentionsSnapshot || words.isForClients()) {
            return RpcKind.OTHER;
        }
        if (votes) {
            return RpcKind.VOTE_ANSWER;
        }
        if (succeeds) {
            // Without a term or an index, it may be the answer to a forwarded request.
            return values.has(RaftFieldName.TERM) || values.has(RaftFieldName.MATCH_INDEX)
                    ? RpcKind.APPEND_ANSWER
                    : RpcKind.OTHER;
        }
        if (answers) {
            return RpcKind.OTHER;
        }
        return values.has(RaftFieldName.PREV_LOG_INDEX)
                ? RpcKind.APPEND
                : values.has(RaftFieldName.LAST_LOG_INDEX)
                                && values.has(RaftFieldName.LAST_LOG_TERM)
                        ? RpcKind.VOTE_REQUEST
                        : RpcKind.OTHER;
    }

    /**
     * A new type that lacks the fields of a request may be its answer, as "append_entries_busy" is.
     */
    private RpcKind request(RpcKind topic, String type, boolean namesPlace) {
        Set<String> known = placingTypes.computeIfAbsent(topic, _ -> new HashSet<>());
        if (namesPlace && known.size() < TYPES_MAX) {
            known.add(type);
        }
        boolean isNew = !namesPlace && !known.isEmpty() && !known.contains(type);
        boolean isJudged = topic == RpcKind.APPEND || topic == RpcKind.VOTE_REQUEST;
        return isNew
                        && isJudged
                        && !FieldFlattener.plain(type)
                                .matches(".*heartbeat(req(uest)?|args|msg|message)?")
                ? RpcKind.OTHER
                : topic;
    }

    private static boolean isDeep(Field field) {
        Field parent = field.parent();
        return parent != null && parent.parent() != null;
    }
}
