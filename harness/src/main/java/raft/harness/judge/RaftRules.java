package raft.harness.judge;

import com.google.common.base.Throwables;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.LogLine;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.Transition;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.LongUnaryOperator;

/**
 * Checks the nodes' own reports against Raft's rules, and collects the broken rules of a run. This
 * works for every Raft implementation. A missing report never counts as a broken rule.
 */
public final class RaftRules {
    private static final int BROKEN_MAX = 20;

    private final Map<Long, String> leaderOfTerm = new HashMap<>();
    private final Map<String, Node> nodes = new HashMap<>();

    /** The term of each entry that some node has committed, by index. */
    private final TreeMap<Long, Committed> committed = new TreeMap<>();

    /** All log entries that were reported so far, by index. */
    private final Map<Long, Held> entries = new HashMap<>();

    /** Nodes that may have lost data which was on their disk. */
    private final Set<String> forgetful = new HashSet<>();

    private final List<Judgment> broken = new ArrayList<>();
    private final BiFunction<Rule, String, Judgment> judge;

    /** Time of the change that is being checked; -1 while whole logs are checked. */
    private long millis = -1;

    /** The last entry of a log. */
    public record LastEntry(long index, long term) {}

    /**
     * An entry that a node committed.
     *
     * @param term the entry's term
     * @param nodeTerm the node's own term at that time
     */
    private record Committed(long term, String node, long nodeTerm) {}

    /**
     * An entry in a node's log.
     *
     * @param content any object that is equal only for equal entries
     * @param next another entry with the same index
     */
    private record Held(
            String node, long term, long termBefore, Object content, @Nullable Held next) {}

    /**
     * @param startCount how often the voter had started when it voted
     */
    private record Vote(String candidate, int startCount) {}

    /** What a node has reported. */
    private static final class Node {
        final Map<Long, Vote> voteOfTerm = new HashMap<>();
        long number;
        long term;
        int startCount;

        /** The value of {@link #startCount} when the node reported {@link #term}. */
        int termStartCount;

        /** The last reported commit index; 0 after a restart. */
        long commitIndex;
    }

    public RaftRules() {
        this.judge = (rule, words) -> Judgment.violation(rule, words).at(millis);
    }

    /**
     * @param judge creates a judgment from a broken rule and a description. A simulator can add
     *     details, for example the exact time
     */
    public RaftRules(BiFunction<Rule, String, Judgment> judge) {
        this.judge = judge;
    }

    /** Returns the broken rules, at most {@value #BROKEN_MAX}. */
    public List<Judgment> broken() {
        return List.copyOf(broken);
    }

    public boolean hold() {
        return broken.isEmpty();
    }

    /** Records a broken rule. */
    public void broken(Rule rule, String words) {
        broken(rule, "", words);
    }

    /** Records a rule that a certain node broke. */
    public void broken(Rule rule, String node, String words) {
        add(judge.apply(rule, words).by(node));
    }

    /** Records a rule that either of two nodes may have broken. */
    private void disagree(Rule rule, String first, String second, String words) {
        add(judge.apply(rule, words).about(List.of(first, second)));
    }

    /** Records an exception that has ended a node. */
    public void crashed(String node, String words, Throwable cause) {
        add(
                judge.apply(Rules.CRASH, words)
                        .by(node)
                        .withTrace(Throwables.getStackTraceAsString(cause)));
    }

    private void add(Judgment violation) {
        if (broken.size() < BROKEN_MAX) {
            broken.add(violation);
        }
    }

    /**
     * Allows a node to forget its terms and votes at every later restart, because a fault damaged
     * or replaced its disk.
     */
    public void mayForget(String node) {
        forgetful.add(node);
    }

    /** Describes a vote for a candidate whose log is older than the voter's (§5.4.1). */
    public static String wrongVote(
            String voter, String candidate, long term, LastEntry own, LastEntry other) {
        String voted = voter + " voted for " + candidate + " in term " + term + ", but " + voter;
        return own.term == other.term
                ? String.format(
                        Locale.ROOT,
                        "%s's log is longer (%d entries) than %s's (%d)",
                        voted,
                        own.index,
                        candidate,
                        other.index)
                : String.format(
                        Locale.ROOT,
                        "%s's last entry is newer (term %d) than %s's (term %d)",
                        voted,
                        own.term,
                        candidate,
                        other.term);
    }

    /** Checks a change. The changes of each node must arrive in their order. */
    public void see(Transition change) {
        millis = change.millis();
        String name = change.node();
        Node node = nodes.computeIfAbsent(name, _ -> new Node());
        boolean restarted =
                change.number() <= node.number
                        || (change.topic().equals("role") && change.value().isEmpty());
        if (restarted) {
            node.startCount++;
            node.commitIndex = 0;
            if (forgetful.contains(name)) {
                node.term = 0;
                node.voteOfTerm.clear();
            }
        }
        node.number = change.number();
        switch (change.topic()) {
            case "term" -> reaches(name, node, change.term());
            case "role" -> {
                if (change.value().equals("leader")) {
                    leads(name, change.term());
                }
            }
            case "vote" -> {
                reaches(name, node, change.term());
                votes(name, node, change.term(), change.value());
            }
            case "commit" -> {
                long index = Long.parseLong(change.value());
                if (index < node.commitIndex) {
                    broken(
                            Rules.COMMIT_INDEX,
                            name,
                            name
                                    + "'s commit index went back from "
                                    + node.commitIndex
                                    + " to "
                                    + index);
                }
                node.commitIndex = index;
            }
            case "state" -> {
                if (change.value().equals(Transition.UNSAVED)) {
                    node.term = Math.min(node.term, change.term());
                    node.voteOfTerm.keySet().removeIf(term -> term >= change.term());
                }
            }
            case "truncate" -> {
                long from = Long.parseLong(change.value());
                if (from <= node.commitIndex) {
                    broken(
                            Rules.COMMITTED_STAY,
                            name,
                            name
                                    + " removed its log from index "
                                    + from
                                    + " on, but had committed up to "
                                    + node.commitIndex);
                }
            }
            default -> {}
        }
    }

    /**
     * Checks that a term never decreases. Nodes must report only synced terms, because a killed
     * node may forget an unsynced one.
     */
    private void reaches(String name, Node node, long term) {
        if (term < node.term) {
            broken(
                    Rules.TERMS,
                    name,
                    name
                            + " went back from term "
                            + node.term
                            + " to term "
                            + term
                            + restartSince(node, node.termStartCount));
        }
        node.term = term;
        node.termStartCount = node.startCount;
    }

    private static String restartSince(Node node, int startCount) {
        return node.startCount == startCount ? "" : ", with a restart in between";
    }

    /** Checks that a term has only one leader. */
    public void leads(String node, long term) {
        String other = leaderOfTerm.putIfAbsent(term, node);
        if (other != null && !other.equals(node)) {
            disagree(
                    Rules.ONE_LEADER,
                    other,
                    node,
                    other + " and " + node + " both led term " + term);
        }
    }

    private void votes(String name, Node node, long term, String candidate) {
        Vote other = node.voteOfTerm.putIfAbsent(term, new Vote(candidate, node.startCount));
        if (other != null && !other.candidate.equals(candidate)) {
            broken(
                    Rules.ONE_VOTE,
                    name,
                    name
                            + " voted for "
                            + other.candidate
                            + " and for "
                            + candidate
                            + " in term "
                            + term
                            + restartSince(node, other.startCount));
        }
    }

    /** Returns how many nodes reported a vote for a candidate. */
    public int votes(String candidate, long term) {
        return (int)
                nodes.values().stream()
                        .map(node -> node.voteOfTerm.get(term))
                        .filter(vote -> vote != null && vote.candidate.equals(candidate))
                        .count();
    }

    /** Checks an entry that a node has committed. */
    public void committed(String node, long index, long term) {
        Node reporter = nodes.get(node);
        long nodeTerm = reporter == null ? term : reporter.term;
        Committed first = committed.putIfAbsent(index, new Committed(term, node, nodeTerm));
        if (first != null && first.term != term) {
            broken(
                    Rules.STATE_MACHINE_SAFETY,
                    node,
                    node
                            + " committed an entry of term "
                            + term
                            + " at index "
                            + index
                            + ", but "
                            + first.node
                            + " committed one of term "
                            + first.term);
        }
    }

    /** Returns the term of the committed entry at an index, or -1 if no node has reported it. */
    public long committedTerm(long index) {
        Committed entry = committed.get(index);
        return entry == null ? -1 : entry.term;
    }

    /**
     * Checks the log of a new leader. It must have every entry that was committed in an earlier
     * term. If a vote arrives late, a candidate can win an old term while the cluster is already in
     * a newer one. Such a leader may lack the entries that were committed in the newer term.
     *
     * @param firstIndex the first index that the log still has
     * @param termAt returns the term of an entry, or -1 if the log does not have it
     */
    public void leads(String node, long term, long firstIndex, LongUnaryOperator termAt) {
        for (Map.Entry<Long, Committed> entry : committed.tailMap(firstIndex, true).entrySet()) {
            if (entry.getValue().nodeTerm < term
                    && termAt.applyAsLong(entry.getKey()) != entry.getValue().term) {
                broken(
                        Rules.LEADER_COMPLETENESS,
                        node,
                        node
                                + " leads term "
                                + term
                                + " without the entry at index "
                                + entry.getKey()
                                + ", which "
                                + entry.getValue().node
                                + " had committed");
                return;
            }
        }
    }

    /** Checks a node's log, or a part of it. */
    public void see(LogWindow log) {
        millis = -1;
        long termBefore = -1;
        for (LogLine entry : log.entries()) {
            if (entry.index() <= log.commitIndex()) {
                committed(log.node(), entry.index(), entry.term());
            }
            if (termBefore >= 0) {
                holds(log.node(), entry.index(), entry.term(), termBefore, "");
            }
            termBefore = entry.term();
        }
    }

    /**
     * Checks an entry of a node's log. If another log has an entry with the same index and term, it
     * must be the same entry, and so must the one before it.
     *
     * @param content any object that is equal only for equal entries
     */
    public void holds(String node, long index, long term, long termBefore, Object content) {
        Held newest = entries.get(index);
        for (Held other = newest; other != null; other = other.next) {
            if (other.term == term) {
                if (other.termBefore != termBefore) {
                    disagree(
                            Rules.LOG_MATCHING,
                            node,
                            other.node,
                            node
                                    + " and "
                                    + other.node
                                    + " have the same entry at index "
                                    + index
                                    + ", but different ones before it");
                } else if (!other.content.equals(content)) {
                    disagree(
                            Rules.LOG_MATCHING,
                            node,
                            other.node,
                            node
                                    + " and "
                                    + other.node
                                    + " have different entries of term "
                                    + term
                                    + " at index "
                                    + index);
                }
                return;
            }
        }
        entries.put(index, new Held(node, term, termBefore, content, newest));
    }
}
