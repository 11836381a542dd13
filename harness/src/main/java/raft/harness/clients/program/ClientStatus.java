package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.CountedTerms;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Roles;
import raft.harness.cluster.Snapshot;
import raft.harness.cluster.Timeline;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;

/**
 * Asks the user's client program for the Raft state of each node, with the optional request
 * "status". Each node has a process of its own for this, so the question never waits behind an
 * operation.
 */
final class ClientStatus implements AutoCloseable {
    /** An older answer says nothing about the present. */
    private static final long FRESH_NANOS = 1_500_000_000;

    private static final long ANSWER_MILLIS = 10_000;
    private static final long PROBE_MILLIS = 3_000;
    private static final long RESTART_NANOS = 500_000_000;

    /** How many entries at the end of the log the lab asks for. */
    private static final int ENTRIES = 200;

    private final ClientLauncher launcher;
    private final Timeline timeline;
    private final Path folder;
    private final Map<String, Node> nodes = new TreeMap<>();
    private final CountedTerms terms = new CountedTerms();
    private final ExecutorService workers;
    private volatile boolean closed;

    /**
     * @param folder for the processes' standard error
     */
    ClientStatus(ClientLauncher launcher, Path folder) {
        this.launcher = launcher;
        this.timeline = launcher.timeline();
        this.workers = timeline.newThreads("client-status");
        this.folder = folder;
        launcher.names().forEach(name -> nodes.put(name, new Node(name)));
    }

    /** Returns whether the program answers the request, for at least one node. */
    public boolean isAnswered() throws InterruptedException {
        // Starting a process can take long, and says nothing about the request.
        nodes.values().stream()
                .map(node -> CompletableFuture.runAsync(node::startQuietly, workers))
                .toList()
                .forEach(timeline::join);
        List<CompletableFuture<NodeStatus>> all =
                nodes.keySet().stream().map(node -> ask(node, PROBE_MILLIS)).toList();
        boolean answered = all.stream().anyMatch(answer -> !timeline.join(answer).role().isEmpty());
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return answered;
    }

    /**
     * Returns a node's status. If no answer comes in time, returns the last one; its role is "" if
     * that is too old.
     */
    public CompletableFuture<NodeStatus> ask(String node, long patienceMillis) {
        return Objects.requireNonNull(nodes.get(node)).ask(patienceMillis);
    }

    private final class Node {
        final String name;
        volatile @Nullable RunningClient process;
        long msgId = 1;
        long failedNanos = timeline.nanoTime() - RESTART_NANOS;

        // Guarded by this.
        CompletableFuture<NodeStatus> asked;
        NodeStatus last;
        long lastNanos;

        Node(String name) {
            this.name = name;

            this.last =
                    new NodeStatus(
                            name,
                            true,
                            "",
                            0,
                            null,
                            0,
                            0,
                            0,
                            List.of(),
                            null,
                            "{\"role\":\"\"}",
                            true);
            this.asked = CompletableFuture.completedFuture(last);
        }

        synchronized CompletableFuture<NodeStatus> ask(long patienceMillis) {
            if (asked.isDone() && !closed) {
                asked = CompletableFuture.supplyAsync(this::fetch, workers);
            }
            return timeline.orElse(
                    asked.copy(),
                    timeline.nanoTime() - lastNanos < FRESH_NANOS ? last : unknown(),
                    patienceMillis);
        }

        synchronized NodeStatus unknown() {
            return new NodeStatus(
                    name,
                    true,
                    "",
                    last.term(),
                    null,
                    0,
                    0,
                    0,
                    List.of(),
                    null,
                    "{\"role\":\"\"}",
                    last.termIsCounted());
        }

        NodeStatus fetch() {
            if (process == null && timeline.nanoTime() - failedNanos < RESTART_NANOS) {
                return unknown();
            }
            try {
                ObjectNode body =
                        Message.JSON
                                .createObjectNode()
                                .put("type", "status")
                                .put("count", ENTRIES)
                                .put("msg_id", ++msgId);
                JsonNode answer = started().exchange(Message.of("c0", name, body), ANSWER_MILLIS);
                if (!answer.path("type").asString("").equals("status_ok")
                        || !answer.path("role").isString()
                        || answer.path("in_reply_to").asLong(0) != msgId) {
                    return unknown();
                }
                NodeStatus status = status(name, answer);
                synchronized (this) {
                    last = status;
                    lastNanos = timeline.nanoTime();
                }
                return status;
            } catch (IOException e) {
                end();
                return unknown();
            }
        }

        void startQuietly() {
            try {
                var _ = started();
            } catch (IOException e) {
                end();
            }
        }

        RunningClient started() throws IOException {
            RunningClient running = process;
            if (running == null) {
                running = launcher.start(name, folder);
                process = running;
                if (closed) {
                    throw new IOException("the run has ended");
                }
                var _ = running.awaitOffer();
            }
            return running;
        }

        void end() {
            RunningClient running = process;
            process = null;
            failedNanos = timeline.nanoTime();
            if (running != null) {
                running.awaitEnd();
            }
        }
    }

    private NodeStatus status(String node, JsonNode answer) {
        String role = Roles.named(answer.path("role").asString());
        boolean counted = !answer.path("term").isNumber();
        terms.see(node, role);
        long term = counted ? terms.of(node, role.equals("leader")) : answer.path("term").asLong(0);
        String leader = role.equals("leader") ? node : name(answer.path("leader"));
        long commit = answer.path("commit").asLong(0);
        ObjectNode json =
                Message.JSON
                        .createObjectNode()
                        .put("id", node)
                        .put("role", role)
                        .put("votedFor", name(answer.path("vote")))
                        .put("leader", leader);
        if (!counted) {
            json.put("term", term);
        }
        if (answer.path("commit").isNumber()) {
            json.put("commitIndex", commit);
        }
        Snapshot snapshot = Snapshot.of(answer);
        long covered = snapshot == null ? 0 : snapshot.index();
        if (snapshot != null) {
            json.put("snapshotIndex", covered);
        }
        long last = Math.max(commit, covered);
        json.putNull("lastIndex").putNull("appliedIndex");
        JsonNode log = answer.path("log");
        JsonNode entries = log.isArray() ? log : log.path("entries");
        long from = firstIndex(log, entries, commit, covered);
        if (entries.isArray() && from > 0) {
            last = Math.max(covered, from + entries.size() - 1);
            json.put("lastIndex", last).putObject("log").put("from", from).set("entries", entries);
        }
        return new NodeStatus(
                node,
                true,
                role,
                term,
                leader,
                commit,
                commit,
                last,
                List.of(),
                null,
                json.toString(),
                counted);
    }

    /**
     * Returns the index of the first reported entry, or 0 if it is unknown. Without an index, the
     * entries count from 1, unless the log evidently starts later.
     *
     * @param covered the last index of the node's snapshot, or 0
     */
    private static long firstIndex(JsonNode log, JsonNode entries, long commit, long covered) {
        long guess = covered == 0 && commit <= entries.size() ? 1 : 0;
        return log.path("from").asLong(entries.path(0).path("index").asLong(guess));
    }

    /** Returns a node's name as the store writes it, or null for "nobody". */
    private static @Nullable String name(JsonNode node) {
        String name = node.isString() || node.isNumber() ? node.asString() : "";
        // Many stores write 0 or -1 for "nobody". If 0 is a node, its votes go unchecked.
        return name.isEmpty() || (node.isNumber() && node.asLong(0) <= 0) ? null : name;
    }

    @Override
    public void close() {
        closed = true;
        nodes.values().forEach(Node::end);
        workers.shutdownNow();
        var _ = ProcessGuard.LAB.endLeftBehind(folder);
    }
}
