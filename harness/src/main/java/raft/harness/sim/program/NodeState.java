package raft.harness.sim.program;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.LogLine;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Transition;
import raft.harness.judge.RaftRules;
import raft.harness.judge.Rules;
import raft.harness.program.Message;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The Raft state of a node, as far as the lab knows it. Either the program reports the state in its
 * {@code step} messages (docs/programs.md), or the lab derives it from the messages between nodes.
 * Deriving works only with the message names of Maelstrom's Raft guide.
 */
final class NodeState {
    private static final int TRANSITIONS_MAX = 10_000;

    private final String node;
    private final RaftRules rules;
    private final List<LogLine> log = new ArrayList<>();
    private final Deque<Transition> transitions = new ArrayDeque<>();
    private String role = "";
    private long term;
    private @Nullable String vote;

    /** The leader that this node knows, possibly itself; null if unknown or not reported. */
    private @Nullable String leader;

    private long commit;
    private long transitionCount;

    /**
     * Whether the program reports its own state. If so, the lab does not derive the state from
     * messages between nodes.
     */
    private boolean reports;

    private boolean reportsLog;
    private boolean hasOverwritten;

    /** Whether {@link #log} is the program's whole log, not only the changes since a restart. */
    private boolean knowsLog = true;

    /**
     * @param rules checks the changes of this state against Raft's rules
     */
    NodeState(String node, RaftRules rules) {
        this.node = node;
        this.rules = rules;
    }

    String role() {
        return role;
    }

    long term() {
        return term;
    }

    @Nullable String vote() {
        return vote;
    }

    @Nullable String leader() {
        return leader;
    }

    long commit() {
        return commit;
    }

    /** Returns whether the program reports its own state. */
    boolean reports() {
        return reports;
    }

    /** Returns whether {@link #termAt} knows the program's whole log. */
    boolean knowsLog() {
        return reports && knowsLog;
    }

    /** Returns whether the node is known to lack this entry. */
    boolean lacks(long index, long entryTerm) {
        long has = termAt(index);
        return knowsLog() && (has < 0 ? index > lastIndex() : has != entryTerm);
    }

    /** Returns the number of committed commands in the log, without reads. */
    long committedWrites() {
        return log.stream()
                .filter(line -> line.index() <= commit && line.kind().equals("command"))
                .filter(line -> !line.summary().startsWith("read"))
                .count();
    }

    /** Returns whether an entry of the log was ever replaced by one of another term. */
    boolean hasOverwritten() {
        return hasOverwritten;
    }

    long lastIndex() {
        return log.isEmpty() ? 0 : log.getLast().index();
    }

    long lastTerm() {
        return log.isEmpty() ? 0 : log.getLast().term();
    }

    /** Updates the state from a step of the program, which may leave out unchanged fields. */
    void reported(JsonNode step, long millis) {
        reports |= step.has("role") || step.has("term") || step.has("log");
        if (step.has("term")) {
            term(step.get("term").asLong(term), millis);
        }
        if (step.has("vote")) {
            JsonNode voted = step.get("vote");
            vote(voted.isNull() ? null : voted.asString(""), millis);
        }
        JsonNode change = step.path("log");
        if (change.isObject()) {
            reportsLog = true;
            long from = change.path("from").asLong(1);
            knowsLog |= from <= 1;
            log(from, change.path("entries").values(), millis);
        }
        if (step.has("role")) {
            role(step.get("role").asString(""), millis);
        }
        if (step.path("leader").isString()) {
            leader = step.path("leader").asString();
        }
        if (step.has("commit")) {
            commit(step.get("commit").asLong(commit), millis);
        }
    }

    /** Updates the state from a message that this node sent. */
    void sent(JsonNode body, long millis) {
        long said = body.path("term").asLong(-1);
        String type = body.path("type").asString("");
        boolean raft =
                type.equals("request_vote")
                        || type.equals("append_entries")
                        || type.equals("request_vote_res")
                        || type.equals("append_entries_res");
        if (reports || !raft || said < term) {
            return;
        }
        boolean isNewTerm = said > term;
        term(said, millis);
        switch (type) {
            case "request_vote" -> role("candidate", millis);
            case "append_entries" -> {
                role("leader", millis);
                if (body.has("prev_log_index")) {
                    holds(body, millis);
                }
                commit(body.path("leader_commit").asLong(commit), millis);
            }
            default -> {
                // A rejection does not prove that the node is a follower: leaders and candidates
                // also reject requests.
                if (isNewTerm || role.isEmpty() || body.path("success").asBoolean(false)) {
                    role("follower", millis);
                }
            }
        }
    }

    /**
     * Notes the term in a message of any type that this node sent. A leader that mentions a newer
     * term has stepped down, even if the lab does not know that type of message.
     */
    void mentioned(Message message, long millis) {
        if (role.equals("leader")
                && !message.to().equals(ProgramCluster.LAB)
                && message.body().path("term").asLong(0) > term
                && term > 0) {
            role("follower", millis);
        }
    }

    /** Records a vote that this node granted. */
    void votedFor(String candidate, long millis) {
        if (!reports) {
            vote(candidate, millis);
        }
    }

    /**
     * Records an append_entries request that this node accepted.
     *
     * @param sender the leader
     * @param request the request's body, with prev_log_index, entries and leader_commit
     */
    void accepted(String sender, JsonNode request, long millis) {
        if (!reports) {
            leader = sender;
            long last = holds(request, millis);
            commit(
                    Math.max(commit, Math.min(request.path("leader_commit").asLong(commit), last)),
                    millis);
        }
    }

    /**
     * Records that this node has the entries of an append_entries request. As in Raft, only a
     * conflict replaces entries, so a late request changes nothing.
     *
     * @return the index of the request's last entry
     */
    private long holds(JsonNode request, long millis) {
        JsonNode entries = request.path("entries");
        long from = request.path("prev_log_index").asLong(0) + 1;
        long first = log.isEmpty() ? 0 : log.getFirst().index();
        int same = 0;
        while (same < entries.size()
                && (from + same < first
                        || termAt(from + same) == entries.path(same).path("term").asLong(0))) {
            same++;
        }
        if (same < entries.size()) {
            if (from + same > lastIndex() + 1) {
                log.clear(); // The lab missed some entries, and this list must have no gaps.
            }
            log(from + same, entries.valueStream().skip(same).toList(), millis);
        }
        return from - 1 + entries.size();
    }

    /**
     * Resets the state for a new process. The lab does not know what is on the node's disk until
     * the program reports it.
     */
    void restarted(long millis) {
        role = "";
        changed("role", "", "starts", millis);
        vote = null;
        leader = null;
        commit = 0;
        log.clear();
        knowsLog = false;
        term = 0;
    }

    private void term(long now, long millis) {
        if (now != term) {
            term = now;
            vote = null;
            leader = null;
            changed("term", "", "term " + now, millis);
        }
    }

    private void vote(@Nullable String now, long millis) {
        if (now != null && !now.equals(vote)) {
            changed("vote", now, "votes for " + now, millis);
        }
        vote = now;
    }

    private void role(String now, long millis) {
        if (!now.equals(role)) {
            changed("role", now, (role.isEmpty() ? "start" : role) + " -> " + now, millis);
            role = now;
            if (now.equals("leader") && reports && knowsLog) {
                rules.leads(node, term, log.isEmpty() ? 1 : log.getFirst().index(), this::termAt);
            }
            if (now.equals("leader") && !reports) {
                leader = node;
            } else if (node.equals(leader)) {
                leader = null;
            }
        }
    }

    private void commit(long now, long millis) {
        if (now != commit) {
            for (long index = commit + 1; reports && index <= now; index++) {
                if (termAt(index) >= 0) {
                    rules.committed(node, index, termAt(index));
                }
            }
            commit = now;
            changed("commit", now + "", "committed up to " + now, millis);
        }
    }

    /** Returns the term of an entry, or -1 if the log does not have it. */
    long termAt(long index) {
        int at = log.isEmpty() ? -1 : Math.toIntExact(index - log.getFirst().index());
        return at >= 0 && at < log.size() ? log.get(at).term() : -1;
    }

    /** Replaces the log from this index on. */
    private void log(long from, Iterable<JsonNode> entries, long millis) {
        long lastBefore = lastIndex();
        long replaced = termAt(from);
        hasOverwritten |=
                replaced >= 0
                        && entries.iterator().hasNext()
                        && entries.iterator().next().path("term").asLong(replaced) != replaced;
        while (!log.isEmpty() && log.getLast().index() >= from) {
            log.removeLast();
        }
        long index = from;
        for (JsonNode entry : entries) {
            log.add(LogLine.of(index++, entry));
            LogLine added = log.getLast();
            long termBefore = termAt(added.index() - 1);
            if (reports && added.term() > 0 && added.term() < termBefore) {
                rules.broken(
                        Rules.LOG_MATCHING,
                        node
                                + " has an entry of term "
                                + added.term()
                                + " at index "
                                + added.index()
                                + ", behind one of term "
                                + termBefore
                                + "; no leader has such a log");
            }
            changed("log", added.index() + "/" + added.term(), added.summary(), millis);
        }
        if (lastIndex() < lastBefore) {
            changed(
                    "truncate",
                    (lastIndex() + 1) + "",
                    "truncates its log after " + lastIndex(),
                    millis);
        }
    }

    private void changed(String topic, String value, String words, long millis) {
        var change = new Transition(node, ++transitionCount, millis, topic, term, value, words);
        transitions.addLast(change);
        // Derived commits and truncations may be inexact, so the rules check only reported ones.
        if (reports || !(topic.equals("commit") || topic.equals("truncate"))) {
            rules.see(change);
        }
        if (transitions.size() > TRANSITIONS_MAX) {
            transitions.removeFirst();
        }
    }

    List<Transition> transitionsAfter(long number) {
        return transitions.stream().filter(each -> each.number() > number).toList();
    }

    private boolean hidesLog() {
        return !reportsLog && log.isEmpty();
    }

    LogWindow window(long fromIndex, int count) {
        if (hidesLog()) {
            return LogWindow.missing(node, "the program does not report its log");
        }
        return new LogWindow(
                node,
                "",
                log.isEmpty() ? 1 : log.getFirst().index(),
                commit,
                log.stream().filter(line -> line.index() >= fromIndex).limit(count).toList());
    }

    NodeStatus status(boolean up) {
        if (!up) {
            return NodeStatus.unreachable(node);
        }
        ObjectNode json = Message.JSON.createObjectNode();
        json.put("id", node);
        json.put("role", role);
        json.put("term", term);
        json.put("votedFor", vote);
        json.put("leader", leader);
        json.put("commitIndex", commit);
        json.put("lastIndex", hidesLog() ? null : lastIndex());
        return new NodeStatus(
                node, true, role, term, leader, commit, commit, lastIndex(), json.toString());
    }
}
