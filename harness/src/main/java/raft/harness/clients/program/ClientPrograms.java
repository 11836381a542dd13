package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.system.SystemClients;

import java.io.IOException;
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
 * <p>{@link ClientPool} has the running programs, {@link ClientProbes} finds out at the start what
 * they can do, and {@link ClientRouting} chooses the node for each operation.
 */
final class ClientPrograms implements SystemClients {
    /** A JVM on a busy machine can need more than ten seconds. */
    static final long INIT_MILLIS = 30_000;

    /** A node begins a load with its share of the logical clients, within these limits. */
    private static final int FIRST_PROGRAMS_MIN = 3;

    private static final int FIRST_PROGRAMS_MAX = 4;

    /** Clients that share a process are cheap. */
    private static final int FIRST_SHARED_MAX = 8;

    private final ClientLauncher launcher;
    private final Path folder;
    private final ClientPool pool;
    private final ClientProbes probes;
    private final ClientRouting routing;
    private final Consumer<Completion> sink;
    private final Consumer<String> remarks;

    private final Map<Long, String> rawAnswers = new ConcurrentHashMap<>();
    private final Set<String> remarked = ConcurrentHashMap.newKeySet();
    private volatile boolean begun;
    private volatile @Nullable LifeSteps steps;

    /**
     * @param launcher closing this object closes it too
     * @param folder for the programs' standard error, one file per node
     * @param functions the workload's operations, which the start may try
     * @param sink receives the completions
     * @param remarks receives sentences for the user
     */
    ClientPrograms(
            ClientLauncher launcher,
            Path folder,
            List<String> functions,
            Consumer<Completion> sink,
            Consumer<String> remarks) {
        this.launcher = launcher;
        this.folder = folder;
        this.sink = sink;
        this.remarks = remarks;
        this.pool = new ClientPool(launcher, folder, INIT_MILLIS, this::remark);
        this.routing = new ClientRouting(pool, () -> begun);
        this.probes =
                new ClientProbes(
                        pool,
                        launcher.name(),
                        folder,
                        functions,
                        new RepeatedErrors(remarks, launcher.timeline()),
                        (invocation, result) ->
                                routing.run(
                                        invocation,
                                        reply -> result.accept(reply.completion(invocation))));
    }

    @Override
    public void awaitAnswers(long timeoutMillis) throws IOException, InterruptedException {
        probes.startClients();
        long deadline = launcher.timeline().nanoTime() + timeoutMillis * 1_000_000;
        var life = new LifeSteps(launcher, folder, pool.initOk(), remarks);
        steps = life;
        life.setUp(deadline);
        probes.run(deadline);
        begun = true;
    }

    /** See {@link LifeSteps#restarted}. */
    void restarted(String node) {
        LifeSteps life = steps;
        if (life != null) {
            life.restarted(node);
        }
    }

    List<String> warnings() {
        LifeSteps life = steps;
        return life == null ? List.of() : life.warnings();
    }

    /** Starts the programs that a load of {@code concurrency} logical clients begins with. */
    void startFor(int concurrency) throws InterruptedException {
        int share =
                Math.clamp(
                        Math.ceilDiv(concurrency, pool.names().size()),
                        FIRST_PROGRAMS_MIN,
                        launcher.sharesProcess() ? FIRST_SHARED_MAX : FIRST_PROGRAMS_MAX);
        String writer = routing.lastWriter();
        pool.startFor(
                concurrency,
                node ->
                        Math.min(
                                concurrency,
                                node.equals(writer) ? Math.max(FIRST_PROGRAMS_MAX, share) : share));
        probes.warmUp();
    }

    @Override
    public void invoke(Invocation invocation) {
        if (invocation.isRead()) {
            pool.expectReads();
        }
        routing.run(
                invocation,
                reply -> {
                    rawAnswers.compute(invocation.process(), (_, _) -> reply.raw());
                    sink.accept(reply.completion(invocation));
                });
    }

    @Nullable String takeRawAnswer(long process) {
        return rawAnswers.remove(process);
    }

    /** Tells the user once about each problem. Texts that differ only in numbers count as one. */
    private void remark(String problem) {
        if (begun && remarked.add(problem.replaceAll("\\d+", ""))) {
            remarks.accept("the client " + launcher.name() + " " + problem);
        }
    }

    ClientRouting routing() {
        return routing;
    }

    /** Returns what the start has found out about the client. */
    ClientProbes probes() {
        return probes;
    }

    @Override
    public void close() {
        LifeSteps life = steps;
        if (life != null) {
            life.close();
        }
        pool.close();
        launcher.close();
    }
}
