package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.messages.DialectAssumption.FieldChoice;
import raft.harness.traffic.messages.FieldFlattener.Field;
import raft.harness.traffic.messages.FieldNameGlossary.Role;

import tools.jackson.databind.JsonNode;

import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Parses each message into the kind and the fields of its {@link Rpc}, as one {@link Dialect}
 * interprets them.
 */
final class RpcInterpreter {
    private static final int RIVALS_MAX = 20;
    private static final int FIRST_APPENDS = 20;

    private final FieldNameGlossary glossary;
    private final Dialect dialect;
    private final NodeIdInference nodeIdInference;
    private final RpcClassifier rpcClassifier;
    private final SuccessFlagReader successFlagReader;

    /** The fields that have the name of a number of Raft, but another value than the chosen one. */
    private final Set<FieldChoice> rivals = new LinkedHashSet<>();

    private final Set<RaftFieldName> seen = EnumSet.noneOf(RaftFieldName.class);

    /** Whether the answers to requests for votes are known to differ from those to appends. */
    private boolean votesHaveOwnField;

    private boolean successesHaveIndex;

    private boolean answersComeAlone;

    /** Whether the first candidate named no last term, which is 0 in an empty log. */
    private boolean omittedZero;

    private boolean sentZero;

    /** The index before the first entry, as far as it is known. */
    private long logBase = 1;

    private final Set<String> usualFields = new HashSet<>();
    private long appendCount;

    RpcInterpreter(
            FieldNameGlossary glossary,
            Dialect dialect,
            DialectConfidence dialectConfidence,
            NodeIdInference nodeIdInference) {
        this.glossary = glossary;
        this.dialect = dialect;
        this.nodeIdInference = nodeIdInference;
        this.rpcClassifier = new RpcClassifier(glossary);
        this.successFlagReader = new SuccessFlagReader(glossary, dialect, dialectConfidence);
    }

    Set<FieldChoice> rivals() {
        return rivals;
    }

    /** Reads a message. It may be read again once its request is known. */
    void read(Rpc rpc, List<Field> fields) {
        rpc.forget();
        ConsumableMessageFields values = new ConsumableMessageFields(glossary, fields, rpc);
        String callId = values.text(Role.CALL_ID);
        rpc.id = callId.isEmpty() ? values.text(Role.MESSAGE_ID) : callId;
        rpc.repliesTo =
                values.of(Role.REPLIES_TO).isEmpty() ? callId : values.text(Role.REPLIES_TO);
        rpc.senderId = values.text(Role.SENDER);
        rpc.receiverId = values.text(Role.RECEIVER);
        rpc.type = rpcClassifier.typeOf(values);
        if (rpc.onlyFollows
                && (!rpc.type.isEmpty()
                        || values.has(RaftFieldName.ENTRIES)
                        || values.has(RaftFieldName.LAST_LOG_TERM))) {
            rpc.request = null; // Both ends may start an exchange on this connection.
        }
        if (isReceipt(rpc, values)) {
            return;
        }
        rpc.type = rpc.type.isEmpty() ? rpcClassifier.envelopeOf(rpc, values) : rpc.type;
        MessageTypeMeaning type = rpcClassifier.wordsOf(rpc, values);
        rpc.kind = rpcClassifier.of(rpc, values, type);
        rpc.isForClients = type.isForClients();
        rpc.mentionsSnapshot |= rpc.kind == RpcKind.SNAPSHOT;
        fill(rpc, values, type);
        nodeIdInference.learn(rpc);
        values.leaveRest(nodeIdInference);
        if (rpc.isAppend()) {
            noteBulk(rpc);
        }
        answersComeAlone |=
                rpc.kind == RpcKind.APPEND_ANSWER && !rpc.isAnswer && rpc.term != Rpc.NONE;
        if (rpc.kind == RpcKind.VOTE_ANSWER) {
            votesHaveOwnField |= values.has(RaftFieldName.VOTE_GRANTED) || !rpc.type.isEmpty();
        }
        rpc.mayBeVote =
                rpc.kind == RpcKind.APPEND_ANSWER
                        && rpc.request == null
                        && rpc.match == Rpc.NONE
                        && (rpc.label + rpc.type).isEmpty()
                        && !votesHaveOwnField;
    }

    private void noteBulk(Rpc append) {
        appendCount++;
        for (Map.Entry<String, String> mark : append.marks.entrySet()) {
            if (appendCount <= FIRST_APPENDS) {
                usualFields.add(mark.getKey());
            } else if (mark.getValue().equals(MessageFieldPredicate.BULK)
                    && !usualFields.contains(mark.getKey())) {
                append.hasRareBulk = seen.contains(RaftFieldName.PREV_LOG_INDEX);
            }
        }
    }

    /** A program may send its answers as requests, and confirm each message with a mere "ok". */
    private boolean isReceipt(Rpc rpc, ConsumableMessageFields values) {
        return rpc.isAnswer
                && !values.has(RaftFieldName.TERM)
                && (answersComeAlone || (rpc.body.isObject() && rpc.body.isEmpty()));
    }

    /**
     * A call and its answer have one type, so the call would look like a refusal without a flag.
     */
    private static boolean isPreVoteCall(
            Rpc rpc, ConsumableMessageFields values, MessageTypeMeaning type) {
        return !rpc.isAnswer
                && !type.isAnswer()
                && values.has(RaftFieldName.LAST_LOG_INDEX)
                && !values.has(RaftFieldName.VOTE_GRANTED)
                && !values.has(RaftFieldName.SUCCESS);
    }

    private void fill(Rpc rpc, ConsumableMessageFields values, MessageTypeMeaning type) {
        rpc.term = number(rpc, RaftFieldName.TERM, values);
        switch (rpc.kind) {
            case VOTE_REQUEST -> {
                rpc.lastIndex =
                        orZero(
                                RaftFieldName.LAST_LOG_INDEX,
                                number(rpc, RaftFieldName.LAST_LOG_INDEX, values));
                rpc.lastTerm =
                        orZero(
                                RaftFieldName.LAST_LOG_TERM,
                                number(rpc, RaftFieldName.LAST_LOG_TERM, values));
                omittedZero |= !seen.contains(RaftFieldName.LAST_LOG_TERM);
            }
            case PRE_VOTE -> {
                if (!isPreVoteCall(rpc, values, type)) {
                    successFlagReader.read(rpc, values, type);
                }
                if (rpc.asksPreVote()) {
                    rpc.lastIndex = number(rpc, RaftFieldName.LAST_LOG_INDEX, values);
                    rpc.lastTerm = number(rpc, RaftFieldName.LAST_LOG_TERM, values);
                }
            }
            case VOTE_ANSWER -> successFlagReader.read(rpc, values, type);
            case APPEND -> fillAppend(rpc, values);
            case APPEND_ANSWER -> {
                successFlagReader.read(rpc, values, type);
                rpc.match = unlessOnlyHint(rpc, number(rpc, RaftFieldName.MATCH_INDEX, values));
            }
            default -> {}
        }
    }

    /** Many programs fill the index only in a rejection, so each success has a 0. */
    private long unlessOnlyHint(Rpc answer, long index) {
        successesHaveIndex |= answer.isYes() && index != 0;
        return answer.isYes() && answer.request != null && !successesHaveIndex ? Rpc.NONE : index;
    }

    private void fillAppend(Rpc append, ConsumableMessageFields values) {
        for (Field list : values.candidates(RaftFieldName.ENTRIES)) {
            if (append.entries.isEmpty()) {
                values.take(RaftFieldName.ENTRIES, list);
                append.entries = FieldNameGlossary.entries(list.value());
            }
        }
        FieldChoice termField = dialect.field(RpcKind.APPEND, RaftFieldName.ENTRY_TERM);
        String termPath = termField == null ? "" : termField.path();
        append.entryTerms = new long[append.entries.size()];
        for (int i = 0; i < append.entryTerms.length; i++) {
            JsonNode entry = append.entries.get(i);
            append.entryTerms[i] = glossary.entryTerm(entry, termPath);
            markLists(append, entry);
        }
        long before = number(append, RaftFieldName.PREV_LOG_INDEX, values);
        append.prevIndex =
                append.entries.isEmpty() ? before : orZero(RaftFieldName.PREV_LOG_INDEX, before);
        append.prevTerm = number(append, RaftFieldName.PREV_LOG_TERM, values);
        append.commit = number(append, RaftFieldName.LEADER_COMMIT, values);
        if (append.prevIndex != Rpc.NONE && append.prevIndex <= logBase) {
            // The place before the log is no entry, and no follower compares its term.
            logBase = append.prevIndex;
            append.prevTerm = Math.min(append.prevTerm, 0);
        } else if (append.entries.isEmpty()
                && dialect.has(DialectAssumption.Habit.LOOSE_HEARTBEATS)) {
            append.prevTerm = Rpc.NONE;
        }
    }

    /** Entries of one term may share an element, as in {term: 3, commands: [{…}, {…}]}. */
    private void markLists(Rpc append, JsonNode entry) {
        for (Map.Entry<String, JsonNode> field : entry.properties()) {
            if (field.getValue().isArray()
                    && field.getValue().size() > 1
                    && !glossary.names.ignores(field.getKey())) {
                append.marks.put(field.getKey(), MessageFieldPredicate.ANY);
            }
        }
    }

    /** Puts back a 0 that the encoding has left out. */
    private long orZero(RaftFieldName name, long value) {
        boolean isOmitted = value == Rpc.NONE && omittedZero && !sentZero && seen.contains(name);
        return isOmitted ? glossary.shift(name) : value;
    }

    private long number(Rpc rpc, RaftFieldName name, ConsumableMessageFields values) {
        FieldChoice choice = dialect.field(rpc.kind, name);
        Field field = choice == null ? likeliest(rpc, name, values) : chosen(choice, values);
        if (field == null) {
            return Rpc.NONE;
        }
        values.take(name, field);
        long value = ScalarParser.number(field.value());
        if (name == RaftFieldName.MATCH_INDEX && !values.isIgnored(field)) {
            rpc.numbers.put(field.path(), value);
        }
        seen.add(name);
        sentZero |= value == 0;
        return value + (choice == null ? glossary.shift(name) : choice.shift());
    }

    private static @Nullable Field chosen(FieldChoice choice, ConsumableMessageFields values) {
        for (Field field : values.all()) {
            if (field.path().equals(choice.path())
                    && ScalarParser.number(field.value()) != Rpc.NONE) {
                return field;
            }
        }
        return null;
    }

    private @Nullable Field likeliest(Rpc rpc, RaftFieldName name, ConsumableMessageFields values) {
        Field best = null;
        for (Field field : values.candidates(name)) {
            // An encoding may fill in 0 for a second field that the program never sets.
            if (best == null
                    || (name == RaftFieldName.LEADER_COMMIT
                            && ScalarParser.number(best.value()) == 0)) {
                best = field;
            } else if (!best.value().equals(field.value())
                    && rpc.isOfRaft()
                    && rivals.size() < RIVALS_MAX) {
                rivals.add(new FieldChoice(rpc.kind, name, field.path(), glossary.shift(name)));
            }
        }
        return best;
    }
}
