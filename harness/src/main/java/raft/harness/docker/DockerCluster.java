package raft.harness.docker;

import raft.harness.cluster.Completion;
import raft.harness.cluster.Exit;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.SlowStep;
import raft.harness.docker.engine.AcceptProbe;
import raft.harness.docker.engine.Cleaner;
import raft.harness.docker.engine.Containers;
import raft.harness.docker.engine.DockerOptions;
import raft.harness.docker.engine.Engine;
import raft.harness.docker.engine.EngineException;
import raft.harness.docker.engine.Images;
import raft.harness.docker.engine.Listeners;
import raft.harness.docker.engine.Pod;
import raft.harness.docker.faults.Injector;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;
import raft.harness.protocol.StatusProbe;
import raft.harness.system.ImageSource;
import raft.harness.system.SystemClients;
import raft.harness.system.SystemUnderTest;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A cluster of one to nine initial members, and up to nine spare nodes. Each node has its own pod
 * of two containers. The pods share a network that belongs only to this run.
 *
 * <p>Methods that start an operation or a fault return at once; the results arrive through {@link
 * #poll}.
 *
 * <p>Any thread, such as a shutdown hook, may call {@link #close} at any time.
 */
public final class DockerCluster extends ContainerCluster {
    /** How often the ports of a node are looked at while it does not answer. */
    private static final long LISTENERS_MILLIS = 3_000;

    private final Containers containers;
    private final SystemUnderTest system;
    private final StatusProbe statuses;
    private final SystemClients clients;
    private final List<String> names;
    private final List<String> spares;
    private final Injector injector;
    private final AtomicBoolean closed = new AtomicBoolean();

    /**
     * Starts a cluster and waits until every node answers.
     *
     * @param runFolder folder for the nodes' logs, {@code nodes/<id>/node.log}
     * @param progress receives one sentence about each step that takes time
     * @throws EngineException if the cluster does not start; everything but the logs is removed
     *     again
     */
    public static DockerCluster start(
            DockerOptions options, Path runFolder, Consumer<String> progress)
            throws EngineException {
        Engine engine = Engine.connect();
        Containers containers = null;
        try {
            Cleaner.cleanStale(engine).forEach(progress);
            Images.Ready images = Images.ensure(engine, options.system().image(), progress);
            containers = new Containers(engine, options, images, runFolder);
            try (var _ = new SlowStep("starting the containers", progress)) {
                containers.start();
            }
            DockerCluster cluster =
                    new DockerCluster(containers, options, statuses(containers, options));
            try (var _ = new SlowStep("waiting until every node answers", progress)) {
                cluster.awaitNodes(options.startupTimeoutMillis(), progress);
            } catch (EngineException | RuntimeException e) {
                cluster.clients.close();
                throw e;
            }
            return cluster;
        } catch (EngineException | RuntimeException e) {
            // Clear the interrupt flag, or it would abort the cleanup too.
            boolean interrupted = Thread.interrupted();
            if (containers != null) {
                containers.close();
            } else {
                engine.close();
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
                throw new EngineException("interrupted before the cluster was up", e);
            }
            throw e instanceof EngineException known
                    ? known
                    : new EngineException("the Docker engine failed: " + Engine.rootMessage(e), e);
        }
    }

    private static StatusProbe statuses(Containers containers, DockerOptions options) {
        Map<String, InetSocketAddress> addresses = containers.addresses(Pod::http);
        boolean deployed = options.system().image() instanceof ImageSource.Deployed;
        return new StatusProbe(
                options.system(),
                addresses,
                options.credentials(),
                deployed ? new AcceptProbe(containers)::accepts : null);
    }

    private DockerCluster(Containers containers, DockerOptions options, StatusProbe statuses)
            throws EngineException {
        super(statuses);
        this.containers = containers;
        this.system = options.system();
        this.statuses = statuses;
        this.clients =
                system.clients(containers.addresses(Pod::client), this::nowNanos, this::complete);
        List<String> all = containers.pods().stream().map(Pod::node).sorted().toList();
        this.names = all.stream().filter(node -> !containers.isSpare(node)).toList();
        this.spares = all.stream().filter(containers::isSpare).toList();
        try {
            this.injector = new Injector(containers, names, statuses, options);
        } catch (IOException e) {
            throw new EngineException("a pod's shell does not work: " + e.getMessage(), e);
        }
    }

    private void awaitNodes(long timeoutMillis, Consumer<String> progress) throws EngineException {
        long warnAt = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LISTENERS_MILLIS);
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        while (true) {
            List<String> silent =
                    statuses.askAll(OBSERVE_MILLIS).join().stream()
                            .filter(status -> !status.reachable())
                            .map(NodeStatus::node)
                            .toList();
            if (silent.isEmpty()) {
                awaitAnswers(deadline);
                return;
            }
            String ended = containers.firstEnded(silent);
            if (ended != null || System.nanoTime() - deadline > 0) {
                String node = ended != null ? ended : silent.getFirst();
                String message =
                        ended != null
                                ? "the node " + node + " ended during startup"
                                : "the node "
                                        + node
                                        + " did not answer at port "
                                        + pod(node).port()
                                        + " within "
                                        + timeoutMillis
                                        + " ms: "
                                        + Listeners.of(pod(node)).whyNot(pod(node).port());
                throw new EngineException(message + containers.whatItSaid(node));
            }
            // Only warn: some servers listen on 127.0.0.1 while they set themselves up.
            if (System.nanoTime() - warnAt > 0) {
                Pod pod = pod(silent.getFirst());
                boolean hidden = Listeners.of(pod).hides(pod.port());
                if (hidden) {
                    progress.accept(
                            pod.node()
                                    + " listens on port "
                                    + pod.port()
                                    + " only at 127.0.0.1 so far; it must listen on 0.0.0.0");
                }
                warnAt =
                        hidden
                                ? deadline
                                : System.nanoTime()
                                        + TimeUnit.MILLISECONDS.toNanos(LISTENERS_MILLIS);
            }
            try {
                Thread.sleep(50);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new EngineException("interrupted while the nodes started", e);
            }
        }
    }

    private void awaitAnswers(long deadline) throws EngineException {
        try {
            clients.awaitAnswers(
                    Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime())));
        } catch (IOException e) {
            String first = names.getFirst();
            String hidden = names.size() == 1 ? "" : Listeners.of(pod(first)).hidden(first);
            throw new EngineException(e.getMessage() + hidden, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EngineException("interrupted while the nodes started", e);
        }
    }

    @Override
    public String version() {
        return system.version();
    }

    @Override
    public List<String> nodes() {
        return names;
    }

    @Override
    public List<String> spares() {
        return spares;
    }

    @Override
    public void invoke(Invocation invocation) {
        clients.invoke(invocation);
    }

    @Override
    public void inject(ActiveFault fault) {
        report(fault.id(), true, injector.inject(fault));
    }

    @Override
    public void heal(ActiveFault fault) {
        report(fault.id(), false, injector.heal(fault));
    }

    private void report(long fault, boolean injected, CompletableFuture<FaultOutcome> outcome) {
        var reported =
                outcome.exceptionally(
                                failure ->
                                        Findings.of(
                                                Status.INDETERMINATE,
                                                "the harness failed: "
                                                        + Engine.rootMessage(failure)))
                        .thenAccept(
                                found ->
                                        complete(
                                                new Completion.FaultChange(
                                                        fault, injected, found)));
        assert reported != null;
    }

    @Override
    public Map<FaultKind, String> impossible() {
        return injector.impossible();
    }

    @Override
    public String whyNoLeader() {
        return system.whyNoLeader();
    }

    /** Returns a node's pod, for tests that check the containers themselves. */
    public Pod pod(String node) {
        return containers.pods().stream()
                .filter(pod -> pod.node().equals(node))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no such node: " + node));
    }

    @Override
    public List<String> crashes() {
        return injector.crashes();
    }

    @Override
    public List<Exit> exits() {
        return injector.exits();
    }

    @Override
    public void healAll() {
        injector.healAll();
    }

    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        clients.close();
        injector.close();
        statuses.close();
        containers.close();
    }
}
