package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.client.Reply;
import raft.client.Request;
import raft.core.Configuration;
import raft.core.Effect.RoleName;
import raft.core.NodeId;
import raft.harness.clients.protocol.ProtocolOperator;
import raft.harness.cluster.Completion;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.DamagedLogs;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.plan.coverage.FaultOrCheckExemption;
import raft.harness.plan.coverage.Sometimes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Runs the faults that are requests to the cluster, as an operator would send them: membership
 * changes, leadership transfers, snapshots and elections.
 *
 * <p>Each fault checks its effect every {@link #LOOK_NANOS} of virtual time. Until the effect
 * shows, most faults repeat their request from time to time. A fault gives up after {@link
 * #LOOKS_MAX} checks.
 */
final class SimAdministration {
    private static final long LOOK_NANOS = 50_000_000;

    /** Gives a fault as much time to take effect as on containers. */
    private static final int LOOKS_MAX = 300;

    /** Number of checks until a request is repeated, because it may have been refused or lost. */
    private static final int LOOKS_BETWEEN_REQUESTS = 6;

    private final SimCluster world;

    /** The faults that have begun, by id. */
    private final TreeMap<Long, Begun> begun = new TreeMap<>();

    /**
     * The state when a fault began.
     *
     * @param term the newest term
     * @param node the node that the fault adds or removes; null if it has not chosen one yet
     * @param appliedIndexes each node's applied index; if the fault requests a snapshot, the
     *     snapshot must reach this index
     */
    private record Begun(long term, @Nullable SimNode node, TreeMap<String, Long> appliedIndexes) {
        Begun changed(SimNode changed) {
            return new Begun(term, changed, appliedIndexes);
        }
    }

    SimAdministration(SimCluster world) {
        this.world = world;
    }

    /** Forgets all faults. */
    void clear() {
        begun.clear();
        world.nodeList().forEach(node -> node.claimed = false);
    }

    /**
     * Checks the effect of a fault once. Reports the result or plans the next check.
     *
     * @param again plans the next check; receives the nanoseconds until then
     */
    void turn(SimFaults.Change change, LongConsumer again) {
        FaultAction action = change.fault().action();
        if (action instanceof FaultAction.AdminRequest request
                && change.injected()
                && change.step() > 0) {
            // The result is reported already. This is the second half of an addition.
            send(request, new Request.Admin.Promote(request.node()), _ -> {});
            return;
        }
        if (change.step() == 0 && change.injected()) {
            begun.put(
                    change.fault().id(),
                    new Begun(newestTerm(), null, new TreeMap<>(appliedIndexes())));
        }
        Begun start = begun.get(change.fault().id());
        if (start == null) {
            done(
                    change,
                    Status.SKIPPED,
                    "the fault was never injected, so there is nothing to heal");
            return;
        }
        FaultOutcome outcome =
                switch (action) {
                    case FaultAction.Membership membership -> membership(change, membership, start);
                    case FaultAction.AdminRequest request ->
                            change.injected()
                                    ? ask(change, request, start, again)
                                    : endRequest(change, request, start);
                    case FaultAction.RaftCommand command ->
                            change.injected()
                                    ? command(change, command, start)
                                    : outcome(Status.INSTALLED, "nothing to heal");
                    default -> throw new IllegalStateException("not an admin request: " + action);
                };
        if (outcome != null) {
            // Keep the fault if its healing was not proven, so that it can be healed again.
            boolean healed = !change.injected() && outcome.status() != Status.INDETERMINATE;
            if (healed || change.fault().isPermanent()) {
                SimNode changed = Objects.requireNonNull(begun.remove(change.fault().id())).node;
                if (changed != null) {
                    changed.claimed = false;
                }
            }
            world.complete(
                    new Completion.FaultChange(change.fault().id(), change.injected(), outcome));
        } else {
            again.accept(LOOK_NANOS);
        }
    }

    private void done(SimFaults.Change change, Status status, String words) {
        world.complete(
                new Completion.FaultChange(
                        change.fault().id(), change.injected(), outcome(status, words)));
    }

    private static FaultOutcome outcome(Status status, String words) {
        return new FaultOutcome(status, List.of(words));
    }

    // ---- Membership ----

    private @Nullable FaultOutcome membership(
            SimFaults.Change change, FaultAction.Membership action, Begun start) {
        return switch (action) {
            case FaultAction.AddVoter(String name) ->
                    change.injected() ? grow(change, name, start) : shrinkAgain(change, start);
            case FaultAction.RemoveVoter(String name) ->
                    change.injected() ? shrink(change, name, start) : growAgain(change, start);
            case FaultAction.ReplaceVoter(String name) ->
                    change.injected() ? replace(change, name, start) : growAgain(change, start);
        };
    }

    private @Nullable FaultOutcome grow(SimFaults.Change change, String name, Begun start) {
        SimNode node = world.machineNamed(name);
        if (node == null) {
            return outcome(Status.SKIPPED, "the simulator has no node named " + name);
        }
        if (start.node == null) {
            Configuration committed = committed();
            if (committed == null) {
                return late(change, "no leader was elected");
            }
            if (committed.isVoter(node.id) || node.claimed) {
                return outcome(Status.SKIPPED, name + " is a voter already, or about to be");
            }
            node.claimed = true;
            if (node.isUnused()) {
                node.switchOn();
            }
            begun.put(change.fault().id(), start.changed(node));
        }
        return wantVoter(change, node);
    }

    private @Nullable FaultOutcome shrinkAgain(SimFaults.Change change, Begun start) {
        SimNode node = start.node;
        if (node == null) {
            return outcome(Status.SKIPPED, "no node was added");
        }
        FaultOutcome gone = wantGone(change, node);
        if (gone != null && gone.status() == Status.INSTALLED && node.isSpare()) {
            node.switchOff();
        }
        return gone;
    }

    private @Nullable FaultOutcome shrink(SimFaults.Change change, String name, Begun start) {
        SimNode node = world.nodeNamed(name);
        if (start.node == null) {
            Configuration committed = committed();
            if (committed == null) {
                return late(change, "no leader was elected");
            }
            if (!committed.isVoter(node.id)) {
                return outcome(
                        Status.SKIPPED,
                        name + " is not a voter; the voters are " + committed.voters());
            }
            if (node.claimed) {
                return outcome(Status.SKIPPED, "another fault is adding or removing " + name);
            }
            List<String> staying =
                    committed.voters().stream()
                            .map(NodeId::name)
                            .filter(one -> !world.nodeNamed(one).claimed)
                            .filter(one -> one.equals(name) || !world.nodeNamed(one).hasLostDisk())
                            .toList();
            String whyNot = ProtocolOperator.whyItMustStay(name, staying, world.nodes());
            if (!whyNot.isEmpty()) {
                if (world.nodeList().stream().anyMatch(SimNode::hasLostDisk)) {
                    world.census.reached(Sometimes.REMOVAL_BESIDE_LOST_DISK);
                    world.census.used(FaultOrCheckExemption.DAMAGED_MAJORITY);
                }
                return outcome(Status.SKIPPED, whyNot);
            }
            node.claimed = true;
            begun.put(change.fault().id(), start.changed(node));
            if (node.life != null && node.life.raft.role() == RoleName.LEADER) {
                world.census.reached(Sometimes.LEADER_REMOVED);
            }
        }
        return wantGone(change, node);
    }

    private @Nullable FaultOutcome growAgain(SimFaults.Change change, Begun start) {
        SimNode node = start.node;
        return node == null
                ? outcome(Status.SKIPPED, "no node was removed")
                : wantVoter(change, node);
    }

    /**
     * Removes a voter and empties its disk. Healing adds the node again as a new member. Sometimes
     * the node loses its disk before it is removed.
     */
    private @Nullable FaultOutcome replace(SimFaults.Change change, String name, Begun start) {
        FaultOutcome gone = shrink(change, name, start);
        boolean begins = gone == null && start.node == null && world.nodeNamed(name).claimed;
        if (begins && change.fault().id() % 2 == 0) {
            world.upkeep.losesDisk(world.nodeNamed(name));
        }
        if (gone == null || gone.status() != Status.INSTALLED) {
            return gone;
        }
        SimNode node = world.nodeNamed(name);
        if (node.hasLostDisk()) {
            node.wasRemoved();
            return gone;
        }
        node.lostEverything();
        world.census.reached(Sometimes.NODE_REPLACED);
        List<String> evidence = new ArrayList<>(gone.evidence());
        evidence.add(name + " has lost its data; " + world.supervisor.start(node));
        return new FaultOutcome(Status.INSTALLED, evidence);
    }

    private @Nullable FaultOutcome wantVoter(SimFaults.Change change, SimNode node) {
        if (node.hasLostDisk()) {
            return late(change, node.id + " lost its disk but was not removed");
        }
        Configuration committed = committed();
        if (committed != null && committed.isVoter(node.id)) {
            world.census.reached(Sometimes.VOTER_ADDED);
            return outcome(Status.INSTALLED, "the voters are " + committed.voters());
        }
        SimNode leader = world.membership.leader();
        if (leader != null && leader.life != null && isTimeToAsk(change)) {
            Configuration now = leader.life.raft.configuration();
            Request.Admin next =
                    now.contains(node.id)
                            ? new Request.Admin.Promote(node.id.name())
                            : new Request.Admin.AddLearner(
                                    node.id.name(), SimPeers.addressOf(node.id).toString());
            if (!now.isVoter(node.id)) {
                world.upkeep.changeMembers(leader, now, next);
            }
        }
        return late(change, node.id + " did not become a voter");
    }

    private @Nullable FaultOutcome wantGone(SimFaults.Change change, SimNode node) {
        Configuration committed = committed();
        if (committed != null && isGone(node, committed)) {
            world.census.reached(Sometimes.VOTER_REMOVED);
            return outcome(Status.INSTALLED, "the voters are " + committed.voters());
        }
        if (isTimeToAsk(change)) {
            remove(node);
        }
        return late(change, node.id + " was not removed");
    }

    private boolean isGone(SimNode node, Configuration committed) {
        return !committed.contains(node.id) && !isNamedByTheLeader(node) && !isChanging();
    }

    private void remove(SimNode node) {
        SimNode leader = world.membership.leader();
        if (leader != null && leader.life != null) {
            Configuration now = leader.life.raft.configuration();
            if (now.contains(node.id)) {
                world.upkeep.changeMembers(leader, now, new Request.Admin.Remove(node.id.name()));
            }
        }
    }

    /**
     * Asks the leader to remove the members that have lost their disk. Returns whether there are
     * any.
     */
    boolean removesLost() {
        Configuration committed = committed();
        boolean any = false;
        for (SimNode node : world.nodeList()) {
            if (node.hasLostDisk() && committed != null && isGone(node, committed)) {
                node.wasRemoved();
            } else if (node.hasLostDisk()) {
                remove(node);
                any = true;
            }
        }
        return any;
    }

    /**
     * Returns true if the leader's newest configuration contains the node, or if there is no
     * leader. The committed configuration is not enough: a new leader may not know yet that the
     * node's addition is committed.
     */
    private boolean isNamedByTheLeader(SimNode node) {
        SimNode leader = world.membership.leader();
        return leader == null
                || leader.life == null
                || leader.life.raft.configuration().contains(node.id);
    }

    /**
     * Returns whether any node's log has an uncommitted membership change. Such a change could
     * bring a removed node back.
     */
    private boolean isChanging() {
        long next = world.watch.committedCount() + 1;
        return world.nodeList().stream()
                .anyMatch(node -> node.shadow.memory.hasConfigurationFrom(next));
    }

    private static boolean isTimeToAsk(SimFaults.Change change) {
        return change.step() % LOOKS_BETWEEN_REQUESTS == 0;
    }

    /** Returns null if there is still time, otherwise a result with the given reason. */
    private @Nullable FaultOutcome late(SimFaults.Change change, String words) {
        return change.step() < LOOKS_MAX
                ? null
                : outcome(
                        Status.INDETERMINATE,
                        words + " within " + LOOKS_MAX * LOOK_NANOS / 1_000_000_000 + " s");
    }

    // ---- Requests whose result the plan does not wait for ----

    private FaultOutcome ask(
            SimFaults.Change change,
            FaultAction.AdminRequest request,
            Begun start,
            LongConsumer again) {
        String name = request.node();
        SimNode node = world.nodeNamed(name);
        switch (request.change()) {
            case TRANSFER ->
                    world.nodeNamed(request.via())
                            .operate(new Request.Admin.TransferLeadership(name));
            case REMOVE -> {
                if (node.claimed) {
                    return outcome(Status.SKIPPED, "another fault is adding or removing " + name);
                }
                if (!world.damage.isEmpty()) {
                    world.census.used(FaultOrCheckExemption.DAMAGED_MAJORITY);
                    return outcome(Status.SKIPPED, name + " was skipped: " + DamagedLogs.TOO_MANY);
                }
                node.claimed = true;
                begun.put(change.fault().id(), start.changed(node));
                send(request, new Request.Admin.Remove(name), _ -> {});
            }
            case ADD -> {
                if (!node.claimed
                        || node.hasLostDisk()
                        || world.watch.members().contains(node.id)) {
                    return outcome(Status.SKIPPED, name + " is not known to be removed");
                }
                String address = SimPeers.addressOf(node.id).toString();
                send(request, new Request.Admin.AddLearner(name, address), _ -> again.accept(0));
            }
        }
        return outcome(Status.INSTALLED, "the client was told to " + request);
    }

    private void send(
            FaultAction.AdminRequest request, Request.Admin change, Consumer<Reply> client) {
        SimNode via = world.nodeNamed(request.via());
        if (via.life != null) {
            world.upkeep.changeMembers(via, via.life.raft.configuration(), change, client);
        }
    }

    /** Adds the node of a removal again, once that removal is committed or lost. */
    private @Nullable FaultOutcome endRequest(
            SimFaults.Change change, FaultAction.AdminRequest request, Begun start) {
        if (request.nodesThatLeave().isEmpty()) {
            return outcome(Status.INSTALLED, "nothing to heal");
        }
        SimNode node = start.node;
        if (node != null && change.step() == 0 && !world.watch.members().isVoter(node.id)) {
            world.census.coverage().goals().add(CoverageGoal.MEMBER_REMOVED, 1);
        }
        return node != null && isChanging()
                ? late(change, "a change of the members was not decided")
                : growAgain(change, start);
    }

    // ---- Raft's own commands ----

    private @Nullable FaultOutcome command(
            SimFaults.Change change, FaultAction.RaftCommand command, Begun start) {
        return switch (command) {
            case FaultAction.TransferLeadership(String to) -> transfer(change, to, start);
            case FaultAction.TakeSnapshot(List<String> names) -> snapshot(change, names, start);
            case FaultAction.StartElection(String name) -> election(change, name, start);
            case FaultAction.Maintenance _ ->
                    throw new IllegalStateException("not simulated: " + command);
        };
    }

    private @Nullable FaultOutcome transfer(SimFaults.Change change, String to, Begun start) {
        SimNode target = world.nodeNamed(to);
        SimNode leader = world.membership.leader();
        if (leader == target && leader.life != null && leader.life.raft.term() > start.term) {
            return outcome(
                    Status.INSTALLED,
                    to
                            + " leads term "
                            + leader.life.raft.term()
                            + "; the term before the request was "
                            + start.term);
        }
        if (leader != null && leader != target && isTimeToAsk(change)) {
            leader.operate(new Request.Admin.TransferLeadership(to));
        }
        return late(change, to + " did not take over");
    }

    private @Nullable FaultOutcome snapshot(
            SimFaults.Change change, List<String> names, Begun start) {
        List<String> missing = new ArrayList<>();
        for (String name : names) {
            SimNode node = world.nodeNamed(name);
            Long wanted = start.appliedIndexes.get(name);
            if (node.life == null || wanted == null) {
                continue; // The node is down, or was down or paused when the fault began.
            }
            if (change.step() == 0) {
                node.operate(new Request.Admin.TakeSnapshot());
            }
            var newest = node.life == null ? null : node.life.raft.snapshot();
            if (wanted > 0 && (newest == null || newest.index() < wanted)) {
                missing.add(name);
            }
        }
        return missing.isEmpty() && change.step() > 0
                ? outcome(
                        Status.INSTALLED,
                        "applied indexes when the snapshots were requested: "
                                + start.appliedIndexes)
                : late(change, missing + " took no snapshot");
    }

    private @Nullable FaultOutcome election(SimFaults.Change change, String name, Begun start) {
        if (world.leasesAreOn()) {
            return outcome(
                    Status.SKIPPED,
                    "leases are on, and a node refuses to start an election while the leader's"
                            + " lease may hold; transfer leadership instead");
        }
        if (newestTerm() > start.term) {
            return outcome(
                    Status.INSTALLED,
                    "the newest term is " + newestTerm() + ", previously " + start.term);
        }
        if (isTimeToAsk(change)) {
            world.nodeNamed(name).operate(new Request.Admin.StartElection());
        }
        return late(change, name + " started no election");
    }

    // ---- State of the cluster ----

    /** Returns the committed configuration that the leader knows, or null without a leader. */
    private @Nullable Configuration committed() {
        SimNode leader = world.membership.leader();
        return leader == null || leader.life == null
                ? null
                : leader.life.raft.committedConfiguration();
    }

    private long newestTerm() {
        long newest = 0;
        for (SimNode node : world.nodeList()) {
            SimNode.Life life = node.life;
            newest = life == null ? newest : Math.max(newest, life.raft.term());
        }
        return newest;
    }

    private Map<String, Long> appliedIndexes() {
        TreeMap<String, Long> indexes = new TreeMap<>();
        for (SimNode node : world.nodeList()) {
            SimNode.Life life = node.life;
            if (life != null && !node.isPaused()) {
                indexes.put(node.id.name(), life.raft.appliedIndex());
            }
        }
        return indexes;
    }
}
