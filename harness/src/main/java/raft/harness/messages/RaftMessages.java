package raft.harness.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.Judgment;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;
import raft.harness.program.Message;

import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Follows elections and replication by reading the messages between nodes. This works only if the
 * program uses the names of Maelstrom's Raft guide: {@code request_vote}, {@code append_entries},
 * and their answers with {@code _res}.
 *
 * <p>This class also checks four rules. If the program keeps its state on disk, a node must still
 * obey them after a kill and restart.
 *
 * <ul>
 *   <li>A node votes for at most one candidate per term (§5.2).
 *   <li>A leader has the votes of a majority (§5.2).
 *   <li>A follower keeps the entries that it has acknowledged (§5.3), unless a leader of a newer
 *       term replaces them.
 *   <li>A node does not vote for a candidate whose log is older than the entries that the node has
 *       acknowledged (§5.4.1).
 * </ul>
 */
final class RaftMessages {
    /**
     * Maximum number of remembered requests. Answered requests are kept too, because a second
     * answer can follow.
     */
    private static final int REQUESTS_MAX = 10_000;

    private static final Set<String> TYPES =
            Set.of("request_vote", "request_vote_res", "append_entries", "append_entries_res");

    private static final List<String> PRE_VOTE_FIELDS =
            List.of("pre_vote", "prevote", "preVote", "pre", "is_pre_vote", "is_prevote");

    private final Map<String, Request> requests =
            new LinkedHashMap<>() {
                private static final long serialVersionUID = 1;

                @Override
                protected boolean removeEldestEntry(Map.Entry<String, Request> eldest) {
                    return size() > REQUESTS_MAX;
                }
            };

    private final Map<String, Unanswered> unanswered = new HashMap<>();
    private final Map<ObservedNode, Acknowledged> acknowledged = new HashMap<>();
    private final Map<ObservedNode, Vote> votes = new HashMap<>();
    private final Map<ObservedNode, Election> elections = new HashMap<>();

    /** For each node, the highest index up to which it may have replaced its log by a snapshot. */
    private final Map<ObservedNode, Long> compactable = new HashMap<>();

    /** The highest commit index of any node so far. */
    private long commit;

    private final int nodeCount;
    private final boolean keepsState;
    private long messageCount;

    /**
     * @param number a sequence number that tells when the request was sent. In {@link Unanswered},
     *     the number tells when the request was received.
     */
    record Request(long number, JsonNode body) {}

    /**
     * The last entry that a follower acknowledged.
     *
     * @param life the follower's {@link ObservedNode#life} when it acknowledged the entry
     * @param term the leader's term
     * @param entryTerm the entry's own term; 0 if the message does not say
     * @param number number of the message that acknowledged it
     * @param late a request that the follower accepted later, and that ends at a lower index; null
     *     if there is none
     */
    private record Acknowledged(
            int life,
            long term,
            long index,
            long entryTerm,
            long number,
            @Nullable JsonNode late) {}

    /**
     * The newest vote of a node.
     *
     * @param life the node's {@link ObservedNode#life} when it voted
     */
    private record Vote(int life, long term, ObservedNode candidate) {}

    /**
     * The newest election of a candidate.
     *
     * @param life the candidate's {@link ObservedNode#life} when it started the election
     * @param request its request_vote
     * @param voters the other nodes that granted their vote
     */
    private record Election(int life, long term, JsonNode request, Set<ObservedNode> voters) {}

    /**
     * @param keepsState whether the program keeps its state on disk
     */
    RaftMessages(int nodeCount, boolean keepsState) {
        this.nodeCount = nodeCount;
        this.keepsState = keepsState;
    }

    /** Returns whether a message is one of the four of Maelstrom's Raft guide. */
    static boolean isKnown(Message message) {
        return TYPES.contains(message.type()) && !isPreVote(message);
    }

    /**
     * Returns whether a request_vote or its answer is marked as a pre-vote. Such a message promises
     * nothing, and its term may not have begun.
     */
    static boolean isPreVote(Message message) {
        return message.type().startsWith("request_vote")
                && PRE_VOTE_FIELDS.stream()
                        .anyMatch(field -> message.body().path(field).asBoolean(false));
    }

    /** Reads a message between two nodes, and judges whether it breaks a rule. */
    Judgment sent(ObservedNode from, ObservedNode to, Message message, long millis) {
        if (isPreVote(message)) {
            return Judgment.VALID;
        }
        JsonNode body = message.body();
        long number = ++messageCount;
        long term = body.path("term").asLong(0);
        from.state.sent(message, millis);
        commit = Math.max(commit, from.state.commit());
        compactable.merge(from, Math.max(from.state.commit(), from.state.snapshot()), Math::max);
        if (!from.state.reports()) {
            from.state.mentioned(message, millis);
        }
        return switch (message.type()) {
            case "append_entries" -> {
                remember(from, to, body, number);
                forget(to, term);
                yield leads(from, term);
            }
            case "request_vote" -> {
                Election before = elections.get(from);
                if (before == null || before.term < term || before.life != from.life) {
                    elections.put(from, new Election(from.life, term, body, new LinkedHashSet<>()));
                }
                yield stands(from, body);
            }
            case "request_vote_res" -> {
                if (!body.path("vote_granted").asBoolean(false)) {
                    yield Judgment.VALID;
                }
                from.state.votedFor(to.name, millis);
                yield Judgment.merge(List.of(voted(from, to, term), granted(from, to, body)));
            }
            case "append_entries_res" -> answered(from, to, body, number, millis);
            default -> Judgment.VALID;
        };
    }

    /** Notes that a node's process gets a message now. */
    void received(ObservedNode node, Message message) {
        if (SilentSnapshots.isMentionedIn(message)) {
            compactable.merge(node, commit, Math::max);
        }
        if (message.type().equals("append_entries")) {
            unanswered(node, message.from()).received(new Request(++messageCount, message.body()));
        }
    }

    private Unanswered unanswered(ObservedNode follower, String leader) {
        return unanswered.computeIfAbsent(
                leader + " " + follower + " " + follower.life, _ -> new Unanswered());
    }

    private Judgment answered(
            ObservedNode follower, ObservedNode leader, JsonNode answer, long number, long millis) {
        List<Request> answered = unanswered(follower, leader.name).answered(answer);
        if (answer.hasNonNull("in_reply_to")) {
            Request named = requests.get(key(leader, follower, answer.get("in_reply_to")));
            answered = named == null ? List.of() : List.of(named);
        }
        for (Request request : answered) {
            if (!answer.path("success").isBoolean()
                    || !request.body.has("prev_log_index")
                    || !request.body.has("entries")) {
                continue;
            }
            if (answer.path("success").asBoolean()) {
                follower.state.accepted(leader.name, request.body, millis);
                compactable.merge(follower, follower.state.commit(), Math::max);
                accepted(follower, request, number);
                continue;
            }
            Judgment judgment = rejected(follower, leader, request, answer);
            if (judgment.isViolation()) {
                return judgment;
            }
        }
        return Judgment.VALID;
    }

    /** Counts a vote, and checks that the candidate's log is not older than the voter's. */
    private Judgment granted(ObservedNode voter, ObservedNode candidate, JsonNode answer) {
        Election election = elections.get(candidate);
        if (election == null || voter.equals(candidate)) {
            return Judgment.VALID;
        }
        boolean sameTerm = answer.path("term").asLong(-1) == election.term;
        // A vote from a different term counts only if its message has in_reply_to.
        if (sameTerm || !answer.has("term") || answer.has("in_reply_to")) {
            election.voters.add(voter);
        }
        Acknowledged known = known(voter);
        long index = election.request.path("last_log_index").asLong(Long.MAX_VALUE);
        long lastTerm = election.request.path("last_log_term").asLong(Long.MAX_VALUE);
        if (!sameTerm
                || known == null
                || known.term >= election.term
                || lastTerm > known.entryTerm
                || (lastTerm == known.entryTerm && index >= known.index)) {
            return Judgment.VALID;
        }
        return violation(
                Rules.UP_TO_DATE,
                String.format(
                        "%s had acknowledged an entry of term %d at index %d, but in term %d it"
                                + " voted for %s, whose log ends with term %d at index %d",
                        voter,
                        known.entryTerm,
                        known.index,
                        election.term,
                        candidate,
                        lastTerm,
                        index));
    }

    /**
     * Checks the votes of a node that acts as a leader. Skips the check if the lab saw no vote for
     * that node, because the program might use other field names.
     */
    private Judgment leads(ObservedNode leader, long term) {
        Election election = elections.get(leader);
        if (election == null
                || election.term != term
                || election.life != leader.life
                || election.voters.isEmpty()
                || election.voters.size() + 1 > nodeCount / 2) {
            return Judgment.VALID;
        }
        return violation(
                Rules.ELECTION,
                leader
                        + " leads term "
                        + term
                        + " with the votes of only "
                        + (election.voters.size() + 1)
                        + " of "
                        + nodeCount
                        + " nodes: its own, and that of "
                        + election.voters.stream()
                                .map(voter -> voter.name)
                                .collect(Collectors.joining(" and ")));
    }

    private Judgment voted(ObservedNode voter, ObservedNode candidate, long term) {
        Vote before = votes.put(voter, new Vote(voter.life, term, candidate));
        boolean twice =
                before != null
                        && before.term == term
                        && !before.candidate.equals(candidate)
                        && isSame(voter, before.life);
        return twice
                ? violation(
                        Rules.ONE_VOTE,
                        voter
                                + " voted for "
                                + before.candidate
                                + " in term "
                                + term
                                + killed(voter, before.life)
                                + ", and then voted for "
                                + candidate)
                : Judgment.VALID;
    }

    /**
     * Returns whether a node must still remember what it promised in the given {@link
     * ObservedNode#life}.
     */
    private boolean isSame(ObservedNode node, int life) {
        return life == node.life || keepsState;
    }

    private static String killed(ObservedNode node, int life) {
        return life == node.life ? "" : ", was killed";
    }

    private void remember(ObservedNode from, ObservedNode to, JsonNode body, long number) {
        if (body.has("msg_id")) {
            requests.put(key(from, to, body.get("msg_id")), new Request(number, body));
        }
    }

    private static String key(ObservedNode from, ObservedNode to, JsonNode id) {
        return from + " " + to + " " + id;
    }

    /**
     * Forgets acknowledgements of older terms, because the leader of a newer term may replace these
     * entries.
     */
    private void forget(ObservedNode follower, long term) {
        Acknowledged known = acknowledged.get(follower);
        if (known == null || term > known.term) {
            acknowledged.put(follower, new Acknowledged(follower.life, term, 0, 0, 0, null));
        }
    }

    /**
     * Remembers what a follower acknowledged. An accepted heartbeat does not count, because some
     * correct programs accept heartbeats without checking prev_log_index.
     */
    private void accepted(ObservedNode follower, Request request, long number) {
        long term = request.body.path("term").asLong(0);
        long index = lastIndex(request.body);
        Acknowledged known = acknowledged.get(follower);
        if (known != null
                && isSame(follower, known.life)
                && (term < known.term || (term == known.term && index <= known.index))) {
            if (term == known.term && index < known.index) {
                acknowledged.put(
                        follower,
                        new Acknowledged(
                                known.life,
                                term,
                                known.index,
                                known.entryTerm,
                                known.number,
                                request.body));
            }
        } else if (!request.body.path("entries").isEmpty()) {
            JsonNode entries = request.body.path("entries");
            long entryTerm = entries.path(entries.size() - 1).path("term").asLong(0);
            acknowledged.put(
                    follower,
                    new Acknowledged(follower.life, term, index, entryTerm, number, null));
        }
    }

    /** Returns the index at which an append_entries request ends. */
    private static long lastIndex(JsonNode request) {
        return request.path("prev_log_index").asLong(0) + request.path("entries").size();
    }

    private @Nullable Acknowledged known(ObservedNode node) {
        Acknowledged known = acknowledged.get(node);
        return known != null && isSame(node, known.life) && known.index > 0 ? known : null;
    }

    /**
     * Checks a rejection. A follower must not reject a request if it has acknowledged the entry at
     * prev_log_index. If the leader sent a wrong prev_log_term for that entry, the lab blames the
     * leader instead.
     */
    private Judgment rejected(
            ObservedNode follower, ObservedNode leader, Request request, JsonNode answer) {
        Acknowledged known = known(follower);
        long before = request.body.path("prev_log_index").asLong(0);
        long term = request.body.path("term").asLong(0);
        if (known == null
                || term != known.term
                || answer.path("term").asLong(0) != term
                || before > known.index
                // A follower may reject a request that begins inside its snapshot.
                || before < compactable.getOrDefault(follower, 0L)
                // A program with several threads may answer requests out of order.
                || request.number < known.number) {
            return Judgment.VALID;
        }
        long has = follower.state.termAt(before);
        long asked = request.body.path("prev_log_term").asLong(has);
        return has >= 0 && has != asked
                ? violation(
                        Rules.LOG_MATCHING,
                        follower
                                + " acknowledged an entry of term "
                                + has
                                + " at index "
                                + before
                                + ", but its leader "
                                + leader
                                + " then sent prev_log_term "
                                + asked
                                + " for this index")
                : broken(follower, known, "now says that it does not have index " + before);
    }

    /** Checks a candidate's log: it must not be older than an entry that the node acknowledged. */
    private Judgment stands(ObservedNode candidate, JsonNode body) {
        Acknowledged known = known(candidate);
        if (known == null) {
            return Judgment.VALID;
        }
        long last = body.path("last_log_index").asLong(Long.MAX_VALUE);
        long lastTerm = body.path("last_log_term").asLong(Long.MAX_VALUE);
        if (last < known.index) {
            return broken(candidate, known, "now its log ends at index " + last);
        }
        return lastTerm < known.entryTerm
                ? broken(
                        candidate,
                        known,
                        "now its last entry has term "
                                + lastTerm
                                + ", and the acknowledged one had term "
                                + known.entryTerm)
                : Judgment.VALID;
    }

    private static Judgment broken(ObservedNode node, Acknowledged known, String now) {
        JsonNode late = known.late;
        return violation(
                Rules.ACKNOWLEDGED_ARE_KEPT,
                node
                        + " had acknowledged index "
                        + known.index
                        + " in term "
                        + known.term
                        + killed(node, known.life)
                        + ", but "
                        + now
                        + (late == null
                                ? ""
                                : ", after it accepted an older append_entries that ends at index "
                                        + lastIndex(late)));
    }

    private static Judgment violation(Rule rule, String words) {
        return Judgment.violation(rule, words).named();
    }
}
