package raft.harness.traffic.messages;

import raft.harness.traffic.messages.FieldFlattener.Field;
import raft.harness.traffic.messages.FieldNameGlossary.Meaning;
import raft.harness.traffic.messages.FieldNameGlossary.Role;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The fields of one message, while it is being read. The reader takes what it understands. The rest
 * becomes the message's {@link Rpc#marks}, so that no field is overlooked.
 */
final class ConsumableMessageFields {
    /** A longer text may be encoded data. */
    private static final int WORD_CHARS_MAX = 40;

    private static final Pattern ELECTED = Pattern.compile("(?i).*(candidate.*|for|vote)");

    private final FieldNameGlossary glossary;
    private final List<Field> fields;
    private final Map<RaftFieldName, List<Field>> candidates = new EnumMap<>(RaftFieldName.class);
    private final Map<Role, List<Field>> roles = new EnumMap<>(Role.class);
    private final Set<String> taken = new HashSet<>();
    private final Rpc rpc;

    ConsumableMessageFields(FieldNameGlossary glossary, List<Field> fields, Rpc rpc) {
        this.glossary = glossary;
        this.fields = fields;
        this.rpc = rpc;
        for (Field field : fields) {
            Meaning meaning = glossary.meaning(field);
            JsonNode value = field.value();
            boolean isOfRaft = false;
            for (RaftFieldName name : meaning.names()) {
                if (glossary.fits(name, value)) {
                    isOfRaft = true;
                    candidates.computeIfAbsent(name, _ -> new ArrayList<>()).add(field);
                }
            }
            if (!value.isContainer()
                    && !value.isNull()
                    && (!isOfRaft || meaning.role() == Role.TYPE)) {
                roles.computeIfAbsent(meaning.role(), _ -> new ArrayList<>()).add(field);
            }
            if (meaning.isSnapshot() && !meaning.isIgnored() && ScalarParser.isSet(value)) {
                rpc.mentionsSnapshot = true;
                rpc.snapshotField = field.path();
            }
            rpc.hasData |=
                    meaning.role() == Role.DATA && !value.isObject() && ScalarParser.isSet(value);
        }
        // A field that the user ignores in one message may be the only candidate in another.
        for (List<Field> rivals : candidates.values()) {
            if (rivals.size() > 1 && !rivals.stream().allMatch(this::isIgnored)) {
                rivals.removeIf(this::isIgnored);
            }
        }
    }

    boolean isIgnored(Field field) {
        return glossary.meaning(field).isIgnored();
    }

    List<Field> all() {
        return fields;
    }

    /** Returns the fields that may hold a value of Raft, the outermost first. */
    List<Field> candidates(RaftFieldName name) {
        return candidates.getOrDefault(name, List.of());
    }

    boolean has(RaftFieldName name) {
        return candidates.containsKey(name);
    }

    /** See {@link FieldNameGlossary#shows}. */
    boolean shows(RaftFieldName name) {
        return has(name)
                && candidates(name).stream().anyMatch(field -> glossary.shows(name, field.value()));
    }

    List<Field> of(Role role) {
        return roles.getOrDefault(role, List.of());
    }

    /** Returns the first value that has a role, or "". */
    String text(Role role) {
        return of(role).isEmpty() ? "" : of(role).getFirst().value().asString("");
    }

    void take(RaftFieldName name, Field field) {
        taken.add(field.path());
        rpc.spellings.putIfAbsent(name, glossary.spelling(name, field));
    }

    /** Returns whether each flag of a name says yes, by its path. */
    Map<String, Boolean> takeFlags(RaftFieldName name) {
        Map<String, Boolean> flags = new LinkedHashMap<>();
        for (Field field : candidates(name)) {
            // Beside another flag, "accepted: 1" is a count.
            boolean isCount =
                    field.value().isNumber()
                            && candidates(name).size() > 1
                            && FieldFlattener.plain(field.path()).endsWith("accepted");
            if (!isCount) {
                take(name, field);
                flags.put(field.path(), Boolean.TRUE.equals(glossary.flag(name, field.value())));
            }
        }
        UserFieldNames.Source source = glossary.names.source(name);
        if (source != null
                && source.value() != null
                && !source.isNegated()
                && flags.containsValue(true)) {
            flags.values().removeIf(isYes -> !isYes); // An envelope may have a type too.
        }
        return flags;
    }

    /** As {@link #takeFlags}, for flags such as "reject". */
    Map<String, Boolean> takeRefusals() {
        Map<String, Boolean> flags = new LinkedHashMap<>();
        for (Field field : of(Role.REFUSAL)) {
            if (field.value().isBoolean() && !isIgnored(field)) {
                taken.add(field.path());
                flags.put(field.path(), !field.value().asBoolean());
            }
        }
        return flags;
    }

    boolean hasUnexplained() {
        return Stream.of(Role.NONE, Role.DATA, Role.RESULT, Role.REFUSAL)
                .flatMap(role -> of(role).stream())
                .anyMatch(field -> !isIgnored(field));
    }

    /** Notes in the message all that the reader has not taken. */
    void leaveRest(NodeIdInference nodeIdInference) {
        rpc.marks.put(MessageFieldPredicate.TYPE, rpc.type.isEmpty() ? rpc.label : rpc.type);
        // A program may use an append that names no entry for another purpose.
        boolean namesNoEntry = rpc.prevIndex != Rpc.NONE && rpc.prevIndex <= 0 && !rpc.hasEntries();
        String place = namesNoEntry ? "; no entries after " + rpc.prevIndex : "";
        rpc.marks.put(
                MessageFieldPredicate.FIELDS, String.join(", ", rpc.spellings.values()) + place);
        for (Field field : fields) {
            Meaning meaning = glossary.meaning(field);
            JsonNode value = field.value();
            if (taken.contains(field.path()) || meaning.isIgnored() || value.isNull()) {
                continue;
            }
            if (!value.isContainer()) {
                leave(field, meaning, nodeIdInference);
            } else if ((value.isArray() || glossary.holdsData(field))
                    && ScalarParser.isSet(value)) {
                rpc.marks.put(field.path(), MessageFieldPredicate.BULK);
            }
        }
    }

    private void leave(Field field, Meaning meaning, NodeIdInference nodeIdInference) {
        String path = field.path();
        String text = field.value().asString("");
        boolean isElected = rpc.kind == RpcKind.VOTE_ANSWER && ELECTED.matcher(path).matches();
        String relation = nodeIdInference.relation(rpc, text, isElected);
        switch (meaning.role()) {
            case REPLIES_TO, MESSAGE_ID, CALL_ID, NOISE -> {
                rpc.marks.put(path, MessageFieldPredicate.ANY);
                if (meaning.isGroup()) {
                    rpc.unexplained.put(path, field.value());
                }
            }
            case SENDER, RECEIVER ->
                    rpc.marks.put(path, relation == null ? MessageFieldPredicate.ANY : relation);
            case TYPE -> {
                if (!text.equals(rpc.type)) {
                    rpc.marks.put(path, text);
                }
            }
            default -> {
                long number = ScalarParser.number(field.value());
                if (number != Rpc.NONE) {
                    rpc.numbers.put(path, number);
                }
                if (meaning.names().isEmpty()) {
                    rpc.unexplained.put(path, field.value());
                }
                if (number > 0 && meaning.isMeasure()) {
                    rpc.marks.put(path, MessageFieldPredicate.ANY);
                } else if (relation != null && (isElected || number == Rpc.NONE)) {
                    rpc.marks.put(path, relation);
                } else {
                    rpc.marks.put(
                            path,
                            text.length() > WORD_CHARS_MAX ? MessageFieldPredicate.BULK : text);
                }
            }
        }
    }
}
