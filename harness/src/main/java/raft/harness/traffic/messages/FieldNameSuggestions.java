package raft.harness.traffic.messages;

import raft.harness.traffic.messages.FieldFlattener.Field;

import tools.jackson.databind.JsonNode;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Suggests which of a program's fields may be the Raft fields that the lab did not find by name.
 * Only the user may accept a suggestion.
 */
final class FieldNameSuggestions {
    private static final int CANDIDATES_MAX = 8;

    private final Collection<Rpc> samples;

    FieldNameSuggestions(Collection<Rpc> samples) {
        this.samples = samples;
    }

    /** Returns whether some message has this field or is of this kind. */
    boolean isFound(String word) {
        return samples.stream().anyMatch(rpc -> rpc.kind.word.equals(word) || has(rpc, word));
    }

    private static boolean has(Rpc rpc, String word) {
        for (RaftFieldName name : RaftFieldName.values()) {
            if (name.word.equals(word)) {
                return switch (name) {
                    case TERM -> rpc.term != Rpc.NONE;
                    case LAST_LOG_INDEX -> rpc.lastIndex != Rpc.NONE;
                    case LAST_LOG_TERM -> rpc.lastTerm != Rpc.NONE;
                    case PREV_LOG_INDEX -> rpc.prevIndex != Rpc.NONE;
                    case PREV_LOG_TERM -> rpc.prevTerm != Rpc.NONE;
                    case LEADER_COMMIT -> rpc.commit != Rpc.NONE;
                    case MATCH_INDEX -> rpc.match != Rpc.NONE;
                    case ENTRIES -> !rpc.entries.isMissingNode();
                    case ENTRY_TERM -> rpc.entryTerms.length > 0 && rpc.entryTerms[0] != Rpc.NONE;
                    case VOTE_GRANTED -> rpc.kind == RpcKind.VOTE_ANSWER && rpc.yes != null;
                    case SUCCESS -> rpc.kind == RpcKind.APPEND_ANSWER && rpc.yes != null;
                };
            }
        }
        return false;
    }

    /** Returns the fields that have the right type for a name, the most common one first. */
    String of(String word) {
        if (word.equals(RaftFieldName.ENTRIES.word)) {
            return fields(JsonNode::isArray);
        }
        if (word.equals(RaftFieldName.VOTE_GRANTED.word)
                || word.equals(RaftFieldName.SUCCESS.word)) {
            return fields(JsonNode::isBoolean);
        }
        if (word.equals(RaftFieldName.ENTRY_TERM.word)) {
            return "";
        }
        return fields(JsonNode::isIntegralNumber);
    }

    private String fields(Predicate<JsonNode> fits) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        for (Rpc rpc : samples) {
            for (Field field :
                    FieldFlattener.of(rpc.body, one -> one.value().path(0).isContainer())) {
                if (fits.test(field.value())
                        && (field.value().isArray() || rpc.unexplained.containsKey(field.path()))) {
                    counts.merge(field.path(), 1, Integer::sum);
                }
            }
        }
        return counts.entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                .limit(CANDIDATES_MAX)
                .map(Map.Entry::getKey)
                .collect(Collectors.joining(" or "));
    }
}
