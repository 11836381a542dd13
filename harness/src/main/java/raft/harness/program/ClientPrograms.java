package raft.harness.program;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ClientSide;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Offer;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.program.ClientPool.Reply;
import raft.harness.system.SystemClients;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Runs operations through the user's client program, which forwards them to the store under test.
 * The program gets the same JSON lines as a {@code --bin} program.
 *
 * <p>This class chooses the node for each operation. {@link ClientPool} has the running programs,
 * and {@link ClientProbes} finds out at the start what they can do.
 */
public final class ClientPrograms implements SystemClients, ClientSide {
    /** A JVM on a busy machine can need more than ten seconds. */
    private static final long INIT_MILLIS = 30_000;

    /** A node begins a load with its share of the logical clients, within these limits. */
    private static final int FIRST_PROGRAMS_MIN = 3;

    private static final int FIRST_PROGRAMS_MAX = 4;

    private final Program program;
    private final ClientPool pool;
    private final ClientProbes probes;
    private final List<String> names;
    private final Consumer<Completion> sink;
    private final Consumer<String> remarks;

    /** Redirects writes from one node to another, after the node has not taken one. */
    private final Map<String, String> writeTo = new ConcurrentHashMap<>();

    private final Map<Long, String> rawAnswers = new ConcurrentHashMap<>();
    private final Set<String> remarked = ConcurrentHashMap.newKeySet();
    private volatile String lastWriter = "";
    private volatile boolean begun;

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
        this.sink = sink;
        this.remarks = remarks;
        this.pool = new ClientPool(program, nodes, folder, INIT_MILLIS, this::remark);
        this.names = pool.names();
        this.probes =
                new ClientProbes(
                        pool,
                        program.name(),
                        folder,
                        functions,
                        (invocation, result) ->
                                run(
                                        invocation,
                                        reply -> result.accept(completion(invocation, reply))));
    }

    @Override
    public void awaitAnswers(long timeoutMillis) throws IOException, InterruptedException {
        probes.run(timeoutMillis);
        begun = true;
    }

    @Override
    public void startFor(int concurrency) throws InterruptedException {
        int share =
                Math.clamp(
                        Math.ceilDiv(concurrency, names.size()),
                        FIRST_PROGRAMS_MIN,
                        FIRST_PROGRAMS_MAX);
        String writer = lastWriter;
        pool.startFor(
                concurrency,
                node -> Math.min(concurrency, node.equals(writer) ? FIRST_PROGRAMS_MAX : share));
        probes.warmUp();
    }

    @Override
    public void invoke(Invocation invocation) {
        if (invocation.isRead()) {
            pool.expectReads();
        }
        run(
                invocation,
                reply -> {
                    rawAnswers.compute(invocation.process(), (_, _) -> raw(reply.body()));
                    sink.accept(completion(invocation, reply));
                });
    }

    private void run(Invocation invocation, Consumer<Reply> result) {
        String own = invocation.node();
        if (invocation.isRead()) {
            read(own, invocation, System.nanoTime() + invocation.timeoutNanos(), result);
            return;
        }
        String node = writeTo.getOrDefault(own, own);
        pool.ask(
                node,
                invocation,
                reply -> {
                    wrote(own, node, reply);
                    result.accept(reply);
                });
    }

    /** Asks one node after the other while they refuse, until the deadline is near. */
    private void read(String node, Invocation asked, long deadline, Consumer<Reply> result) {
        pool.ask(
                node,
                asked,
                reply -> {
                    String next = after(node);
                    long leftNanos = deadline - System.nanoTime();
                    if (reply.answer().another()
                            && !next.equals(asked.node())
                            && leftNanos > asked.timeoutNanos() / 10) {
                        read(next, within(leftNanos, asked), deadline, result);
                    } else {
                        result.accept(reply);
                    }
                });
    }

    private static Invocation within(long nanos, Invocation read) {
        return new Invocation(
                read.process(), read.node(), read.f(), read.key(), read.value(), nanos);
    }

    private void wrote(String own, String node, Reply reply) {
        Ending ending = reply.answer().ending();
        if (ending == Ending.DONE) {
            lastWriter = node;
        } else if (reply.answer().another()) {
            writeTo.put(own, after(node));
        } else if (begun
                && ending != Ending.REFUSED
                && ending != Ending.COMPARE_FAILED
                && ending != Ending.NOT_SUPPORTED) {
            // A leader that is cut off never says so. Look for its successor.
            writeTo.replace(own, node, after(node));
        }
    }

    private String after(String node) {
        return names.get((names.indexOf(node) + 1) % names.size());
    }

    private static Completion.Operation completion(Invocation invocation, Reply reply) {
        JsonOperations.Answer answer = reply.answer();
        return Completion.Operation.of(
                invocation, answer.ending(), answer.value(), answer.detail(), reply.node(), 0, 0);
    }

    /** Returns the store's answer. If the program has not passed it on, returns the program's. */
    private static @Nullable String raw(@Nullable JsonNode body) {
        if (!(body instanceof ObjectNode fields)) {
            return null;
        }
        return fields.path("raw").isString()
                ? fields.path("raw").asString()
                : fields.deepCopy().without(List.of("in_reply_to", "msg_id")).toString();
    }

    @Override
    public @Nullable String takeRawAnswer(long process) {
        return rawAnswers.remove(process);
    }

    /** Tells the user once about each problem. Texts that differ only in numbers count as one. */
    private void remark(String problem) {
        if (begun && remarked.add(problem.replaceAll("\\d+", ""))) {
            remarks.accept("the client " + program.name() + " " + problem);
        }
    }

    /** Returns the node that has acknowledged the latest write, or "". */
    String lastWriter() {
        return lastWriter;
    }

    /**
     * Returns whether one node took the first writes of all clients, because the others refused
     * them. Call it after {@link #awaitAnswers}.
     */
    boolean hasOneWriter() {
        return names.size() > 1
                && names.stream().map(node -> writeTo.getOrDefault(node, node)).distinct().count()
                        == 1;
    }

    @Override
    public Offer offer() {
        return probes.offer();
    }

    /** Returns false if the client has declared its operations, and "status" is not among them. */
    boolean mayAnswerStatus() {
        return probes.mayHave("status");
    }

    @Override
    public long firstWriteMillis() {
        return probes.firstWriteMillis();
    }

    @Override
    public boolean handlesTimeouts() {
        return pool.initOk().path("kit").asBoolean(false);
    }

    @Override
    public void close() {
        pool.close();
    }

    /** Returns the body of the client's init_ok. */
    JsonNode initOk() {
        return pool.initOk();
    }
}
