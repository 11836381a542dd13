package raft.harness.virtual.sim.world;

import raft.base.Bytes;
import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.client.Reply;
import raft.client.Request;
import raft.core.Effect.RoleName;
import raft.core.NodeId;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.judge.Rules;
import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;
import raft.harness.plan.SimOptions;
import raft.harness.plan.coverage.Sometimes;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The end of a simulated run: checks that the cluster works again, with all nodes and without a
 * minority.
 */
final class Liveness {
    /**
     * Number of election timeouts within which the cluster must recover after all faults are
     * healed.
     */
    static final int RECOVERY_TIMEOUTS = 20;

    /** Number of election timeouts for which the term of a healthy cluster must not change. */
    private static final int STEADY_TIMEOUTS = 12;

    private final SimCluster world;
    private final SimOptions options;
    private final SimInvariants simInvariants;
    private final List<SimNode> nodes;
    private long operationCount;

    Liveness(SimCluster world) {
        this.world = world;
        this.options = world.options;
        this.simInvariants = world.watch;
        this.nodes = world.nodeList();
    }

    /** Returns how long earlier disturbances may still move the leadership. */
    static long settlingNanos(SimOptions options) {
        // A slow fsync may make the leader step down, and an operator's request may arrive late.
        return options.disk().slowMaxNanos()
                + options.network().slowMaxNanos()
                + 4 * options.electionTimeoutNanos();
    }

    void demand() {
        long timeout = options.electionTimeoutNanos();
        world.healAll();
        world.waitFor(settlingNanos(options), () -> false);
        // A leader that still thinks its disk is full may hand over its leadership.
        if (!world.waitFor(
                RECOVERY_TIMEOUTS * timeout, () -> nodes.stream().noneMatch(SimNode::isFull))) {
            liveness("a node did not stop reporting a full disk", RECOVERY_TIMEOUTS);
            return;
        }
        if (!converges("the nodes did not agree on a leader and a state")) {
            return;
        }
        long term = highestTerm();
        world.waitFor(STEADY_TIMEOUTS * timeout, () -> highestTerm() > term);
        if (highestTerm() > term) {
            simInvariants.broken(
                    Rules.LIVENESS,
                    "the term of a healthy cluster went from " + term + " to " + highestTerm());
            return;
        }
        if (!serves()) {
            return;
        }
        for (SimNode node : nodes) {
            Request forgotten =
                    node.life == null
                            ? null
                            : node.life.server.waitingFor(RECOVERY_TIMEOUTS * timeout);
            if (forgotten != null && !node.isPaused()) {
                simInvariants.broken(Rules.ANSWERS, node, "never answers " + forgotten);
                return;
            }
        }
        long draw = Keyed.key(options.seed(), Purpose.LIVENESS, 1, 0, 0);
        boolean survived =
                switch (Keyed.below(draw, 3)) {
                    case 0 -> survivesDamage(Keyed.part(draw, 1));
                    case 1 -> servesOperators(Keyed.part(draw, 1));
                    default -> true;
                };
        if (!survived || !survivesChurn(Keyed.part(draw, 2))) {
            return;
        }
        killMinorityForGood();
        if (converges(
                "after a minority was killed, the others did not agree on a leader and a state")) {
            serves();
        }
    }

    /**
     * Stops all nodes and damages as many logs as the cluster must survive. Only a bare majority
     * starts again, and one node of it has every entry.
     */
    private boolean survivesDamage(long draw) {
        if (!converges("the nodes did not agree on a leader and a state")) {
            return false;
        }
        List<SimNode> order = new ArrayList<>(world.membership.voters());
        Collections.rotate(order, Keyed.below(draw, order.size()));
        List<SimNode> majority = order.subList(0, order.size() / 2 + 1);
        List<SimNode> stopped = nodes.stream().filter(SimNode::isUp).toList();
        stopped.forEach(node -> node.die());
        // The first one starts with its intact log, because the others' damage is measured against
        // it.
        majority.getFirst().boot();
        for (SimNode node : majority.subList(1, majority.size())) {
            long key = Keyed.part(draw, 1 + node.number);
            world.damage.files(node, disk -> FileDamage.random(disk, key));
            node.boot();
        }
        if (!converges("a majority with damaged logs did not recover") || !serves()) {
            return false;
        }
        stopped.forEach(world.supervisor::start);
        return converges("the nodes did not agree on a leader and a state after a restart");
    }

    /** Demands liveness after a {@link LeaderChurn}, before its last leader returns. */
    private boolean survivesChurn(long draw) {
        if (Keyed.below(draw, 3) > 0 && !addsLearner()) {
            return false;
        }
        SimNode leader = world.membership.leader();
        if (leader == null || nodes.stream().anyMatch(SimNode::hasLostDisk)) {
            return true;
        }
        new LeaderChurn(world, Keyed.part(draw, 1)).play(leader);
        LiveMajority majority = new LiveMajority(world, List.of());
        while (simInvariants.holds() && !majority.isDecided()) {
            world.waitFor(LiveMajority.CHECK_EVERY_NANOS, () -> false);
        }
        world.healAll();
        return converges(
                "the nodes did not agree on a leader and a state after several leaders had failed");
    }

    private boolean addsLearner() {
        SimNode spare = nodes.getLast();
        if (!spare.isUnused()) {
            return true;
        }
        spare.switchOn();
        return obeys(
                List.of(
                        new Request.Admin.AddLearner(
                                spare.id.name(), SimPeers.addressOf(spare.id).toString())));
    }

    /** Checks that a healthy cluster does what an operator asks. */
    private boolean servesOperators(long draw) {
        List<SimNode> voters = world.membership.voters();
        String name = voters.get(Keyed.below(draw, voters.size())).id.name();
        List<Request.Admin> requests =
                new ArrayList<>(
                        List.of(
                                new Request.Admin.TakeSnapshot(),
                                new Request.Admin.TransferLeadership(name)));
        if (voters.size() > 1) {
            requests.add(new Request.Admin.Remove(name));
            requests.add(
                    new Request.Admin.AddLearner(
                            name, SimPeers.addressOf(new NodeId(name)).toString()));
            requests.add(new Request.Admin.Promote(name));
        }
        return obeys(requests);
    }

    private boolean obeys(List<Request.Admin> requests) {
        for (Request.Admin request : requests) {
            if (!converges("the nodes did not agree on a leader and a state before " + request)) {
                return false;
            }
            Reply[] answer = new Reply[1];
            nodes.stream()
                    .filter(node -> node.life != null && node.life.raft.role() == RoleName.LEADER)
                    .toList()
                    .forEach(
                            leader -> leader.ask(request, Bytes.EMPTY, reply -> answer[0] = reply));
            world.waitFor(
                    RECOVERY_TIMEOUTS * options.electionTimeoutNanos(), () -> answer[0] != null);
            if (!(answer[0] instanceof Reply.Ok)) {
                if (simInvariants.holds()) {
                    simInvariants.broken(
                            Rules.LIVENESS,
                            "a healthy cluster answers "
                                    + request
                                    + " with "
                                    + (answer[0] == null ? "silence" : answer[0]));
                }
                return false;
            }
        }
        return converges(
                "the nodes did not agree on a leader and a state after a membership change");
    }

    private boolean converges(String otherwise) {
        long missingCount = missingInRepair();
        while (!world.waitFor(
                RECOVERY_TIMEOUTS * options.electionTimeoutNanos(), this::isConverged)) {
            if (missingInRepair() >= missingCount) {
                liveness(otherwise, RECOVERY_TIMEOUTS);
                return false;
            }
            world.census.reached(Sometimes.SLOW_REPAIR);
            missingCount = missingInRepair();
        }
        return true;
    }

    /** A repair sends one message at a time. With small messages it takes long, but is no stall. */
    private long missingInRepair() {
        return nodes.stream().mapToLong(node -> node.shadow.missingCount()).sum();
    }

    private void liveness(String what, int timeoutCount) {
        if (simInvariants.holds()) {
            simInvariants.broken(
                    Rules.LIVENESS, what + " within " + timeoutCount + " election timeouts");
        }
    }

    private boolean serves() {
        for (String f : List.of("write", "read", "cas")) {
            if (simInvariants.holds() && !serves(f)) {
                liveness("no " + f + " succeeded", RECOVERY_TIMEOUTS);
            }
        }
        return simInvariants.holds();
    }

    private boolean serves(String f) {
        long deadline = world.nowNanos() + RECOVERY_TIMEOUTS * options.electionTimeoutNanos();
        String node =
                world.membership.voters().stream()
                        .filter(SimNode::isUp)
                        .map(up -> up.id.name())
                        .findFirst()
                        .orElse("");
        while (simInvariants.holds() && world.nowNanos() < deadline) {
            long number = --operationCount;
            Value value =
                    switch (f) {
                        case "write" -> Value.of(number);
                        case "cas" -> Value.of(Value.NIL, Value.of(number));
                        default -> Value.NIL;
                    };
            // Use a new key each time, so that a cas can expect the key to be absent.
            Invocation invocation =
                    new Invocation(
                            number,
                            node,
                            f,
                            Value.of(number),
                            value,
                            options.electionTimeoutNanos());
            world.invoke(invocation);
            while (simInvariants.holds() && world.nowNanos() < deadline) {
                Completion completion = world.poll(deadline);
                if (completion instanceof Completion.Operation ended
                        && ended.invocation().equals(invocation)) {
                    if (ended.type() == HistoryEvent.Type.OK) {
                        return true;
                    }
                    break;
                }
            }
        }
        return false;
    }

    private void killMinorityForGood() {
        List<SimNode> voters = world.membership.voters();
        int count = (voters.size() - 1) / 2;
        long draw = Keyed.key(options.seed(), Purpose.LIVENESS, 0, 0, 0);
        int first = Keyed.below(draw, voters.size());
        for (int i = 0; i < count; i++) {
            world.supervisor.kill(voters.get((first + i) % voters.size()));
        }
    }

    private List<SimNode> votersAndLearners() {
        List<SimNode> all = new ArrayList<>(world.membership.voters());
        for (SimNode node : nodes) {
            SimNode.Life life = node.life;
            if (life != null && life.raft.role() == RoleName.LEADER) {
                life.raft
                        .configuration()
                        .learners()
                        .forEach(id -> all.add(world.nodeNamed(id.name())));
            }
        }
        return all;
    }

    private boolean isConverged() {
        SimNode.Life first = null;
        int leaders = 0;
        for (SimNode node : votersAndLearners()) {
            SimNode.Life life = node.life;
            if (life == null) {
                continue;
            }
            leaders += life.raft.role() == RoleName.LEADER ? 1 : 0;
            first = first == null ? life : first;
            if (life.raft.term() != first.raft.term()
                    || life.raft.appliedIndex() != first.raft.appliedIndex()
                    || life.raft.lastIndex() != life.raft.appliedIndex()
                    || life.store.stateHash() != first.store.stateHash()) {
                return false;
            }
        }
        return leaders == 1;
    }

    private long highestTerm() {
        return nodes.stream()
                .map(node -> node.life)
                .filter(java.util.Objects::nonNull)
                .mapToLong(life -> life.raft.term())
                .max()
                .orElse(0);
    }
}
