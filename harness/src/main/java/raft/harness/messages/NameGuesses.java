package raft.harness.messages;

import raft.harness.messages.Fields.Field;

import tools.jackson.databind.JsonNode;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Proposes fields for the names that the lab did not find. Only the user may accept them. */
final class NameGuesses {
    private static final int CANDIDATES_MAX = 8;

    private final Collection<Said> samples;

    NameGuesses(Collection<Said> samples) {
        this.samples = samples;
    }

    /** Returns whether some message has this field or is of this kind. */
    boolean isFound(String word) {
        return samples.stream().anyMatch(said -> said.kind.word.equals(word) || has(said, word));
    }

    private static boolean has(Said said, String word) {
        for (Name name : Name.values()) {
            if (name.word.equals(word)) {
                return switch (name) {
                    case TERM -> said.term != Said.NONE;
                    case LAST_LOG_INDEX -> said.lastIndex != Said.NONE;
                    case LAST_LOG_TERM -> said.lastTerm != Said.NONE;
                    case PREV_LOG_INDEX -> said.prevIndex != Said.NONE;
                    case PREV_LOG_TERM -> said.prevTerm != Said.NONE;
                    case LEADER_COMMIT -> said.commit != Said.NONE;
                    case MATCH_INDEX -> said.match != Said.NONE;
                    case ENTRIES -> !said.entries.isMissingNode();
                    case ENTRY_TERM ->
                            said.entryTerms.length > 0 && said.entryTerms[0] != Said.NONE;
                    case VOTE_GRANTED -> said.kind == Kind.VOTE_ANSWER && said.yes != null;
                    case SUCCESS -> said.kind == Kind.APPEND_ANSWER && said.yes != null;
                };
            }
        }
        return false;
    }

    /** Returns the fields that have the right type for a name, the most common one first. */
    String of(String word) {
        if (word.equals(Name.ENTRIES.word)) {
            return fields(JsonNode::isArray);
        }
        if (word.equals(Name.VOTE_GRANTED.word) || word.equals(Name.SUCCESS.word)) {
            return fields(JsonNode::isBoolean);
        }
        if (word.equals(Name.ENTRY_TERM.word)) {
            return "";
        }
        return fields(JsonNode::isIntegralNumber);
    }

    private String fields(Predicate<JsonNode> fits) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        for (Said said : samples) {
            for (Field field : Fields.of(said.body, one -> one.value().path(0).isContainer())) {
                if (fits.test(field.value())
                        && (field.value().isArray()
                                || said.unexplained.containsKey(field.path()))) {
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
