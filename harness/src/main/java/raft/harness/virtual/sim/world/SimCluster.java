package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;
import raft.client.Reply;
import raft.client.Request;
import raft.core.Configuration;
import raft.core.Effect;
import raft.core.Effect.RoleName;
import raft.core.Entry;
import raft.core.LogEnd;
import raft.core.Message;
import raft.core.NodeId;
import raft.core.Raft;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.ClusterTraits;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.MessageView;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Transition;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.judge.Judgment;
import raft.harness.judge.Rules;
import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;
import raft.harness.plan.SimOptions;
import raft.harness.plan.SimulatedFaults;
import raft.harness.plan.coverage.Coverage;
import raft.harness.plan.coverage.Exemption;
import raft.harness.plan.coverage.Sometimes;
import raft.harness.plan.links.LinkFaults;
import raft.harness.virtual.sim.Steppable;
import raft.harness.virtual.sim.world.Happening.Kind;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A simulated cluster in one thread and virtual time. It runs the real code of the node's
 * algorithm, log and state machine. Network, disks, processes and clients are simulated.
 *
 * <p>The same options and calls give the same events in the same order, on any JVM. Every event
 * goes through {@link #happen}, which adds it to the digest, a hash of all events so far.
 */
public final class SimCluster implements Steppable {
    private static final long OBSERVE_NANOS = 1_000_000;
    private static final long FAULT_NANOS = 5_000_000;

    /** Every n-th message on a link is encoded and decoded, to check the codec. */
    private static final int ENCODED_SHARE = 8;

    /**
     * Share of TimeoutNow messages that are slow in runs with simulated operators ({@link
     * SimUpkeep}). The share is high because TimeoutNow is rare, and dangerous only if it is late.
     */
    private static final int SLOW_HANDOVER_PERMILLE = 400;

    final SimOptions options;
    final Watch watch;
    final Census census = new Census();
    final SimClients clients;
    final Damage damage = new Damage(this);

    private final List<SimNode> nodes = new ArrayList<>();
    private final List<NodeId> nodeIds;
    private final Configuration founders;
    private final SimUpkeep upkeep = new SimUpkeep(this);
    private final LoneClient loneClient = new LoneClient(this);
    private final List<String> names;
    private final Map<String, SimNode> nodesByName = new HashMap<>();
    private final Agenda agenda = new Agenda();
    private final ArrayDeque<Completion> completions = new ArrayDeque<>();

    private final long[][] sentCount;
    private long nowNanos;
    private long nextSequence;
    private long eventCount;
    private long digest;
    private long crashCount;
    private boolean quiet;
    private @Nullable Trace trace;
    private @Nullable NodeLog nodeLog;

    /** Number of the current event; 0 between two events. */
    private long happeningNow;

    private final Meddling meddling;
    final SimFaults faults;
    private final SimCues cues = new SimCues();
    private final Encoding encoding = new Encoding();

    /** Starts all nodes, with empty disks, at time 0. */
    public SimCluster(SimOptions options) {
        this.options = options;
        this.names = IntStream.rangeClosed(1, options.nodeCount()).mapToObj(i -> "n" + i).toList();
        // One extra node stays unused until a fault adds it to the cluster.
        int total = options.nodeCount() + options.upkeep().spareCount() + 1;
        this.founders =
                new Configuration(
                        names.stream()
                                .map(NodeId::new)
                                .map(
                                        id ->
                                                new Configuration.Member(
                                                        id,
                                                        SimPeers.addressOf(id).toString(),
                                                        true))
                                .toList());
        this.watch = new Watch(this);
        this.clients = new SimClients(this);
        this.meddling = new Meddling(this, agenda);
        this.nodeIds = IntStream.rangeClosed(1, total).mapToObj(i -> new NodeId("n" + i)).toList();
        this.sentCount = new long[total][total];
        this.digest = Keyed.mix(options.seed());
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
        return names;
    }

    @Override
    public List<String> everyNode() {
        return nodesByName.keySet().stream()
                .sorted()
                .filter(name -> names.contains(name) || !view(name).voters().isEmpty())
                .toList();
    }

    @Override
    public long nowNanos() {
        return nowNanos;
    }

    @Override
    public void invoke(Invocation invocation) {
        if (nodeLog != null) {
            String client = "c" + invocation.process();
            nodeLog.sent(nowNanos, client, invocation.node(), invocation.f(), nowNanos);
        }
        clients.invoke(invocation);
    }

    @Override
    public void inject(ActiveFault fault) {
        plan(
                nowNanos + FAULT_NANOS,
                Kind.FAULT_CHANGE,
                null,
                null,
                new SimFaults.Change(fault, true, 0),
                -1);
    }

    @Override
    public void heal(ActiveFault fault) {
        plan(
                nowNanos + FAULT_NANOS,
                Kind.FAULT_CHANGE,
                null,
                null,
                new SimFaults.Change(fault, false, 0),
                -1);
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
        plan(nowNanos + OBSERVE_NANOS, Kind.OBSERVE, null, null, null, -1);
    }

    @Override
    public @Nullable Completion poll(long deadlineNanos) {
        while (completions.isEmpty() && watch.holds() && agenda.nextNanos() <= deadlineNanos) {
            happen(agenda.remove());
        }
        Completion completion = completions.pollFirst();
        if (completion == null) {
            nowNanos = Math.max(nowNanos, deadlineNanos);
        }
        return completion;
    }

    @Override
    public void healAll() {
        faults.clear();
        for (SimNode node : nodes) {
            node.killCount = 0;
            if (!node.isUnused()) {
                start(node);
            }
            boolean frozen = node.isPaused();
            node.pauseCount = 0;
            if (frozen) {
                node.resume();
            }
        }
        quiet = true;
    }

    @Override
    public void close() {
        trace = null;
        if (nodeLog != null) {
            nodeLog.close();
            nodeLog = null;
        }
    }

    @Override
    public List<Judgment> brokenRules() {
        return watch.broken();
    }

    @Override
    public long digest() {
        return digest;
    }

    @Override
    public long eventCount() {
        return eventCount;
    }

    @Override
    public Coverage coverage() {
        return census.coverage();
    }

    @Override
    public void trace(@Nullable Trace newTrace) {
        trace = newTrace;
    }

    // ---- Time travel ----

    @Override
    public long nextNanos() {
        // Events of a process that has ended have no effect, so skip them.
        for (Happening next = agenda.first();
                next != null && next.life() != null && present(next.node()).life != next.life();
                next = agenda.first()) {
            agenda.remove();
        }
        return agenda.nextNanos();
    }

    @Override
    public @Nullable Occurrence step(long deadlineNanos) {
        while (watch.holds() && agenda.nextNanos() <= deadlineNanos) {
            Happening next = agenda.remove();
            long before = eventCount;
            Occurrence words = meddling.occurrence(next);
            happen(next);
            if (eventCount > before) {
                return words;
            }
        }
        return null;
    }

    @Override
    public boolean runTo(long number) {
        while (eventCount < number && watch.holds() && !agenda.isEmpty()) {
            happen(agenda.remove());
        }
        return eventCount == number;
    }

    @Override
    public List<Occurrence> pending() {
        return meddling.pending();
    }

    @Override
    public NodeView view(String node) {
        return meddling.view(nodeNamed(node));
    }

    @Override
    public LogWindow log(String node, long fromIndex, int count) {
        return Meddling.log(nodeNamed(node), fromIndex, count);
    }

    @Override
    public boolean hasten(long sequence) {
        Happening found = agenda.remove(sequence);
        if (found == null) {
            return false;
        }
        Happening now = found.at(nowNanos, found.sequence());
        if (found.kind() == Kind.TIMER && found.life() != null) {
            found.life().loop.jumpToDeadline();
        }
        happen(now);
        return true;
    }

    @Override
    public boolean drop(long sequence) {
        return meddling.isMessage(sequence) && agenda.remove(sequence) != null;
    }

    @Override
    public boolean duplicate(long sequence) {
        return meddling.isMessage(sequence)
                && meddling.again(sequence, options.network().minNanos(), nextSequence++);
    }

    @Override
    public boolean delay(long sequence, long nanos) {
        return meddling.later(sequence, nanos);
    }

    @Override
    public boolean failSync(long sequence, long faultId) {
        Happening found = meddling.find(sequence);
        SimNode node = found == null ? null : found.node();
        if (found == null || found.kind() != Kind.FSYNC || node == null || node.life == null) {
            return false;
        }
        agenda.remove(sequence);
        faults.adopt(
                new ActiveFault(
                        faultId,
                        FaultKind.KILL_ONE.label(),
                        new FaultAction.Kill(List.of(node.id.name()))));
        node.killCount++;
        node.power.cut(Keyed.key(options.seed(), Purpose.CRASH, node.number, 1, ++crashCount));
        return true;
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

    /** Returns the cluster's initial members. */
    Configuration founders() {
        return founders;
    }

    /**
     * Returns the configuration of a node with an empty log. Spare nodes have none: they wait to be
     * added. An initial member gets the initial configuration, even after it has lost its disk.
     */
    Configuration initialConfiguration(SimNode node) {
        return founders.contains(node.id) ? founders : Configuration.NONE;
    }

    /**
     * Returns the initial member that comes {@code steps} places after {@code name}, wrapping
     * around. If that node is not a voter any more, returns some voter.
     */
    SimNode memberAfter(String name, int steps) {
        List<String> names = nodes();
        return memberFor(names.get((names.indexOf(name) + steps) % names.size()));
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

    /** Returns the leader with the highest term, or null. Ignores paused nodes. */
    @Nullable SimNode leader() {
        SimNode newest = null;
        long term = -1;
        for (SimNode node : nodes) {
            SimNode.Life life = node.life;
            if (life != null
                    && !node.isPaused()
                    && life.raft.role() == RoleName.LEADER
                    && life.raft.term() > term) {
                newest = node;
                term = life.raft.term();
            }
        }
        return newest;
    }

    /**
     * Lets time pass until the condition holds. Returns false if {@code nanos} pass first, or if a
     * rule is broken.
     */
    boolean waitFor(long nanos, BooleanSupplier condition) {
        long deadline = nowNanos + nanos;
        while (watch.holds() && nowNanos < deadline) {
            if (condition.getAsBoolean()) {
                return true;
            }
            poll(Math.min(deadline, nowNanos + 10_000_000));
        }
        return watch.holds() && condition.getAsBoolean();
    }

    /** Returns the sequence number that the next call of {@link #plan} will assign. */
    long nextSequence() {
        return nextSequence;
    }

    void complete(Completion completion) {
        completions.addLast(completion);
    }

    void plan(
            long atNanos,
            Kind kind,
            @Nullable SimNode node,
            SimNode.@Nullable Life life,
            @Nullable Object payload,
            int from) {
        agenda.add(
                new Happening(
                        Math.max(atNanos, nowNanos),
                        nextSequence++,
                        kind,
                        node,
                        life,
                        payload,
                        from,
                        happeningNow));
    }

    /** Sends a message, which may be lost, delayed or duplicated. */
    void send(SimNode from, SimNode receiver, Message message) {
        var model = options.network();
        long nth = sentCount[from.number][receiver.number]++;
        long draw = Keyed.key(options.seed(), Purpose.NETWORK, from.number, receiver.number, nth);
        if (nth % ENCODED_SHARE == 0) {
            encoding.check(message);
        }
        cues.sent(from, receiver, message, completions);
        if (quiet()) {
            if (faults.passage(from, receiver, message, draw).isLost()) {
                record(from, receiver, message, -1); // An injected fault dropped the message.
                return;
            }
            long delay = Keyed.between(draw, model.minNanos(), 4 * model.minNanos());
            arrive(from, receiver, message, nowNanos + delay);
            return;
        }
        if (Keyed.permille(Keyed.part(draw, 1), model.lossPermille())) {
            record(from, receiver, message, -1);
            return;
        }
        LinkFaults.Passage passage = faults.passage(from, receiver, message, draw);
        if (passage.isLost()) {
            record(from, receiver, message, -1);
            return;
        }
        deliver(from, receiver, message, draw, passage.lateNanos());
        if (passage.twice() || Keyed.permille(Keyed.part(draw, 2), model.duplicatePermille())) {
            deliver(from, receiver, message, Keyed.part(draw, 3), passage.lateNanos());
        }
    }

    private void deliver(
            SimNode from, SimNode receiver, Message message, long draw, long lateNanos) {
        var model = options.network();
        boolean isHandover =
                message instanceof Message.TimeoutNow && options.upkeep().pauseNanos() > 0;
        boolean slow =
                Keyed.permille(
                        Keyed.part(draw, 4),
                        isHandover ? SLOW_HANDOVER_PERMILLE : model.slowPermille());
        long most = slow ? model.slowMaxNanos() : model.maxNanos();
        long delay = Keyed.between(draw, model.minNanos(), most) + model.exponentialDelay(draw);
        arrive(from, receiver, message, nowNanos + lateNanos + delay);
    }

    void arrive(SimNode from, SimNode receiver, Message message, long atNanos) {
        record(from, receiver, message, atNanos);
        plan(atNanos, Kind.MESSAGE, receiver, null, message, from.number);
    }

    /**
     * @param arrivesNanos -1 if the message is lost
     */
    private void record(SimNode from, SimNode receiver, Message message, long arrivesNanos) {
        if (nodeLog != null) {
            nodeLog.sent(
                    nowNanos,
                    from.id.name(),
                    receiver.id.name(),
                    Words.message(message),
                    arrivesNanos);
        }
    }

    // ---- Time ----

    private void happen(Happening happening) {
        nowNanos = happening.timeNanos();
        SimNode node = happening.node();
        SimNode.Life life = happening.life();
        if (life != null && node != null && node.life != life) {
            return; // The event belongs to a node process that has ended.
        }
        eventCount++;
        digest =
                Keyed.mix(
                        digest
                                ^ nowNanos
                                ^ ((long) happening.kind().ordinal() << 56)
                                ^ (node == null ? 0 : node.number + 1L) << 48);
        if (happening.payload() instanceof Message message) {
            digest = Keyed.mix(digest + fingerprint(message));
        }
        if (trace != null) {
            trace.event(eventCount, nowNanos, digest, Words.of(this, happening));
        }
        happeningNow = eventCount;
        dispatch(happening);
        happeningNow = 0;
        SimNode.Life after = node == null ? null : node.life;
        if (after != null) {
            var raft = after.raft;
            digest ^=
                    Keyed.mix(
                            raft.term() << 40
                                    ^ raft.commitIndex() << 20
                                    ^ raft.lastIndex()
                                    ^ (long) raft.role().ordinal() << 60);
        }
    }

    private void dispatch(Happening happening) {
        SimNode node = happening.node();
        SimNode.Life life = happening.life();
        Object payload = happening.payload();
        boolean disturbs = happening.kind() == Kind.UPKEEP || happening.kind() == Kind.LONE_CLIENT;
        if (disturbs && faults.demandsLiveness()) {
            plan(
                    nowNanos + options.electionTimeoutNanos(),
                    happening.kind(),
                    node,
                    life,
                    payload,
                    -1);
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
            case OBSERVE -> complete(new Completion.Observation(statuses()));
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

    /**
     * Hashes a message by its numeric fields. {@code hashCode} would not do, because hash codes of
     * enums differ between JVMs.
     */
    private static long fingerprint(Message message) {
        return switch (message) {
            case Message.PreVoteRequest m -> hash(1, m.prospectiveTerm(), m.lastLogIndex());
            case Message.PreVoteReply m -> hash(2, m.prospectiveTerm(), m.granted() ? 1 : 0);
            case Message.VoteRequest m -> hash(3, m.term(), m.lastLogIndex());
            case Message.VoteReply m -> hash(4, m.term(), m.granted() ? 1 : 0);
            case Message.AppendEntries m -> {
                Entry last = m.entries().isEmpty() ? null : m.entries().getLast();
                yield hash(5, m.term(), m.prevLogIndex())
                        + hash(
                                m.entries().size(),
                                m.leaderCommit(),
                                last == null ? 0 : last.payload().hashCode());
            }
            case Message.AppendAccepted m -> hash(6, m.term(), m.matchIndex());
            case Message.AppendRejected m -> hash(7, m.term(), m.prevLogIndex());
            case Message.Heartbeat m -> hash(8, m.term(), m.round());
            case Message.HeartbeatReply m -> hash(9, m.term(), m.round());
            case Message.InstallSnapshot m -> hash(10, m.index(), m.offsetBytes());
            case Message.SnapshotReply m -> hash(11, m.index(), m.wantedOffsetBytes());
            case Message.TimeoutNow m -> hash(12, m.term(), 0);
            case Message.ReadIndexRequest m -> hash(13, m.term(), m.token());
            case Message.ReadIndexReply m -> hash(14, m.token(), m.readIndex());
            case Message.RepairNeeded m -> hash(15, m.term(), m.lastIndex());
        };
    }

    private static long hash(long a, long b, long c) {
        return Keyed.mix(a + (b << 20) + (c << 40));
    }

    @Override
    public void nodeLog(NodeLog log) {
        nodeLog = log;
        for (SimNode node : nodes) {
            node.sayStarted();
        }
    }

    @Override
    public long utcMillis() {
        return nowNanos / 1_000_000;
    }

    /** Returns whether the nodes' log output is recorded. */
    boolean isLogged() {
        return nodeLog != null;
    }

    void changed(Transition change) {
        if (nodeLog != null) {
            nodeLog.changed(change);
        }
    }

    /** Adds a line to a node's log output. */
    void log(SimNode node, NodeLog.Level level, String text) {
        if (nodeLog != null) {
            nodeLog.line(node.id.name(), nowNanos, level, text);
        }
    }

    /** Adds a change of a node's role, term or leader to the trace. */
    void note(SimNode node, Effect.Transition transition) {
        if (trace != null) {
            trace.event(
                    eventCount,
                    nowNanos,
                    digest,
                    "  "
                            + node.id
                            + " "
                            + transition.from()
                            + " -> "
                            + transition.to()
                            + ", term "
                            + transition.term()
                            + ": "
                            + transition.reason());
        }
    }

    // ---- Faults ----

    /**
     * Asks the leader for a membership change, unless too few voters would then have an intact log.
     */
    void changeMembers(SimNode leader, Configuration now, Request.Admin change) {
        changeMembers(leader, now, change, _ -> {});
    }

    /** The same, with a client that gets the answer. */
    void changeMembers(
            SimNode leader, Configuration now, Request.Admin change, Consumer<Reply> client) {
        List<NodeId> voters = new ArrayList<>(now.voters());
        switch (change) {
            case Request.Admin.Promote(String name) -> voters.add(new NodeId(name));
            case Request.Admin.Remove(String name) -> voters.remove(new NodeId(name));
            default -> {}
        }
        if (damage.allowsVoters(voters)) {
            leader.ask(change, Bytes.EMPTY, client);
            upkeep.changeBegins(leader, change);
        } else {
            census.used(Exemption.DAMAGED_MAJORITY);
        }
    }

    /**
     * Replaces the disk of a member with an empty one, if {@link Damage} allows it. The simulated
     * operators then remove the member.
     */
    void losesDisk(SimNode node) {
        String lost =
                damage.wholeDisk(
                        node,
                        () -> {
                            node.losesDisk();
                            return start(node);
                        });
        if (lost != null) {
            census.reached(Sometimes.DISK_LOST_BEFORE_REMOVAL);
            upkeep.planRemoval();
        }
    }

    /** See {@link SimAdministration#removesLost}. */
    boolean removesLost() {
        return faults.removesLost();
    }

    @Override
    public Map<FaultKind, String> impossible() {
        return SimulatedFaults.impossible();
    }

    /** Kills a node, perhaps with a power loss. Returns a text that says what happened. */
    String kill(SimNode node) {
        long draw = Keyed.key(options.seed(), Purpose.CRASH, node.number, 0, ++crashCount);
        boolean losesPower = Keyed.below(draw, 100) < options.disk().powerLossPercent();
        return kill(node, losesPower, Keyed.part(draw, 1));
    }

    private String kill(SimNode node, boolean losesPower, long key) {
        node.killCount++;
        if (losesPower) {
            node.power.cut(key);
        } else {
            node.die();
        }
        if (nodes.stream().noneMatch(SimNode::isUp)) {
            census.reached(Sometimes.ALL_DOWN);
        }
        return node.id
                + (losesPower
                        ? " lost power and perhaps some unsynced data"
                        : " is no longer running");
    }

    /**
     * Starts a node unless another fault keeps it down. May first damage its files. Returns a text
     * that says what happened.
     */
    String start(SimNode node) {
        if (node.isUp() || node.killCount > 0) {
            return node.id + (node.isUp() ? " runs" : " is still kept down by another fault");
        }
        if (node.disk.isFaulty()) {
            return node.id
                    + (node.boot() ? " runs again" : " does not start: " + node.refusedToStart);
        }
        long draw = Keyed.key(options.seed(), Purpose.ROT, node.number, 0, ++crashCount);
        boolean rots = Keyed.below(draw, 100) < options.disk().rotPercent();
        String rot = rots ? damage.files(node, disk -> rot(disk, draw)) : null;
        if (!node.boot() && !node.disk.isFaulty()) {
            watch.broken(
                    Rules.RECOVERY,
                    node,
                    "refuses to start although its disk works: " + node.refusedToStart);
        }
        return node.id + " runs again" + (rot == null ? "" : " and " + rot);
    }

    private static String rot(SimDisk disk, long draw) {
        if (disk.isMarkLate() && (Keyed.part(draw, 4) & 1) == 0) {
            return disk.flipLastRecord(Keyed.part(draw, 1));
        }
        return (Keyed.part(draw, 2) & 1) == 0
                ? disk.flipOldBit(Keyed.part(draw, 1))
                : FileDamage.random(disk, Keyed.part(draw, 3));
    }

    static String pause(SimNode node, int step) {
        boolean frozen = node.isPaused();
        node.pauseCount += step;
        if (frozen && !node.isPaused()) {
            node.resume();
        }
        return node.id + (node.isPaused() ? " is frozen" : " continues");
    }

    // ---- Status ----

    private List<NodeStatus> statuses() {
        return nodes.stream().filter(node -> !node.isUnused()).map(SimCluster::status).toList();
    }

    private static NodeStatus status(SimNode node) {
        SimNode.Life life = node.life;
        if (life == null || node.isPaused()) {
            return NodeStatus.unreachable(node.id.name());
        }
        var raft = life.raft;
        NodeId leader = raft.leader();
        String role = word(raft.role());
        return new NodeStatus(
                node.id.name(),
                true,
                role,
                raft.term(),
                leader == null ? null : leader.name(),
                raft.commitIndex(),
                raft.appliedIndex(),
                raft.lastIndex(),
                raft.committedConfiguration().voters().stream().map(NodeId::name).toList(),
                null,
                "{\"id\":\""
                        + node.id.name()
                        + "\",\"role\":\""
                        + role
                        + "\",\"term\":"
                        + raft.term()
                        + ",\"commitIndex\":"
                        + raft.commitIndex()
                        + ",\"durableIndex\":"
                        + raft.durableIndex()
                        + ",\"wallClockErrorMillis\":"
                        + node.clock.wallErrorMillis()
                        + ",\"lastIndex\":"
                        + raft.lastIndex()
                        + ",\"repair\":"
                        + repair(raft)
                        + ",\"noSpace\":"
                        + (raft.isDiskFull() ? "\"the disk is full\"" : "null")
                        + "}");
    }

    private static String repair(Raft raft) {
        LogEnd target = raft.repairTarget();
        return target == null
                ? "null"
                : "{\"index\":" + target.index() + ",\"term\":" + target.term() + "}";
    }

    static String word(RoleName role) {
        return switch (role) {
            case FOLLOWER -> "follower";
            case PRE_CANDIDATE -> "pre-candidate";
            case CANDIDATE -> "candidate";
            case LEADER -> "leader";
        };
    }

    // ---- Liveness ----

    @Override
    public void demandLiveness() {
        new Liveness(this).demand();
    }

    /** Returns the node with this name if it is a voter, otherwise some voter. */
    SimNode memberFor(String name) {
        SimNode node = nodeNamed(name);
        List<SimNode> voters = members();
        return voters.contains(node) ? node : voters.get(node.number % voters.size());
    }

    /** The configuration whose voters are cached in {@link #members}. */
    private @Nullable Configuration membersOf;

    private List<SimNode> members = List.of();

    /**
     * Returns the voters of the leader's configuration, or the initial voters if there is no
     * leader.
     */
    @SuppressWarnings("ReferenceEquality") // Comparing references is cheap, and enough here.
    List<SimNode> members() {
        Configuration now = founders;
        for (SimNode node : nodes) {
            SimNode.Life life = node.life;
            if (life != null && life.raft.role() == RoleName.LEADER) {
                now = life.raft.configuration();
                break;
            }
        }
        if (now != membersOf) {
            membersOf = now;
            members = now.voters().stream().map(id -> nodeNamed(id.name())).toList();
        }
        return members;
    }
}
