package raft.harness.traffic.messages;

import raft.harness.traffic.messages.DialectAssumption.FieldChoice;
import raft.harness.traffic.messages.FieldFlattener.Field;

import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Infers which field of a log entry is its term if no field has a usual name, as in [3, "set x"].
 * The next AppendEntries names the term of the last entry, and only the right field always agrees
 * with it.
 */
final class EntryTermFieldInference {
    private static final int SIGHTINGS = 8;

    /** In a single term, a constant looks the same. Then only such a field is trusted. */
    private static final Pattern LIKELY = Pattern.compile("(?i)\\d|t|e|epoch|.*term");

    private final Map<ObservedNode, Rpc> newest = new HashMap<>();
    private final Set<String> agreeing = new LinkedHashSet<>();
    private long firstTerm = Rpc.NONE;
    private boolean hasSeveralTerms;
    private long count;
    private final String assumedPath;
    private final DialectConfidence dialectConfidence;

    EntryTermFieldInference(Dialect dialect, DialectConfidence dialectConfidence) {
        FieldChoice choice = dialect.field(RpcKind.APPEND, RaftFieldName.ENTRY_TERM);
        this.assumedPath = choice == null ? "" : choice.path();
        this.dialectConfidence = dialectConfidence;
    }

    void see(Rpc append) {
        if (assumedPath.isEmpty() && dialectConfidence.isOn(RulePrerequisite.ENTRY_TERMS)) {
            return;
        }
        Rpc before = newest.get(append.to);
        if (before != null
                && before.from.equals(append.from)
                && before.term == append.term
                && before.end() == append.prevIndex
                && append.prevTerm > 0) {
            newest.remove(append.to);
            compare(before.entries.get(before.entries.size() - 1), append.prevTerm);
        }
        if (append.hasEntries()) {
            newest.put(append.to, append);
        }
    }

    private void compare(JsonNode entry, long term) {
        List<String> paths =
                FieldFlattener.of(entry, _ -> false).stream()
                        .filter(field -> ScalarParser.number(field.value()) == term)
                        .map(Field::path)
                        .toList();
        if (count++ == 0) {
            firstTerm = term;
            agreeing.addAll(paths);
        }
        agreeing.retainAll(paths);
        hasSeveralTerms |= term != firstTerm;
        if (!path().equals(assumedPath)) {
            dialectConfidence.correct(
                    new FieldChoice(RpcKind.APPEND, RaftFieldName.ENTRY_TERM, path(), 0));
        }
    }

    /** Returns the field that holds the term, or "" while none is known. */
    private String path() {
        String first = agreeing.isEmpty() || count < SIGHTINGS ? "" : agreeing.iterator().next();
        boolean isSure =
                hasSeveralTerms || (agreeing.size() == 1 && LIKELY.matcher(first).matches());
        return isSure ? first : "";
    }
}
