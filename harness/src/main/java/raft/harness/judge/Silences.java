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
 * Tracks which nodes have stopped answering clients. A refusal counts as an answer. An unknown
 * outcome does not, because it may be the timeout of the client program. A request that the lab did
 * not send, or whose client program ended, says nothing about the node.
 */
public final class Silences {
    /** A few requests may time out on any node. */
    private static final int REQUESTS_MIN = 3;

    /** A node that serves only reads also has short runs of timeouts. */
    private static final long NANOS_MIN = 10_000_000_000L;

    private static final class Node {
        private long answeredNanos = -1;
        private long unansweredCount;
        private long unansweredNanos;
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
            node.unansweredNanos = event.timeNanos();
        } else if (event.node() != null && !Outcomes.Ending.UNKNOWN.isIn(event.error())) {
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
            if (node != null
                    && node.unansweredCount >= REQUESTS_MIN
                    && (node.answeredNanos < 0
                            || node.unansweredNanos - node.answeredNanos >= NANOS_MIN)) {
                sentences.add(words(name, node));
            }
            if (lastExceptions.containsKey(name)) {
                sentences.add(name + "'s last exception: " + lastExceptions.get(name));
            }
        }
        return sentences;
    }

    /** The history lacks the refusals after which a client has asked another node. */
    private static String words(String name, Node node) {
        return "%s left %d requests unanswered. The history has no definite answer of it%s."
                .formatted(
                        name,
                        node.unansweredCount,
                        node.answeredNanos < 0
                                ? ""
                                : String.format(
                                        Locale.ROOT, " after %.3f s", node.answeredNanos / 1e9));
    }
}
