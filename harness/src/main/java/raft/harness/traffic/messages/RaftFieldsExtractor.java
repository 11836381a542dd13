package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.RaftFields;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Extracts the {@link RaftFields} of each parsed message, which is the form that a run records. */
final class RaftFieldsExtractor {
    private static final int KNOWN_MAX = 200_000;
    private static final int ENTRY_CHARS_MAX = 200;
    private static final int ENTRY_DEPTH_MAX = 6;

    private static final Pattern NEXT_INDEX =
            Pattern.compile("(?:conflict\\w*|next\\w*|first\\w*|x)(?:index|idx)");
    private static final Pattern SNAPSHOT_INDEX = Pattern.compile("(?:last|snap)\\w*(?:index|idx)");

    private record Place(long index, long term) {}

    private final Set<Place> knownEntries = new HashSet<>();
    private final Set<List<String>> knownNames = new HashSet<>();

    /** Call it once for each message, after the rules have seen it. */
    RaftFields of(Rpc rpc, RuleCheck check) {
        Rpc request = rpc.request != null ? rpc.request : rpc.paired;
        boolean asks = rpc.kind == RpcKind.VOTE_REQUEST;
        return new RaftFields(
                rpc.seenAt,
                rpc.carriesSnapshot() && rpc.prevIndex == Rpc.NONE
                        ? RaftFields.Kind.SNAPSHOT
                        : RaftFields.Kind.valueOf(rpc.kind.name()),
                known(rpc.term),
                rpc.kind == RpcKind.SNAPSHOT
                        ? snapshotIndex(rpc)
                        : known(asks ? rpc.lastIndex : rpc.isAppend() ? rpc.prevIndex : rpc.match),
                known(asks ? rpc.lastTerm : rpc.prevTerm),
                Arrays.stream(rpc.entryTerms).mapToObj(term -> Math.max(0, term)).toList(),
                rpc.commit == Rpc.NONE ? null : check.calibration.committedIndex(rpc),
                rpc.yes,
                rpc.kind == RpcKind.APPEND_ANSWER && rpc.isNo() ? named(rpc, NEXT_INDEX) : null,
                request == null ? null : request.seenAt,
                Stream.of(
                                RulePrerequisite.LOGS,
                                RulePrerequisite.COMPLETE,
                                RulePrerequisite.MEMBERS,
                                RulePrerequisite.MEMORY)
                        .allMatch(check.dialectConfidence::isOn),
                newEntries(rpc),
                newNames(rpc));
    }

    private static @Nullable Long snapshotIndex(Rpc snapshot) {
        return snapshot.lastIndex == Rpc.NONE
                ? named(snapshot, SNAPSHOT_INDEX)
                : known(snapshot.lastIndex);
    }

    /** Returns the only positive number with such a name, or null. No rule relies on this guess. */
    private static @Nullable Long named(Rpc rpc, Pattern name) {
        List<Long> fitting =
                rpc.numbers.entrySet().stream()
                        .filter(field ->
                                name.matcher(
                                                FieldFlattener.plain(
                                                        field.getKey().replaceFirst(".*[./]", "")))
                                        .matches())
                        .map(Map.Entry::getValue)
                        .filter(number -> number > 0)
                        .toList();
        return fitting.size() == 1 ? fitting.getFirst() : null;
    }

    private static @Nullable Long known(long number) {
        return number == Rpc.NONE ? null : number;
    }

    private Map<Long, String> newEntries(Rpc append) {
        Map<Long, String> entries = new TreeMap<>();
        if (knownEntries.size() > KNOWN_MAX) {
            knownEntries.clear();
        }
        for (int i = 0; append.hasEntries() && i < append.entryTerms.length; i++) {
            long index = append.prevIndex + 1 + i;
            if (knownEntries.add(new Place(index, append.entryTerms[i]))) {
                String text = content(append.entries.get(i), 0);
                entries.put(index, text.substring(0, Math.min(text.length(), ENTRY_CHARS_MAX)));
            }
        }
        return entries;
    }

    /** Returns the values in an entry, without its term and its index. */
    private static String content(JsonNode value, int depth) {
        if (!value.isContainer() || depth == ENTRY_DEPTH_MAX) {
            return value.isNull() ? "" : value.asString("");
        }
        Stream<JsonNode> parts =
                value.isArray()
                        ? value.valueStream()
                        : value.propertyStream()
                                .filter(field -> depth > 0 || !isPlace(field.getKey()))
                                .map(Map.Entry::getValue);
        return parts.map(part -> content(part, depth + 1))
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining(" "));
    }

    static boolean isPlace(String field) {
        String plain = FieldFlattener.plain(field);
        return plain.endsWith("index") || RaftFieldName.ENTRY_TERM.usual.matcher(plain).matches();
    }

    private Map<String, List<String>> newNames(Rpc rpc) {
        Map<String, List<String>> names = new TreeMap<>();
        if (rpc.isOfRaft() && knownNames.size() < KNOWN_MAX) {
            rpc.spellings.forEach((name, own) -> learn(name.word, own, names));
            learn(rpc.kind.word, rpc.type.isEmpty() ? rpc.label : rpc.type, names);
        }
        return names;
    }

    private void learn(String word, String own, Map<String, List<String>> names) {
        if (!own.isEmpty() && knownNames.add(List.of(word, own))) {
            names.computeIfAbsent(word, _ -> new ArrayList<>()).add(own);
        }
    }
}
