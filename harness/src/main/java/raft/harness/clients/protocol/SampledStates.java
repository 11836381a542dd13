package raft.harness.clients.protocol;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.LogLine;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.SampledNode;
import raft.harness.cluster.Timeline;
import raft.harness.cluster.Transition;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The Raft states of the nodes of another store, as far as their statuses show them. */
final class SampledStates {
    private static final int ENTRIES_MAX = 1_000;
    private final Map<String, Node> nodes = new TreeMap<>();

    private final Timeline timeline;

    private final class Node {
        final SampledNode state;
        @Nullable NodeStatus last;
        long answeredNanos = timeline.nanoTime();

        Node(String name) {
            this.state = new SampledNode(name);
        }
    }

    SampledStates(Collection<String> names, Timeline timeline) {
        this.timeline = timeline;
        names.forEach(name -> nodes.put(name, new Node(name)));
    }

    /**
     * Takes a status, and returns it without its log.
     *
     * @param askedNanos when it was asked for. An answer counts only if the previous one had
     *     arrived by then, because otherwise their order is unknown
     */
    @SuppressWarnings("ReferenceEquality") // A system may return its last answer again.
    synchronized NodeStatus see(NodeStatus status, long askedNanos) {
        Node node = nodes.get(status.node());
        if (node == null
                || !status.reachable()
                || status.role().isEmpty()
                || status.json().isEmpty()
                || !(JsonMapper.shared().readTree(status.json()) instanceof ObjectNode json)) {
            return status;
        }
        JsonNode log = json.remove("log");
        if (status != node.last
                && askedNanos - node.answeredNanos >= 0
                && !status.termIsCounted()) {
            node.last = status;
            node.answeredNanos = timeline.nanoTime();
            node.state.see(
                    new SampledNode.Sample(
                            status.role(),
                            status.term(),
                            json.path("votedFor").isString()
                                    ? json.path("votedFor").asString()
                                    : "",
                            status.commitIndex(),
                            log == null ? null : entries(log),
                            json.path("snapshotIndex").asLong(0)),
                    timeline.utcNanos() / 1_000_000);
        }
        return new NodeStatus(
                status.node(),
                true,
                status.role(),
                status.term(),
                status.leader(),
                status.commitIndex(),
                status.appliedIndex(),
                status.lastIndex(),
                status.voters(),
                status.clock(),
                json.toString(),
                status.termIsCounted());
    }

    private static List<LogLine> entries(JsonNode log) {
        JsonNode entries = log.path("entries");
        long from = log.path("from").asLong(1);
        List<LogLine> lines = new ArrayList<>();
        for (int i = Math.max(0, entries.size() - ENTRIES_MAX); i < entries.size(); i++) {
            lines.add(LogLine.of(from + i, entries.path(i)));
        }
        return lines;
    }

    List<LogWindow> logs(long fromIndex, int count) {
        return nodes.values().stream().map(node -> node.state.window(fromIndex, count)).toList();
    }

    List<Transition> transitions(Map<String, Transition> after) {
        List<Transition> all = new ArrayList<>();
        nodes.forEach((name, node) -> {
            Transition last = after.get(name);
            all.addAll(node.state.transitionsAfter(last == null ? 0 : last.number()));
        });
        return all;
    }
}
