package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.messages.FieldFlattener.Field;

import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Detects where a program may differ from the Raft paper in a way that the rules do not allow for:
 * terms that name a node, several Raft groups, and membership changes. It then turns the affected
 * rules off.
 */
final class ProtocolDeviationDetector {
    private static final Pattern GROUP =
            Pattern.compile("(?i).*(group|shard|region|partition|tablet|range)([_.]?id)*");
    private static final Pattern MEMBERSHIP =
            Pattern.compile(
                    "(?i).*(conf(ig|change|_change)|member|voter|(add|remove)_?(peer|node|server)).*");

    /** The path of a node's ID that is part of a term, such as "last_log_id.leader_id.node_id". */
    private static final Pattern OWNER_OF_TERM =
            Pattern.compile(
                    "(?i).*(term|ballot|last.?(log|entry)).*(node|leader|owner|server|proposer|author)(.?id)?");

    private static final int SNAPSHOTS_MIN = 20;
    private static final int SWITCHES_MAX = 6;
    private static final int WORDS_MAX = 1_000;

    private final DialectConfidence dialectConfidence;
    private final FieldNameGlossary glossary;
    private final VoterEvidence voterEvidence;

    /** The two newest values of a field that may name a group, in one series of messages. */
    private final Map<List<Object>, List<JsonNode>> recent = new HashMap<>();

    /** The unexplained fields of requests for votes. The name of a group must be one of them. */
    private final Set<String> fieldsOfVotes = new HashSet<>();

    /** Whether each word in the entries is about membership. */
    private final Map<String, Boolean> words = new HashMap<>();

    private final Set<Long> calmEntryTypes = new HashSet<>();
    private final Map<ObservedNode, Rpc> followed = new HashMap<>();
    private @Nullable JsonNode calmConfiguration;
    private Map<String, Set<JsonNode>> calmMembers = Map.of();
    private int switchCount;
    private long appendCount;
    private long snapshotCount;
    private boolean hasPreVotes;
    private boolean hasPreVoteAnswers;

    ProtocolDeviationDetector(
            DialectConfidence dialectConfidence,
            FieldNameGlossary glossary,
            VoterEvidence voterEvidence) {
        this.glossary = glossary;
        this.voterEvidence = voterEvidence;
        this.dialectConfidence = dialectConfidence;
    }

    static boolean namesGroup(String path) {
        return GROUP.matcher(path).matches();
    }

    static boolean namesMembers(String word) {
        return MEMBERSHIP.matcher(word).matches();
    }

    void see(Rpc rpc) {
        switch (rpc.kind) {
            case VOTE_REQUEST -> asks(rpc);
            case APPEND -> appends(rpc);
            case APPEND_ANSWER -> {
                if (dialectConfidence.isCalm() && rpc.isYes()) {
                    seeGroups(rpc, List.of(rpc.from));
                }
            }
            case PRE_VOTE -> {
                hasPreVotes |= !rpc.isVoid;
                hasPreVoteAnswers |= rpc.request != null || rpc.yes != null;
            }
            case VOTE_ANSWER -> {
                if (hasPreVotes && !hasPreVoteAnswers && rpc.request == null) {
                    dialectConfidence.doubt(
                            RulePrerequisite.VOTES, "the answers to pre-votes look like votes");
                }
            }
            default -> {}
        }
    }

    private void asks(Rpc request) {
        for (String path : request.marks.keySet()) {
            if (fieldsOfVotes.size() < WORDS_MAX
                    && fieldsOfVotes.add(path)
                    && OWNER_OF_TERM.matcher(path).matches()) {
                dialectConfidence.doubt(
                        RulePrerequisite.LEADERS,
                        "the field '%s' may be a part of the term; if it is not, write 'ignore = %s'"
                                .formatted(path, path));
            }
        }
        seeGroups(request, List.of());
    }

    /**
     * A field names a group if it is called so and has two values, or if it goes back and forth. A
     * counter or the name of a process never returns to an earlier value.
     *
     * @param series the messages that would all have one value in a single group; empty if there
     *     are none
     */
    private void seeGroups(Rpc rpc, List<Object> series) {
        if (recent.size() > WORDS_MAX) {
            recent.clear();
        }
        for (var field : rpc.unexplained.entrySet()) {
            String path = field.getKey();
            FieldNameGlossary.Meaning meaning =
                    glossary.meaning(new Field(path, field.getValue(), null));
            boolean isNamed = meaning.isGroup();
            if (!isNamed
                    && (series.isEmpty() || meaning.isMeasure() || !fieldsOfVotes.contains(path))) {
                continue;
            }
            List<Object> key = isNamed ? List.of(path) : List.of(path, series, rpc.lifeWhenSeen);
            List<JsonNode> values = recent.computeIfAbsent(key, _ -> List.of(field.getValue()));
            if (!values.getLast().equals(field.getValue())) {
                recent.put(key, List.of(values.getLast(), field.getValue()));
                if (isNamed || values.contains(field.getValue())) {
                    dialectConfidence.doubt(
                            RulePrerequisite.LEADERS,
                            "the field '%s' may tell several Raft groups apart; if it does not, write 'ignore = %s'"
                                    .formatted(path, path));
                }
            }
        }
    }

    private void appends(Rpc append) {
        seeGroups(append, List.of(append.from, append.to));
        appendCount++;
        if (append.mentionsSnapshot
                && ++snapshotCount > SNAPSHOTS_MIN
                && 2 * snapshotCount > appendCount) {
            dialectConfidence.stop(
                    RulePrerequisite.TRACEABLE_LOGS,
                    "most appends may bring a snapshot; if they do not, write 'ignore = %s'"
                            .formatted(append.snapshotField));
        }
        for (int i = 0; i < append.entries.size(); i++) {
            JsonNode entry = append.entries.get(i);
            long index = append.prevIndex == Rpc.NONE ? Rpc.NONE : append.prevIndex + 1 + i;
            if (!repeatsMembers(entry)) {
                entry.forEachEntry((name, value) -> seeInEntry(name, value, index));
            }
        }
    }

    /**
     * Returns whether an entry only lists the members of the calm cluster again, as new leaders
     * may.
     */
    private boolean repeatsMembers(JsonNode entry) {
        if (!isAboutMembers(entry.path("type").stringValue(""))) {
            return false;
        }
        Map<String, Set<JsonNode>> lists = new HashMap<>();
        entry.forEachEntry((name, value) -> {
            if (value.isArray() && !value.isEmpty()) {
                lists.put(name, Set.copyOf(value.values()));
            }
        });
        if (dialectConfidence.isCalm()) {
            calmMembers = lists;
            return false;
        }
        return !lists.isEmpty() && lists.equals(calmMembers);
    }

    private void seeInEntry(String name, JsonNode value, long index) {
        boolean isType = name.equalsIgnoreCase("type") || name.equalsIgnoreCase("kind");
        boolean isNewType =
                isType && value.isIntegralNumber() && !calmEntryTypes.contains(value.asLong(0));
        boolean isConfiguration = value.isContainer() && !value.isEmpty() && isAboutMembers(name);
        if (dialectConfidence.isCalm()) {
            if (isNewType && calmEntryTypes.size() < WORDS_MAX) {
                calmEntryTypes.add(value.asLong(0));
            }
            calmConfiguration = isConfiguration ? value : calmConfiguration;
        } else if ((isNewType && !calmEntryTypes.isEmpty())
                || (isType && isAboutMembers(value.asString("")))
                // A new leader may write its configuration again, unchanged.
                || (isConfiguration && !value.equals(calmConfiguration))) {
            voterEvidence.entryChanges("an entry may have changed the members", index);
        }
    }

    private boolean isAboutMembers(String word) {
        if (words.size() > WORDS_MAX) {
            words.clear();
        }
        return words.computeIfAbsent(word, ProtocolDeviationDetector::namesMembers);
    }

    /**
     * Takes an accepted append. If a calm follower goes back and forth between two leaders or two
     * paths, either a rule is broken, or something in the appends names a group.
     */
    void follows(Rpc append) {
        Rpc before = followed.put(append.to, append);
        if (before == null || !dialectConfidence.isCalm()) {
            return;
        }
        boolean mayNameGroups =
                (before.hasEntries() == append.hasEntries()
                                && isHeartbeatCall(before) == isHeartbeatCall(append)
                                && !before.label.equals(append.label))
                        || (!before.from.equals(append.from)
                                && append.term <= before.term
                                && !before.unexplained.equals(append.unexplained));
        if (mayNameGroups && ++switchCount > SWITCHES_MAX) {
            dialectConfidence.doubt(
                    RulePrerequisite.LEADERS,
                    "the appends on the calm cluster may belong to several Raft groups");
        }
    }

    /** Some programs have a call of its own for heartbeats, beside appends that may be empty. */
    private static boolean isHeartbeatCall(Rpc append) {
        return FieldFlattener.plain(append.label).contains("heartbeat");
    }

    /**
     * Notes a heartbeat with nothing but a term, from a node that never stood in that term. Some
     * programs let every node send such messages.
     */
    void beatsUnelected(Rpc heartbeat) {
        if (dialectConfidence.isCalm()) {
            dialectConfidence.doubt(
                    RulePrerequisite.LEADERS,
                    "nodes that were not elected send '%s'; if followers do that, write 'other = %s'"
                            .formatted(
                                    heartbeat.label + heartbeat.type,
                                    heartbeat.label + heartbeat.type));
        }
    }
}
