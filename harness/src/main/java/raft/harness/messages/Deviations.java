package raft.harness.messages;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Notices where a program may differ from the paper in a way that the rules do not allow for:
 * unknown pre-votes, several groups, and changes of membership. It then turns these rules off.
 */
final class Deviations {
    private static final Pattern GROUP =
            Pattern.compile("(?i).*(group|shard|region|partition|tablet|range)([_.]?id)*");
    private static final Pattern MEMBERSHIP =
            Pattern.compile(
                    "(?i).*(conf(ig|change|_change)|member|voter|(add|remove)_?(peer|node|server)).*");
    private static final int SWITCHES_MAX = 6;
    private static final int WORDS_MAX = 1_000;

    private final Reading reading;

    /** The newest message of each link and kind. */
    private final Map<List<Object>, Said> newest = new HashMap<>();

    /** The unexplained fields of requests for votes. The name of a group must be one of them. */
    private final Set<String> fieldsOfVotes = new HashSet<>();

    /** Whether each word in the entries is about membership. */
    private final Map<String, Boolean> words = new HashMap<>();

    private final Set<Long> calmEntryTypes = new HashSet<>();
    private final Map<ObservedNode, Said> followed = new HashMap<>();
    private @Nullable JsonNode calmConfiguration;
    private int switchCount;
    private boolean hasPreVotes;
    private boolean hasPreVoteAnswers;

    Deviations(Reading reading) {
        this.reading = reading;
    }

    static boolean namesGroup(String path) {
        return GROUP.matcher(path).matches();
    }

    void see(Said said) {
        switch (said.kind) {
            case VOTE_REQUEST -> asks(said);
            case APPEND -> appends(said);
            case PRE_VOTE -> {
                hasPreVotes = true;
                hasPreVoteAnswers |= said.request != null || said.yes != null;
            }
            case VOTE_ANSWER -> {
                if (hasPreVotes && !hasPreVoteAnswers && said.request == null) {
                    reading.doubt(Aspect.VOTES, "the answers to pre-votes look like votes");
                }
            }
            default -> {}
        }
    }

    private @Nullable Said before(Said said) {
        return newest.put(List.of(said.from, said.to, said.kind), said);
    }

    private void asks(Said request) {
        Said before = before(request);
        if (before != null
                && !(before.type.equals(request.type) && before.label.equals(request.label))) {
            reading.doubt(
                    Aspect.VOTES,
                    "votes are requested with both '%s' and '%s'; if one is a pre-vote, write 'preVote = …'"
                            .formatted(before.label + before.type, request.label + request.type));
        }
        for (var field : request.unexplained.entrySet()) {
            String path = field.getKey();
            JsonNode value = field.getValue();
            if (fieldsOfVotes.size() < WORDS_MAX) {
                fieldsOfVotes.add(path);
            }
            // A number may change with the term, as the size of the log does.
            boolean differs =
                    before != null
                            && !value.equals(before.unexplained.get(path))
                            && (before.term == request.term || !value.isNumber());
            if (differs || (value.isBoolean() && value.asBoolean())) {
                unexplained(path);
            }
        }
        if (before != null) {
            before.unexplained.keySet().stream()
                    .filter(path -> !request.unexplained.containsKey(path))
                    .forEach(this::unexplained);
        }
    }

    private void unexplained(String path) {
        reading.doubt(
                Aspect.VOTES,
                "the field '%s' in requests for votes may mean a pre-vote; if it does not, write 'ignore = %s'"
                        .formatted(path, path));
    }

    private void appends(Said append) {
        Said before = before(append);
        for (var field : append.unexplained.entrySet()) {
            String path = field.getKey();
            JsonNode earlier = before == null ? null : before.unexplained.get(path);
            if (earlier != null
                    && !earlier.equals(field.getValue())
                    && (fieldsOfVotes.contains(path) || namesGroup(path))) {
                reading.doubt(
                        Aspect.LEADERS,
                        "the field '%s' may tell several Raft groups apart; if it does not, write 'ignore = %s'"
                                .formatted(path, path));
            }
        }
        for (JsonNode entry : append.entries) {
            entry.properties().forEach(field -> seeInEntry(field.getKey(), field.getValue()));
        }
    }

    private void seeInEntry(String name, JsonNode value) {
        boolean isType = name.equalsIgnoreCase("type") || name.equalsIgnoreCase("kind");
        boolean isNewType =
                isType && value.isIntegralNumber() && !calmEntryTypes.contains(value.asLong(0));
        boolean isConfiguration = value.isContainer() && !value.isEmpty() && isAboutMembers(name);
        if (reading.isCalm()) {
            if (isNewType && calmEntryTypes.size() < WORDS_MAX) {
                calmEntryTypes.add(value.asLong(0));
            }
            calmConfiguration = isConfiguration ? value : calmConfiguration;
        } else if ((isNewType && !calmEntryTypes.isEmpty())
                || (isType && isAboutMembers(value.asString("")))
                // A new leader may write its configuration again, unchanged.
                || (isConfiguration && !value.equals(calmConfiguration))) {
            reading.stop(Aspect.MEMBERS, "an entry may have changed the members");
        }
    }

    private boolean isAboutMembers(String word) {
        if (words.size() > WORDS_MAX) {
            words.clear();
        }
        return words.computeIfAbsent(word, _ -> MEMBERSHIP.matcher(word).matches());
    }

    /**
     * Takes an accepted append. If a calm follower goes back and forth between two leaders or two
     * paths, either a rule is broken, or something in the appends names a group.
     */
    void follows(Said append) {
        Said before = followed.put(append.to, append);
        if (before == null || !reading.isCalm()) {
            return;
        }
        boolean mayNameGroups =
                (before.hasEntries() == append.hasEntries() && !before.label.equals(append.label))
                        || (!before.from.equals(append.from)
                                && !before.unexplained.equals(append.unexplained));
        if (mayNameGroups && ++switchCount > SWITCHES_MAX) {
            reading.doubt(
                    Aspect.LEADERS,
                    "the appends on the calm cluster may belong to several Raft groups");
        }
    }

    /**
     * Notes a heartbeat with nothing but a term, from a node that never stood in that term. Some
     * programs let every node send such messages.
     */
    void beatsUnelected(Said heartbeat) {
        if (reading.isCalm()) {
            reading.doubt(
                    Aspect.LEADERS,
                    "nodes that were not elected send '%s'; if followers do that, write 'other = %s'"
                            .formatted(
                                    heartbeat.label + heartbeat.type,
                                    heartbeat.label + heartbeat.type));
        }
    }
}
