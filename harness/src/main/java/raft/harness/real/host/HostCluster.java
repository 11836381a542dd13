package raft.harness.real.host;

import org.jspecify.annotations.Nullable;

import raft.client.Credentials;
import raft.harness.clients.protocol.ProtocolSystem;
import raft.harness.clients.protocol.StatusProbe;
import raft.harness.cluster.ClientSide;
import raft.harness.cluster.ClusterReport;
import raft.harness.cluster.ClusterTraits;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Exit;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.MessageView;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.SlowStep;
import raft.harness.cluster.Timeline;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;
import raft.harness.judge.Overheard;
import raft.harness.system.SystemClients;
import raft.harness.system.SystemUnderTest;

import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A cluster of nodes on {@link NodeHost}s, with real faults.
 *
 * <p>Methods that start an operation or a fault return at once; the results arrive through {@link
 * #poll}. Any thread, such as a shutdown hook, may call {@link #close} at any time.
 */
public abstract class HostCluster extends ObservedCluster implements Overheard.Source {
    /** How often the ports of a node are looked at while it does not answer. */
    private static final long LISTENERS_MILLIS = 3_000;

    /**
     * @param credentials TLS credentials of the lab, or null to connect without TLS
     * @param startupTimeoutMillis how long a node may take from its start to its first answer
     * @param presence how the lab sees that a node is up
     * @param forwarding null if the nodes need no forwarded ports
     */
    public record Settings(
            SystemUnderTest system,
            @Nullable Credentials credentials,
            long startupTimeoutMillis,
            Presence presence,
            Forwarding.@Nullable Mode forwarding,
            Equipment equipment) {}

    /** What shows that a node is up. */
    public enum Presence {
        STATUS_PORT,
        /** Its process takes a connection to the client port. */
        ACCEPTS,
        /**
         * Its process runs and listens on the client port. This sends nothing that a simple server
         * could choke on.
         */
        LISTENS
    }

    private final Hosts hosts;
    private final Timeline timeline;
    private final @Nullable Forwarding forwarding;
    private final Settings settings;
    private final SystemUnderTest system;
    private final StatusProbe statuses;
    private final SystemClients clients;
    private final List<String> names;
    private final List<String> spares;
    private final Injector injector;
    private final Eavesdropper eavesdropper;

    private final AtomicBoolean closed = new AtomicBoolean();

    /** Takes over hosts whose nodes have been started. Call {@link #awaitStart} next. */
    protected HostCluster(Hosts hosts, Settings settings) throws IOException {
        this(
                hosts,
                settings,
                settings.forwarding == null ? null : new Forwarding(hosts, settings.forwarding));
    }

    private HostCluster(Hosts hosts, Settings settings, @Nullable Forwarding forwarding)
            throws IOException {
        this(
                hosts,
                settings,
                forwarding,
                new StatusProbe(
                        settings.system,
                        hosts.addresses(NodeHost::http),
                        settings.credentials,
                        switch (settings.presence) {
                            case STATUS_PORT -> null;
                            case ACCEPTS -> new AcceptProbe(hosts)::accepts;
                            case LISTENS ->
                                    node ->
                                            CompletableFuture.supplyAsync(
                                                    () -> listens(hosts.named(node), forwarding),
                                                    hosts.workers());
                        },
                        settings.equipment.clock(),
                        hosts.network()));
    }

    private static boolean listens(NodeHost host, @Nullable Forwarding forwarding) {
        try {
            NodeControl.State state = host.process().state();
            return state.running()
                    && !state.paused()
                    && (forwarding == null || forwarding.reaches(host.node(), host.port()))
                    && host.openPorts().stream().anyMatch(open -> open.port() == host.port());
        } catch (IOException e) {
            return false;
        }
    }

    @SuppressWarnings("this-escape") // Clients call back only after an operation was started.
    private HostCluster(
            Hosts hosts, Settings settings, @Nullable Forwarding forwarding, StatusProbe statuses)
            throws IOException {
        super(
                new OverheardNodes(
                        statuses, settings.equipment.eavesdropper(), settings.equipment.clock()),
                settings.equipment.clock());
        this.eavesdropper = settings.equipment.eavesdropper();
        this.hosts = hosts;
        this.timeline = statuses.timeline();
        this.forwarding = forwarding;
        this.settings = settings;
        this.system = settings.system;
        this.statuses = statuses;
        this.clients =
                system.clients(
                        hosts.addresses(NodeHost::client),
                        this::nowNanos,
                        this::complete,
                        hosts.network());
        List<String> all = hosts.all().stream().map(NodeHost::node).toList();
        this.names = all.stream().filter(node -> !hosts.isSpare(node)).toList();
        this.spares = all.stream().filter(hosts::isSpare).toList();
        try {
            this.injector =
                    new Injector(
                            hosts,
                            names,
                            statuses,
                            clients::operator,
                            clientSide()::restarted,
                            settings);
        } catch (IOException e) {
            throw new IOException("a node's shell does not work: " + e.getMessage(), e);
        }
    }

    /**
     * Waits until every node answers.
     *
     * @throws IOException with one sentence for the user; the caller must then close the hosts
     */
    protected final void awaitStart(Consumer<String> progress) throws IOException {
        try (var _ = new SlowStep("waiting until every node answers", progress)) {
            awaitNodes(settings.startupTimeoutMillis, progress);
            flushDisks();
            eavesdropper.catchUp();

        } catch (IOException | RuntimeException e) {
            closeClients();
            throw e;
        }
    }

    /**
     * A power loss must hit a cluster that has been set up, as one would be that has run for a
     * minute.
     */
    private void flushDisks() throws IOException {
        List<Future<@Nullable Void>> flushes =
                hosts.all().stream()
                        .map(host -> host.instruments().power().value())
                        .filter(Objects::nonNull)
                        .map(power ->
                                hosts.workers()
                                        .<@Nullable Void>submit(() -> {
                                            power.flush();
                                            return null;
                                        }))
                        .toList();
        try {
            for (Future<@Nullable Void> flush : flushes) {
                timeline.await(flush, Timeline.FOREVER);
                flush.get();
            }
        } catch (ExecutionException e) {
            throw new IOException(Failures.rootMessage(e), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the nodes started", e);
        }
    }

    private void awaitNodes(long timeoutMillis, Consumer<String> progress) throws IOException {
        long warnAt = timeline.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LISTENERS_MILLIS);
        long deadline = timeline.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        while (true) {
            List<String> silent =
                    timeline.join(statuses.statuses(OBSERVE_MILLIS)).stream()
                            .filter(status -> !status.reachable())
                            .map(NodeStatus::node)
                            .toList();
            if (silent.isEmpty()) {
                awaitAnswers(deadline, progress);
                return;
            }
            String ended =
                    silent.stream()
                            .filter(node -> !hosts.named(node).process().state().running())
                            .findFirst()
                            .orElse(null);
            if (ended != null || timeline.nanoTime() - deadline > 0) {
                String node = ended != null ? ended : silent.getFirst();
                String message =
                        ended != null
                                ? "the node " + node + " ended during startup"
                                : "the node "
                                        + node
                                        + " did not answer at port "
                                        + hosts.named(node).port()
                                        + " within "
                                        + timeoutMillis
                                        + " ms: "
                                        + whySilent(hosts.named(node));
                throw new IOException(message + hosts.whatItSaid(node));
            }
            // Only warn: some servers listen on 127.0.0.1 while they set themselves up.
            if (forwarding != null && !forwarding.problem().isEmpty()) {
                throw new IOException(forwarding.problem());
            }
            if (reachesLoopback() && timeline.nanoTime() - warnAt > 0) {
                NodeHost host = hosts.named(silent.getFirst());
                Set<OpenPort> ports = host.openPorts();
                boolean elsewhere =
                        !ports.isEmpty()
                                && ports.stream().noneMatch(open -> open.port() == host.port());
                if (elsewhere) {
                    progress.accept(
                            host.node()
                                    + " does not listen on port "
                                    + host.port()
                                    + " so far: "
                                    + whySilent(host));
                }
                warnAt =
                        elsewhere
                                ? deadline
                                : timeline.nanoTime()
                                        + TimeUnit.MILLISECONDS.toNanos(LISTENERS_MILLIS);
            } else if (timeline.nanoTime() - warnAt > 0) {
                NodeHost host = hosts.named(silent.getFirst());
                boolean hidden = Listeners.of(host).hides(host.port());
                if (hidden) {
                    progress.accept(
                            host.node()
                                    + " listens on port "
                                    + host.port()
                                    + " only at 127.0.0.1 so far; it must listen on 0.0.0.0");
                }
                warnAt =
                        hidden
                                ? deadline
                                : timeline.nanoTime()
                                        + TimeUnit.MILLISECONDS.toNanos(LISTENERS_MILLIS);
            }
            try {
                timeline.sleep(50);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while the nodes started", e);
            }
        }
    }

    private void awaitAnswers(long deadline, Consumer<String> progress) throws IOException {
        try {
            new FirstAnswers(hosts, names, settings, progress)
                    .await(
                            clients,
                            clientSide(),
                            Math.max(
                                    0,
                                    TimeUnit.NANOSECONDS.toMillis(deadline - timeline.nanoTime())));
        } catch (IOException e) {
            String first = names.getFirst();
            String hidden =
                    names.size() == 1 || reachesLoopback()
                            ? ""
                            : Listeners.of(hosts.named(first)).hidden(first);
            throw hidden.isEmpty() ? e : new IOException(e.getMessage() + hidden, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the nodes started", e);
        }
    }

    @Override
    public ClusterTraits traits() {
        Set<ClusterTraits.Flag> flags = EnumSet.of(ClusterTraits.Flag.STARTS_SLOWLY);
        if (clients.handlesTimeouts()) {
            flags.add(ClusterTraits.Flag.HANDLES_TIMEOUTS);
        }

        long restartMillis = settings.equipment.shutdownMillis() + settings.startupTimeoutMillis;
        return new ClusterTraits(
                kind(),
                flags,
                system.version(),
                spares,
                clients.firstWriteMillis(),
                names.size() * restartMillis,
                hosts.whyNoRelay());
    }

    @Override
    public List<String> nodes() {
        return names;
    }

    @Override
    public void invoke(Invocation invocation) {
        eavesdropper.requestBegins(invocation);
        clients.invoke(
                invocation.within(settings.equipment.clock().trueNanos(invocation.timeoutNanos())));
    }

    @Override
    public MessageView messages() {
        return eavesdropper;
    }

    @Override
    public void await(Set<Cue> cues) {
        Carrier carrier = eavesdropper.carrier();
        if (carrier != null) {
            carrier.await(cues, this::complete);
        }
    }

    @Override
    public @Nullable Completion poll(long deadlineNanos) throws InterruptedException {
        Carrier carrier = eavesdropper.carrier();
        if (carrier != null) {
            carrier.goOn(this::isQuiet);
        }
        return super.poll(deadlineNanos);
    }

    @Override
    public String whyNotFast() {
        return hosts.all().stream()
                .map(host -> host.instruments().launcher())
                .map(tool -> tool.value() == null ? tool.whyNot() : tool.get().whyNotFast())
                .filter(why -> !why.isEmpty())
                .findFirst()
                .orElse("");
    }

    @Override
    public String whyLost() {
        return hosts.whyLost();
    }

    @Override
    public ClusterReport report() {
        if (!whyLost().isEmpty()) {
            // The nodes and the relay may have ended for the same reason.
            return ClusterReport.EMPTY.plus(Stream.of(whyLost()), Stream.of());
        }
        Stream<String> hindrances =
                Stream.ofNullable(eavesdropper.carrier())
                        .map(Carrier::problem)
                        .filter(problem -> !problem.isEmpty());
        return injector.report().plus(hindrances, clientSide().warnings().stream());
    }

    @Override
    public void inject(ActiveFault fault) {
        eavesdropper.injects(fault.id(), fault.action());
        report(fault.id(), true, injector.inject(fault));
    }

    @Override
    public void heal(ActiveFault fault) {
        report(
                fault.id(),
                false,
                injector.heal(fault).whenComplete((_, _) -> eavesdropper.healed(fault.id())));
    }

    private void report(long fault, boolean injected, CompletableFuture<FaultOutcome> outcome) {
        var reported =
                outcome.exceptionally(failure ->
                                Findings.of(
                                        Status.INDETERMINATE,
                                        "the harness failed: " + Failures.rootMessage(failure)))
                        .thenAccept(found ->
                                complete(new Completion.FaultChange(fault, injected, found)));
        assert reported != null;
    }

    @Override
    public Map<FaultKind, String> impossible() {
        return injector.impossible();
    }

    @Override
    public String whyNoLeader() {
        return eavesdropper.showsRoles() ? "" : system.whyNoLeader();
    }

    @Override
    public @Nullable Overheard overheard() {
        return eavesdropper.overheard();
    }

    @Override
    public boolean derivesTransitions() {
        return !system.reportsRaftState() && !(system instanceof ProtocolSystem);
    }

    @Override
    public List<Exit> exits() {
        return injector.exits();
    }

    @Override
    public boolean askForStacks() {
        boolean hasAsked = false;
        for (NodeHost host : hosts.all()) {
            hasAsked |= host.process().askForStacks();
        }
        return hasAsked;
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
        closeClients();
        injector.close();
        statuses.close();
        hosts.close();
    }

    private void closeClients() {
        eavesdropper.close();
        clients.close();
        if (forwarding != null) {
            forwarding.close();
        }
    }

    /** Returns whether a node may listen on 127.0.0.1. */
    private boolean reachesLoopback() {
        return settings.presence == Presence.LISTENS;
    }

    /** Says why a node does not answer, and what to do. */
    private String whySilent(NodeHost host) throws IOException {
        if (!reachesLoopback()) {
            return Listeners.of(host).whyNot(host.port());
        }
        List<String> ports =
                host.openPorts().stream()
                        .map(OpenPort::port)
                        .distinct()
                        .sorted()
                        .map(String::valueOf)
                        .toList();
        return forwarding != null && !forwarding.problem().isEmpty()
                ? forwarding.problem()
                : ports.isEmpty()
                        ? "it listens on no port of IPv4 yet; give it more time with --startup"
                        : "it listens on "
                                + String.join(", ", ports)
                                + "; correct --port, or give it more time with --startup";
    }

    /** Waits until the first rules are in place, so that nodes can be started. */
    protected final void awaitForwarding() throws IOException {
        while (forwarding != null && !forwarding.isReady() && forwarding.problem().isEmpty()) {
            LockSupport.parkNanos(2_000_000);
        }
        if (forwarding != null && !forwarding.isReady()) {
            closeClients();
            throw new IOException(forwarding.problem());
        }
    }

    @Override
    public ClientSide clientSide() {
        return clients instanceof ClientSide programs ? programs : ClientSide.NONE;
    }
}
