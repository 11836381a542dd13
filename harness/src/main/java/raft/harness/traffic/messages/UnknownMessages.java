package raft.harness.traffic.messages;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Collects the types of unknown messages that could carry a vote, an acknowledgement or entries.
 */
final class UnknownMessages {
    private static final int TYPES_MAX = 24;
    private static final Pattern OF_RAFT = Pattern.compile("(?i)index|idx|match|vote|entries|snap");
    private static final Pattern NESTED =
            Pattern.compile("(?i)prev_?log|granted|append_?entries|request_?vote");

    private final Set<MessageFieldPredicate> traits = new LinkedHashSet<>();

    private final FieldNameGlossary glossary;
    private final DialectConfidence dialectConfidence;

    UnknownMessages(FieldNameGlossary glossary, DialectConfidence dialectConfidence) {
        this.glossary = glossary;
        this.dialectConfidence = dialectConfidence;
    }

    void see(Rpc rpc) {
        String type = rpc.marks.get(MessageFieldPredicate.TYPE);
        if (type == null || rpc.isNamedByUser || rpc.isVoid || traits.size() == TYPES_MAX) {
            return;
        }
        MessageFieldPredicate trait =
                new MessageFieldPredicate(
                        MessageFieldPredicate.Sort.of(rpc),
                        MessageFieldPredicate.TYPE,
                        type,
                        false);
        if (!traits.contains(trait) && (mayBeOfRaft(rpc) || mayHideMessages(rpc))) {
            traits.add(trait);
            if (glossary.words(rpc.type).topic() == RpcKind.APPEND || mayHideMessages(rpc)) {
                dialectConfidence.stop(
                        RulePrerequisite.TRACEABLE_LOGS,
                        "the lab does not understand messages of the type '%s'; give their kind in %s"
                                .formatted(type, UserFieldNames.FILE));
            }
        }
    }

    private static boolean mayBeOfRaft(Rpc rpc) {
        return !rpc.isForClients
                && (rpc.term != Rpc.NONE || OF_RAFT.matcher(rpc.type + rpc.marks.keySet()).find());
    }

    /** Returns whether a message may wrap others, in a form that the lab cannot split. */
    static boolean mayHideMessages(Rpc rpc) {
        return (!rpc.isForClients
                        && rpc.type.matches("(?i).*(batch|bundle|zip|compress|pack|chunk|frag).*"))
                || (rpc.marks.containsValue(MessageFieldPredicate.BULK)
                        && NESTED.matcher(rpc.body.toString()).find());
    }

    Set<MessageFieldPredicate> traits() {
        return traits;
    }
}
