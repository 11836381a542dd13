package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.core.Message;
import raft.core.NodeId;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.ClusterTraits;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.MessageView;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.judge.Judgment;
import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;
import raft.harness.plan.SimOptions;
import raft.harness.plan.SimulatedFaults;
import raft.harness.plan.coverage.Coverage;
import raft.harness.virtual.sim.Steppable;
import raft.harness.virtual.sim.world.Happening.Kind;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * A simulated cluster in one thread and virtual time. It runs the real code of the node's
 * algorithm, log and state machine. Network, disks, processes and clients are simulated. This class
 * connects these parts, and passes each event to the part that handles it.
 *
 * <p>The same options and calls give the same events in the same order, on any JVM. Every event
 * goes through {@link #happen}, which adds it to the digest, a hash of all events so far.
 */
public final class SimCluster implements Steppable {
    private static final long OBSERVE_NANOS = 1_000_000;
    private static final long FAULT_NANOS = 5_000_000;

    final SimOptions options;
    final SimTime time = new SimTime();
    final SimRecorder recorder = new SimRecorder(this);
    final Census census = new Census();
    final Damage damage = new Damage(this);
    final SimUpkeep upkeep = new SimUpkeep(this);
    final SimMembership membership;
    final SimInvariants watch;
    final SimClients clients;
    final SimNetwork network;
    final SimSupervisor supervisor;
    final SimFaults faults;

    private final List<SimNode> nodes = new ArrayList<>();
    private final List<NodeId> nodeIds;
    private final Map<String, SimNode> nodesByName = new HashMap<>();
    private final ArrayDeque<Completion> completions = new ArrayDeque<>();
    private final LoneClient loneClient = new LoneClient(this);
    private final StepControl stepControl = new StepControl(this);
    private final SimCues cues = new SimCues(completions::addLast);
    private final EventDigest digest;
    private boolean quiet;

    /** Starts all nodes, with empty disks, at time 0. */
    public SimCluster(SimOptions options) {
        this.options = options;
        // One extra node stays unused until a fault adds it to the cluster.
        int total = options.nodeCount() + options.upkeep().spareCount() + 1;
        this.membership = new SimMembership(this, options.nodeCount());
        this.watch = new SimInvariants(this);
        this.clients = new SimClients(this);
        this.network = new SimNetwork(this, cues, total);
        this.supervisor = new SimSupervisor(this, total);
        this.digest = new EventDigest(options.seed());
        this.nodeIds = IntStream.rangeClosed(1, total).mapToObj(i -> new NodeId("n" + i)).toList();
        for (int i = 0; i < total; i++) {
            SimNode node = new SimNode(this, i, nodeIds.get(i));
            nodes.add(node);
            nodesByName.put(node.id.name(), node);
        }
        this.faults = new SimFaults(this, nodes);
        nodes.getLast().waitUnused();
        for (SimNode node : nodes) {
            if (!node.isUnused()) {
                node.boot();
            }
        }
        upkeep.begin();
        loneClient.begin();
        census.started(nodes);
    }

    // ---- Cluster ----

    @Override
    public ClusterTraits traits() {
        return ClusterTraits.of(ClusterKind.SIM);
    }

    @Override
    public List<String> nodes() {
        return membership.founderNames();
    }

    @Override
    public List<String> everyNode() {
        return nodesByName.keySet().stream()
                .sorted()
                .filter(name -> nodes().contains(name) || !view(name).voters().isEmpty())
                .toList();
    }

    @Override
    public long nowNanos() {
        return time.nowNanos();
    }

    @Override
    public long utcMillis() {
        return nowNanos() / 1_000_000;
    }

    @Override
    public void invoke(Invocation invocation) {
        recorder.invoked(invocation);
        clients.invoke(invocation);
    }

    @Override
    public void inject(ActiveFault fault) {
        time.plan(
                nowNanos() + FAULT_NANOS, Kind.FAULT_CHANGE, new SimFaults.Change(fault, true, 0));
    }

    @Override
    public void heal(ActiveFault fault) {
        time.plan(
                nowNanos() + FAULT_NANOS, Kind.FAULT_CHANGE, new SimFaults.Change(fault, false, 0));
    }

    @Override
    public Map<FaultKind, String> impossible() {
        return SimulatedFaults.impossible();
    }

    @Override
    public MessageView messages() {
        return cues;
    }

    @Override
    public void await(Set<Cue> awaited) {
        cues.await(awaited);
    }

    @Override
    public void observe() {
        time.plan(nowNanos() + OBSERVE_NANOS, Kind.OBSERVE, null);
    }

    @Override
    public @Nullable Completion poll(long deadlineNanos) {
        while (completions.isEmpty() && watch.holds() && time.nextNanos() <= deadlineNanos) {
            happen(time.takeNext());
        }
        Completion completion = completions.pollFirst();
        if (completion == null) {
            time.advanceTo(deadlineNanos);
        }
        return completion;
    }

    @Override
    public void healAll() {
        faults.clear();
        for (SimNode node : nodes) {
            supervisor.releaseFully(node);
            if (!node.isUnused()) {
                supervisor.start(node);
            }
            node.endPauses();
        }
        quiet = true;
    }

    @Override
    public void demandLiveness() {
        new Liveness(this).demand();
    }

    @Override
    public void close() {
        recorder.close();
    }

    @Override
    public List<Judgment> brokenRules() {
        return watch.broken();
    }

    @Override
    public long digest() {
        return digest.value();
    }

    @Override
    public long eventCount() {
        return time.eventCount();
    }

    @Override
    public Coverage coverage() {
        return census.coverage();
    }

    @Override
    public void trace(@Nullable Trace newTrace) {
        recorder.traceTo(newTrace);
    }

    @Override
    public void nodeLog(NodeLog log) {
        recorder.logTo(log);
        for (SimNode node : nodes) {
            node.sayStarted();
        }
    }

    // ---- Time travel ----

    @Override
    public long nextNanos() {
        time.skipEndedProcesses();
        return time.nextNanos();
    }

    @Override
    public @Nullable Occurrence step(long deadlineNanos) {
        while (watch.holds() && time.nextNanos() <= deadlineNanos) {
            Happening next = time.takeNext();
            long before = eventCount();
            Occurrence words = stepControl.occurrence(next);
            happen(next);
            if (eventCount() > before) {
                return words;
            }
        }
        return null;
    }

    @Override
    public boolean runTo(long number) {
        while (eventCount() < number && watch.holds() && time.hasEvents()) {
            happen(time.takeNext());
        }
        return eventCount() == number;
    }

    @Override
    public List<Occurrence> pending() {
        return stepControl.pending();
    }

    @Override
    public NodeView view(String node) {
        return stepControl.view(nodeNamed(node));
    }

    @Override
    public LogWindow log(String node, long fromIndex, int count) {
        return StepControl.log(nodeNamed(node), fromIndex, count);
    }

    @Override
    public boolean hasten(long sequence) {
        Happening due = stepControl.makeDue(sequence);
        if (due == null) {
            return false;
        }
        happen(due);
        return true;
    }

    @Override
    public boolean drop(long sequence) {
        return stepControl.drop(sequence);
    }

    @Override
    public boolean duplicate(long sequence) {
        return stepControl.duplicate(sequence);
    }

    @Override
    public boolean delay(long sequence, long nanos) {
        return stepControl.delay(sequence, nanos);
    }

    @Override
    public boolean failSync(long sequence, long faultId) {
        return stepControl.failSync(sequence, faultId);
    }

    // ---- For the other classes of the simulation ----

    boolean leasesAreOn() {
        return options.upkeep().leaseDriftPercent() >= 0;
    }

    /** Returns the number of the node that gets the slowest clock in runs with leases. */
    int slowestNumber() {
        return Keyed.below(Keyed.key(options.seed(), Purpose.DRIFT, -1, 0, 0), options.nodeCount());
    }

    List<SimNode> nodeList() {
        return nodes;
    }

    List<NodeId> nodeIds() {
        return nodeIds;
    }

    /** Returns the node with this name, or null. */
    @Nullable SimNode machineNamed(String name) {
        return nodesByName.get(name);
    }

    SimNode nodeNamed(String name) {
        SimNode node = nodesByName.get(name);
        if (node == null) {
            throw new IllegalStateException("no node is called " + name);
        }
        return node;
    }

    /** Returns whether random disturbances, such as lost messages and slow syncs, are off now. */
    boolean quiet() {
        return quiet || faults.demandsLiveness();
    }

    /**
     * Lets time pass until the condition holds. Returns false if {@code nanos} pass first, or if a
     * rule is broken.
     */
    boolean waitFor(long nanos, BooleanSupplier condition) {
        long deadline = nowNanos() + nanos;
        while (watch.holds() && nowNanos() < deadline) {
            if (condition.getAsBoolean()) {
                return true;
            }
            poll(Math.min(deadline, nowNanos() + 10_000_000));
        }
        return watch.holds() && condition.getAsBoolean();
    }

    void complete(Completion completion) {
        completions.addLast(completion);
    }

    // ---- Events ----

    private void happen(Happening happening) {
        if (!time.begin(happening)) {
            return;
        }
        digest.add(happening);
        recorder.event(happening);
        dispatch(happening);
        time.end();
        SimNode node = happening.node();
        if (node != null && node.life != null) {
            digest.addState(node.life.raft);
        }
    }

    private void dispatch(Happening happening) {
        SimNode node = happening.node();
        SimNode.Life life = happening.life();
        Object payload = happening.payload();
        boolean disturbs = happening.kind() == Kind.UPKEEP || happening.kind() == Kind.LONE_CLIENT;
        if (disturbs && faults.demandsLiveness()) {
            time.planOnNode(
                    nowNanos() + options.electionTimeoutNanos(), happening.kind(), node, payload);
            return;
        }
        switch (happening.kind()) {
            case MESSAGE ->
                    present(node)
                            .receive(
                                    nodes.get(happening.from()),
                                    (Message) present(payload),
                                    happening.sequence());
            case TURN -> present(life).loop.turnCame();
            case TIMER -> present(life).loop.timerCame(happening.timeNanos());
            case FSYNC -> present(life).storage.fsyncEnded();
            case REQUEST -> clients.requestCame((SimClients.Asked) present(payload));
            case REPLY -> clients.replyCame(present(payload));
            case CLIENT_TIMEOUT -> clients.timedOut(present(payload));
            case FAULT_CHANGE -> faults.change((SimFaults.Change) present(payload));
            case OBSERVE -> complete(new Completion.Observation(SimStatuses.of(nodes)));
            case SNAPSHOT -> present(life).snapshots.run(present(payload));
            case UPKEEP -> upkeep.act((SimUpkeep.Act) present(payload), node);
            case LONE_CLIENT -> loneClient.act();
            case DISK_WORK ->
                    present(life).storage.diskWork((SimStorageThread.DiskWork) present(payload));
        }
    }

    private static <T> T present(@Nullable T value) {
        if (value == null) {
            throw new IllegalStateException("an event lacks its node, process or data");
        }
        return value;
    }
}
