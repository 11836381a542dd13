package raft.harness.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.messages.Fields.Field;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.MissingNode;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the fields of a message, by the usual names and by those of the user. */
final class Vocabulary {
    private static final int PATHS_MAX = 10_000;
    private static final Pattern BARE_VOTE =
            Pattern.compile("(request|vote|response|reply|granted)+");

    /** What a field says about its message, if it is none of Raft's own. */
    private enum Role {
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
        DATA("data|command|payload|value|key|state|commitinfos"),
        NONE(".*");

        final Pattern names;

        Role(String names) {
            this.names = Pattern.compile(names);
        }
    }

    /** What a path means. It is the same in all messages. */
    private record Meaning(List<Name> names, Role role, boolean isSnapshot) {}

    private final Names names;
    private final Map<String, Meaning> meanings = new HashMap<>();
    private final Kinds kinds;

    /** Whether the answers to requests for votes are known to differ from those to appends. */
    private boolean votesHaveOwnField;

    private boolean answersComeAlone;

    Vocabulary(Names names) {
        this.names = names;
        this.kinds = new Kinds(names);
    }

    /** Fills in the fields and the kind of a message. */
    void read(Said said) {
        Map<Name, JsonNode> found = new EnumMap<>(Name.class);
        boolean isFlagged = false;
        JsonNode result = MissingNode.getInstance();
        for (Field field : Fields.of(said.body, this::holdsData)) {
            Meaning meaning = meaning(field);
            JsonNode value = field.value();
            boolean isExplained = false;
            for (Name name : meaning.names) {
                if (take(name, value, found)) {
                    isExplained = true;
                    said.spellings.putIfAbsent(name, spelling(name, field));
                }
            }
            said.mentionsSnapshot |= meaning.isSnapshot && isSet(value);
            said.hasData |= meaning.role == Role.DATA && !value.isObject() && isSet(value);
            if (value.isContainer() || value.isNull()) {
                continue;
            }
            switch (meaning.role) {
                case TYPE -> said.type = said.type.isEmpty() ? value.asString("") : said.type;
                case REPLIES_TO -> said.repliesTo = value.asString("");
                case MESSAGE_ID -> said.id = value.asString("");
                case CALL_ID -> said.id = said.repliesTo = value.asString("");
                case SENDER ->
                        said.senderId =
                                said.senderId.isEmpty() && !isExplained
                                        ? value.asString("")
                                        : said.senderId;
                case RECEIVER ->
                        said.receiverId =
                                said.receiverId.isEmpty() && !isExplained
                                        ? value.asString("")
                                        : said.receiverId;
                case PRE_VOTE -> isFlagged |= value.asBoolean(false);
                case RESULT -> result = value;
                case NOISE -> {
                    if (Deviations.namesGroup(field.path()) && !names.ignores(field.path())) {
                        said.unexplained.put(field.path(), value);
                    }
                }

                case DATA, NONE -> {
                    if (!isExplained && !names.ignores(field.path())) {
                        said.unexplained.put(field.path(), value);
                    }
                }
            }
        }
        if (said.onlyFollows
                && (!said.type.isEmpty()
                        || found.containsKey(Name.ENTRIES)
                        || found.containsKey(Name.LAST_LOG_TERM))) {
            said.request = null; // Both ends may start an exchange on this connection.
        }
        if (isReceipt(said, found)) {
            return;
        }
        Kind kind = kinds.of(said, found);
        boolean isAboutVotes = kind == Kind.VOTE_REQUEST || kind == Kind.VOTE_ANSWER;
        said.kind = isFlagged && isAboutVotes ? Kind.PRE_VOTE : kind;
        said.mentionsSnapshot |= kind == Kind.SNAPSHOT;
        fill(said, found, result);
        answersComeAlone |=
                said.kind == Kind.APPEND_ANSWER && !said.isAnswer && said.term != Said.NONE;
        if (said.kind == Kind.VOTE_ANSWER) {
            votesHaveOwnField = found.containsKey(Name.VOTE_GRANTED) || !said.type.isEmpty();
        }
        said.mayBeVote =
                said.kind == Kind.APPEND_ANSWER
                        && said.request == null
                        && said.match == Said.NONE
                        && (said.label + said.type).isEmpty()
                        && !votesHaveOwnField;
    }

    /** Returns the word under which a program's source knows a field. */
    private String spelling(Name name, Field field) {
        Names.Source source = names.source(name);
        if (source != null && source.value() != null) {
            return source.value();
        }
        boolean isPosition = Fields.lastPart(field.path()).chars().allMatch(Character::isDigit);
        Field parent = field.parent();
        return Fields.lastPart(isPosition && parent != null ? parent.path() : field.path());
    }

    /** A program may send its answers as requests, and confirm each message with a mere "ok". */
    private boolean isReceipt(Said said, Map<Name, JsonNode> found) {
        return said.isAnswer
                && !found.containsKey(Name.TERM)
                && (answersComeAlone || (said.body.isObject() && said.body.isEmpty()));
    }

    private boolean holdsData(Field field) {
        Meaning meaning = meaning(field);
        // An envelope may be called "data" too, but then it is at the top.
        return (meaning.names.contains(Name.ENTRIES) && !isListHolder(field.value()))
                || meaning.isSnapshot
                || (meaning.role == Role.DATA && field.parent() != null);
    }

    /** Some encodings wrap a list in an object. */
    private static boolean isListHolder(JsonNode value) {
        return value.isObject() && value.size() == 1 && value.iterator().next().isArray();
    }

    private static boolean isSet(JsonNode value) {
        return value.isContainer() ? !value.isEmpty() : !value.isNull() && value.asBoolean(true);
    }

    private Meaning meaning(Field field) {
        if (meanings.size() > PATHS_MAX) {
            meanings.clear();
        }
        return meanings.computeIfAbsent(field.path(), _ -> meaningOf(field));
    }

    private Meaning meaningOf(Field field) {
        String path = field.path();
        String word = Fields.plain(Fields.lastPart(path));
        Field parent = field.parent();
        // previousLog.term is the term of the previous entry, not that of the message.
        String joined = parent == null ? word : Fields.plain(Fields.lastPart(parent.path())) + word;
        List<Name> given = Stream.of(Name.values()).filter(name -> isGiven(name, path)).toList();
        List<Name> known = given.isEmpty() ? usual(joined) : given;
        Role role =
                path.equals("0") && field.value().isString()
                        ? Role.TYPE
                        : Stream.of(Role.values())
                                .filter(one -> one.names.matcher(word).matches())
                                .findFirst()
                                .orElseThrow();
        return new Meaning(
                known.isEmpty() ? usual(word) : known,
                role,
                word.contains("snap") && !word.contains("index") && !word.contains("term"));
    }

    private boolean isGiven(Name name, String path) {
        Names.Source source = names.source(name);
        return source != null
                && name != Name.ENTRY_TERM
                && (path.equals(source.path()) || path.endsWith("." + source.path()));
    }

    private List<Name> usual(String word) {
        return Stream.of(Name.values())
                .filter(name -> name != Name.ENTRY_TERM && names.source(name) == null)
                .filter(name -> name.usual.matcher(word).matches())
                .toList();
    }

    /** Keeps the first value for a name that has the right type. Returns whether this one has. */
    private boolean take(Name name, JsonNode raw, Map<Name, JsonNode> found) {
        Names.Source source = names.source(name);
        JsonNode value =
                source != null && source.value() != null
                        ? BooleanNode.valueOf(source.value().equals(raw.asString("")))
                        : switch (name) {
                            case ENTRIES -> entries(raw);
                            case VOTE_GRANTED, SUCCESS -> truth(raw);
                            default -> number(raw, source == null ? 0 : source.shift());
                        };
        if (value != null) {
            // An encoding may fill in 0 for a second field that the program never sets.
            boolean isUnset = name == Name.LEADER_COMMIT && number(name, found) == 0;
            found.merge(name, value, (first, next) -> isUnset ? next : first);
        }
        return value != null;
    }

    /** Some programs send one entry at a time, and no list. */
    private @Nullable JsonNode entries(JsonNode value) {
        if (value.isObject()) {
            return entryTerm(value) == Said.NONE
                    ? null
                    : JsonNodeFactory.instance.arrayNode().add(value);
        }
        return value.isArray() || value.isNull() ? value : null;
    }

    private static @Nullable JsonNode truth(JsonNode value) {
        if (value.isBoolean()) {
            return value;
        }
        return switch (value.asString("").toLowerCase(Locale.ROOT)) {
            case "true", "1", "yes" -> BooleanNode.TRUE;
            case "false", "0", "no" -> BooleanNode.FALSE;
            default -> null;
        };
    }

    private static @Nullable JsonNode number(JsonNode value, int shift) {
        if (value.isBigInteger() && value.bigIntegerValue().bitLength() == Long.SIZE) {
            // An unsigned field holds a negative number, usually -1 for "none".
            return number(LongNode.valueOf(value.bigIntegerValue().longValue()), shift);
        }
        boolean isWhole =
                value.isString()
                        ? value.asString().matches("-?\\d{1,15}")
                        : value.canConvertToExactIntegral() && Math.abs(value.asDouble()) < 1e15;
        return isWhole ? LongNode.valueOf(value.asLong() + shift) : null;
    }

    private void fill(Said said, Map<Name, JsonNode> found, JsonNode result) {
        said.term = number(Name.TERM, found);
        switch (said.kind) {
            case VOTE_REQUEST -> {
                said.lastIndex = number(Name.LAST_LOG_INDEX, found);
                said.lastTerm = number(Name.LAST_LOG_TERM, found);
            }
            case VOTE_ANSWER -> {
                said.yes =
                        yes(found.getOrDefault(Name.VOTE_GRANTED, found.get(Name.SUCCESS)), result);
                if (said.isYes()
                        && said.term == Said.NONE
                        && !found.containsKey(Name.VOTE_GRANTED)) {
                    said.yes = null; // It may only say that the request has arrived.
                }
                if (said.yes == null && isBareVote(said, result)) {
                    said.yes = true;
                }
            }
            case APPEND -> {
                said.prevIndex = number(Name.PREV_LOG_INDEX, found);
                said.prevTerm = number(Name.PREV_LOG_TERM, found);
                said.commit = number(Name.LEADER_COMMIT, found);
                said.entries = Objects.requireNonNullElse(found.get(Name.ENTRIES), said.entries);
                said.entryTerms = said.entries.valueStream().mapToLong(this::entryTerm).toArray();
            }
            case PRE_VOTE -> said.yes = yes(found.get(Name.VOTE_GRANTED), result);
            case APPEND_ANSWER -> {
                said.yes = yes(found.get(Name.SUCCESS), result);
                said.match = number(Name.MATCH_INDEX, found);
            }
            default -> {}
        }
    }

    /** Some programs answer only if they grant their vote. Nothing in such an answer can refuse. */
    private static boolean isBareVote(Said answer, JsonNode result) {
        return answer.unexplained.isEmpty()
                && result.isMissingNode()
                && answer.term != Said.NONE
                && !answer.isAnswer
                && BARE_VOTE.matcher(Fields.plain(answer.type)).matches();
    }

    private static long number(Name name, Map<Name, JsonNode> found) {
        JsonNode value = found.get(name);
        return value == null ? Said.NONE : value.asLong(Said.NONE);
    }

    private static @Nullable Boolean yes(@Nullable JsonNode flag, JsonNode result) {
        boolean isSuccess = result.isString() && result.asString().equalsIgnoreCase("success");
        if (flag == null) {
            return isSuccess ? Boolean.TRUE : null;
        }
        return flag.asBoolean(false);
    }

    private long entryTerm(JsonNode entry) {
        Names.Source source = names.source(Name.ENTRY_TERM);
        Names.Source term = names.source(Name.TERM);
        for (Field field : Fields.of(entry, _ -> source == null)) {
            boolean isIt =
                    source != null
                            ? field.path().equals(source.path())
                            : meaning(field).names.contains(Name.TERM)
                                    || (term != null && field.path().equalsIgnoreCase("term"))
                                    || (field.path().length() > 4
                                            && Name.ENTRY_TERM
                                                    .usual
                                                    .matcher(Fields.plain(field.path()))
                                                    .matches());
            JsonNode value = isIt ? number(field.value(), 0) : null;
            if (value != null) {
                return value.asLong();
            }
        }
        return Said.NONE;
    }
}
