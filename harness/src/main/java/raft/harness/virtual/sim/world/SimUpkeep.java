package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;
import raft.client.ClientCodec;
import raft.client.Reply;
import raft.client.Request;
import raft.core.Configuration;
import raft.core.Effect.RoleName;
import raft.core.NodeId;
import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;
import raft.harness.plan.coverage.FaultOrCheckExemption;
import raft.harness.plan.coverage.Sometimes;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Simulated operators. At random moments they change the membership, transfer the leadership, start
 * elections, take snapshots, replace disks and write large entries. They usually ask a node that
 * believes that it is the leader, and do not wait for an answer. {@link AdminRules} checks the
 * answers.
 */
final class SimUpkeep {
    /** Operators keep at least this many voters, so that the cluster tolerates one failure. */
    static final int VOTERS_MIN = 3;

    private static final int VOTERS_MAX = 7;

    private static final long REMOVAL_NANOS = 1_000_000_000;

    private static final int BULK_BYTES_MIN = 3 << 10;
    private static final int BULK_BYTES_MAX = 9 << 10;

    enum Act {
        /** A random operator request, or the loss of a disk. */
        ANY,
        /** A large entry. */
        BULK,
        /** The removal of members that have lost their disk. */
        REMOVE_LOST,
        /** The removal of the node that did not take over the leadership in time. */
        REMOVE_SLOW,
        /** The crash of a node during a membership change. */
        CRASH,
        /** The start of that node, perhaps with damaged files. */
        RESTART
    }

    private final SimCluster world;
    private long actCount;
    private long bulkCount;
    private long mishapCount;

    /** The last node that did not take over the leadership in time. */
    private @Nullable SimNode slow;

    SimUpkeep(SimCluster world) {
        this.world = world;
    }

    void begin() {
        if (world.options.upkeep().pauseNanos() > 0) {
            planNext();
        }
        if (world.options.upkeep().bulkNanos() > 0) {
            planBulk();
        }
    }

    private long bulkDraw() {
        return Keyed.key(world.options.seed(), Purpose.UPKEEP, 1, 0, bulkCount);
    }

    private void planBulk() {
        bulkCount++;
        long mean = world.options.upkeep().bulkNanos();
        long pause = Keyed.between(bulkDraw(), mean / 4, 2 * mean);
        world.time.plan(world.nowNanos() + pause, Happening.Kind.UPKEEP, Act.BULK);
    }

    private void planNext() {
        long mean = world.options.upkeep().pauseNanos();
        long pause = Keyed.between(Keyed.part(draw(), 1), mean / 4, 2 * mean);
        world.time.plan(world.nowNanos() + pause, Happening.Kind.UPKEEP, Act.ANY);
    }

    /** Plans the next request to remove members that have lost their disk. */
    private void planRemoval() {
        world.time.plan(world.nowNanos() + REMOVAL_NANOS, Happening.Kind.UPKEEP, Act.REMOVE_LOST);
    }

    private long draw() {
        return Keyed.key(world.options.seed(), Purpose.UPKEEP, 0, 0, actCount);
    }

    /**
     * May let a node crash soon. Random faults rarely hit the few milliseconds in which a change is
     * in some logs and not in others.
     */
    private void changeBegins(SimNode leader, Request.Admin change) {
        long draw = mishapDraw();
        if (world.options.upkeep().pauseNanos() == 0 || Keyed.below(draw, 2) == 0) {
            return;
        }
        String subject =
                switch (change) {
                    case Request.Admin.AddLearner(String name, String _) -> name;
                    case Request.Admin.Promote(String name) -> name;
                    case Request.Admin.Remove(String name) -> name;
                    default -> leader.id.name();
                };
        SimNode victim =
                pick(
                        List.of(
                                leader,
                                world.nodeNamed(subject),
                                pick(world.membership.voters(), Keyed.part(draw, 1))),
                        Keyed.part(draw, 2));
        world.time.planOnNode(
                world.nowNanos() + soon(Keyed.part(draw, 3)),
                Happening.Kind.UPKEEP,
                victim,
                Act.CRASH);
    }

    private long mishapDraw() {
        return Keyed.key(world.options.seed(), Purpose.UPKEEP, 2, 0, ++mishapCount);
    }

    /** Returns a time of up to a few syncs, or of up to two election timeouts. */
    private long soon(long draw) {
        long most =
                (draw & 1) == 0
                        ? 4 * world.options.disk().fsyncMaxNanos()
                        : 2 * world.options.electionTimeoutNanos();
        return Keyed.between(Keyed.part(draw, 1), 0, most);
    }

    private void crash(SimNode node) {
        if (node.isUp() && !node.isPaused()) {
            world.supervisor.kill(node);
            world.time.planOnNode(
                    world.nowNanos() + soon(mishapDraw()),
                    Happening.Kind.UPKEEP,
                    node,
                    Act.RESTART);
        }
    }

    private void restart(SimNode node) {
        world.supervisor.release(node);
        if (node.isUnused()) {
            return;
        }
        long draw = mishapDraw();
        boolean damages =
                (draw & 1) == 0
                        && !world.supervisor.keepsDown(node)
                        && !node.isUp()
                        && !node.disk.isFaulty();

        if (damages && world.damage.files(node, disk -> FileDamage.random(disk, draw)) != null) {
            world.census.reached(Sometimes.RESTART_DURING_CHANGE);
        }
        world.supervisor.start(node);
    }

    /**
     * Performs a planned act. If the act recurs, also plans the next one.
     *
     * @param victim the node that crashes or restarts; null for the other acts
     */
    void act(Act act, @Nullable SimNode victim) {
        if (act == Act.REMOVE_LOST) {
            if (world.faults.removesLost()) {
                planRemoval();
            }
            return;
        }
        if (world.quiet()) {
            return;
        }
        if (victim != null) {
            if (act == Act.CRASH) {
                crash(victim);
            } else {
                restart(victim);
            }
            return;
        }
        List<SimNode> up = world.nodeList().stream().filter(SimNode::isUp).toList();
        List<SimNode> leaders =
                up.stream()
                        .filter(node ->
                                node.life != null && node.life.raft.role() == RoleName.LEADER)
                        .toList();
        if (act == Act.BULK) {
            leaders.forEach(leader -> writeBulk(leader, Keyed.part(bulkDraw(), 1)));
            planBulk();
            return;
        }
        if (act == Act.REMOVE_SLOW) {
            leaders.forEach(this::removeSlow);
            return;
        }
        actCount++;
        long draw = draw();
        if (!up.isEmpty()) {
            SimNode anyone = pick(up, Keyed.part(draw, 2));
            SimNode asked = leaders.isEmpty() ? anyone : pick(leaders, Keyed.part(draw, 3));
            act(asked, anyone, draw);
            anyone.operate(new Request.Admin.ReadConfiguration());
            if (Keyed.below(Keyed.part(draw, 5), 4) == 0) {
                askWrongly(asked, pick(up, Keyed.part(draw, 6)));
            }
        }
        planNext();
    }

    private void act(SimNode leader, SimNode anyone, long draw) {
        switch (Keyed.below(draw, 10)) {
            case 0 -> anyone.operate(new Request.Admin.TakeSnapshot());
            case 1 -> anyone.operate(new Request.Admin.StartElection());
            case 2 -> leader.operate(new Request.Admin.TransferLeadership(null));
            case 3 -> {
                // With leases, pick the node with the slowest clock. It is the most likely to trust
                // a lease for too long, but it rarely starts an election on its own.
                SimNode to =
                        world.leasesAreOn() ? world.nodeList().get(world.slowestNumber()) : anyone;
                transfer(leader, to);
            }
            case 4 -> {
                if (!anyone.claimed) {
                    losesDisk(anyone);
                }
            }
            default -> {
                if (!anyone.claimed) {
                    change(leader, anyone.id, draw);
                }
            }
        }
    }

    /**
     * Transfers the leadership, and removes the target if it does not take over in time. A late
     * TimeoutNow can then reach a node that is not a voter any more.
     */
    private void transfer(SimNode leader, SimNode to) {
        leader.ask(
                new Request.Admin.TransferLeadership(to.id.name()),
                Bytes.EMPTY,
                reply -> {
                    if (reply instanceof Reply.Unknown) {
                        slow = to;
                        world.time.plan(world.nowNanos(), Happening.Kind.UPKEEP, Act.REMOVE_SLOW);
                    }
                });
    }

    /** Asks for something that must be refused, because it does not fit the members. */
    private static void askWrongly(SimNode leader, SimNode about) {
        if (leader.life == null) {
            return;
        }
        leader.operate(new Request.Admin.Remove("nobody"));
        if (!leader.shadow.members().isVoter(about.id)) {
            leader.operate(new Request.Admin.TransferLeadership(about.id.name()));
        }
    }

    private void removeSlow(SimNode leader) {
        if (slow != null && !slow.claimed && leader.shadow.members().isVoter(slow.id)) {
            change(leader, slow.id, draw());
        }
    }

    /**
     * Writes an entry that may be too large for one message or one log segment. It is a cas that
     * expects a large value and always fails, so it does not change the state.
     */
    private void writeBulk(SimNode leader, long draw) {
        byte[] absent =
                new byte[BULK_BYTES_MIN + Keyed.below(draw, BULK_BYTES_MAX - BULK_BYTES_MIN)];
        Arrays.fill(absent, (byte) 'x');
        Request request =
                new Request.Cas(Bytes.ofText("bulk"), Bytes.wrap(absent), Bytes.ofText("none"));
        Bytes command = ClientCodec.encodeCommand(request);
        world.watch.asked(command);
        leader.operate(request, command);
    }

    /** Adds, promotes or removes {@code about}, depending on its current membership. */
    private void change(SimNode leader, NodeId about, long draw) {
        SimNode.Life life = leader.life;
        if (life == null) {
            return;
        }
        Configuration now = life.raft.configuration();
        boolean remove = Keyed.below(Keyed.part(draw, 4), 3) == 0;
        Request.Admin change =
                !now.contains(about)
                        ? new Request.Admin.AddLearner(
                                about.name(), SimPeers.addressOf(about).toString())
                        : now.isVoter(about) || remove
                                ? new Request.Admin.Remove(about.name())
                                : new Request.Admin.Promote(about.name());
        int voters = now.voters().size();
        boolean tooFew =
                change instanceof Request.Admin.Remove
                        && now.isVoter(about)
                        && voters <= VOTERS_MIN;
        boolean tooMany = change instanceof Request.Admin.Promote && voters >= VOTERS_MAX;
        if (!tooFew && !tooMany) {
            changeMembers(leader, now, change);
        }
    }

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
        if (world.damage.allowsVoters(voters)) {
            leader.ask(change, Bytes.EMPTY, client);
            changeBegins(leader, change);
        } else {
            world.census.used(FaultOrCheckExemption.DAMAGED_MAJORITY);
        }
    }

    /**
     * Replaces the disk of a member with an empty one, if {@link Damage} allows it. The simulated
     * operators then remove the member.
     */
    void losesDisk(SimNode node) {
        String lost =
                world.damage.wholeDisk(
                        node,
                        () -> {
                            node.losesDisk();
                            return world.supervisor.start(node);
                        });
        if (lost != null) {
            world.census.reached(Sometimes.DISK_LOST_BEFORE_REMOVAL);
            planRemoval();
        }
    }

    private static SimNode pick(List<SimNode> from, long draw) {
        return from.get(Keyed.below(draw, from.size()));
    }
}
