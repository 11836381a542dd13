package raft.harness.subject.follow;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Inspection;
import raft.harness.cluster.LogLine;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Transition;
import raft.harness.explain.earlier.OlderClockSkewCorrector;
import raft.harness.run.TransitionFile;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** What the files of a run say about its nodes, up to some moment. Only one thread may use it. */
final class Recording implements Inspection {
    private final Map<String, Node> nodes = new TreeMap<>();
    private final GrowingFile changes;
    private final Path folder;
    private final Map<String, OlderClockSkewCorrector> olderTimes = new HashMap<>();
    private final List<Transition> unseen = new ArrayList<>();
    private final List<Transition> all = new ArrayList<>();
    private final LongSupplier untilNanos;

    /** When the run began, on the clock of the changes; null until a status was read. */
    private @Nullable Long beginMillis;

    private long shownNanos;

    private static final class Node {
        final String name;
        final GrowingFile file;
        final TreeMap<Long, JsonNode> samples = new TreeMap<>();
        final List<Transition> changes = new ArrayList<>();
        final TreeMap<Long, LogLine> log = new TreeMap<>();
        long commit;
        String vote = "";

        /** The newest change of its role or term; a sample may be older. */
        @Nullable Transition lastRole;

        Node(String name, Path folder) {
            this.name = name;
            this.file =
                    new GrowingFile(folder.resolve("nodes").resolve(name).resolve("status.jsonl"));
        }

        void see(Transition change) {
            // A node numbers its changes anew after a restart.
            changes.add(change.withNumber(changes.size() + 1L));
            switch (change.topic()) {
                case "commit" -> commit = Long.parseLong(change.value());
                case "term" -> {
                    vote = "";
                    lastRole = change;
                }
                case "role" -> lastRole = change.after().isEmpty() ? null : change;
                case "vote" -> vote = change.value();
                case "truncate" -> log.tailMap(Long.parseLong(change.value())).clear();
                case "log" -> {
                    String[] place = change.value().split("/", 2);
                    long index = Long.parseLong(place[0]);
                    log.tailMap(index).clear();
                    if (!log.containsKey(index - 1)) {
                        log.clear();
                    }
                    log.put(
                            index,
                            new LogLine(
                                    index,
                                    Long.parseLong(place[1]),
                                    change.words().isEmpty() ? "noop" : "command",
                                    0,
                                    change.words()));
                }
                default -> {}
            }
        }

        void rewind() {
            changes.clear();
            log.clear();
            commit = 0;
            lastRole = null;
            vote = "";
        }

        NodeStatus status(long nanos) {
            Map.Entry<Long, JsonNode> sample =
                    samples.floorEntry(Math.max(nanos, samples.isEmpty() ? 0 : samples.firstKey()));
            if (sample == null
                    || !(sample.getValue().path("status").deepCopy() instanceof ObjectNode json)) {
                return NodeStatus.unreachable(name);
            }
            // Earlier versions saved only the node's own document.
            JsonNode line = sample.getValue().has("role") ? sample.getValue() : json;
            String role = line.path("role").asString("");
            long committed = commit > 0 ? commit : line.path("commit").asLong(0);
            long last =
                    log.isEmpty()
                            ? Math.max(committed, json.path("lastIndex").asLong(0))
                            : log.lastKey();
            if (!vote.isEmpty()) {
                json.put("votedFor", vote);
            }
            String leader = line.path("leader").isString() ? line.path("leader").asString() : null;
            long term = line.path("term").asLong(0);
            if (lastRole != null
                    && lastRole.term() >= Math.max(1, term)
                    && lastRole.millis() > sample.getValue().path("utc").asLong(Long.MAX_VALUE)) {
                role = lastRole.topic().equals("term") ? "follower" : lastRole.after();
                term = lastRole.term();
                leader = role.equals("leader") ? name : null;
            }
            return new NodeStatus(
                    name, true, role, term, leader, committed, committed, last, json.toString());
        }
    }

    /**
     * @param untilNanos the moment to show, measured from the start of the run
     */
    Recording(Path folder, List<String> names, LongSupplier untilNanos) {
        this.untilNanos = untilNanos;
        this.folder = folder;
        this.changes = new GrowingFile(folder.resolve(TransitionFile.FILE));
        names.forEach(name -> nodes.put(name, new Node(name, folder)));
    }

    /** Reads what is new, and moves to the moment to show. */
    private long update() {
        try {
            for (Node node : nodes.values()) {
                for (String text : node.file.newLines()) {
                    JsonNode line = JsonMapper.shared().readTree(text);
                    long nanos = line.path("time").asLong(0);
                    node.samples.put(nanos, line);
                    if (beginMillis == null) {
                        beginMillis = line.path("utc").asLong(0) - nanos / 1_000_000;
                    }
                }
            }
            for (String line : changes.newLines()) {
                Transition change = onTimeline(TransitionFile.parse(line));
                all.add(change);
                unseen.add(change);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the files of the run cannot be read", e);
        }
        long nanos = untilNanos.getAsLong();
        if (nanos < shownNanos) {
            nodes.values().forEach(Node::rewind);
            unseen.clear();
            unseen.addAll(all);
        }
        shownNanos = nanos;
        if (beginMillis != null) {
            long millis = beginMillis + nanos / 1_000_000;
            List<Transition> later = new ArrayList<>();
            for (Transition change : unseen) {
                Node node = nodes.get(change.node());
                if (change.millis() > millis) {
                    later.add(change);
                } else if (node != null) {
                    node.see(change);
                }
            }
            unseen.clear();
            unseen.addAll(later);
        }
        return nanos;
    }

    private Transition onTimeline(Transition change) {
        if (beginMillis == null || !nodes.containsKey(change.node())) {
            return change;
        }
        long begin = beginMillis;
        return change.at(
                olderTimes
                        .computeIfAbsent(
                                change.node(),
                                node -> new OlderClockSkewCorrector(folder, node, begin))
                        .next(change.millis()));
    }

    @Override
    public CompletableFuture<List<NodeStatus>> statuses(long timeoutMillis) {
        long nanos = update();
        return CompletableFuture.completedFuture(
                nodes.values().stream().map(node -> node.status(nanos)).toList());
    }

    @Override
    public CompletableFuture<List<LogWindow>> logs(long fromIndex, int count, long timeoutMillis) {
        var _ = update();
        return CompletableFuture.completedFuture(
                nodes.values().stream()
                        .map(node ->
                                node.log.isEmpty()
                                        ? new LogWindow(
                                                node.name,
                                                "log not recorded",
                                                1,
                                                node.commit,
                                                List.of())
                                        : new LogWindow(
                                                node.name,
                                                "",
                                                node.log.firstKey(),
                                                node.commit,
                                                node.log.tailMap(fromIndex, true).values().stream()
                                                        .limit(count)
                                                        .toList()))
                        .toList());
    }

    @Override
    public CompletableFuture<List<Transition>> transitions(
            Map<String, Transition> after, long timeoutMillis) {
        var _ = update();
        List<Transition> found = new ArrayList<>();
        for (Node node : nodes.values()) {
            Transition last = after.get(node.name);
            found.addAll(
                    node.changes.subList(
                            last == null ? 0 : (int) Math.min(last.number(), node.changes.size()),
                            node.changes.size()));
        }
        return CompletableFuture.completedFuture(found);
    }
}
