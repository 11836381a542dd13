package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.clients.program.ClientPool.Problem;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Offer;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.cluster.Timeline;
import raft.harness.cluster.UnservedException;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Finds out at the start of a run whether each node and its client program work, and which
 * operations they have.
 *
 * <p>A client may declare its operations in init_ok, and then gets no others. A client that
 * declares nothing gets a {@link Probe} for each operation of the workload. In both cases, the
 * answer "not supported" removes an operation: a client cannot know what its store lacks.
 */
final class ClientProbes {
    /** The lab aborts the run if a node's programs keep crashing for this long. */
    private static final long CRASHING_MILLIS = 4_000;

    /**
     * The timeout of the first probe. After each timeout it doubles, to learn if the node is slow.
     */
    private static final long PROBE_NANOS = 2_000_000_000L;

    private static final long PROBE_NANOS_MAX = 16_000_000_000L;

    /** A client that reports an error only after this long has probably waited for an answer. */
    private static final long WAITED_NANOS = 900_000_000;

    private static final long PAUSE_MILLIS = 100;

    /** The start ends if all reads fail for this long while writes succeed. */
    private static final long UNREADABLE_NANOS = 2_000_000_000L;

    /** Added to a node's key for a write that must leave that key without a value. */
    private static final long SPARE_KEY_OFFSET = 50;

    /** Each node's probes use this key plus the node's index. */
    private static final long FIRST_KEY = Invocation.FIRST_PROBE_KEY;

    private final ClientPool pool;
    private final Timeline timeline;
    private final String client;
    private final Path folder;
    private final List<String> functions;
    private final RepeatedErrors errors;
    private final BiConsumer<Invocation, Consumer<Completion.Operation>> clients;
    private final Set<String> unsupported = ConcurrentHashMap.newKeySet();

    /** The nodes at which a probe has succeeded. */
    private final Set<String> served = ConcurrentHashMap.newKeySet();

    private final AtomicLong firstWriteMillis = new AtomicLong(-1);

    /**
     * The errors of nodes that refuse writes. If another node works, the user sees this text
     * instead of the node's usual one.
     */
    private final Map<String, String> refusing = new ConcurrentHashMap<>();

    /** The write that shows this failure changes those of the other nodes, so it comes first. */
    private volatile @Nullable UnservedException ofReadsOnly;

    private volatile boolean isRunning;

    /**
     * @param program the name of the client program
     * @param functions the workload's operations
     * @param clients runs an operation as a logical client would
     */
    ClientProbes(
            ClientPool pool,
            String program,
            Path folder,
            List<String> functions,
            RepeatedErrors errors,
            BiConsumer<Invocation, Consumer<Completion.Operation>> clients) {
        this.pool = pool;
        this.timeline = pool.timeline();
        this.client = "the client " + program;
        this.folder = folder;
        this.functions = List.copyOf(functions);
        this.errors = errors;
        this.clients = clients;
    }

    /** Returns false if the client has declared other operations, or has refused this one. */
    boolean mayHave(String operation) {
        JsonNode declared = pool.initOk().path("operations");
        return !unsupported.contains(operation)
                && (declared.isMissingNode()
                        || declared.valueStream().anyMatch(f -> f.asString().equals(operation)));
    }

    /** Returns the operations that were declared, or else probed. Call it after {@link #run}. */
    Offer offer() {
        boolean declares = pool.initOk().has("operations");
        List<String> probed = Probe.of(functions, FIRST_KEY).stream().map(Probe::f).toList();
        return new Offer(
                Offer.ALL.operations().stream()
                        .filter(f -> mayHave(f) && (declares || probed.contains(f)))
                        .collect(Collectors.toSet()));
    }

    /** Returns the time from the first probe to the first successful write, or -1. */
    long firstWriteMillis() {
        return firstWriteMillis.get();
    }

    /** Returns the body of the client's init_ok. */
    JsonNode initOk() {
        return pool.initOk();
    }

    private List<Probe> probes(String node) {
        return Probe.of(functions, FIRST_KEY + pool.names().indexOf(node));
    }

    /**
     * Starts a program for each node.
     *
     * @throws IOException with one sentence, if the program cannot work
     */
    void startClients() throws IOException, InterruptedException {
        long crashingUntil = timeline.nanoTime() + CRASHING_MILLIS * 1_000_000;
        for (String crash = startOneEach(); !crash.isEmpty(); crash = startOneEach()) {
            if (timeline.nanoTime() - crashingUntil > 0) {
                throw new IOException(crash);
            }
            timeline.sleep(ClientPool.RESTART_MILLIS);
        }
    }

    /**
     * Describes a crash that has left the lab without any init_ok, or returns "". Without one, it
     * does not know which steps must come before the probes.
     */
    private String startOneEach() throws IOException, InterruptedException {
        pool.startOneEach();
        String crash = "";
        for (String node : pool.names()) {
            Problem problem = pool.takeProblem(node);
            if (problem != null && problem.isLasting()) {
                throw new IOException(client + " " + problem.words());
            }
            if (problem != null && pool.initOk().isEmpty()) {
                crash = crashed(node, problem);
            }
        }
        return crash;
    }

    private String crashed(String node, Problem crash) {
        return "%s %s (full log: %s)"
                .formatted(client, crash.words(), NodeProcess.clientLog(folder, node));
    }

    /**
     * Probes all nodes.
     *
     * @throws IOException with one sentence that says what is wrong
     */
    void run(long deadline) throws IOException, InterruptedException {
        long begin = timeline.nanoTime();
        Map<String, IOException> problems = new ConcurrentSkipListMap<>();
        ExecutorService threads = timeline.newThreads("client-probes");
        List<Future<?>> all = new ArrayList<>();
        for (String node : pool.names()) {
            all.add(
                    threads.submit(() -> {
                        try {
                            probe(node, begin, deadline);
                        } catch (IOException e) {
                            problems.put(node, e);
                        }
                    }));
        }
        isRunning = true;
        try {
            for (Future<?> one : all) {
                timeline.await(one, Timeline.FOREVER);
            }
        } finally {
            isRunning = false;
            threads.shutdownNow();
        }
        if (problems.size() < all.size()) {
            refusing.forEach((node, words) -> problems.put(node, new IOException(words)));
        }
        if (!problems.isEmpty()) {
            throw Objects.requireNonNullElse(ofReadsOnly, problems.values().iterator().next());
        }
    }

    boolean isRunning() {
        return isRunning;
    }

    /** Sends a read through each idle program, because a program's first request is often slow. */
    void warmUp() throws InterruptedException {
        List<Future<?>> done = new ArrayList<>();
        for (String node : pool.names()) {
            for (Probe read : probes(node)) {
                if (read.kind().equals("read") && mayHave(read.f())) {
                    int count = pool.idleCount(node);

                    for (int i = 0; i < count; i++) {
                        var reply = new CompletableFuture<ClientPool.Reply>();
                        done.add(reply);
                        pool.ask(node, read.at(node, PROBE_NANOS), reply::complete);
                    }
                }
            }
        }
        for (Future<?> reply : done) {
            timeline.await(reply, Timeline.FOREVER);
        }
    }

    /**
     * Tries each {@link Probe} at one node. Retries reads and writes until the deadline.
     *
     * @throws IOException with what is wrong
     */
    private void probe(String node, long begin, long deadline) throws IOException {
        long crashingSince = 0;
        long timeoutNanos = PROBE_NANOS;
        long checked = begin;
        boolean tookWrite = false;
        for (Probe probe : probes(node)) {
            while (mayHave(probe.f())) {
                if (ofReadsOnly != null) {
                    throw ofReadsOnly;
                }
                long asked = timeline.nanoTime();
                Completion.Operation answer = ask(node, probe, timeoutNanos);
                long now = timeline.nanoTime();
                Problem crash = pool.takeProblem(node);
                if (crash != null && crash.isLasting()) {
                    throw new IOException(client + " " + crash.words());
                }
                if (answer.type() == HistoryEvent.Type.OK) {
                    Value found = probe.found(answer.value());
                    if (!(found instanceof Value.Nil)) {
                        throw new IOException(
                                node
                                        + " returned "
                                        + Value.shown(found)
                                        + " for a key that was never written; the client must"
                                        + " answer null for a missing key, and the store must not"
                                        + " hold data of an earlier run");
                    }
                    if (probe.kind().equals("write")) {
                        firstWriteMillis.compareAndSet(-1, (now - begin) / 1_000_000);
                    }
                    break;
                }
                if (Ending.NOT_SUPPORTED.isIn(answer.error())) {
                    unsupported.add(probe.f());
                    break;
                }
                // The self-test looks closer at the compare-and-set.
                if (probe.kind().equals("cas") && crash == null) {
                    break;
                }
                crashingSince = crash == null ? 0 : crashingSince == 0 ? now : crashingSince;
                if (crash != null && now - crashingSince > CRASHING_MILLIS * 1_000_000) {
                    throw new IOException(crashed(node, crash));
                }
                boolean timedOut =
                        Ending.TIMED_OUT.isIn(answer.error()) || now - asked >= timeoutNanos;
                timeoutNanos =
                        timedOut ? Math.min(PROBE_NANOS_MAX, 2 * timeoutNanos) : timeoutNanos;
                if (now - deadline > 0) {
                    throw givenUp(
                            node, probe, String.valueOf(answer.error()), timedOut, now - asked);
                }
                if (!timedOut && isUnreadable(probe, answer) && now - checked > UNREADABLE_NANOS) {
                    boolean tookWriteBefore = tookWrite;
                    tookWrite = takesSpareWrite(node);
                    checked = timeline.nanoTime();
                    if (tookWriteBefore && tookWrite && served.isEmpty()) {
                        throw onlyReadsFail(
                                failure(node, probe, String.valueOf(answer.error())),
                                "writes succeed, so check how the client reads a key that has no"
                                        + " value");
                    }
                }
                if (crash == null) {
                    errors.note(
                            probe.f(),
                            node,
                            String.valueOf(answer.error()),
                            timedOut || Ending.REFUSED.isIn(answer.error()));
                }
                try {
                    // After a refusal, the next attempt asks another node.
                    timeline.sleep(
                            crash != null
                                    ? ClientPool.RESTART_MILLIS
                                    : Ending.REFUSED.isIn(answer.error())
                                            ? PAUSE_MILLIS / pool.names().size()
                                            : PAUSE_MILLIS);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IOException("interrupted while the clients started", e);
                }
            }
        }
    }

    /** Returns whether a node has answered a read with an error, and none has ever served one. */
    private boolean isUnreadable(Probe probe, Completion.Operation answer) {
        return probe.kind().equals("read")
                && served.isEmpty()
                && Ending.UNKNOWN.isIn(answer.error());
    }

    /** A write shows that the cluster is up, so that waiting cannot mend the reads. */
    private boolean takesSpareWrite(String node) {
        long key = FIRST_KEY + SPARE_KEY_OFFSET + pool.names().indexOf(node);
        for (Probe write : Probe.of(functions, key)) {
            if (write.kind().equals("write") && mayHave(write.f())) {
                return pool.names().stream()
                        .anyMatch(
                                _ -> send(node, write, PROBE_NANOS).type() == HistoryEvent.Type.OK);
            }
        }
        return false;
    }

    private Completion.Operation send(String node, Probe probe, long timeoutNanos) {
        CompletableFuture<Completion.Operation> result = new CompletableFuture<>();
        clients.accept(probe.at(node, timeoutNanos), result::complete);
        return timeline.join(result);
    }

    private Completion.Operation ask(String node, Probe probe, long timeoutNanos) {
        Completion.Operation answer = send(node, probe, timeoutNanos);
        if (answer.type() == HistoryEvent.Type.OK) {
            served.add(node);
        }
        return answer;
    }

    private UnservedException givenUp(
            String node, Probe probe, String error, boolean timedOut, long waitedNanos) {
        String failure = failure(node, probe, error);
        if (probe.kind().equals("read") && succeeds(node, "write")) {
            return onlyReadsFail(
                    failure,
                    succeeds(node, "read")
                            ? "a write then succeeded, and so did the next read; check whether"
                                    + " reads wait for a first write or fail for a missing key"
                            : "a write succeeded, so only reads fail; check how the node and the"
                                    + " client read");
        }
        boolean mayLackLeader =
                timedOut || waitedNanos > WAITED_NANOS || Ending.REFUSED.isIn(error);
        return new UnservedException(
                failure,
                advice(node, timedOut, waitedNanos),
                mayLackLeader
                        ? UnservedException.Obstacle.MAYBE_NO_LEADER
                        : UnservedException.Obstacle.OTHER);
    }

    private UnservedException onlyReadsFail(String failure, String advice) {
        var found = new UnservedException(failure, advice, UnservedException.Obstacle.OTHER);
        ofReadsOnly = found;
        return found;
    }

    /** After a refusal, the next attempt asks another node. */
    private boolean succeeds(String node, String kind) {
        Probe chosen =
                probes(node).stream()
                        .filter(probe -> probe.kind().equals(kind) && mayHave(probe.f()))
                        .findFirst()
                        .orElse(null);
        for (int i = 0; chosen != null && i < pool.names().size(); i++) {
            Completion.Operation answer = ask(node, chosen, PROBE_NANOS);
            if (!Ending.REFUSED.isIn(answer.error())) {
                return answer.type() == HistoryEvent.Type.OK;
            }
        }
        return false;
    }

    private String failure(String node, Probe probe, String error) {
        if (probe.kind().equals("write") && Ending.UNKNOWN.isIn(error)) {
            refusing.put(
                    node,
                    node
                            + " refuses writes; if it is a follower, the client should answer code"
                            + " 11 (temporarily unavailable), but it answered: "
                            + error);
        }
        return "every %s failed at %s (%s): %s"
                .formatted(probe.f(), node, pool.address(node), error);
    }

    /** Says what to do about a node that accepts connections, but whose probes all fail. */
    private String advice(String node, boolean timedOut, long waitedNanos) {
        String waited = String.format(Locale.ROOT, "%.1f s", waitedNanos / 1e9);
        if (timedOut) {
            return "the node accepts connections, but no answer came within "
                    + waited
                    + ", far more than a usual --timeout; "
                    + (served.contains(node)
                            ? "reads work, so check how the node commits a write"
                            : "check that --port is the port for clients");
        }
        return waitedNanos > WAITED_NANOS
                ? "the client gave up after "
                        + waited
                        + "; if answers take longer, raise the client's own timeout and --timeout"
                : "remove the cause of this error";
    }
}
