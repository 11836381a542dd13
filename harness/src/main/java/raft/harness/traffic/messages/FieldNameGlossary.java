package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.messages.FieldFlattener.Field;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Looks up what a program's names of fields and message types mean in Raft. It knows the usual
 * names and those that the user has given.
 */
final class FieldNameGlossary {
    private static final int WORDS_MAX = 10_000;

    /** A number with such a name measures something, and does not choose between meanings. */
    private static final Pattern MEASURE =
            Pattern.compile(
                    ".*(index|idx|term|len|length|count|size|hint|commit|committed|applied|log)");

    /** What a field says about its message, if it is none of Raft's own. */
    enum Role {
        TYPE("(msg|message|rpc|req|request|packet)?(type|kind)|class|method|rpc|cmd|op|action"),
        REPLIES_TO("(in)?(reply|response)to"),
        MESSAGE_ID("(msg|message)id"),
        /** A request and its answer have the same value. */
        CALL_ID("(request|req|call|rpc|correlation)id"),
        SENDER("(sender|from|src|source|leader|candidate)(node)?(id|addr|address|name)?"),
        RECEIVER("(receiver|recipient|to|dest|destination|dst|target)(node)?(id|addr|address)?"),
        PRE_VOTE("(is)?pre(vote)?"),
        /** Its value differs between messages without changing their meaning. */
        NOISE(".*(uuid|time|timestamp|nonce|checksum|crc|trace|span).*|ts|seq(no|num)?|id"),
        RESULT("result|status"),
        REFUSAL("(is|was|vote)?(reject(ed)?|denied|refused)"),
        DATA("data|command|payload|value|key|state|commitinfos"),
        NONE(".*");

        final Pattern names;

        Role(String names) {
            this.names = Pattern.compile(names);
        }
    }

    /** What a path means. It is the same in all messages. */
    record Meaning(
            List<RaftFieldName> names,
            Role role,
            boolean isSnapshot,
            boolean isMeasure,
            boolean isGroup,
            boolean isIgnored) {}

    final UserFieldNames names;
    private final Map<String, Meaning> meanings = new HashMap<>();
    private final Map<String, MessageTypeMeaning> types = new HashMap<>();
    private final Map<String, Boolean> termsOfEntries = new HashMap<>();

    FieldNameGlossary(UserFieldNames names) {
        this.names = names;
    }

    private static <T> T remembered(Map<String, T> known, String word, Function<String, T> find) {
        if (known.size() > WORDS_MAX) {
            known.clear();
        }
        return known.computeIfAbsent(word, find);
    }

    List<Field> fields(JsonNode body) {
        return FieldFlattener.of(
                names.source(RaftFieldName.PREV_LOG_INDEX) == null
                        ? EtcdMessages.translated(body)
                        : body,
                field -> holdsData(field) && !isSnapshotCall(field, body));
    }

    /** Tells {"install_snapshot": {"term": …}} from a message with a term and a snapshot. */
    private boolean isSnapshotCall(Field field, JsonNode body) {
        Field parent = field.parent();
        return meaning(field).isSnapshot
                && isEnvelope(field.value())
                && !isEnvelope(body)
                && (parent == null || !isEnvelope(parent.value()));
    }

    MessageTypeMeaning words(String type) {
        return remembered(types, type, MessageTypeMeaning::of);
    }

    /**
     * Returns whether a type can only be one of Raft. A client's command may be called "append".
     */
    boolean namesTopic(String type) {
        return names.kind(type) != null
                || (words(type).topic() != RpcKind.OTHER && !type.equalsIgnoreCase("append"));
    }

    /** Returns the word under which a program's source knows a field. */
    String spelling(RaftFieldName name, Field field) {
        UserFieldNames.Source source = names.source(name);
        if (source != null && source.value() != null) {
            return source.value();
        }

        Field parent = field.parent();
        return FieldFlattener.lastPart(
                parent != null && parent.value().isArray() ? parent.path() : field.path());
    }

    boolean holdsData(Field field) {
        Meaning meaning = meaning(field);
        // An envelope may be called "data" too, but then it is at the top or has a term.
        return (meaning.names.contains(RaftFieldName.ENTRIES) && !isListHolder(field.value()))
                || meaning.isSnapshot
                || (meaning.role == Role.DATA
                        && field.parent() != null
                        && !isEnvelope(field.value()));
    }

    /** Some encodings wrap a list in an object. */
    private static boolean isListHolder(JsonNode value) {
        return value.isObject() && value.size() == 1 && value.iterator().next().isArray();
    }

    private static boolean isEnvelope(JsonNode value) {
        return value.has("term") || value.has("Term");
    }

    Meaning meaning(Field field) {
        return remembered(meanings, field.path(), _ -> meaningOf(field));
    }

    private Meaning meaningOf(Field field) {
        String path = field.path();
        String word = FieldFlattener.plain(FieldFlattener.lastPart(path));
        Field parent = field.parent();
        // previousLog.term is the term of the previous entry, not that of the message.
        String joined =
                parent == null
                        ? word
                        : FieldFlattener.plain(FieldFlattener.lastPart(parent.path())) + word;
        List<RaftFieldName> given =
                Stream.of(RaftFieldName.values()).filter(name -> isGiven(name, path)).toList();
        List<RaftFieldName> known = given.isEmpty() ? usual(joined) : given;
        Role role =
                path.equals("0") && field.value().isString()
                        ? Role.TYPE
                        : Stream.of(Role.values())
                                .filter(one -> one.names.matcher(word).matches())
                                .findFirst()
                                .orElseThrow();
        boolean isIgnored = names.ignores(path);
        return new Meaning(
                known.isEmpty() ? usual(word) : known,
                role,
                word.contains("snap") && !word.contains("index") && !word.contains("term"),
                MEASURE.matcher(word).matches(),
                ProtocolDeviationDetector.namesGroup(path),
                isIgnored);
    }

    private boolean isGiven(RaftFieldName name, String path) {
        UserFieldNames.Source source = names.source(name);
        return source != null && name != RaftFieldName.ENTRY_TERM && source.isAt(path);
    }

    private List<RaftFieldName> usual(String word) {
        return Stream.of(RaftFieldName.values())
                .filter(name -> name != RaftFieldName.ENTRY_TERM && names.source(name) == null)
                .filter(name -> name.usual.matcher(word).matches())
                .toList();
    }

    /** Returns whether a value has the right type for a name. */
    boolean fits(RaftFieldName name, JsonNode value) {
        boolean fits =
                switch (name) {
                    case ENTRIES ->
                            value.isArray()
                                    || value.isNull()
                                    || (value.isObject() && entryTerm(value, "") != Rpc.NONE);
                    case VOTE_GRANTED, SUCCESS -> flag(name, value) != null;
                    default -> ScalarParser.number(value) != Rpc.NONE;
                };
        UserFieldNames.Source source = names.source(name);
        if (fits
                && source != null
                && (source.value() == null || source.value().equals(value.asString("")))) {
            names.matched(source.line());
        }
        return fits;
    }

    /**
     * A test such as "type is vote" can be made on every message, so only a match shows its field.
     */
    boolean shows(RaftFieldName name, JsonNode value) {
        UserFieldNames.Source source = names.source(name);
        String wanted = source == null ? null : source.value();
        return wanted == null ? fits(name, value) : wanted.equals(value.asString(""));
    }

    /** Returns whether a flag says yes, or null if the value is no flag. */
    @Nullable Boolean flag(RaftFieldName name, JsonNode value) {
        UserFieldNames.Source source = names.source(name);
        if (source != null && source.value() != null) {
            return source.value().equals(value.asString("")) != source.isNegated();
        }
        Boolean truth = ScalarParser.truth(value);
        if (truth == null || source == null) {
            return truth;
        }
        return truth != source.isNegated();
    }

    /** Returns what the user wants added to a number. */
    int shift(RaftFieldName name) {
        UserFieldNames.Source source = names.source(name);
        return source == null ? 0 : Objects.requireNonNullElse(source.shift(), 0);
    }

    /** Some programs send one entry at a time, and no list. */
    static JsonNode entries(JsonNode value) {
        ArrayNode entries = JsonNodeFactory.instance.arrayNode();
        if (value.isObject()) {
            return entries.add(value);
        }
        value.forEach(entry -> entries.add(FieldFlattener.unpacked(entry)));
        return entries;
    }

    /**
     * Returns the term of an entry, or {@link Rpc#NONE}.
     *
     * @param learnedPath where the term is, or "" to look for its name
     */
    long entryTerm(JsonNode entry, String learnedPath) {
        UserFieldNames.Source source = names.source(RaftFieldName.ENTRY_TERM);
        if (source != null || !learnedPath.isEmpty()) {
            long term =
                    ScalarParser.number(
                            FieldFlattener.at(entry, source == null ? learnedPath : source.path()));
            if (source != null && term != Rpc.NONE) {
                names.matched(source.line());
            }
            return term;
        }
        for (Map.Entry<String, JsonNode> field : entry.properties()) {
            if (remembered(termsOfEntries, field.getKey(), this::namesEntryTerm)) {
                return ScalarParser.number(field.getValue());
            }
        }
        return Rpc.NONE;
    }

    private boolean namesEntryTerm(String name) {
        String word = FieldFlattener.plain(name);
        return isGiven(RaftFieldName.TERM, name)
                || usual(word).contains(RaftFieldName.TERM)
                || RaftFieldName.ENTRY_TERM.usual.matcher(word).matches();
    }
}
