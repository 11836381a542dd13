package raft.harness.real.host;

import com.google.common.base.Suppliers;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.protocol.AdminClient;
import raft.harness.clients.protocol.Administration;
import raft.harness.clients.protocol.ProtocolOperator;
import raft.harness.clients.protocol.ProtocolSystem;
import raft.harness.clients.protocol.StatusProbe;
import raft.harness.cluster.ClusterReport;
import raft.harness.cluster.Exit;
import raft.harness.cluster.NodeCrash;
import raft.harness.cluster.Timeline;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.DamagedLogs;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;
import raft.harness.faults.Link;
import raft.harness.faults.View;
import raft.harness.real.launcher.Launcher;
import raft.harness.system.Operator;
import raft.harness.system.Placement;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Injects and heals faults in one cluster. It passes each action to the class that implements it.
 *
 * <p>Faults run in lanes: one for the network, one for administrative requests, and two for each
 * node, of which one is for its clocks. Faults in the same lane run one after another; different
 * lanes do not delay each other.
 */
final class Injector implements AutoCloseable {
    private static final FaultOutcome NOTHING_LEFT =
            Findings.of(Status.INSTALLED, "nothing is left to heal");
    private static final long COMMAND_MILLIS = 20_000;
    private static final long STATUS_MILLIS = 1_000;

    /** How long the other nodes may take to repair a damaged log. */
    private static final long REPAIR_MILLIS = 10_000;

    private final List<String> members;
    private final Timeline timeline;
    private final Eavesdropper eavesdropper;
    private final Cuts cuts;
    private final Shaping shaping;
    private final PacketQueues packetQueues;
    private final Obstacles obstacles;
    private final Operations operations;
    private final Administration administration;
    private final StatusProbe statuses;
    private final DamagedLogs damagedLogs;
    private final boolean controlled;
    private final boolean smallVolumes;
    private final Supplier<Operator> operator;
    private final Lane network;

    private final Lane requests;
    private final SortedMap<String, Node> nodes = new TreeMap<>();

    /**
     * Nodes that may exit because of a fault, even after a restart. While a node is listed here,
     * its exit does not count as a crash.
     */
    private final Set<Danger> dangers = ConcurrentHashMap.newKeySet();

    private final UnaryOperator<String> lastWords;
    private final List<NodeCrash> crashes = new CopyOnWriteArrayList<>();
    private final List<NodeCrash> failedRestarts = new CopyOnWriteArrayList<>();

    /** How often each fault that switches on and off has done so, by fault ID. */
    private final Map<Long, AtomicLong> alternations = new ConcurrentHashMap<>();

    private final Timeline.Timer timer;

    private record Node(
            NodeHost host,
            NodeProcess process,
            Disks disks,
            DamagedFiles files,
            Launched launched,
            @Nullable Limits limits,
            Lane lane,
            Lane time) {
        Limits quotas() {
            return Objects.requireNonNull(limits);
        }
    }

    private record Danger(long fault, String node) {}

    /**
     * @param members the initial members; all other hosts are spare nodes
     * @throws IOException if a node's shell does not work
     */
    Injector(
            Hosts all,
            List<String> members,
            StatusProbe statuses,
            Supplier<Operator> clientOperator,
            Consumer<String> restarts,
            HostCluster.Settings options)
            throws IOException {
        List<NodeHost> hosts = all.all();

        this.members = List.copyOf(members);
        this.timeline = statuses.timeline();
        this.network = new Lane("faults-network", timeline);
        this.requests = new Lane("faults-requests", timeline);
        this.timer = timeline.newTimer("faults-timer");
        this.controlled = hosts.stream().allMatch(host -> host.instruments().hasLibrary());
        this.smallVolumes = hosts.stream().allMatch(host -> host.instruments().hasSmallVolume());
        AdminClient admin =
                new AdminClient(
                        all.addresses(NodeHost::client), options.credentials(), all.network());
        Map<String, String> peers = new TreeMap<>();
        hosts.forEach(host -> peers.put(host.node(), host.address() + ":" + Placement.PEER_PORT));
        this.operator =
                options.system() instanceof ProtocolSystem
                        ? Suppliers.ofInstance(
                                new ProtocolOperator(admin, peers, members, statuses))
                        : clientOperator;
        this.eavesdropper = options.equipment().eavesdropper();
        this.cuts = new Cuts(hosts, all.workers());
        this.obstacles = new Obstacles(all, options.system(), operator, eavesdropper);
        this.shaping = new Shaping(hosts, all.workers());
        this.packetQueues = new PacketQueues(hosts, all.workers());
        this.operations =
                new Operations(operator, this.members, statuses, eavesdropper, new Returns());
        this.statuses = statuses;
        this.lastWords = all::whatItSaid;
        this.damagedLogs =
                new DamagedLogs(name ->
                        controlled
                                ? statuses.isRepaired(name, STATUS_MILLIS)
                                : node(name).files.isIntact());
        this.administration = new Administration(admin, statuses);
        for (NodeHost host : hosts) {
            NodeProcess process =
                    new NodeProcess(
                            host, statuses, options, () -> isEndangered(host.node()), restarts);
            nodes.put(
                    host.node(),
                    new Node(
                            host,
                            process,
                            new Disks(host, process),
                            new DamagedFiles(host, process, options.equipment().files()),
                            new Launched(host, statuses),
                            host.process().limits(),
                            new Lane("faults-" + host.node(), timeline),
                            new Lane("clocks-" + host.node(), timeline)));
        }
        cuts.findSecondFamily();
    }

    public CompletableFuture<FaultOutcome> inject(ActiveFault fault) {
        String impossible = obstacles.to(fault.action());
        if (!impossible.isEmpty()) {
            return CompletableFuture.completedFuture(Findings.of(Status.SKIPPED, impossible));
        }
        Carrier carrier = eavesdropper.carrier();
        if (carrier != null && Carrier.applies(fault.action())) {
            return CompletableFuture.completedFuture(carrier.change(fault, true));
        }
        long id = fault.id();
        for (String name : mayEnd(fault.action())) {
            dangers.add(new Danger(id, name));
            node(name).process.provoke();
        }
        return switch (fault.action()) {
            case FaultAction.Cut(var links) -> network.submit(() -> cuts.cut(id, links));
            case FaultAction.Flap(var links, long period) -> flap(id, links, period);
            case FaultAction.PacketLoss(var links, int percent) ->
                    network.submit(() -> cuts.lose(id, links, percent));
            case FaultAction.PacketRate rate -> network.submit(() -> shaping.limit(id, rate));
            case FaultAction.Packets packets ->
                    network.submit(() -> packetQueues.treat(id, packets));
            case FaultAction.Kill(var names) -> onEach(names, n -> n.process.kill(id));
            case FaultAction.Stop(var names) -> onEach(names, n -> n.process.stop(id));
            case FaultAction.Pause(var names) -> onEach(names, n -> n.process.pause(id));
            case FaultAction.HeldThreads held ->
                    onTime(held.nodes(), n -> n.launched.inject(id, held));
            case FaultAction.HangingDisk hang ->
                    onTime(hang.nodes(), n -> n.launched.inject(id, hang));
            case FaultAction.RollingRestart(var names) -> roll(id, names);
            case FaultAction.ClockStrobe strobe -> strobe(id, strobe);
            case FaultAction.Clock clock -> onClocks(clock, n -> n.launched.inject(id, clock));
            case FaultAction.LogDamage damage when !controlled ->
                    damageLogs(damage.nodes(), n -> n.files.damage(id, damage));
            case FaultAction.LostWrites lost when !controlled ->
                    onEach(
                            lost.nodes(),
                            n -> n.process.losePower(id, n.host.instruments().power().get()));
            case FaultAction.OfSyncs syncs when !controlled ->
                    onEach(syncs.nodes(), n -> n.launched.inject(id, syncs));
            case FaultAction.AdminRequest request -> requests.submit(() -> ask(id, request));
            case FaultAction.FailedWrites failed ->
                    onEach(failed.nodes(), n -> n.launched.inject(id, failed));
            case FaultAction.Maintenance(String name) -> operations.maintain(name);
            case FaultAction.CutFile _, FaultAction.OldFile _ ->
                    throw new IllegalStateException(FaultAction.ONLY_OTHER_STORES);
            case FaultAction.BitFlip(var names) -> damageLogs(names, n -> n.disks.flipBit(id));
            case FaultAction.DamagedLogEnd(var names, int zeroedBytes) ->
                    damageLogs(names, n -> n.disks.damageLogEnd(id, zeroedBytes));
            case FaultAction.MissingLog(var names) -> damageLogs(names, n -> n.disks.deleteLog(id));
            case FaultAction.LostWrites(var names, int kept) ->
                    resultsOfEach(names, n -> n.disks.losePower(id, kept))
                            .thenApply(Findings::onSome);
            case FaultAction.FullDisk(var names) ->
                    resultsOfEach(names, n -> n.disks.fill(id)).thenApply(Findings::onSome);
            case FaultAction.SlowDisk(var names, int millis) ->
                    onEach(names, n -> n.disks.slowDown(id, millis));
            case FaultAction.DiskErrors(var names) -> onEach(names, n -> n.disks.breakDown(id));
            case FaultAction.FailedSync(var names) -> onEach(names, n -> n.disks.failSync());
            case FaultAction.CpuQuota(var names, int percent) ->
                    onEach(names, n -> n.quotas().limitCpu(id, percent));
            case FaultAction.MemoryLimit(var names, long headroom) ->
                    onEach(names, n -> n.quotas().limitMemory(id, headroom));
            case FaultAction.AddVoter(String name) ->
                    requests.submit(() -> operations.add(id, name));
            case FaultAction.RemoveVoter(String name) ->
                    requests.submit(() -> removeVoter(id, name));
            case FaultAction.ReplaceVoter(String name) -> replace(id, name);
            case FaultAction.TransferLeadership(String to) ->
                    requests.submit(() -> operations.transfer(to));
            case FaultAction.TakeSnapshot(var names) ->
                    requests.submit(() -> administration.snapshots(names));
            case FaultAction.StartElection(String name) ->
                    requests.submit(() -> administration.election(name));
        };
    }

    public CompletableFuture<FaultOutcome> heal(ActiveFault fault) {
        return undo(fault)
                .whenComplete((_, _) -> {
                    if (fault.action().nodesThatLeave().isEmpty()) {
                        operations.retryOn(requests);
                    }
                });
    }

    private CompletableFuture<FaultOutcome> undo(ActiveFault fault) {
        String impossible = obstacles.to(fault.action());
        if (!impossible.isEmpty()) {
            return CompletableFuture.completedFuture(Findings.of(Status.SKIPPED, impossible));
        }
        Carrier carrier = eavesdropper.carrier();
        if (carrier != null && Carrier.applies(fault.action())) {
            return CompletableFuture.completedFuture(carrier.change(fault, false));
        }
        long id = fault.id();
        return switch (fault.action()) {
            case FaultAction.Cut ignored -> network.submit(() -> cuts.heal(id));
            case FaultAction.Flap ignored ->
                    stopAlternating(
                            id,
                            () -> network.submit(() -> cuts.heal(id)),
                            "the links were cut or restored");
            case FaultAction.PacketLoss ignored -> network.submit(() -> cuts.heal(id));
            case FaultAction.PacketRate ignored -> network.submit(() -> shaping.heal(id));
            case FaultAction.Packets ignored -> network.submit(() -> packetQueues.heal(id));
            case FaultAction.Kill(var names) -> healOnEach(names, n -> n.process.restart(id));
            case FaultAction.Stop(var names) -> healOnEach(names, n -> n.process.restart(id));
            case FaultAction.Pause(var names) -> healOnEach(names, n -> n.process.resume(id));
            case FaultAction.HeldThreads held ->
                    onTime(held.nodes(), n -> n.launched.heal(id, held));
            case FaultAction.HangingDisk hang ->
                    onTime(hang.nodes(), n -> n.launched.heal(id, hang));
            case FaultAction.RollingRestart(var names) -> endRoll(id, names);
            case FaultAction.ClockReset ignored -> CompletableFuture.completedFuture(NOTHING_LEFT);
            case FaultAction.Clock clock ->
                    stopAlternating(
                            id,
                            () -> onClocks(clock, n -> n.launched.heal(id, clock)),
                            "the clocks jumped");
            case FaultAction.LogDamage damage when !controlled ->
                    healOnEach(damage.nodes(), n -> healFiles(id, n));
            case FaultAction.SlowDisk slow when !controlled ->
                    healOnEach(slow.nodes(), n -> n.launched.heal(id, slow));
            case FaultAction.OfSyncs syncs when !controlled -> mendDisks(id, syncs);
            case FaultAction.FailedWrites failed -> mendDisks(id, failed);
            case FaultAction.AdminRequest request ->
                    request.nodesThatLeave().isEmpty()
                            ? CompletableFuture.completedFuture(NOTHING_LEFT)
                            : requests.submit(() -> operations.restore(id));

            case FaultAction.LogDamage damage ->
                    healOnEach(
                            damage.nodes(),
                            n -> proveRepaired(n, n.process.startIfEnded("is healed")));
            case FaultAction.LostWrites(var names, int kept) ->
                    healOnEach(names, n -> n.process.restart(id));
            case FaultAction.FullDisk(var names) -> healDanger(id, names, n -> n.disks.empty(id));
            case FaultAction.SlowDisk(var names, int millis) ->
                    healOnEach(names, n -> n.disks.speedUp(id));
            case FaultAction.DiskErrors(var names) -> healDanger(id, names, n -> n.disks.mend(id));
            case FaultAction.FailedSync(var names) ->
                    healDanger(id, names, n -> n.process.startIfEnded("is healed"));
            case FaultAction.CpuQuota(var names, int percent) ->
                    healOnEach(names, n -> n.quotas().restoreCpu(id));
            case FaultAction.MemoryLimit(var names, long headroom) ->
                    healDanger(
                            id,
                            names,
                            n -> {
                                FaultOutcome outcome = n.quotas().restoreMemory(id);
                                return outcome.status() == Status.INSTALLED
                                        ? Findings.all(
                                                List.of(
                                                        outcome,
                                                        n.process.startIfEnded("is healed")))
                                        : outcome;
                            });
            case FaultAction.AddVoter _ -> requests.submit(() -> operations.undoAddition(id));
            case FaultAction.RemoveVoter _, FaultAction.ReplaceVoter _ ->
                    requests.submit(() -> operations.restore(id));
            case FaultAction.RaftCommand ignored -> CompletableFuture.completedFuture(NOTHING_LEFT);
        };
    }

    private CompletableFuture<FaultOutcome> mendDisks(long id, FaultAction.OfSyncs action) {
        return healDanger(
                id,
                action.nodes(),
                n ->
                        Findings.all(
                                List.of(
                                        n.launched.heal(id, action),
                                        n.process.startIfEnded("is healed"))));
    }

    /**
     * Returns the nodes that may exit on their own because of this action. A restart does not
     * restore damaged or deleted data, so a node with such data stays in {@link #dangers} for good.
     * {@link NodeProcess} keeps track of the processes that the lab itself ends.
     */
    private List<String> mayEnd(FaultAction action) {
        return switch (action) {
            case FaultAction.LogDamage damage -> damage.nodes();
            case FaultAction.FullDisk(var names) -> names;
            case FaultAction.DiskErrors(var names) -> names;
            case FaultAction.FailedSync(var names) -> names;
            case FaultAction.FailedWrites(var names) -> names;
            case FaultAction.MemoryLimit(var names, long headroom) -> names;
            case FaultAction.ReplaceVoter(String name) -> List.of(name);
            case FaultAction.RemoveVoter _, FaultAction.AdminRequest _ ->
                    operator.get().mayEndWhenRemoved() ? action.nodesThatLeave() : List.of();
            default -> List.of();
        };
    }

    ClusterReport report() {
        return new ClusterReport(
                List.copyOf(crashes),
                List.copyOf(failedRestarts),
                refusing(),
                List.of(),
                warnings());
    }

    private List<String> warnings() {
        return nodes.values().stream()
                .flatMap(node ->
                        Stream.of(
                                node.process.warnings(),
                                clockWarnings(node.host),
                                startWarnings(node)))
                .flatMap(lines -> lines)
                .toList();
    }

    private Stream<String> startWarnings(Node node) {
        String name = node.host.node();
        return node.process.endsAtStart()
                ? Stream.of(
                        name
                                + " ended by itself when the lab started it again, although no"
                                + " fault had damaged its files"
                                + lastWords.apply(name))
                : Stream.empty();
    }

    private static Stream<String> clockWarnings(NodeHost host) {
        return Stream.ofNullable(host.instruments().launcher().value())
                .flatMap(Launcher::warnings)
                .map(warning -> host.node() + " " + warning);
    }

    private boolean isEndangered(String node) {
        return dangers.stream().anyMatch(one -> one.node.equals(node));
    }

    private List<String> refusing() {
        return nodes.values().stream()
                .filter(node -> node.process.refuses())
                .map(node -> node.host.node())
                .toList();
    }

    public List<Exit> exits() {
        return nodes.values().stream().flatMap(node -> node.process.exits().stream()).toList();
    }

    /** Returns every kind of fault that is impossible on these hosts, and the reason. */
    public Map<FaultKind, String> impossible() {
        List<String> names = List.copyOf(nodes.keySet());
        Map<FaultKind, String> impossible = new EnumMap<>(FaultKind.class);
        for (FaultKind kind : FaultKind.values()) {
            if (names.size() == 1 && kind.needsSeveralNodes()) {
                impossible.put(kind, "there is only one node");
                continue;
            }
            String reason = obstacles.to(kind.resolve(names, new View(null, members), Map.of()));
            if (!reason.isEmpty()) {
                impossible.put(kind, reason);
            }
        }
        return impossible;
    }

    // ---- Faults with several steps ----

    private CompletableFuture<FaultOutcome> onEach(
            List<String> names, Function<Node, FaultOutcome> work) {
        return resultsOfEach(names, work).thenApply(Findings::all);
    }

    private CompletableFuture<FaultOutcome> healOnEach(
            List<String> names, Function<Node, FaultOutcome> work) {
        return resultsOfEach(names, work).thenApply(Findings::gone);
    }

    /**
     * Heals a fault that may make a node exit. The node's current process may still exit after the
     * fault is healed. So an exit counts as a crash only after the node has been restarted.
     */
    private CompletableFuture<FaultOutcome> healDanger(
            long id, List<String> names, Function<Node, FaultOutcome> work) {
        return healOnEach(
                names,
                n -> {
                    n.process.markHarmed();
                    FaultOutcome healed = work.apply(n);
                    if (healed.status() == Status.INSTALLED) {
                        dangers.remove(new Danger(id, n.host.node()));
                    }
                    return healed;
                });
    }

    private CompletableFuture<List<FaultOutcome>> resultsOfEach(
            List<String> names, Function<Node, FaultOutcome> work) {
        List<CompletableFuture<FaultOutcome>> parts = new ArrayList<>();
        for (String name : names) {
            Node node = node(name);
            parts.add(node.lane.submit(() -> work.apply(node)));
        }
        return all(parts);
    }

    private static CompletableFuture<List<FaultOutcome>> all(
            List<CompletableFuture<FaultOutcome>> parts) {
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(done -> parts.stream().map(CompletableFuture::join).toList());
    }

    /**
     * Damages the logs of these nodes. A node is skipped if the cluster could not tolerate another
     * damaged log.
     */
    private CompletableFuture<FaultOutcome> damageLogs(
            List<String> names, Function<Node, FaultOutcome> damage) {
        return onEach(
                names,
                n -> {
                    String name = n.host.node();
                    FaultOutcome outcome =
                            damagedLogs.damage(name, configurations(), () -> damage.apply(n));
                    return outcome == null ? tooManyDamaged(name) : outcome;
                });
    }

    /**
     * If the node is running again, waits up to {@link #REPAIR_MILLIS} for proof that the other
     * nodes have repaired its log.
     */
    private FaultOutcome proveRepaired(Node node, FaultOutcome started) {
        if (started.status() != Status.INSTALLED || !node.process.isRunning()) {
            return started;
        }
        String name = node.host.node();
        long deadline = timeline.nanoTime() + TimeUnit.MILLISECONDS.toNanos(REPAIR_MILLIS);
        boolean repaired = statuses.isRepaired(name, STATUS_MILLIS);
        while (!repaired && timeline.nanoTime() < deadline) {
            repaired = statuses.isRepaired(name, STATUS_MILLIS);
        }
        List<String> evidence = new ArrayList<>(started.evidence());
        evidence.add(
                name
                        + (repaired
                                ? " has all entries that it had acknowledged"
                                : " still lacks entries that it had acknowledged"));
        return new FaultOutcome(repaired ? Status.INSTALLED : Status.INDETERMINATE, evidence);
    }

    private static FaultOutcome tooManyDamaged(String node) {
        return Findings.of(Status.SKIPPED, node + " was skipped: " + DamagedLogs.TOO_MANY);
    }

    /**
     * Returns the sets of voters that the nodes know, or the initial members if no node reports any
     * voters.
     */
    private Set<List<String>> configurations() {
        Set<List<String>> known = new HashSet<>();
        timeline.join(statuses.statuses(STATUS_MILLIS))
                .forEach(status -> known.add(status.voters()));
        known.remove(List.<String>of());
        return known.isEmpty() ? Set.of(members) : known;
    }

    private FaultOutcome healFiles(long id, Node node) {
        if (node.files.isIntact()) {
            dangers.remove(new Danger(id, node.host.node()));
        }
        return node.files.heal(id);
    }

    private FaultOutcome ask(long id, FaultAction.AdminRequest request) {
        return request.nodesThatLeave().stream().allMatch(this::mayLeave)
                ? operations.ask(id, request)
                : tooManyDamaged(request.node());
    }

    /** Prepares and starts a node that becomes a member again. */
    private final class Returns implements Operations.Returns {
        @Override
        public FaultOutcome empty(long fault, String name) {
            Node n = node(name);
            return timeline.join(
                    n.lane.submit(() -> n.process.keepDown(fault, () -> n.files.wipe(true))));
        }

        @Override
        public FaultOutcome start(long fault, String name) {
            Node n = node(name);
            return timeline.join(
                    n.lane.submit(() ->
                            n.process.isKeptDownBy(fault)
                                    ? n.process.restart(fault)
                                    : n.process.startIfEnded("is a member")));
        }
    }

    private FaultOutcome removeVoter(long id, String name) {
        return mayLeave(name) ? operations.remove(id, name) : tooManyDamaged(name);
    }

    /**
     * Asks the nodes only if a log is damaged, because that would spoil the timing of an outline.
     */
    private boolean mayLeave(String name) {
        return damagedLogs.isEmpty()
                || configurations().stream()
                        .map(voters -> voters.stream().filter(one -> !one.equals(name)).toList())
                        .allMatch(damagedLogs::allow);
    }

    private Node node(String name) {
        Node node = nodes.get(name);
        if (node == null) {
            throw new IllegalArgumentException("no such node: " + name);
        }
        return node;
    }

    /** Restarts one node after another. If a node does not return, the others keep running. */
    private CompletableFuture<FaultOutcome> roll(long id, List<String> names) {
        Node first = node(names.getFirst());
        List<String> rest = names.subList(1, names.size());
        return first.lane
                .submit(() -> first.process.bounce(id, () -> {}))
                .thenCompose(outcome ->
                        rest.isEmpty() || first.process.hasNotReturned(id)
                                ? CompletableFuture.completedFuture(outcome)
                                : roll(id, rest)
                                        .thenApply(
                                                others -> Findings.all(List.of(outcome, others))));
    }

    /** Gives a node that did not return from a rolling restart another chance. */
    private CompletableFuture<FaultOutcome> endRoll(long id, List<String> names) {
        List<String> missing =
                names.stream().filter(name -> node(name).process.hasNotReturned(id)).toList();
        return missing.isEmpty()
                ? CompletableFuture.completedFuture(NOTHING_LEFT)
                : healOnEach(missing, n -> n.process.startIfEnded("is healed"));
    }

    /**
     * Removes the voter, stops it, deletes its data, and starts it again. Healing adds it as a new
     * member. A node that always rejoins empty loses its data only then.
     */
    private CompletableFuture<FaultOutcome> replace(long id, String name) {
        return requests.submit(() -> removeVoter(id, name))
                .thenCompose(removed ->
                        removed.status() != Status.INSTALLED || operator.get().rejoinsEmpty()
                                ? CompletableFuture.completedFuture(removed)
                                : onEach(List.of(name), n -> n.process.bounce(id, () -> wipe(n)))
                                        .thenApply(wiped -> Findings.all(List.of(removed, wiped))));
    }

    private void wipe(Node node) throws IOException {
        if (controlled) {
            node.host
                    .shell()
                    .check(
                            "find " + node.host.instruments().dataFolder() + " -mindepth 1 -delete",
                            COMMAND_MILLIS);
        } else {
            node.files.wipe(false);
        }
    }

    private CompletableFuture<FaultOutcome> onClocks(
            FaultAction.Clock action, Function<Node, FaultOutcome> work) {
        return onTime(action.nodes(), work);
    }

    /** Such work must not wait for a node that is starting. */
    private CompletableFuture<FaultOutcome> onTime(
            List<String> names, Function<Node, FaultOutcome> work) {
        return all(names.stream()
                        .map(this::node)
                        .map(node -> node.time.submit(() -> work.apply(node)))
                        .toList())
                .thenApply(Findings::all);
    }

    private CompletableFuture<FaultOutcome> strobe(long id, FaultAction.ClockStrobe action) {
        return onClocks(action, n -> n.launched.inject(id, action))
                .thenApply(outcome -> {
                    // A strobe has one node, whose lane also heals it.
                    Node node = node(action.nodes().getFirst());
                    alternate(
                            id,
                            action.periodMillis(),
                            node.time,
                            on ->
                                    action.nodes()
                                            .forEach(name ->
                                                    node(name)
                                                            .host
                                                            .instruments()
                                                            .launcher()
                                                            .get()
                                                            .flip(id, action, on)));
                    return outcome;
                });
    }

    private CompletableFuture<FaultOutcome> flap(long id, List<Link> links, long periodMillis) {
        return network.submit(() -> cuts.cut(id, links))
                .thenApply(outcome -> {
                    alternate(id, periodMillis, network, cut -> cuts.flip(id, links, cut));
                    return outcome;
                });
    }

    /** Toggles an active fault between on and off every half period. */
    private void alternate(long id, long periodMillis, Lane lane, Consumer<Boolean> change) {
        alternations.put(id, new AtomicLong());
        turnLater(id, Math.max(1, periodMillis / 2) * 1_000_000, lane, change);
    }

    private void turnLater(long id, long nanos, Lane lane, Consumer<Boolean> change) {
        Supplier<Boolean> turn =
                () -> {
                    // Ignore a change that was queued before the fault was healed.
                    AtomicLong turns = alternations.get(id);
                    if (turns != null) {
                        change.accept(turns.incrementAndGet() % 2 == 0);
                        turnLater(id, nanos, lane, change);
                    }
                    return true;
                };
        timer.after(
                nanos,
                () -> {
                    var _ = lane.submit(turn);
                });
    }

    private CompletableFuture<FaultOutcome> stopAlternating(
            long id, Supplier<CompletableFuture<FaultOutcome>> heal, String what) {
        // Remove the alternation first. Otherwise the timer could switch the healed fault on again.
        AtomicLong turns = alternations.remove(id);
        CompletableFuture<FaultOutcome> healed = heal.get();
        if (turns == null) {
            return healed;
        }

        return healed.thenApply(outcome -> {
            List<String> evidence = new ArrayList<>(outcome.evidence());
            evidence.add(what + " " + turns + " times");
            return new FaultOutcome(outcome.status(), evidence);
        });
    }

    /** Heals all faults and starts all nodes that are not running. Idempotent. */
    public void healAll() {

        alternations.clear();
        List<CompletableFuture<?>> parts = new ArrayList<>();
        parts.add(
                network.submit(() -> {
                    Carrier carrier = eavesdropper.carrier();
                    if (carrier != null) {
                        carrier.healAll();
                        return List.<String>of();
                    }
                    shaping.removeAll();
                    List<String> problems = new ArrayList<>(packetQueues.removeAll());
                    problems.addAll(cuts.removeAll());
                    return problems;
                }));
        for (Node node : nodes.values()) {
            parts.add(node.lane.submit(() -> recover(node)));
        }
        timeline.join(CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new)));
        var _ =
                timeline.join(
                        requests.submit(() -> {
                            operations.restoreAll();
                            return NOTHING_LEFT;
                        }));
    }

    private FaultOutcome recover(Node node) {
        String ended = isEndangered(node.host.node()) ? "" : node.process.endedByItself();
        if (!ended.isEmpty()) {
            crashes.add(new NodeCrash(node.host.node(), ended));
        }
        if (smallVolumes) {
            node.disks.removeFiller();
        }
        if (controlled) {
            node.disks.removeAll();
        }
        FaultOutcome quotas = node.limits == null ? NOTHING_LEFT : node.limits.restoreAll();
        node.launched.removeAll();
        String name = node.host.node();
        boolean hasFailedOnce = node.process.endsAtStart() && !isEndangered(name);
        FaultOutcome recovered = node.process.recover();
        if (hasFailedOnce && node.process.endsAtStart()) {
            failedRestarts.add(
                    new NodeCrash(
                            name,
                            name
                                    + " cannot start again: it ended in two tries, although no"
                                    + " fault had damaged its files"
                                    + lastWords.apply(name)));
        }
        return Findings.all(List.of(quotas, recovered));
    }

    @Override
    public void close() {
        timer.close();
        network.close();

        requests.close();
        nodes.values().forEach(node -> node.lane.close());
        nodes.values().forEach(node -> node.time.close());
    }
}
