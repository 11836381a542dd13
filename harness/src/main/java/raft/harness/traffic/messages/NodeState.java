package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Message;
import raft.harness.cluster.LogLine;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Roles;
import raft.harness.cluster.Snapshot;
import raft.harness.cluster.Transition;
import raft.harness.judge.RaftRules;
import raft.harness.judge.Rules;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The Raft state of a node, as far as the lab knows it. Either the program reports the state in its
 * {@code step} messages (docs/programs.md), or the lab derives it from the messages between nodes.
 */
public final class NodeState {
    private static final int TRANSITIONS_MAX = 10_000;
    private static final int DERIVED_ENTRIES_MAX = 10_000;

    private final String node;
    private final RaftRules rules;
    private final KnownLogSuffix log = new KnownLogSuffix();
    private final UnreportedSnapshots silent;
    private final Deque<Transition> transitions = new ArrayDeque<>();
    private String role = "";
    private long term;
    private long roleTerm;
    private @Nullable String vote;

    /** The leader that this node knows, possibly itself; null if unknown or not reported. */
    private @Nullable String leader;

    private long commit;

    /** The last index of the newest snapshot that the program has reported, or 0. */
    private long snapshot;

    /** Whether the program has ever reported a snapshot, so that none must be assumed. */
    private boolean reportsSnapshots;

    private long transitionCount;

    /**
     * Whether the program reports its own state. If so, the lab does not derive the state from
     * messages between nodes.
     */
    private boolean reports;

    private boolean reportsLog;
    private long overwriteCount;

    /** Whether {@link #log} ends where the program's log ends. */
    private boolean knowsLog = true;

    /**
     * @param rules checks the changes of this state against Raft's rules
     */
    NodeState(String node, RaftRules rules) {
        this.node = node;
        this.rules = rules;
        this.silent = new UnreportedSnapshots(node, log, rules);
    }

    public String role() {
        return role;
    }

    public long term() {
        return term;
    }

    public @Nullable String vote() {
        return vote;
    }

    public @Nullable String leader() {
        return leader;
    }

    public long commit() {
        return commit;
    }

    public long snapshot() {
        return snapshot;
    }

    /** Returns the index of the first entry that the node is known to keep outside a snapshot. */
    public long firstIndex() {
        return Math.max(log.firstIndex(), snapshot + 1);
    }

    /** Returns whether the program reports its own state. */
    boolean reports() {
        return reports;
    }

    /** Returns whether the end of the program's log is known. Its beginning may be unknown. */
    boolean knowsLog() {
        return reports && knowsLog;
    }

    /** Returns whether the node is known to lack this entry. */
    boolean lacks(long index, long entryTerm) {
        long has = termAt(index);
        return knowsLog() && (has < 0 ? index > lastIndex() : has != entryTerm);
    }

    /**
     * Returns at most how many committed commands the log has, without reads. Each unknown entry
     * may be one.
     */
    long committedWrites() {
        return log.firstIndex()
                - 1
                + log.lines().stream()
                        .filter(line -> line.index() <= commit && line.kind().equals("command"))
                        .filter(line -> !line.onlyReads())
                        .count();
    }

    /** Returns the entries that the lab knows, including some that a snapshot has replaced. */
    List<LogLine> knownEntries() {
        return log.lines();
    }

    /** Returns how often entries of the log were replaced by those of another term. */
    long overwriteCount() {
        return overwriteCount;
    }

    public long lastIndex() {
        return log.lastIndex();
    }

    public long lastTerm() {
        return log.lastTerm();
    }

    /** Notes the input of the step that the program reports next. Only virtual time knows it. */
    public void handles(Message input) {
        silent.handles(input);
    }

    /** Updates the state from a step of the program, which may leave out unchanged fields. */
    public void reported(JsonNode step, long millis) {
        reports |= step.has("role") || step.has("term") || step.has("log");
        if (step.has("term")) {
            term(step.get("term").asLong(term), millis);
        }
        if (step.has("vote")) {
            JsonNode voted = step.get("vote");
            vote(voted.isNull() ? null : voted.asString(""), millis);
        }
        String newRole = step.has("role") ? Roles.named(step.get("role").asString("")) : role;
        long newCommit = step.path("commit").asLong(commit);
        reportedLog(step, newCommit, newRole.equals("leader"), millis);
        role(newRole, millis);
        if (step.path("leader").isString()) {
            leader = step.path("leader").asString();
        }
        commit(newCommit, millis);
    }

    private void reportedLog(JsonNode step, long newCommit, boolean leads, long millis) {
        long lastBefore = lastIndex();
        JsonNode change = step.path("log");
        Snapshot reported = Snapshot.of(step);
        reportsSnapshots |= reported != null;
        reportsLog |= change.isObject();
        if (reported != null && reported.index() != snapshot) {
            snapshot(reported, millis);
        }
        boolean mayHide = !reportsSnapshots && reportsLog && (knowsLog || change.isObject());
        if (mayHide && silent.see(change, commit, newCommit, leads)) {
            knowsLog = false;
        } else if (change.isObject()) {
            knowsLog = true;
            long from = Math.max(1, change.path("from").asLong(1));
            if (change.path("entries").isEmpty()) {
                // Removing entries leaves a snapshot as it is.
                long covered = Math.max(snapshot, Math.min(log.firstIndex() - 1, newCommit));
                from = Math.max(from, covered + 1);
            }
            List<LogLine> added = new ArrayList<>();
            for (JsonNode entry : change.path("entries")) {
                added.add(LogLine.of(from + added.size(), entry));
            }
            log(from, added, millis);
        }
        if (knowsLog) {
            truncated(lastBefore, millis);
        }
    }

    /** Keeps the entries after a snapshot only if the log has the snapshot's last entry (§7). */
    private void snapshot(Snapshot now, long millis) {
        snapshot = now.index();
        long lastTerm = now.term() >= 0 ? now.term() : rules.committedTerm(snapshot);
        if (snapshot >= log.firstIndex() && (lastTerm < 0 || termAt(snapshot) != lastTerm)) {
            knowsLog &= lastTerm >= 0 || snapshot >= lastIndex();
            log.restartAfter(snapshot, lastTerm);
        }
        changed("snapshot", snapshot + "", "has a snapshot up to " + snapshot, millis);
        if (now.term() >= 0) {
            rules.committed(node, snapshot, now.term());
        }
    }

    /** Returns the highest index that the node has reported as committed or compacted. */
    long compactable() {
        return reports ? Math.max(commit, snapshot) : 0;
    }

    /** Updates the state from a message that this node sent. */
    void sent(Rpc rpc) {
        showsRole(rpc);
        Rpc request = rpc.kind == RpcKind.VOTE_ANSWER ? rpc.request : rpc.paired;
        if (request != null && rpc.isYes() && rpc.kind == RpcKind.VOTE_ANSWER) {
            votedFor(request, rpc.millis);
        } else if (request != null && rpc.isYes()) {
            follows(request, rpc.millis);
        }
        rpc.accepted.forEach(append -> accepted(append, rpc.millis));
    }

    private void showsRole(Rpc rpc) {
        if (reports || rpc.kind == RpcKind.PRE_VOTE || rpc.term < term) {
            return;
        }
        long millis = rpc.millis;
        boolean isNewTerm = rpc.term > term;
        switch (rpc.kind) {
            case VOTE_REQUEST -> {
                term(rpc.term, millis);
                // A request may leave after the election is decided.
                role(isNewTerm || role.isEmpty() ? "candidate" : role, millis);
            }
            case APPEND -> {
                term(rpc.term, millis);
                role("leader", millis);
                if (rpc.prevIndex != Rpc.NONE) {
                    holds(rpc, millis);
                }
                commit(Math.max(commit, rpc.commit), millis);
            }
            case VOTE_ANSWER, APPEND_ANSWER, SNAPSHOT_ANSWER -> {
                term(rpc.term, millis);
                // A rejection does not prove that the node is a follower: leaders and candidates
                // also reject requests.
                if (isNewTerm || role.isEmpty() || rpc.isYes()) {
                    role("follower", millis);
                }
            }
            default -> {
                if (isNewTerm && role.equals("leader")) {
                    role("follower", millis);
                }
            }
        }
    }

    /**
     * Notes the term in a message of any type that this node sent. A leader that mentions a newer
     * term has stepped down, even if the lab does not know that type of message.
     */
    public void mentioned(Message message, long millis) {
        if (role.equals("leader")
                && !message.to().equals(Message.LAB)
                && message.body().path("term").asLong(0) > term
                && term > 0) {
            role("follower", millis);
        }
    }

    /** Records a vote that this node granted. */
    private void votedFor(Rpc request, long millis) {
        if (!reports && request.term >= term) {
            term(request.term, millis);
            role("follower", millis);
            vote(request.from.name, millis);
        }
    }

    /** Records that this node accepted a message of a leader. */
    private void follows(Rpc request, long millis) {
        if (!reports && request.term >= term) {
            term(request.term, millis);
            role("follower", millis);
            leader = request.from.name;
        }
    }

    /** Records an append that this node accepted. */
    private void accepted(Rpc request, long millis) {
        follows(request, millis);
        if (!reports && request.term == term) {
            holds(request, millis);
            commit(Math.max(commit, Math.min(request.commit, request.end())), millis);
        }
    }

    /**
     * Records that this node has the entries of an append. As in Raft, only a conflict replaces
     * entries, so a late request changes nothing.
     */
    private void holds(Rpc request, long millis) {
        long[] terms = request.entryTerms;
        long from = request.prevIndex + 1;
        int same = 0;
        while (same < terms.length
                && (from + same < log.firstIndex()
                        || termAt(from + same) == Math.max(0, terms[same]))) {
            same++;
        }
        if (same < terms.length) {
            List<LogLine> added = new ArrayList<>();
            for (int i = same; i < terms.length; i++) {
                added.add(LogLine.of(from + i, Math.max(0, terms[i]), request.entries.get(i)));
            }
            long lastBefore = lastIndex();
            log(from + same, added, millis);
            truncated(lastBefore, millis);
            log.keepNewest(DERIVED_ENTRIES_MAX);
        }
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
        snapshot = 0;
        log.restartAfter(0, -1);
        silent.restarted();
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
        // Each election begins with a change of role, also if the last one was lost.
        if (!now.equals(role) || (now.equals("candidate") && term != roleTerm)) {
            roleTerm = term;
            add(Transition.ofRole(node, ++transitionCount, millis, term, role, now, ""));
            role = now;
            if (now.equals("leader") && reports && knowsLog) {
                rules.leads(node, term, log.firstIndex(), this::termAt);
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
            long first = Math.max(commit + 1, log.firstIndex());
            for (long index = first; reports && index <= Math.min(now, lastIndex()); index++) {
                rules.committed(node, index, termAt(index));
            }
            commit = now;
            changed("commit", now + "", "committed up to " + now, millis);
        }
    }

    /** Returns the term of an entry, or -1 if it is unknown or the log does not have it. */
    long termAt(long index) {
        return log.termAt(index);
    }

    /** Replaces the log from this index on. */
    private void log(long from, List<LogLine> entries, long millis) {
        long replaced = termAt(from);
        if (replaced >= 0 && !entries.isEmpty() && entries.getFirst().term() != replaced) {
            overwriteCount++;
        }
        log.endBefore(from);
        for (LogLine added : entries) {
            log.add(added);
            long termBefore = termAt(added.index() - 1);
            if (reports && added.term() > 0 && added.term() < termBefore) {
                rules.broken(
                        Rules.LOG_MATCHING,
                        node,
                        node
                                + " has an entry of term "
                                + added.term()
                                + " at index "
                                + added.index()
                                + ", after one of term "
                                + termBefore
                                + "; no leader has such a log");
            }
            changed("log", added.index() + "/" + added.term(), added.summary(), millis);
        }
    }

    private void truncated(long lastBefore, long millis) {
        if (lastIndex() < lastBefore) {
            changed(
                    "truncate",
                    (lastIndex() + 1) + "",
                    "truncates its log after " + lastIndex(),
                    millis);
        }
    }

    private void changed(String topic, String value, String words, long millis) {
        add(new Transition(node, ++transitionCount, millis, topic, term, value, words));
    }

    private void add(Transition change) {

        transitions.addLast(change);
        // A derived state is only for showing; RaftMessages judges the messages themselves.
        if (reports) {
            rules.see(change);
        }
        if (transitions.size() > TRANSITIONS_MAX) {
            transitions.removeFirst();
        }
    }

    /** Returns the changes without single entries, and with only the newest commit of a series. */
    public List<Transition> mainTransitionsAfter(long number) {
        List<Transition> found = new ArrayList<>();
        for (Transition change : transitionsAfter(number)) {
            if (change.topic().equals("commit")
                    && !found.isEmpty()
                    && found.getLast().topic().equals("commit")) {
                found.removeLast();
            }
            if (!change.topic().equals("log")) {
                found.add(change);
            }
        }
        return found;
    }

    List<Transition> transitionsAfter(long number) {
        return transitions.stream().filter(each -> each.number() > number).toList();
    }

    private boolean hidesLog() {
        return !reportsLog && log.lines().isEmpty();
    }

    public LogWindow window(long fromIndex, int count) {
        if (hidesLog()) {
            return LogWindow.missing(node, "the program does not report its log");
        }
        return new LogWindow(
                node,
                "",
                firstIndex(),
                commit,
                log.lines().stream()
                        .filter(line -> line.index() >= Math.max(fromIndex, firstIndex()))
                        .limit(count)
                        .toList());
    }

    public NodeStatus status(boolean up) {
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
        if (snapshot > 0) {
            json.put("snapshotIndex", snapshot);
        }
        return new NodeStatus(
                node, true, role, term, leader, commit, commit, lastIndex(), json.toString());
    }
}
