package raft.harness.program;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.os.Signal;
import raft.harness.system.SystemClients;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs copies of the user's client program. The lab sends them operations as JSON lines, the same
 * lines that it sends to a {@code --bin} program. The programs forward the operations to the store
 * under test.
 *
 * <p>A program gets one request at a time, so it needs no threads. Each program talks to one node,
 * and gets that node's name and address in the init message. If all programs of a node are busy,
 * the lab starts another one, up to a limit. The lab ignores an answer that comes after the
 * request's timeout.
 */
public final class ClientPrograms implements SystemClients {
    private static final int PROGRAMS_PER_NODE_MAX = 16;

    /**
     * A program that is busy with one request for this long, and twice its timeout, is replaced.
     */
    private static final long STUCK_MILLIS = 10_000;

    /** Pause before a crashed program is restarted, so that it does not crash in a tight loop. */
    private static final long RESTART_MILLIS = 500;

    /** At startup, the lab aborts the run if a node's programs keep crashing for this long. */
    private static final long CRASHING_MILLIS = 4_000;

    /**
     * The timeout of the first probe. After each timeout it doubles, to learn if the node is slow.
     */
    private static final long PROBE_NANOS = 2_000_000_000L;

    private static final long PROBE_NANOS_MAX = 16_000_000_000L;

    /** A client that reports an error only after this long has probably waited for an answer. */
    private static final long WAITED_NANOS = 900_000_000;

    private static final long PROBE_PAUSE_MILLIS = 100;

    /** {@link #probe} adds the node's index to this key. No workload uses these keys. */
    private static final long PROBE_KEY = 1_000_000_000;

    private final Program program;
    private final Path folder;
    private final List<String> functions;
    private final Consumer<Completion> sink;
    private final Consumer<String> remarks;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("client-timeouts").daemon(true).factory());

    // Everything below is guarded by this.
    private final SortedMap<String, Node> nodes = new TreeMap<>();

    /**
     * Redirects writes from one node to another. An entry is set when a write gets error 11
     * (temporarily unavailable).
     */
    private final Map<String, Node> writeTo = new HashMap<>();

    private final Set<String> remarked = new HashSet<>();
    private long nextMsgId = 1;
    private JsonNode offer = Message.JSON.createObjectNode();
    private String lastWriter = "";
    private long probedNanos;
    private long firstWriteMillis = -1;
    private boolean begun;
    private boolean closed;

    /** The programs of one node, and the operations that wait for one of them. */
    private static final class Node {
        final String name;
        final String address;
        final ArrayDeque<Client> idle = new ArrayDeque<>();
        final ArrayDeque<Call> waiting = new ArrayDeque<>();
        final Set<Client> clients = new HashSet<>();
        int startingCount;
        long crashedNanos = System.nanoTime() - RESTART_MILLIS * 1_000_000;

        /** Why the last program failed, or "". */
        String problem = "";

        /** Whether the program cannot start or broke the protocol, so that a retry is useless. */
        boolean isWrong;

        Node(String name, InetSocketAddress address) {
            this.name = name;
            this.address = address.getAddress().getHostAddress() + ":" + address.getPort();
        }
    }

    /** An operation in progress. */
    private static final class Call {
        final Invocation invocation;
        final Consumer<? super Completion.Operation> result;
        Node node;
        int askedCount;
        boolean sent;
        boolean ended;

        Call(Invocation invocation, Node node, Consumer<? super Completion.Operation> result) {
            this.invocation = invocation;
            this.node = node;
            this.result = result;
        }
    }

    /** A program sent a message that makes no sense. */
    private static final class BrokenProtocolException extends Exception {
        private static final long serialVersionUID = 1;

        BrokenProtocolException(String problem, Message message) {
            super("broke the protocol: " + problem + ": " + Excerpt.of(message.line()));
        }
    }

    /** A running program. */
    private static final class Client {
        @Nullable NodeProcess process;
        @Nullable Call call;
        long msgId;
        boolean isReady;

        /** Whether the lab killed it because it did not answer. */
        boolean isStuck;
    }

    /**
     * @param nodes each node's name and the address that its clients get
     * @param folder for the programs' standard error, one file per node
     * @param functions the workload's operations, which the start may try
     * @param sink receives the completions
     * @param remarks receives sentences for the user
     */
    public ClientPrograms(
            Program program,
            Map<String, InetSocketAddress> nodes,
            Path folder,
            List<String> functions,
            Consumer<Completion> sink,
            Consumer<String> remarks) {
        this.program = program;
        this.folder = folder;
        this.functions = List.copyOf(functions);
        this.sink = sink;
        this.remarks = remarks;
        nodes.forEach((name, address) -> this.nodes.put(name, new Node(name, address)));
    }

    /** Whether the lab can send this operation to a client program. */
    public static boolean serves(String function) {
        return JsonOperations.REQUESTS.contains(function) && !function.equals("echo");
    }

    // ---- Operations ----

    @Override
    public synchronized void invoke(Invocation invocation) {
        Node own = named(invocation.node());
        Node first = invocation.isRead() ? own : writeTo.getOrDefault(invocation.node(), own);
        begin(new Call(invocation, first, sink));
    }

    private Node named(String name) {
        Node node = nodes.get(name);
        if (node == null) {
            throw new IllegalArgumentException("no node is called " + name);
        }
        return node;
    }

    private void begin(Call call) {
        if (closed) {
            end(call, Ending.CLOSED_UNSENT, null, "");
        } else if (JsonOperations.request(call.invocation) == null) {
            end(call, Ending.NOT_SUPPORTED, null, "by the client protocol");
        } else {
            after(call.invocation.timeoutNanos(), () -> giveUp(call));
            ask(call, call.node);
        }
    }

    private void after(long nanos, Runnable work) {
        if (closed) {
            return; // The timer has ended.
        }
        var planned =
                timer.schedule(
                        () -> {
                            synchronized (this) {
                                work.run();
                            }
                        },
                        nanos,
                        TimeUnit.NANOSECONDS);
        assert planned != null;
    }

    private void giveUp(Call call) {
        end(call, call.sent ? Ending.TIMED_OUT : Ending.TIMED_OUT_UNSENT, null, "");
    }

    private void end(Call call, Ending ending, @Nullable Value learnt, String detail) {
        if (!call.ended) {
            call.ended = true;
            if (!call.invocation.isRead()) {
                wrote(call, ending);
            }
            String node = call.sent ? call.node.name : null;
            call.result.accept(
                    Completion.Operation.of(call.invocation, ending, learnt, detail, node, 0, 0));
        }
    }

    private void wrote(Call call, Ending ending) {
        if (ending == Ending.DONE) {
            lastWriter = call.node.name;
            firstWriteMillis =
                    firstWriteMillis < 0 && probedNanos != 0
                            ? (System.nanoTime() - probedNanos) / 1_000_000
                            : firstWriteMillis;
        } else if (begun
                && call.sent
                && ending != Ending.REFUSED
                && ending != Ending.COMPARE_FAILED
                && ending != Ending.NOT_SUPPORTED) {
            // A leader that is cut off never says so. Look for its successor.
            writeTo.computeIfPresent(
                    call.invocation.node(),
                    (_, node) -> node.equals(call.node) ? after(node) : node);
        }
    }

    private Node after(Node node) {
        List<Node> all = List.copyOf(nodes.values());
        return all.get((all.indexOf(node) + 1) % all.size());
    }

    /** Returns the node that has acknowledged the latest write, or "". */
    synchronized String lastWriter() {
        return lastWriter;
    }

    /**
     * Returns whether one node took the first writes of all clients, because the others refused
     * them. Call it after {@link #awaitAnswers}.
     */
    synchronized boolean hasOneWriter() {
        return nodes.size() > 1
                && nodes.values().stream()
                                .map(node -> writeTo.getOrDefault(node.name, node))
                                .distinct()
                                .count()
                        == 1;
    }

    @Override
    public synchronized long firstWriteMillis() {
        return firstWriteMillis;
    }

    private void ask(Call call, Node node) {
        call.node = node;
        call.sent = false;
        call.askedCount++;
        node.waiting.add(call);
        serve(node);
    }

    /** Gives waiting operations to idle programs, and starts more programs if there are too few. */
    private void serve(Node node) {
        node.waiting.removeIf(call -> call.ended);
        while (!node.waiting.isEmpty() && !node.idle.isEmpty()) {
            send(node.idle.remove(), node.waiting.remove());
        }
        if (System.nanoTime() - node.crashedNanos < RESTART_MILLIS * 1_000_000) {
            refuse(node);
        }
        while (node.startingCount < node.waiting.size()
                && node.clients.size() < PROGRAMS_PER_NODE_MAX) {
            node.startingCount++;
            Client client = new Client();
            node.clients.add(client);
            Thread.ofPlatform()
                    .name("client-" + node.name)
                    .daemon(true)
                    .start(() -> run(client, node));
        }
    }

    private void refuse(Node node) {
        for (Call call : List.copyOf(node.waiting)) {
            end(call, Ending.NOT_CONNECTED, null, node.problem);
        }
        node.waiting.clear();
    }

    private void send(Client client, Call call) {
        ObjectNode body = JsonOperations.request(call.invocation);
        NodeProcess process = client.process;
        if (body == null || process == null) {
            throw new IllegalStateException("not ready for " + call.invocation);
        }
        long id = nextMsgId++;
        client.msgId = id;
        client.call = call;
        call.sent = true;
        body.put("msg_id", id).put("timeout", call.invocation.timeoutNanos() / 1_000_000);
        String from = "c" + (call.invocation.process() + 1);
        try {
            process.write(Message.of(from, call.node.name, body).line());
            process.flush();
        } catch (IOException e) {
            return; // The program has ended. Its thread notices that and ends the operation.
        }
        long stuckNanos = Math.max(STUCK_MILLIS * 1_000_000, 2 * call.invocation.timeoutNanos());
        after(
                stuckNanos,
                () -> {
                    if (client.call != null && client.msgId == id) {
                        remark(
                                "needed more than "
                                        + stuckNanos / 1_000_000_000
                                        + " s for one request; set a timeout on its calls to the"
                                        + " store");
                        client.isStuck = true;
                        process.signal(Signal.KILL);
                    }
                });
    }

    // ---- Programs ----

    /** Starts a program and reads its answers until it ends. */
    private void run(Client client, Node node) {
        String problem;
        boolean isWrong = false;
        try {
            NodeProcess process = NodeProcess.client(program, node.name, folder);
            synchronized (this) {
                client.process = process;
                if (closed) {
                    process.signal(Signal.KILL);
                }
                after(
                        Contact.INIT_MILLIS * 1_000_000,
                        () -> {
                            if (!client.isReady) {
                                process.signal(Signal.KILL);
                            }
                        });
            }
            try {
                process.write(new Init(node.name, names(), 0, 0, false).to(node.address).line());
                process.flush();
                while (true) {
                    Message message = process.output.next();
                    if (message == null) {
                        problem = process.epitaph();
                        break;
                    }
                    synchronized (this) {
                        received(client, node, message);
                    }
                }
            } catch (Message.NotAMessageException | BrokenProtocolException e) {
                problem = String.valueOf(e.getMessage());
                isWrong = true;
            } catch (IOException e) {
                problem = process.epitaph();
            }
            process.kill();
        } catch (IOException e) {
            problem = "could not be started: " + e.getMessage();
            isWrong = true;
        }
        ended(client, node, problem, isWrong);
    }

    private synchronized List<String> names() {
        return List.copyOf(nodes.keySet());
    }

    private void received(Client client, Node node, Message message)
            throws BrokenProtocolException {
        if (!client.isReady) {
            if (!Init.isAnswer(message) || !message.type().equals("init_ok")) {
                throw new BrokenProtocolException("the first message must be init_ok", message);
            }
            client.isReady = true;
            offer = message.body();
            node.startingCount--;
        } else {
            Call call = client.call;
            long id = message.body().path("in_reply_to").asLong(0);
            if (call == null || id != client.msgId) {
                throw new BrokenProtocolException(
                        "in_reply_to must be the msg_id of the request", message);
            }
            client.call = null;
            answered(call, message);
        }
        node.idle.add(client);
        serve(node);
    }

    private void answered(Call call, Message message) throws BrokenProtocolException {
        if (call.ended) {
            return;
        }
        JsonOperations.Answer answer = JsonOperations.answer(call.invocation, message.body());
        if (answer.another()) {
            Node next = after(call.node);
            if (!call.invocation.isRead()) {
                writeTo.put(call.invocation.node(), next);
            } else if (call.askedCount < nodes.size()) {
                ask(call, next);
                return;
            }
        }
        end(call, answer.ending(), answer.value(), answer.detail());
        if (answer.ending() == Ending.UNINTELLIGIBLE) {
            throw new BrokenProtocolException(answer.detail(), message);
        }
    }

    private synchronized void ended(Client client, Node node, String problem, boolean isWrong) {
        node.clients.remove(client);
        node.idle.remove(client);
        node.startingCount -= client.isReady ? 0 : 1;
        if (client.isStuck) {
            return; // The user was told, and the request ends with its timeout.
        }
        node.crashedNanos = System.nanoTime();
        node.problem = problem;
        node.isWrong |= isWrong;
        if (begun && !closed) {
            remark(problem);
        }
        Call call = client.call;
        if (call != null) {
            end(call, Ending.CONNECTION_LOST, null, problem);
        }
        if (!closed) {
            refuse(node);
        }
    }

    /** Tells the user once about each problem. Texts that differ only in numbers count as one. */
    private void remark(String problem) {
        if (remarked.add(problem.replaceAll("\\d+", ""))) {
            remarks.accept("the client " + program.name() + " " + problem);
        }
    }

    // ---- Start and end ----

    @Override
    public void awaitAnswers(long timeoutMillis) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + timeoutMillis * 1_000_000;
        synchronized (this) {
            probedNanos = System.nanoTime();
        }
        List<Thread> probes = new ArrayList<>();
        Map<String, String> problems = new TreeMap<>();
        Map<String, String> refusing = new ConcurrentHashMap<>();
        for (String node : names()) {
            probes.add(
                    Thread.startVirtualThread(
                            () -> {
                                String problem = probe(node, deadline, refusing);
                                synchronized (problems) {
                                    problems.put(node, problem);
                                }
                            }));
        }
        for (Thread probe : probes) {
            probe.join();
        }
        if (problems.containsValue("")) {
            problems.putAll(refusing);
        }
        for (String problem : problems.values()) {
            if (!problem.isEmpty()) {
                throw new IOException(problem);
            }
        }
        synchronized (this) {
            begun = true;
        }
    }

    /**
     * Tries each {@link Probe} at one node. Retries the read and the write until the deadline.
     * Returns what is wrong, or "".
     *
     * @param refusing this method adds an error text to it if the node refuses writes. If another
     *     node works, the user sees that text instead of the return value
     */
    private String probe(String node, long deadline, Map<String, String> refusing) {
        Value key = Value.of(PROBE_KEY + names().indexOf(node));
        long crashingSince = 0;
        long timeoutNanos = PROBE_NANOS;
        for (Probe probe : Probe.of(functions, key)) {
            while (true) {
                long asked = System.nanoTime();
                CompletableFuture<Completion.Operation> result = new CompletableFuture<>();
                synchronized (this) {
                    Node own = named(node);
                    var invocation =
                            new Invocation(
                                    0, node, probe.f(), probe.key(), probe.value(), timeoutNanos);
                    begin(new Call(invocation, writeTo.getOrDefault(node, own), result::complete));
                }
                Completion.Operation answer = result.join();
                boolean crashed;
                String problem;
                synchronized (this) {
                    Node own = named(node);
                    problem = own.problem;
                    crashed = !problem.isEmpty();
                    own.problem = "";
                    if (own.isWrong) {
                        return "the client " + program.name() + " " + problem;
                    }
                }
                if (answer.type() == HistoryEvent.Type.OK) {
                    Value found = probe.found(answer.value());
                    if (!(found instanceof Value.Nil)) {
                        return node
                                + " returned "
                                + Value.shown(found)
                                + " for a key that was never written; the client must answer null"
                                + " for a missing key, and the store must not hold data of an"
                                + " earlier run";
                    }
                    break;
                }
                // A store without compare-and-set can still be tested.
                if (probe.kind().equals("cas") && !crashed) {
                    break;
                }
                if (probe.f().equals(TxnStep.FUNCTION)
                        && Ending.NOT_SUPPORTED.isIn(answer.error())) {
                    return "the client "
                            + program.name()
                            + " has no transactions; give it the request txn (docs/clients.md), or"
                            + " use --workload register";
                }
                long now = System.nanoTime();
                crashingSince = !crashed ? 0 : crashingSince == 0 ? now : crashingSince;
                if (crashed && now - crashingSince > CRASHING_MILLIS * 1_000_000) {
                    return "the client "
                            + program.name()
                            + " "
                            + problem
                            + " (full log: "
                            + NodeProcess.clientLog(folder, node)
                            + ")";
                }
                boolean timedOut =
                        Ending.TIMED_OUT.isIn(answer.error()) || now - asked >= timeoutNanos;
                timeoutNanos =
                        timedOut ? Math.min(PROBE_NANOS_MAX, 2 * timeoutNanos) : timeoutNanos;
                if (now - deadline > 0) {
                    String error = String.valueOf(answer.error());
                    if (probe.kind().equals("write")
                            && error.startsWith(Ending.UNKNOWN.error(""))) {
                        refusing.put(
                                node,
                                node
                                        + " refuses writes; if it is a follower, the client should"
                                        + " answer code 11 (temporarily unavailable), but it"
                                        + " answered: "
                                        + error);
                    }
                    return "every "
                            + probe.f()
                            + " failed at "
                            + node
                            + " ("
                            + named(node).address
                            + "): "
                            + answer.error()
                            + "; "
                            + advice(timedOut, now - asked);
                }
                try {
                    // After a refusal, the next attempt asks another node.
                    Thread.sleep(
                            crashed
                                    ? RESTART_MILLIS
                                    : Ending.REFUSED.isIn(answer.error())
                                            ? PROBE_PAUSE_MILLIS / names().size()
                                            : PROBE_PAUSE_MILLIS);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return "interrupted while the clients started";
                }
            }
        }
        return "";
    }

    /** Says what to do about a node that accepts connections, but whose probes all fail. */
    private static String advice(boolean timedOut, long waitedNanos) {
        String waited = String.format(Locale.ROOT, "%.1f s", waitedNanos / 1e9);
        if (timedOut) {
            return "the node accepts connections, but no answer came within "
                    + waited
                    + ", far more than a usual --timeout; check that --port is the port for"
                    + " clients, and raise --startup only if the node is still starting";
        }
        return waitedNanos > WAITED_NANOS
                ? "the client gave up after "
                        + waited
                        + "; if answers take longer, raise the client's own timeout and --timeout"
                : "check --port, or give the node more time with --startup";
    }

    @Override
    public void close() {
        List<NodeProcess> processes = new ArrayList<>();
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            for (Node node : nodes.values()) {
                node.waiting.forEach(call -> end(call, Ending.CLOSED_UNSENT, null, ""));
                for (Client client : node.clients) {
                    if (client.call != null) {
                        end(client.call, Ending.CLOSED, null, "");
                    }
                    if (client.process != null) {
                        processes.add(client.process);
                    }
                }
            }
        }
        processes.forEach(NodeProcess::kill);
        timer.shutdownNow();
        Map<String, String> left = ProcessGuard.LAB.endLeftBehind(folder);
        assert left != null;
    }

    @Override
    public synchronized boolean handlesTimeouts() {
        return offer.path("kit").asBoolean(false);
    }

    /** Returns the body of the client's init_ok. */
    synchronized JsonNode offer() {
        return offer;
    }
}
