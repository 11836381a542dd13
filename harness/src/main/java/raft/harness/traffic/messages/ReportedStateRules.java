package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.JsonOperations;
import raft.harness.clients.program.Message;
import raft.harness.judge.RaftRules;
import raft.harness.judge.Rules;
import raft.harness.plan.Chapter;
import raft.harness.support.text.Plural;

import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * Checks Raft's rules for a program that reports its state. In each step, a node handles one
 * message or timer. In virtual time, the lab knows the state of all nodes after every step, so it
 * can check more than {@link RaftRules} alone.
 *
 * <p>Some rules hold only for programs that follow the course in {@code docs/course}. For example,
 * some assume the course's timeouts. These rules are checked only if a chapter is given.
 */
public final class ReportedStateRules {
    /**
     * A follower must not start an election within this time after it heard from its leader. The
     * course's election timeouts are longer.
     */
    private static final long LEADER_IS_ALIVE_MILLIS = 100;

    /** Time within which a new leader must add an entry of its own term. */
    private static final long OWN_ENTRY_MILLIS = 200;

    private static final Set<String> TELL_TERMS =
            Set.of("append_entries", "append_entries_res", "request_vote_res");

    private static final List<String> PRE_VOTE_FIELDS =
            List.of("pre_vote", "prevote", "preVote", "pre", "is_pre_vote", "is_prevote");

    private final List<ObservedNode> nodes;

    private final RaftRules rules;
    private final @Nullable Chapter chapter;

    /** When each node last heard from its leader; indexed by node number. */
    private final long[] heardMillis;

    private final long[] leadsSinceMillis;

    /**
     * The state of a node before a step.
     *
     * @param wakeMillis when the node wanted to be woken
     * @param writtenCount number of successful writes that the cluster had answered so far
     */
    public record Before(
            String role,
            long term,
            @Nullable String vote,
            long commit,
            long wakeMillis,
            long writtenCount) {}

    public ReportedStateRules(
            List<? extends ObservedNode> nodes, RaftRules rules, @Nullable Chapter chapter) {
        this.nodes = List.copyOf(nodes);
        this.rules = rules;
        this.chapter = chapter;
        this.heardMillis = new long[nodes.size()];
        this.leadsSinceMillis = new long[nodes.size()];
        Arrays.fill(heardMillis, -LEADER_IS_ALIVE_MILLIS);
    }

    private boolean isFrom(Chapter first) {
        return chapter != null && chapter.isFrom(first);
    }

    public static Before before(ObservedNode node, long wakeMillis, long writtenCount) {
        NodeState state = node.state;
        return new Before(
                state.role(), state.term(), state.vote(), state.commit(), wakeMillis, writtenCount);
    }

    /**
     * Checks a step.
     *
     * @param received the message that the node has handled, or null if its timer fired
     */
    public void stepped(
            ObservedNode node,
            Before before,
            @Nullable Message received,
            long wakeMillis,
            long writtenCount,
            long nowMillis) {
        if (!node.state.reports()) {
            return;
        }
        if (received != null && !isPreVote(received)) {
            heard(node, received, nowMillis);
            voted(node, before, received);
        }
        elections(node, before, received == null, nowMillis);
        if (received != null && isFrom(Chapter.ELECTIONS)) {
            postponed(node, before, received, wakeMillis);
        }
        if (received != null && isFrom(Chapter.REPLICATION)) {
            confirmed(node, before, received);
        }
        commits(node, before);
        led(node, nowMillis);
        if (isFrom(Chapter.REPLICATION) && writtenCount > before.writtenCount) {
            long committed = node.state.committedWrites();
            if (writtenCount > committed) {
                rules.broken(
                        Rules.ANSWERS_AFTER_COMMIT,
                        node.name,
                        node
                                + " answered a write before it was committed (answered writes: "
                                + writtenCount
                                + ", committed writes: "
                                + committed
                                + ")");
            }
        }
    }

    // ---- Terms and votes ----

    /** Returns whether a message is one of the four that the course defines. */
    private static boolean isOfCourse(Message message) {
        return (TELL_TERMS.contains(message.type()) || message.type().equals("request_vote"))
                && !isPreVote(message);
    }

    /** A pre-vote promises nothing, and its term may not have begun. */
    private static boolean isPreVote(Message message) {
        return message.type().startsWith("request_vote")
                && PRE_VOTE_FIELDS.stream()
                        .anyMatch(field -> message.body().path(field).asBoolean(false));
    }

    private void heard(ObservedNode node, Message received, long nowMillis) {
        long term = received.body().path("term").asLong(-1);
        if (!TELL_TERMS.contains(received.type())) {
            return;
        }
        if (term > node.state.term()) {
            rules.broken(
                    Rules.TERMS,
                    node.name,
                    node
                            + " stays in term "
                            + node.state.term()
                            + " although it received "
                            + received.type()
                            + " of term "
                            + term);
        }
        if (received.type().equals("append_entries") && term == node.state.term()) {
            heardMillis[node.number] = nowMillis;
        }
    }

    /**
     * Checks that a node votes only for candidates whose log is at least as up to date as its own.
     */
    private void voted(ObservedNode node, Before before, Message received) {
        NodeState state = node.state;
        boolean grants =
                received.type().equals("request_vote")
                        && received.from().equals(state.vote())
                        && !(before.term == state.term() && received.from().equals(before.vote));
        var body = received.body();
        if (!grants || !state.knowsLog() || !body.has("last_log_index")) {
            return;
        }
        long index = body.path("last_log_index").asLong();
        long term = body.path("last_log_term").asLong();
        if (term < state.lastTerm() || (term == state.lastTerm() && index < state.lastIndex())) {
            rules.broken(
                    Rules.UP_TO_DATE,
                    node.name,
                    RaftRules.wrongVote(
                            node.name,
                            received.from(),
                            state.term(),
                            new RaftRules.LastEntry(state.lastIndex(), state.lastTerm()),
                            new RaftRules.LastEntry(index, term)));
        }
    }

    private void elections(ObservedNode node, Before before, boolean woken, long nowMillis) {
        NodeState state = node.state;
        boolean begins = !state.role().equals(before.role) || state.term() != before.term;
        if (begins && state.role().equals("leader")) {
            leadsSinceMillis[node.number] = nowMillis;
            int votes = rules.votes(node.name, state.term());
            // Skip a leader that reports no vote for itself: either the program reports no votes,
            // or the node is the course's fixed leader, which is never elected.
            if (node.name.equals(state.vote()) && votes <= nodes.size() / 2) {
                rules.broken(
                        Rules.ELECTION,
                        node.name,
                        node
                                + " leads term "
                                + state.term()
                                + " with only "
                                + Plural.of(votes, "vote")
                                + " of that term");
            }
        }
        long silentMillis = nowMillis - heardMillis[node.number];
        if (woken
                && isFrom(Chapter.ELECTIONS)
                && state.role().equals("candidate")
                && before.role.equals("follower")
                && silentMillis < LEADER_IS_ALIVE_MILLIS) {
            rules.broken(
                    Rules.ELECTION_TIMER,
                    node.name,
                    node
                            + " started an election "
                            + silentMillis
                            + " ms after it had heard from its leader");
        }
    }

    /**
     * Checks that only a leader's message or a granted vote restarts the election timer. Messages
     * that the course does not define may be either, for example a snapshot.
     */
    private void postponed(ObservedNode node, Before before, Message received, long wakeMillis) {
        if (!isOfCourse(received) && !JsonOperations.REQUESTS.contains(received.type())) {
            return;
        }
        NodeState state = node.state;
        boolean heard =
                received.type().equals("append_entries")
                        && received.body().path("term").asLong(-1) == state.term();
        boolean voted =
                received.type().equals("request_vote") && received.from().equals(state.vote());
        if (wakeMillis > before.wakeMillis
                && state.term() == before.term
                && state.role().equals("follower")
                && before.role.equals("follower")
                && !heard
                && !voted) {
            rules.broken(
                    Rules.ELECTION_TIMER,
                    node.name,
                    node
                            + " restarted its timer after "
                            + received.type()
                            + " from "
                            + received.from()
                            + ", but had not heard from a leader or granted a vote");
        }
    }

    // ---- The log ----

    private void commits(ObservedNode node, Before before) {
        NodeState state = node.state;
        long index = state.commit();
        if (state.knowsLog() && index > state.lastIndex()) {
            rules.broken(
                    Rules.COMMIT_INDEX,
                    node.name,
                    node
                            + " has committed up to index "
                            + index
                            + ", but its log ends at "
                            + state.lastIndex());
        }
        if (!state.role().equals("leader") || !before.role.equals("leader")) {
            return;
        }
        long term = state.termAt(index);
        if (index > before.commit && term >= 0) {
            counted(node, index, term);
        }
    }

    /** Checks that a follower commits only entries that it has compared with its leader's. */
    private void confirmed(ObservedNode node, Before before, Message received) {
        var body = received.body();
        long last = body.path("prev_log_index").asLong(0) + body.path("entries").size();
        if (received.type().equals("append_entries")
                && body.has("prev_log_index")
                && !UnreportedSnapshots.isMentionedIn(received)
                && node.state.commit() > Math.max(before.commit, last)) {
            rules.broken(
                    Rules.COMMIT_INDEX,
                    node.name,
                    node
                            + " committed up to index "
                            + node.state.commit()
                            + ", but the leader's message covers the log only up to index "
                            + last);
        }
    }

    private void counted(ObservedNode node, long index, long term) {
        boolean toldSo = chapter == null || isFrom(Chapter.LEADER_CHANGES);
        if (toldSo && term < node.state.term()) {
            rules.broken(
                    Rules.COMMIT_RULE,
                    node.name,
                    node
                            + " leads term "
                            + node.state.term()
                            + " and committed index "
                            + index
                            + " of term "
                            + term
                            + " by counting replicas");
        }
        long missing = nodes.stream().filter(one -> one.state.lacks(index, term)).count();
        if (nodes.size() - missing < CommitRules.quorum(nodes.size())) {
            rules.broken(
                    Rules.COMMITTED_ON_MAJORITY,
                    node.name,
                    node
                            + " committed index "
                            + index
                            + " of term "
                            + term
                            + ", but only "
                            + (nodes.size() - missing)
                            + " of "
                            + nodes.size()
                            + " nodes have it");
        }
    }

    /** Checks that a new leader with uncommitted entries soon adds an entry of its own term. */
    private void led(ObservedNode node, long nowMillis) {
        NodeState state = node.state;
        long waiting = state.lastIndex() - Math.max(state.commit(), state.firstIndex() - 1);
        if (isFrom(Chapter.LEADER_CHANGES)
                && state.role().equals("leader")
                && waiting > 0
                && state.lastTerm() < state.term()
                && nowMillis - leadsSinceMillis[node.number] >= OWN_ENTRY_MILLIS) {
            rules.broken(
                    Rules.ENTRY_IN_EACH_TERM,
                    node.name,
                    node
                            + " has led term "
                            + state.term()
                            + " for "
                            + (nowMillis - leadsSinceMillis[node.number])
                            + " ms without adding an entry, so "
                            + Plural.of(waiting, "entry", "entries")
                            + " of earlier terms cannot be committed");
        }
    }

    // ---- Restarts ----

    /** What a node had when its process was killed. */
    public record Kept(long term, @Nullable String vote, long lastIndex) {}

    /** Returns what a node must still have after it was killed between two steps. */
    public static Kept kept(ObservedNode node) {
        NodeState state = node.state;
        return new Kept(state.term(), state.vote(), state.lastIndex());
    }

    /** Checks what a killed node has recovered. */
    public void restarted(ObservedNode node, Kept kept) {
        String lost = node.state.knowsLog() ? lost(node.state, kept) : "";
        if (!lost.isEmpty()) {
            rules.broken(Rules.PERSISTENT_STATE, node.name, node + " " + lost);
        }
    }

    /** Returns what is missing after a restart, or "". */
    private static String lost(NodeState state, Kept kept) {
        if (state.term() < kept.term) {
            return "was in term "
                    + kept.term
                    + ", was killed, and restarted in term "
                    + state.term();
        }
        if (state.term() == kept.term && kept.vote != null && !kept.vote.equals(state.vote())) {
            return "voted for "
                    + kept.vote
                    + " in term "
                    + kept.term
                    + ", was killed, and restarted without this vote";
        }
        return state.lastIndex() < kept.lastIndex
                ? "had "
                        + kept.lastIndex
                        + " entries, was killed, and restarted with "
                        + state.lastIndex()
                : "";
    }

    // ---- The end of a run ----

    /**
     * Checks that, after two seconds without faults, there is a leader and every log reaches the
     * leader's commit index.
     */
    public void settled() {
        if (!isFrom(Chapter.REPLICATION) || !nodes.stream().allMatch(one -> one.state.reports())) {
            return;
        }
        ObservedNode leader = null;
        for (ObservedNode node : nodes) {
            if (node.state.role().equals("leader")
                    && (leader == null || node.state.term() > leader.state.term())) {
                leader = node;
            }
        }
        if (leader == null) {
            rules.broken(
                    Rules.LIVENESS_OF_ELECTIONS,
                    "no node leads after 2 s without faults; the newest term is "
                            + nodes.stream().mapToLong(one -> one.state.term()).max().orElse(0));
            return;
        }
        for (ObservedNode node : nodes) {
            long missing =
                    leader.state.commit() - Math.max(node.state.lastIndex(), node.state.commit());
            if (missing > 0) {
                rules.broken(
                        Rules.LIVENESS_OF_REPLICATION,
                        node.name,
                        node
                                + " still lacks "
                                + missing
                                + " of "
                                + leader
                                + "'s "
                                + leader.state.commit()
                                + " committed entries after 2 s without faults");
                return;
            }
        }
    }
}
