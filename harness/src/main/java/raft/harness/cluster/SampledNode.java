package raft.harness.cluster;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.TreeMap;

/**
 * Derives the changes of a node from its answers to status requests.
 *
 * <p>Samples can mislead, so this class is careful. An answer may mix fields from before and after
 * a change, so a state counts only when two answers in a row agree. A node may report a term or a
 * vote that is not on its disk yet, so it may forget them unless it has reported them for {@link
 * #SAVED_MILLIS}. A restart between two answers is invisible, so every step back counts as one.
 */
public final class SampledNode {
    static final long SAVED_MILLIS = 2_000;
    private static final int KEPT_MAX = 10_000;

    /**
     * One answer of a node.
     *
     * @param vote "" if the node has not voted, or does not say
     * @param log the end of its log; null if it does not say
     * @param snapshot the last index of its snapshot; 0 if it has none, or does not say
     */
    public record Sample(
            String role,
            long term,
            String vote,
            long commit,
            @Nullable List<LogLine> log,
            long snapshot) {
        private boolean agreesWith(Sample other) {
            return role.equals(other.role) && term == other.term && vote.equals(other.vote);
        }
    }

    private final String node;
    private final ArrayDeque<Transition> transitions = new ArrayDeque<>();
    private final TreeMap<Long, LogLine> log = new TreeMap<>();
    private @Nullable Sample previous;
    private boolean reportsLog;
    private long count;
    private String role = "";
    private long term;
    private String vote = "";
    private long commit;
    private long snapshot;

    /** When the node first reported its term and vote. */
    private long votedMillis;

    /** The newest term that is certainly on the node's disk. */
    private long savedTerm;

    private boolean isSaved;

    /** The term that the node leads, or 0. */
    private long ledTerm;

    public SampledNode(String node) {
        this.node = node;
    }

    /** Takes the next answer. Answers must come in the order in which the node gave them. */
    public synchronized void see(Sample now, long millis) {
        Sample before = previous;
        previous = now;
        if (before == null || !before.agreesWith(now)) {
            return;
        }
        long certain = Math.min(before.commit, now.commit);
        boolean revotes =
                now.term == term
                        && !vote.isEmpty()
                        && !now.vote.isEmpty()
                        && !now.vote.equals(vote);
        if (now.term < term || revotes || Math.max(before.commit, now.commit) < commit) {
            restarted(millis);
        }
        if (now.term != term) {
            term = now.term;
            vote = "";
            promised(millis);
            changed("term", "", "term " + term, millis);
        }
        if (!now.vote.isEmpty() && !now.vote.equals(vote)) {
            vote = now.vote;
            promised(millis);
            changed("vote", vote, "votes for " + vote, millis);
        }
        if (millis - votedMillis >= SAVED_MILLIS) {
            isSaved = true;
            savedTerm = term;
        }
        if (!now.role.equals(role) || ledTerm != (now.role.equals("leader") ? term : 0)) {
            add(Transition.ofRole(node, ++count, millis, term, role, now.role, ""));
            role = now.role;
            ledTerm = role.equals("leader") ? term : 0;
        }
        if (now.snapshot > snapshot) {
            changed("snapshot", now.snapshot + "", "has a snapshot up to " + now.snapshot, millis);
        }
        snapshot = now.snapshot;
        if (now.log != null) {
            holds(now.log.stream().filter(entry -> entry.index() > snapshot).toList(), millis);
        } else {
            log.clear(); // A snapshot or a new leader may have replaced the known entries.
        }
        // A store may keep entries that an installed snapshot has made obsolete.
        log.headMap(snapshot, true).clear();
        if (certain > commit) {
            commit = certain;
            changed("commit", Long.toString(commit), "committed up to " + commit, millis);
        }
    }

    private void promised(long millis) {
        votedMillis = millis;
        isSaved = false;
    }

    private void restarted(long millis) {
        if (!isSaved) {
            transitions.add(
                    new Transition(
                            node,
                            ++count,
                            millis,
                            "state",
                            savedTerm,
                            Transition.UNSAVED,
                            "may not have saved its newest term or vote"));
        }
        changed("role", "", "starts", millis);
        role = "";
        ledTerm = 0;
        commit = 0;
        log.clear();
    }

    /** Keeps the entries before the reported ones only if they were committed and leave no gap. */
    private void holds(List<LogLine> entries, long millis) {
        reportsLog = true;
        if (entries.isEmpty()) {
            log.clear();
            return;
        }
        long first = entries.getFirst().index();
        LogLine joint = log.get(first);
        boolean continues =
                joint != null
                        ? joint.term() == entries.getFirst().term()
                        : first - 1 <= commit && log.containsKey(first - 1);
        if (!continues) {
            log.clear();
        }
        for (LogLine entry : entries) {
            LogLine old = log.put(entry.index(), entry);
            if (old == null || old.term() != entry.term()) {
                changed("log", entry.index() + "/" + entry.term(), entry.summary(), millis);
            }
        }
        log.tailMap(entries.getLast().index(), false).clear();
        while (log.size() > KEPT_MAX) {
            log.pollFirstEntry();
        }
    }

    private void changed(String topic, String value, String words, long millis) {
        add(new Transition(node, ++count, millis, topic, term, value, words));
    }

    private void add(Transition change) {
        transitions.add(change);
        while (transitions.size() > KEPT_MAX) {
            transitions.removeFirst();
        }
    }

    /** Returns the changes with a higher number than this one. */
    public synchronized List<Transition> transitionsAfter(long number) {
        return transitions.stream().filter(change -> change.number() > number).toList();
    }

    public synchronized LogWindow window(long fromIndex, int size) {
        if (!reportsLog) {
            return new LogWindow(node, "the store does not report its log", 1, commit, List.of());
        }
        return new LogWindow(
                node,
                "",
                log.isEmpty() ? snapshot + 1 : log.firstKey(),
                commit,
                log.tailMap(fromIndex, true).values().stream().limit(size).toList());
    }
}
