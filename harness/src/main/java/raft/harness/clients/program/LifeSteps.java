package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Timeline;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Runs the steps that a client has for the life of a cluster: once after the first start, after
 * each start of a node, and the test for "ready". It repeats each step until it succeeds.
 */
final class LifeSteps implements AutoCloseable {
    private static final String FIRST_START = "after_first_start";
    private static final String EACH_START = "after_each_start";
    private static final String READY = "is_ready_to_serve";

    private static final long ATTEMPT_MILLIS = 30_000;
    private static final long GRACE_MILLIS = 2_000;
    private static final long PAUSE_MILLIS = 100;

    /**
     * How an attempt ended.
     *
     * @param error "" for a success
     * @param isRefusal whether the node has only said that it cannot do this, or not yet
     */
    private record Attempt(JsonNode answer, String error, boolean isRefusal) {}

    private final ClientLauncher launcher;
    private final Timeline timeline;
    private final Path folder;
    private final List<String> declared;
    private final RepeatedErrors errors;
    private final ExecutorService workers;
    private final Map<String, Future<?>> restarts = new ConcurrentHashMap<>();

    /** The last error of each node whose step has not succeeded since the node's latest start. */
    private final Map<String, String> unfinished = new ConcurrentSkipListMap<>();

    /**
     * @param folder for the clients' standard error
     * @param offer the body of the client's init_ok
     */
    LifeSteps(ClientLauncher launcher, Path folder, JsonNode offer, Consumer<String> remarks) {
        this.launcher = launcher;
        this.timeline = launcher.timeline();
        this.workers = timeline.newThreads("client-steps");
        this.folder = folder;
        this.declared = offer.path("steps").valueStream().map(step -> step.asString("")).toList();
        this.errors = new RepeatedErrors(remarks, timeline);
    }

    /**
     * Prepares a cluster whose nodes have just started.
     *
     * @throws IOException with one sentence that says what is wrong
     */
    void setUp(long deadlineNanos) throws IOException, InterruptedException {
        if (declared.contains(FIRST_START)) {
            JsonNode secret = repeat(FIRST_START, launcher.names(), deadlineNanos).path("secret");
            if (!secret.isMissingNode() && !secret.isNull()) {
                launcher.tell(secret.isString() ? secret.asString() : secret.toString());
            }
        }
        for (String step : List.of(EACH_START, READY)) {
            if (declared.contains(step)) {
                atAllNodes(step, deadlineNanos);
            }
        }
    }

    /** The nodes may wait for each other, so they get the step at the same time. */
    private void atAllNodes(String step, long deadlineNanos)
            throws IOException, InterruptedException {
        List<Future<JsonNode>> all = new ArrayList<>();
        for (String node : launcher.names()) {
            all.add(workers.submit(() -> repeat(step, List.of(node), deadlineNanos)));
        }
        try {
            for (Future<JsonNode> one : all) {
                timeline.await(one, Timeline.FOREVER);
                one.get();
            }
        } catch (ExecutionException e) {
            throw new IOException(
                    e.getCause() == null ? step + " failed" : e.getCause().getMessage(), e);
        }
    }

    /**
     * Returns the answer of the first success.
     *
     * @param nodes the step begins at the first, and goes to the next after a refusal
     */
    private JsonNode repeat(String step, List<String> nodes, long deadlineNanos)
            throws IOException, InterruptedException {
        int turn = 0;
        try (var asker = new Asker()) {
            while (true) {
                String node = nodes.get(turn % nodes.size());
                long leftMillis = (deadlineNanos - timeline.nanoTime()) / 1_000_000;
                Attempt attempt =
                        asker.ask(step, node, Math.clamp(leftMillis, GRACE_MILLIS, ATTEMPT_MILLIS));
                if (attempt.error.isEmpty()) {
                    return attempt.answer;
                }
                if (timeline.nanoTime() - deadlineNanos > 0) {
                    throw new IOException(
                            "the client's %s kept failing at %s: %s; correct it, or give the nodes more time with --startup"
                                    .formatted(step, node, attempt.error));
                }
                errors.note(step, node, attempt.error, attempt.isRefusal);
                turn += attempt.isRefusal ? 1 : 0;
                timeline.sleep(PAUSE_MILLIS);
            }
        } catch (IOException e) {
            throw new IOException(e.getMessage() + " (the clients' logs: " + folder + ")", e);
        }
    }

    /**
     * Begins the step for a node that has been started again, and returns at once: the step may
     * need other nodes, which a fault keeps down.
     */
    synchronized void restarted(String node) {
        if (declared.contains(EACH_START) && !workers.isShutdown()) {
            Future<?> earlier = restarts.put(node, workers.submit(() -> repeatAfterRestart(node)));
            if (earlier != null) {
                earlier.cancel(true);
            }
        }
    }

    private void repeatAfterRestart(String node) {
        try (var asker = new Asker()) {
            while (true) {
                String error;
                try {
                    error = asker.ask(EACH_START, node, ATTEMPT_MILLIS).error;
                } catch (IOException e) {
                    error = String.valueOf(e.getMessage());
                }
                if (Thread.interrupted()) {
                    return;
                }
                if (error.isEmpty()) {
                    unfinished.remove(node);
                    return;
                }
                unfinished.put(node, error);
                timeline.sleep(asker.client == null ? ClientPool.RESTART_MILLIS : PAUSE_MILLIS);
            }
        } catch (InterruptedException e) {
            // The node was started once more, or the run has ended.
        }
    }

    /** Names the nodes that may be of no use, because their step has not succeeded. */
    List<String> warnings() {
        return unfinished.entrySet().stream()
                .map(node ->
                        "the client's %s has not succeeded since %s last started: %s"
                                .formatted(EACH_START, node.getKey(), node.getValue()))
                .toList();
    }

    /** Uses one client for all attempts at the same node. */
    private final class Asker implements AutoCloseable {
        @Nullable RunningClient client;
        private String clientNode = "";
        private long msgId = 1;

        /**
         * @throws IOException if the client itself has failed
         */
        Attempt ask(String step, String node, long millis) throws IOException {
            JsonNode answer;
            try {
                ObjectNode body =
                        Message.JSON
                                .createObjectNode()
                                .put("type", step)
                                .put("msg_id", ++msgId)
                                .put("timeout", millis);
                answer =
                        clientOf(node)
                                .exchange(Message.of("c0", node, body), millis + GRACE_MILLIS);
            } catch (IOException e) {
                close();
                throw new IOException("in " + step + ", " + e.getMessage(), e);
            }
            if (!answer.path("type").asString("").equals(step + "_ok")) {
                return new Attempt(
                        answer,
                        answer.path("text").asString("the answer was " + answer.path("type")),
                        answer.path("code").asInt(0) == JsonOperations.TEMPORARILY_UNAVAILABLE);
            }
            boolean isDone = !step.equals(READY) || answer.path("ready").asBoolean(false);
            return new Attempt(answer, isDone ? "" : "the node is not ready", !isDone);
        }

        private RunningClient clientOf(String node) throws IOException {
            RunningClient known = client;
            if (known == null || !clientNode.equals(node)) {
                close();
                known = launcher.start(node, folder);
                client = known;
                clientNode = node;
                var _ = known.awaitOffer();
            }
            return known;
        }

        @Override
        public void close() {
            if (client != null) {
                client.end();
                client = null;
            }
        }
    }

    @Override
    public synchronized void close() {
        workers.shutdownNow();
    }
}
