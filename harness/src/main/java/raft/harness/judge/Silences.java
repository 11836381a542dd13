package raft.harness.judge;

import raft.checker.history.HistoryEvent;
import raft.harness.cluster.Outcomes;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks which nodes have stopped answering clients. A refusal counts as an answer. A request that
 * the lab did not send, or whose client program ended, says nothing about the node.
 */
public final class Silences {
    /** A few requests may time out on any node. */
    private static final int REQUESTS_MIN = 3;

    private static final class Node {
        private long answeredNanos = -1;
        private long unansweredCount;
    }

    private final SortedMap<String, Node> nodes = new TreeMap<>();

    void completed(HistoryEvent event, HistoryEvent invocation) {
        String name = event.node() == null ? invocation.node() : event.node();
        if (name == null || Outcomes.Ending.TIMED_OUT_UNSENT.isIn(event.error())) {
            return;
        }
        Node node = nodes.computeIfAbsent(name, _ -> new Node());
        if (Outcomes.isSilence(event.error())) {
            node.unansweredCount++;
        } else if (event.node() != null) {
            node.answeredNanos = event.timeNanos();
            node.unansweredCount = 0;
        }
    }

    /**
     * Describes the nodes of a cluster that is stuck, one sentence per fact.
     *
     * @param lastExceptions the last exception of each node that printed one
     */
    public List<String> describe(Map<String, String> lastExceptions) {
        List<String> sentences = new ArrayList<>();
        var names = new TreeSet<>(nodes.keySet());
        names.addAll(lastExceptions.keySet());
        for (String name : names) {
            Node node = nodes.get(name);
            if (node != null && node.unansweredCount >= REQUESTS_MIN) {
                sentences.add(
                        node.answeredNanos < 0
                                ? name
                                        + " answered none of its "
                                        + node.unansweredCount
                                        + " requests."
                                : String.format(
                                        Locale.ROOT,
                                        "%s stopped answering clients: its last answer came at %.3f"
                                                + " s, and %d requests got none since.",
                                        name,
                                        node.answeredNanos / 1e9,
                                        node.unansweredCount));
            }
            if (lastExceptions.containsKey(name)) {
                sentences.add(name + "'s last exception: " + lastExceptions.get(name));
            }
        }
        return sentences;
    }
}
