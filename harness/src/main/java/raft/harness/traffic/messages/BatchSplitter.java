package raft.harness.traffic.messages;

import raft.harness.traffic.messages.FieldFlattener.Field;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Splits a list of messages that travel together. Each keeps the fields of their envelope. */
final class BatchSplitter {
    /** Only a message has one of these. An entry may have a term, an index and a type too. */
    private static final Set<RaftFieldName> OF_MESSAGES =
            EnumSet.of(
                    RaftFieldName.PREV_LOG_INDEX,
                    RaftFieldName.ENTRIES,
                    RaftFieldName.LAST_LOG_TERM,
                    RaftFieldName.VOTE_GRANTED,
                    RaftFieldName.SUCCESS);

    /**
     * One message of a batch, or a message that came alone.
     *
     * @param body what to quote: the batch without its other messages
     */
    record Part(JsonNode body, List<Field> fields) {}

    /** A client's result may have a flag too, but none of these. */
    private static final Set<RaftFieldName> POSITIONS =
            EnumSet.of(RaftFieldName.TERM, RaftFieldName.PREV_LOG_INDEX, RaftFieldName.MATCH_INDEX);

    private final FieldNameGlossary glossary;

    BatchSplitter(FieldNameGlossary glossary) {
        this.glossary = glossary;
    }

    List<Part> split(String label, JsonNode body) {
        if (isBatch(body)) {
            return body.valueStream().map(one -> new Part(one, glossary.fields(one))).toList();
        }
        List<Field> fields = glossary.fields(body);
        List<Field> lists = new ArrayList<>();
        for (Field field : fields) {
            if (field.value().isArray()
                    && !glossary.meaning(field).names().contains(RaftFieldName.ENTRIES)
                    && !isInside(field, lists)
                    && isBatch(field.value())) {
                lists.add(field);
            }
        }
        return lists.isEmpty() || isSnapshot(label, fields, lists)
                ? List.of(new Part(body, fields))
                : split(body, fields, lists);
    }

    private List<Part> split(JsonNode body, List<Field> fields, List<Field> lists) {
        List<Field> envelope = fields.stream().filter(field -> !isInside(field, lists)).toList();
        List<Part> parts = new ArrayList<>();
        // Messages may also ride on another message.
        boolean isCarrier = has(envelope, OF_MESSAGES) && has(envelope, Set.of(RaftFieldName.TERM));
        if (isCarrier) {
            parts.add(new Part(body, envelope));
        }
        for (Field list : lists) {
            for (JsonNode one : list.value()) {
                List<Field> own = new ArrayList<>(glossary.fields(one));
                if (!isCarrier) {
                    own.addAll(inherited(envelope, own));
                    parts.add(new Part(quoted(envelope, list, one), own));
                } else if (has(own, OF_MESSAGES) && has(own, Set.of(RaftFieldName.TERM))) {
                    parts.add(new Part(one, own));
                }
            }
        }
        return parts;
    }

    /** The state in a snapshot may hold anything, such as the saved answers to clients. */
    private boolean isSnapshot(String label, List<Field> fields, List<Field> lists) {
        Stream<String> types =
                fields.stream()
                        .filter(field -> isType(field) && !isInside(field, lists))
                        .map(field -> field.value().asString(""));
        return lists.stream().anyMatch(list -> glossary.meaning(list).isSnapshot())
                || Stream.concat(Stream.of(label), types)
                        .anyMatch(type ->
                                glossary.words(type).topic() == RpcKind.SNAPSHOT
                                        || glossary.names.kind(type) == RpcKind.SNAPSHOT);
    }

    private List<Field> inherited(List<Field> envelope, List<Field> own) {
        Set<String> paths = own.stream().map(Field::path).collect(Collectors.toSet());
        boolean hasType = own.stream().anyMatch(this::namesTopic);
        return envelope.stream()
                .filter(field -> !paths.contains(field.path()) && !(hasType && isType(field)))
                .toList();
    }

    private static JsonNode quoted(List<Field> envelope, Field list, JsonNode message) {
        ObjectNode quoted = JsonNodeFactory.instance.objectNode();
        envelope.stream()
                .filter(field -> !field.value().isContainer())
                .forEach(field -> quoted.set(field.path(), field.value()));
        quoted.putArray(list.path()).add(message);
        return quoted;
    }

    private static boolean isInside(Field field, List<Field> lists) {
        return lists.stream().anyMatch(list -> (field.path() + ".").startsWith(list.path() + "."));
    }

    /** The arguments of a call are a list too, but only one of them looks like a message. */
    private boolean isBatch(JsonNode list) {
        if (!list.isArray() || !list.valueStream().allMatch(JsonNode::isContainer)) {
            return false;
        }
        int messageCount = 0;
        boolean allHaveTypes = true;
        for (JsonNode one : list) {
            List<Field> fields = glossary.fields(one);
            if ((has(fields, OF_MESSAGES) && has(fields, POSITIONS))
                    || fields.stream().anyMatch(this::namesTopic)) {
                messageCount++;
            } else {
                allHaveTypes &= fields.stream().anyMatch(this::isType);
            }
        }
        return messageCount > 1 || (messageCount == 1 && allHaveTypes);
    }

    private boolean has(List<Field> fields, Set<RaftFieldName> names) {
        for (Field field : fields) {
            for (RaftFieldName name : glossary.meaning(field).names()) {
                if (names.contains(name) && glossary.shows(name, field.value())) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean isType(Field field) {
        return glossary.meaning(field).role() == FieldNameGlossary.Role.TYPE
                && !field.value().isContainer();
    }

    private boolean namesTopic(Field field) {
        return isType(field) && glossary.namesTopic(field.value().asString(""));
    }
}
