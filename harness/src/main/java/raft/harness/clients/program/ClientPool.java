package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.JsonOperations.Answer;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.cluster.Timeline;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * The running copies of the user's client program, and the requests that wait for one.
 *
 * <p>Each program talks to one node and gets one request at a time. A program can be expensive, so
 * a node gets only a few. It gets one more if it answers but its programs cannot keep up. A node
 * that does not answer would gain nothing from more programs.
 *
 * <p>A request's timeout begins when a program gets the request. Before that, the request waits at
 * most as long again for a free program.
 */
final class ClientPool implements AutoCloseable {
    private static final int PER_NODE_MIN = 2;
    private static final int PER_NODE_MAX = 16;

    /** How many programs may run besides one for each logical client. */
    private static final int SPARE = 4;

    /** More starts at a time would only slow each other down. */
    private static final int STARTING_MAX = Math.max(4, Runtime.getRuntime().availableProcessors());

    /**
     * A program that is busy with one request for this long, and twice its timeout, is replaced.
     */
    private static final long STUCK_NANOS = 10_000_000_000L;

    /** Pause before a crashed program is restarted, so that it does not crash in a tight loop. */
    static final long RESTART_MILLIS = 500;

    /** A backlog must last as long as a program's start to justify one, within these limits. */
    private static final long BACKLOG_NANOS_MIN = 50_000_000;

    private static final long BACKLOG_NANOS_MAX = 1_000_000_000;

    /**
     * How a request ended.
     *
     * @param node the node whose program got the request, or null if that node is not to blame
     * @param body the program's answer, or null if none came
     */
    record Reply(Answer answer, @Nullable String node, @Nullable JsonNode body) {
        Completion.Operation completion(Invocation asked) {
            return Completion.Operation.of(
                    asked, answer.ending(), answer.value(), answer.detail(), node, 0, 0);
        }

        /** Returns the store's answer, or the program's if the program has not passed it on. */
        @Nullable String raw() {
            if (!(body instanceof ObjectNode fields)) {
                return null;
            }
            return fields.path("raw").isString()
                    ? fields.path("raw").asString()
                    : fields.deepCopy().without(List.of("in_reply_to", "msg_id")).toString();
        }
    }

    /**
     * Why a program has failed.
     *
     * @param isLasting whether it cannot start or broke the protocol, so that a retry is useless
     */
    record Problem(String words, boolean isLasting) {}

    private final class Node {
        final String name;
        final ArrayDeque<Client> idle = new ArrayDeque<>();
        final ArrayDeque<Request> waiting = new ArrayDeque<>();
        final Set<Client> clients = new LinkedHashSet<>();

        /** Since when answers have left a backlog: of reads (true), and of writes (false). */
        final Map<Boolean, Long> behindNanos = new HashMap<>();

        /** Up to this number, programs start as soon as a request has to wait. */
        int usualCount = PER_NODE_MIN;

        long crashedNanos = timeline.nanoTime() - RESTART_MILLIS * 1_000_000;
        @Nullable Problem problem;

        Node(String name) {
            this.name = name;
        }

        boolean hasJustCrashed() {
            return timeline.nanoTime() - crashedNanos < RESTART_MILLIS * 1_000_000;
        }

        long startingCount() {
            return clients.stream().filter(client -> !client.isReady).count();
        }
    }

    private final class Request {
        final Invocation invocation;
        final Consumer<Reply> result;
        final boolean isRead;
        long msgId;
        long sentNanos;
        boolean ended;

        Request(Invocation invocation, Consumer<Reply> result) {
            this.invocation = invocation;
            this.result = result;
            this.isRead = invocation.isRead();
        }

        boolean hasTaken(long nanos) {
            return timeline.nanoTime() - sentNanos > nanos;
        }
    }

    private final class Client implements ClientProcess.Listener {
        final Node node;
        final ClientProcess process = new ClientProcess(launcher, folder, this);
        final long startedNanos = timeline.nanoTime();
        @Nullable Request request;
        boolean isReady;

        Client(Node node) {
            this.node = node;
        }

        @Override
        public String received(Message message) {
            return ClientPool.this.received(this, message);
        }

        @Override
        public void ended(Problem problem) {
            ClientPool.this.ended(this, problem);
        }
    }

    private final ClientLauncher launcher;
    private final Timeline timeline;
    private final Path folder;
    private final long initMillis;
    private final Consumer<String> problems;
    private final Timeline.Timer timer;
    private final SortedMap<String, Node> nodes = new TreeMap<>();

    // Everything below, and all state of nodes, requests and clients, is guarded by this.
    private long nextMsgId = 1;
    private JsonNode initOk = Message.JSON.createObjectNode();
    private long startupNanos;
    private int countMax = Integer.MAX_VALUE;
    private boolean isLoaded;
    private boolean hasReaders;
    private boolean closed;

    /** Completes when a start has succeeded or failed. */
    private CompletableFuture<Boolean> startIsOver = new CompletableFuture<>();

    /**
     * @param folder for the programs' standard error, one file per node
     * @param initMillis how long a program may need to answer init
     * @param problems receives each failure of a program, as the end of a sentence
     */
    ClientPool(ClientLauncher launcher, Path folder, long initMillis, Consumer<String> problems) {
        this.launcher = launcher;
        this.timeline = launcher.timeline();
        this.timer = timeline.newTimer("client-timeouts");
        this.folder = folder;
        this.initMillis = initMillis;
        this.problems = problems;
        launcher.names().forEach(name -> nodes.put(name, new Node(name)));
    }

    Timeline timeline() {
        return timeline;
    }

    List<String> names() {
        return List.copyOf(nodes.keySet());
    }

    String address(String node) {
        return launcher.address(node);
    }

    private Node named(String name) {
        Node node = nodes.get(name);
        if (node == null) {
            throw new IllegalArgumentException("no node is called " + name);
        }
        return node;
    }

    /** Returns the body of the latest init_ok; an empty object if there was none. */
    synchronized JsonNode initOk() {
        return initOk;
    }

    synchronized int idleCount(String node) {
        return named(node).idle.size();
    }

    /** Returns why a program of this node has failed since the last call, or null. */
    synchronized @Nullable Problem takeProblem(String name) {
        Node node = named(name);
        Problem problem = node.problem;
        node.problem = problem != null && problem.isLasting ? problem : null;
        return problem;
    }

    // ---- Requests ----

    /**
     * From now on, writes leave one program of each node to reads. A leader that is cut off lets
     * writes hang, and its stale reads must still be seen.
     */
    synchronized void expectReads() {
        hasReaders = true;
    }

    /** Sends a request to a node. {@code result} is called once, and must not block. */
    synchronized void ask(String name, Invocation invocation, Consumer<Reply> result) {
        Node node = named(name);
        var request = new Request(invocation, result);
        if (closed) {
            end(request, Ending.CLOSED_UNSENT, "", null);
        } else if (JsonOperations.request(invocation) == null) {
            end(request, Ending.NOT_SUPPORTED, "by the client protocol", null);
        } else {
            node.waiting.add(request);
            serve(node);
            limitWait(node, request);
        }
    }

    private void limitWait(Node node, Request request) {
        if (node.waiting.contains(request)) {
            after(request.invocation.timeoutNanos(), () -> stopWaiting(node, request));
        }
    }

    private void stopWaiting(Node node, Request request) {
        if (!isLoaded && node.startingCount() > 0) {
            limitWait(node, request);
        } else if (node.waiting.remove(request)) {
            // Some programs keep waiting long after the lab has given up on their request.
            if (node.clients.stream().filter(client -> !isOverdue(client)).count() < PER_NODE_MIN) {
                grow(node);
            }
            end(
                    request,
                    Ending.TIMED_OUT_UNSENT,
                    "all client programs of the node were busy",
                    null);
        }
    }

    private static boolean isOverdue(Client client) {
        Request request = client.request;
        return request != null && request.hasTaken(3 * request.invocation.timeoutNanos() / 2);
    }

    private void serve(Node node) {
        while (!node.idle.isEmpty()) {
            boolean takesWrite = takesWrite(node);
            Request next =
                    node.waiting.stream()
                            .filter(request -> request.isRead || takesWrite)
                            .findFirst()
                            .orElse(null);
            if (next == null) {
                break;
            }
            node.waiting.remove(next);
            send(node.idle.remove(), next);
        }
        if (node.waiting.isEmpty()) {
            return;
        }
        if (!node.hasJustCrashed()) {
            if (node.clients.size() < node.usualCount && node.startingCount() == 0) {
                start(node);
            }
        } else if (node.clients.isEmpty()) {
            endWaiting(node, Ending.CLOSED_UNSENT, "the client program has ended");
        }
    }

    private boolean takesWrite(Node node) {
        long writing =
                node.clients.stream()
                        .filter(client -> client.request != null && !client.request.isRead)
                        .count();
        return !hasReaders
                || writing == 0
                || writing + 1 < node.clients.size() - node.startingCount();
    }

    private void send(Client client, Request request) {
        Node node = client.node;
        long timeoutNanos = request.invocation.timeoutNanos();
        request.msgId = nextMsgId++;
        request.sentNanos = timeline.nanoTime();
        client.request = request;
        ObjectNode body =
                Objects.requireNonNull(JsonOperations.request(request.invocation))
                        .put("msg_id", request.msgId)
                        .put("timeout", Math.max(1, timeoutNanos / 1_000_000));
        client.process.send(Message.of("c" + (request.invocation.process() + 1), node.name, body));
        after(
                timeoutNanos,
                () -> {
                    if (!request.ended) {
                        node.behindNanos.remove(request.isRead);
                        end(request, Ending.TIMED_OUT, "", node.name);
                    }
                });
        long stuckNanos = Math.max(STUCK_NANOS, 2 * timeoutNanos);
        after(
                stuckNanos,
                () -> {
                    if (request.equals(client.request)) {
                        problems.accept(
                                "needed more than "
                                        + stuckNanos / 1_000_000_000
                                        + " s for one request, so the lab ended it; set a timeout"
                                        + " on its calls to the store");
                        dismiss(client);
                        serve(node);
                    }
                });
    }

    private static void end(Request request, Ending ending, String detail, @Nullable String node) {
        end(request, new Reply(new Answer(ending, null, detail, false), node, null));
    }

    private static void end(Request request, Reply reply) {
        if (!request.ended) {
            request.ended = true;
            request.result.accept(reply);
        }
    }

    private static void endWaiting(Node node, Ending ending, String detail) {
        List<Request> requests = List.copyOf(node.waiting);
        node.waiting.clear();
        requests.forEach(request -> end(request, ending, detail, null));
    }

    private void after(long nanos, Runnable work) {
        if (!closed) {
            timer.after(
                    nanos,
                    () -> {
                        synchronized (this) {
                            work.run();
                        }
                    });
        }
    }

    /** Returns how the message breaks the protocol, or "". */
    private synchronized String received(Client client, Message message) {
        Node node = client.node;
        Request request = client.request;
        if (!node.clients.contains(client)) {
            return "";
        }
        if (!client.isReady) {
            if (!Init.isAnswer(message) || !message.type().equals("init_ok")) {
                return "the first message must be init_ok";
            }
            JsonNode declared = message.body().path("operations");
            if (!declared.isMissingNode()
                    && !(declared.isArray()
                            && declared.valueStream().allMatch(JsonNode::isString))) {
                return "\"operations\" must be a list such as [\"read\",\"write\"]";
            }
            client.isReady = true;
            initOk = message.body();
            startupNanos = timeline.nanoTime() - client.startedNanos;
            startIsOver.complete(true);
        } else if (request == null
                || message.body().path("in_reply_to").asLong(0) != request.msgId) {
            return "in_reply_to must be the msg_id of the request";
        } else if (!request.ended) {
            Answer answer = JsonOperations.answer(request.invocation, message.body());
            end(request, new Reply(answer, node.name, message.body()));
            if (answer.ending() == Ending.UNINTELLIGIBLE) {
                return answer.detail();
            }
            if (answer.ending() == Ending.DONE || answer.ending() == Ending.COMPARE_FAILED) {
                growIfBehind(node, request.isRead);
            }
        }
        client.request = null;
        node.idle.add(client);
        serve(node);
        return "";
    }

    // ---- Programs ----

    /** Starts one program for each node, and waits until all are ready or one has failed. */
    void startOneEach() throws InterruptedException {
        fill(_ -> 1);
    }

    /** Starts the programs for a load, and waits until all are ready or one has failed. */
    void startFor(int concurrency, ToIntFunction<String> wanted) throws InterruptedException {
        ToIntFunction<String> usual = name -> Math.max(PER_NODE_MIN, wanted.applyAsInt(name));
        synchronized (this) {
            nodes.values().forEach(node -> node.usualCount = usual.applyAsInt(node.name));
            countMax = Math.max(names().stream().mapToInt(usual).sum(), concurrency) + SPARE;
        }
        fill(startsOnDemand() ? _ -> PER_NODE_MIN : usual);
        synchronized (this) {
            isLoaded = true;
        }
    }

    /**
     * In virtual time, a start costs much of the processor, but a request hardly waits for it. So
     * most programs start only when they are needed.
     */
    private synchronized boolean startsOnDemand() {
        return !timeline.equals(Timeline.real())
                && !launcher.sharesProcess()
                && startupNanos < BACKLOG_NANOS_MIN;
    }

    private void fill(ToIntFunction<String> wanted) throws InterruptedException {
        for (Node node : nodes.values()) {
            for (int count = countAt(node); count < wanted.applyAsInt(node.name); count++) {
                // The first program may offer to serve all clients.
                awaitStarts(initOk().isEmpty() ? 0 : startingMax() - 1);
                startUnlessOneFailed(node);
            }
        }
        awaitStarts(0);
    }

    /** A seed must not depend on the number of processors. */
    private int startingMax() {
        return timeline.equals(Timeline.real()) ? STARTING_MAX : Integer.MAX_VALUE;
    }

    private synchronized int countAt(Node node) {
        return node.clients.size();
    }

    private synchronized void startUnlessOneFailed(Node node) {
        if (nodes.values().stream().allMatch(any -> any.problem == null)) {
            start(node);
        }
    }

    private void awaitStarts(int leftCount) throws InterruptedException {
        while (true) {
            var next = new CompletableFuture<Boolean>();
            synchronized (this) {
                if (closed || startingCount() <= leftCount) {
                    return;
                }
                startIsOver = next;
            }
            timeline.await(next, Timeline.FOREVER);
        }
    }

    private long startingCount() {
        return nodes.values().stream().mapToLong(Node::startingCount).sum();
    }

    private int count() {
        return nodes.values().stream().mapToInt(node -> node.clients.size()).sum();
    }

    /** Called after a node has served a request. Adds a program if such requests pile up. */
    private void growIfBehind(Node node, boolean isRead) {
        if (node.waiting.stream().noneMatch(request -> request.isRead == isRead)) {
            node.behindNanos.remove(isRead);
            return;
        }
        long now = timeline.nanoTime();
        long since = node.behindNanos.computeIfAbsent(isRead, _ -> now);
        if (now - since < Math.clamp(startupNanos, BACKLOG_NANOS_MIN, BACKLOG_NANOS_MAX)
                || !mayGrow(node)) {
            return;
        }
        if (count() >= countMax) {
            // The load follows the leader, so a former leader has programs to spare.
            nodes.values().stream()
                    .filter(other -> other.waiting.isEmpty() && !other.idle.isEmpty())
                    .filter(other -> other.clients.size() > other.usualCount)
                    .max(Comparator.comparingInt(other -> other.idle.size()))
                    .ifPresent(other -> dismiss(other.idle.getFirst()));
        }
        grow(node);
    }

    private boolean mayGrow(Node node) {
        return node.clients.size() < PER_NODE_MAX && startingCount() == 0 && !node.hasJustCrashed();
    }

    private void grow(Node node) {
        if (mayGrow(node) && count() < countMax) {
            start(node);
        }
    }

    private void start(Node node) {
        if (closed) {
            return;
        }
        var client = new Client(node);
        node.clients.add(client);
        client.process.start(node.name);
        after(
                initMillis * 1_000_000,
                () -> {
                    if (!client.isReady) {
                        client.process.end();
                        String words =
                                "did not answer init within %d s, so the lab ended it; it must print init_ok and flush its output"
                                        .formatted(initMillis / 1000);
                        ended(client, new Problem(words, true));
                    }
                });
    }

    /** Ends a program. Its end is no crash. */
    private static void dismiss(Client client) {
        client.node.clients.remove(client);
        client.node.idle.remove(client);
        client.process.end();
    }

    private synchronized void ended(Client client, Problem problem) {
        Node node = client.node;
        if (!node.clients.remove(client)) {
            return; // The lab has ended it.
        }
        node.idle.remove(client);
        node.crashedNanos = timeline.nanoTime();
        node.problem = problem;
        startIsOver.complete(true);
        problems.accept(problem.words);
        if (client.request != null) {
            end(client.request, Ending.UNKNOWN, "the client program " + problem.words, null);
        }
        serve(node);
    }

    @Override
    public void close() {
        List<Client> running = new ArrayList<>();
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            startIsOver.complete(true);
            for (Node node : nodes.values()) {
                endWaiting(node, Ending.CLOSED_UNSENT, "");
                for (Client client : List.copyOf(node.clients)) {
                    if (client.request != null) {
                        end(client.request, Ending.CLOSED, "", node.name);
                    }
                    dismiss(client);
                    running.add(client);
                }
            }
        }
        running.forEach(client -> client.process.awaitEnd());
        timer.close();
        var _ = ProcessGuard.LAB.endLeftBehind(folder);
    }
}
