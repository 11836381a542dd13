package raft.harness.faults;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultAction.AdminRequest.Change;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Every kind of fault. A kind is a pure function that turns the members, the leader, the voters and
 * the value of its {@link Parameter} into a {@link FaultAction}.
 *
 * <p>The fault plan stores a random order of the members. So a kind that picks random nodes picks
 * the same ones whenever the plan is replayed. Kinds that target the leader wait until a leader is
 * elected. If a program under test does not report its leader, these kinds use the first node of
 * the order. Minorities and majorities refer to the voters of the committed configuration, if it is
 * known.
 */
// Error Prone wants immutable fields in an enum, and cannot see that the functions here are pure.
@SuppressWarnings("ImmutableEnumChecker")
public enum FaultKind {
    // ---- Partitions. Sides are cut from each other both ways unless the kind says otherwise. ----

    /** One node against all others. */
    PARTITION_ONE(Family.PARTITION, Target.ANY, faultTargets -> faultTargets.split(1)),
    /** The largest minority against a majority. */
    PARTITION_MINORITY(
            Family.PARTITION,
            Target.ANY,
            faultTargets -> faultTargets.split(faultTargets.minority())),
    /** Isolates each node of a majority, so there is no quorum. */
    PARTITION_MAJORITY(Family.PARTITION, Target.ANY, FaultTargets::majorityEachAlone),
    /** Two sides of equal size, or as equal as possible. */
    PARTITION_HALVES(
            Family.PARTITION,
            Target.ANY,
            faultTargets -> faultTargets.split(faultTargets.voterCount() / 2)),
    /** Cuts off fewer than a third of the voters, but at least one. */
    PARTITION_MINORITY_THIRD(
            Family.PARTITION,
            Target.ANY,
            faultTargets -> faultTargets.split(Math.max(1, (faultTargets.voterCount() - 1) / 3))),
    /** Every node hears a majority, but no two nodes hear the same majority. */
    PARTITION_MAJORITIES_RING(Family.PARTITION, Target.ANY, FaultTargets::ring),
    /** Two halves that are connected only through one node. */
    PARTITION_BRIDGE(Family.PARTITION, Target.ANY, FaultTargets::bridge),
    /** The leader against all others. This fault has found the most real bugs. */
    PARTITION_LEADER_ALONE(Family.PARTITION, Target.LEADER, faultTargets -> faultTargets.split(1)),
    /** The leader with a minority; the others can elect a new leader. */
    PARTITION_LEADER_MINORITY(
            Family.PARTITION,
            Target.LEADER,
            faultTargets -> faultTargets.split(faultTargets.minority())),
    /** The leader keeps a bare majority; the others must not elect a leader. */
    PARTITION_LEADER_MAJORITY(
            Family.PARTITION,
            Target.LEADER,
            faultTargets -> faultTargets.split(faultTargets.majority())),
    /** Packets from the first half to the second are lost; the other direction works. */
    PARTITION_ONE_WAY(Family.PARTITION, Target.ANY, FaultTargets::oneWay),
    /** The leader hears all nodes, but no node hears the leader. */
    PARTITION_LEADER_MUTE(
            Family.PARTITION,
            Target.LEADER,
            faultTargets -> faultTargets.cut(faultTargets.first(), faultTargets.rest())),
    /** All nodes hear the leader, but the leader hears no node. */
    PARTITION_LEADER_DEAF(
            Family.PARTITION,
            Target.LEADER,
            faultTargets -> faultTargets.cut(faultTargets.rest(), faultTargets.first())),
    /** Cuts the link between two nodes in both directions. */
    PARTITION_LINK(Family.PARTITION, Target.ANY, FaultTargets::oneLink),
    /** Repeatedly cuts the leader off from all others and reconnects it. */
    PARTITION_FLAPPING(
            Family.PARTITION,
            Target.LEADER,
            Parameter.of("periodMillis", 100, 60_000, 1_000, 400, 2_000),
            FaultTargets::flapping),

    // ---- Processes. ----

    KILL_ONE(Family.KILL, Target.ANY, faultTargets -> new FaultAction.Kill(faultTargets.first())),
    KILL_LEADER(
            Family.KILL, Target.LEADER, faultTargets -> new FaultAction.Kill(faultTargets.first())),
    KILL_MINORITY(
            Family.KILL,
            Target.ANY,
            faultTargets -> new FaultAction.Kill(faultTargets.some(faultTargets.minority()))),
    KILL_MAJORITY(
            Family.KILL,
            Target.ANY,
            faultTargets -> new FaultAction.Kill(faultTargets.some(faultTargets.majority()))),
    KILL_ALL(Family.KILL, Target.ANY, faultTargets -> new FaultAction.Kill(faultTargets.order())),
    /** A stop with SIGTERM, as an operator would do it. */
    STOP_ONE(Family.KILL, Target.ANY, faultTargets -> new FaultAction.Stop(faultTargets.first())),
    STOP_LEADER(
            Family.KILL, Target.LEADER, faultTargets -> new FaultAction.Stop(faultTargets.first())),
    /** All nodes are stopped with SIGTERM at the same time and started together. */
    RESTART_ALL(
            Family.KILL, Target.ANY, faultTargets -> new FaultAction.Stop(faultTargets.order())),
    /** All nodes are restarted one after another, as in an upgrade, starting with the leader. */
    RESTART_ROLLING(
            Family.KILL,
            Target.LEADER,
            faultTargets -> new FaultAction.RollingRestart(faultTargets.order())),

    PAUSE_ONE(
            Family.PAUSE, Target.ANY, faultTargets -> new FaultAction.Pause(faultTargets.first())),
    PAUSE_LEADER(
            Family.PAUSE,
            Target.LEADER,
            faultTargets -> new FaultAction.Pause(faultTargets.first())),
    PAUSE_MINORITY(
            Family.PAUSE,
            Target.ANY,
            faultTargets -> new FaultAction.Pause(faultTargets.some(faultTargets.minority()))),
    PAUSE_MAJORITY(
            Family.PAUSE,
            Target.ANY,
            faultTargets -> new FaultAction.Pause(faultTargets.some(faultTargets.majority()))),
    PAUSE_ALL(
            Family.PAUSE, Target.ANY, faultTargets -> new FaultAction.Pause(faultTargets.order())),

    // ---- Clocks. By default, jumps range in size from milliseconds to minutes. ----

    CLOCK_JUMP(
            Family.CLOCK,
            Target.ANY,
            FaultTargets.JUMP,
            (faultTargets, number) ->
                    new FaultAction.ClockJump(faultTargets.some(faultTargets.minority()), number)),
    CLOCK_JUMP_LEADER(
            Family.CLOCK,
            Target.LEADER,
            FaultTargets.JUMP,
            (faultTargets, number) -> new FaultAction.ClockJump(faultTargets.first(), number)),
    CLOCK_STROBE(Family.CLOCK, Target.LEADER, FaultTargets.STROBE, FaultTargets::strobe),
    CLOCK_DRIFT(
            Family.CLOCK,
            Target.LEADER,
            Parameter.of("ratePercent", 5, 200, 50, 80, 120, 150, 200),
            (faultTargets, number) ->
                    new FaultAction.ClockDrift(faultTargets.first(), Math.toIntExact(number))),
    CLOCK_RESET(
            Family.CLOCK,
            Target.ANY,
            true,
            faultTargets -> new FaultAction.ClockReset(faultTargets.order())),

    // ---- Packets: on all links, on the leader's links, or on one link. ----

    PACKETS_LOSS(
            Family.PACKETS,
            Target.ANY,
            FaultTargets.LOSS,
            FaultTargets.lossOn(FaultTargets::allLinks)),
    PACKETS_LOSS_LEADER(
            Family.PACKETS,
            Target.LEADER,
            FaultTargets.LOSS,
            FaultTargets.lossOn(FaultTargets::linksOfFirst)),
    PACKETS_LOSS_LINK(
            Family.PACKETS,
            Target.LEADER,
            FaultTargets.LOSS,
            FaultTargets.lossOn(FaultTargets::firstLink)),
    PACKETS_RATE(
            Family.PACKETS,
            Target.ANY,
            FaultTargets.RATE,
            FaultTargets.rateOn(FaultTargets::allLinks)),
    PACKETS_RATE_LEADER(
            Family.PACKETS,
            Target.LEADER,
            FaultTargets.RATE,
            FaultTargets.rateOn(FaultTargets::linksOfFirst)),
    PACKETS_RATE_LINK(
            Family.PACKETS,
            Target.LEADER,
            FaultTargets.RATE,
            FaultTargets.rateOn(FaultTargets::firstLink)),
    PACKETS_DELAY(
            Family.PACKETS,
            Target.ANY,
            FaultTargets.DELAY,
            FaultTargets.delayOn(FaultTargets::allLinks)),
    PACKETS_DELAY_LEADER(
            Family.PACKETS,
            Target.LEADER,
            FaultTargets.DELAY,
            FaultTargets.delayOn(FaultTargets::linksOfFirst)),
    PACKETS_DELAY_LINK(
            Family.PACKETS,
            Target.LEADER,
            FaultTargets.DELAY,
            FaultTargets.delayOn(FaultTargets::firstLink)),
    PACKETS_DUPLICATE(
            Family.PACKETS,
            Target.ANY,
            FaultTargets.SHARE,
            (faultTargets, number) ->
                    new FaultAction.PacketDuplication(
                            faultTargets.allLinks(), Math.toIntExact(number))),
    PACKETS_REORDER(
            Family.PACKETS,
            Target.ANY,
            FaultTargets.SHARE,
            (faultTargets, number) ->
                    new FaultAction.PacketReordering(
                            faultTargets.allLinks(), Math.toIntExact(number), 20)),
    PACKETS_CORRUPT(
            Family.PACKETS,
            Target.ANY,
            Parameter.of("percent", 1, 100, 2, 5, 10),
            (faultTargets, number) ->
                    new FaultAction.PacketCorruption(
                            faultTargets.allLinks(), Math.toIntExact(number))),

    // ---- Disks. The class DamagedLogs keeps a majority of the logs intact. ----

    DISK_BIT_FLIP(
            Family.DISK, Target.ANY, faultTargets -> new FaultAction.BitFlip(faultTargets.first())),
    /** One bit of the last record is flipped, or the end of the log is overwritten with zeros. */
    DISK_LOG_END(
            Family.DISK,
            Target.ANY,
            Parameter.of("zeroedBytes", 0, 1 << 30, 0, 300, 4_096),
            (faultTargets, number) ->
                    new FaultAction.DamagedLogEnd(faultTargets.first(), Math.toIntExact(number))),
    DISK_LOG_MISSING(
            Family.DISK,
            Target.ANY,
            faultTargets -> new FaultAction.MissingLog(faultTargets.first())),
    DISK_LOST_WRITES(
            Family.DISK,
            Target.ANY,
            faultTargets -> new FaultAction.LostWrites(faultTargets.first(), 0)),
    DISK_LOST_WRITES_LEADER(
            Family.DISK,
            Target.LEADER,
            faultTargets -> new FaultAction.LostWrites(faultTargets.first(), 0)),
    /** All nodes lose power at the same time. Acknowledged writes must survive. */
    DISK_LOST_WRITES_ALL(
            Family.DISK,
            Target.ANY,
            faultTargets -> new FaultAction.LostWrites(faultTargets.order(), 0)),
    /** Like a power loss, but a part of the last write reached the disk. */
    DISK_TORN_WRITE(
            Family.DISK,
            Target.LEADER,
            Parameter.of("keptPercent", 1, 99, 50, 10, 90),
            (faultTargets, number) ->
                    new FaultAction.LostWrites(faultTargets.first(), Math.toIntExact(number))),
    DISK_FULL(
            Family.DISK,
            Target.ANY,
            faultTargets -> new FaultAction.FullDisk(faultTargets.first())),
    DISK_FULL_LEADER(
            Family.DISK,
            Target.LEADER,
            faultTargets -> new FaultAction.FullDisk(faultTargets.first())),
    /** All disks are full at the same time. */
    DISK_FULL_ALL(
            Family.DISK,
            Target.ANY,
            faultTargets -> new FaultAction.FullDisk(faultTargets.order())),
    DISK_SLOW(
            Family.DISK,
            Target.ANY,
            FaultTargets.SYNC,
            (faultTargets, number) ->
                    new FaultAction.SlowDisk(
                            faultTargets.some(faultTargets.minority()), Math.toIntExact(number))),
    DISK_SLOW_LEADER(
            Family.DISK,
            Target.LEADER,
            FaultTargets.SYNC,
            (faultTargets, number) ->
                    new FaultAction.SlowDisk(faultTargets.first(), Math.toIntExact(number))),
    DISK_ERROR(
            Family.DISK,
            Target.ANY,
            faultTargets -> new FaultAction.DiskErrors(faultTargets.first())),
    DISK_ERROR_LEADER(
            Family.DISK,
            Target.LEADER,
            faultTargets -> new FaultAction.DiskErrors(faultTargets.first())),
    DISK_SYNC_FAILS_ONCE(
            Family.DISK,
            Target.ANY,
            faultTargets -> new FaultAction.FailedSync(faultTargets.first())),

    // ---- Resources. ----

    RESOURCES_CPU(
            Family.RESOURCES,
            Target.ANY,
            FaultTargets.CPU,
            (faultTargets, number) ->
                    new FaultAction.CpuQuota(
                            faultTargets.some(faultTargets.minority()), Math.toIntExact(number))),
    RESOURCES_CPU_LEADER(
            Family.RESOURCES,
            Target.LEADER,
            FaultTargets.CPU,
            (faultTargets, number) ->
                    new FaultAction.CpuQuota(faultTargets.first(), Math.toIntExact(number))),
    RESOURCES_MEMORY(
            Family.RESOURCES,
            Target.LEADER,
            Parameter.of("headroomMegabytes", 0, 4_096, 8, 2, 32),
            (faultTargets, number) ->
                    new FaultAction.MemoryLimit(faultTargets.first(), number << 20)),

    // ---- Membership. Voters are added or removed one at a time, to keep a quorum. ----

    MEMBERSHIP_GROW(Family.MEMBERSHIP, Target.ANY, FaultTargets::grow),
    MEMBERSHIP_SHRINK(
            Family.MEMBERSHIP,
            Target.ANY,
            faultTargets -> new FaultAction.RemoveVoter(faultTargets.one())),
    MEMBERSHIP_REMOVE_LEADER(
            Family.MEMBERSHIP,
            Target.LEADER,
            faultTargets -> new FaultAction.RemoveVoter(faultTargets.one())),
    MEMBERSHIP_REPLACE(
            Family.MEMBERSHIP,
            Target.ANY,
            faultTargets -> new FaultAction.ReplaceVoter(faultTargets.one())),

    // ---- Raft. ----

    RAFT_TRANSFER(
            Family.RAFT,
            Target.LEADER,
            faultTargets -> new FaultAction.TransferLeadership(faultTargets.second())),
    RAFT_SNAPSHOT(
            Family.RAFT,
            Target.ANY,
            faultTargets -> new FaultAction.TakeSnapshot(faultTargets.voters())),
    RAFT_ELECTION(
            Family.RAFT,
            Target.LEADER,
            faultTargets -> new FaultAction.StartElection(faultTargets.second())),

    // ---- Files of other stores. These come last, because a seed picks a kind by its position.
    // ----
    DISK_FILE_CUT(
            Family.DISK,
            Target.ANY,
            Parameter.of("cutBytes", 1, 1 << 30, 300, 7, 4_096),
            (faultTargets, number) ->
                    new FaultAction.CutFile(faultTargets.first(), Math.toIntExact(number))),
    /** A node alone cannot notice this, so few stores promise to survive it. */
    DISK_FILE_OLD(
            Family.DISK,
            Target.ANY,
            true,
            faultTargets -> new FaultAction.OldFile(faultTargets.first())),

    // ---- For storms. ----
    /**
     * Cuts off the largest minority until the others have taken a write. If they take none, the
     * cluster is stuck.
     */
    PARTITION_BARE_MAJORITY(
            Family.PARTITION,
            Target.ANY,
            true,
            faultTargets -> faultTargets.split(faultTargets.minority())),
    PACKETS_HOLD(
            Family.PACKETS,
            Target.ANY,
            true,
            FaultTargets.SELECTION,
            (faultTargets, number) ->
                    new FaultAction.PacketHold(faultTargets.allLinks(), Math.toIntExact(number))),
    PACKETS_HOLD_LEADER(
            Family.PACKETS,
            Target.LEADER,
            true,
            FaultTargets.SELECTION,
            (faultTargets, number) ->
                    new FaultAction.PacketHold(
                            faultTargets.linksOfFirst(), Math.toIntExact(number))),
    /** The first messages to a node arrive only when the fault ends. */
    PACKETS_LATE_IN(
            Family.PACKETS,
            Target.LEADER,
            true,
            FaultTargets.CATCH,
            (faultTargets, number) ->
                    faultTargets.late(faultTargets.rest(), faultTargets.first(), number)),
    PACKETS_LATE_OUT(
            Family.PACKETS,
            Target.LEADER,
            true,
            FaultTargets.CATCH,
            (faultTargets, number) ->
                    faultTargets.late(faultTargets.first(), faultTargets.rest(), number)),
    DISK_SLOW_FOLLOWERS(
            Family.DISK,
            Target.LEADER,
            true,
            FaultTargets.SYNC,
            (faultTargets, number) ->
                    new FaultAction.SlowDisk(faultTargets.rest(), Math.toIntExact(number))),

    // ---- Requests whose result the plan does not wait for. ----

    MEMBERSHIP_ASK_REMOVE(
            Family.MEMBERSHIP,
            Target.NOT_LEADER,
            true,
            faultTargets -> faultTargets.ask(Change.REMOVE)),
    /** For a node that another fault has removed. */
    MEMBERSHIP_ASK_ADD(
            Family.MEMBERSHIP,
            Target.AWAY_LAST,
            true,
            faultTargets -> faultTargets.ask(Change.ADD)),
    RAFT_ASK_TRANSFER(
            Family.RAFT,
            Target.NOT_LEADER,
            true,
            faultTargets -> faultTargets.ask(Change.TRANSFER)),

    // ---- For nodes with sockets. ----

    PACKETS_RESET(
            Family.PACKETS,
            Target.ANY,
            true,
            Parameter.of("percent", 1, 100, 5, 1, 20),
            (faultTargets, number) ->
                    new FaultAction.ConnectionReset(
                            faultTargets.allLinks(), Math.toIntExact(number))),
    /**
     * Like {@link #PARTITION_ONE}, but the relay loses what it holds back, and the message that has
     * started the fault.
     */
    PARTITION_RESET(Family.PARTITION, Target.ANY, true, faultTargets -> faultTargets.split(1)),
    DISK_HANG(
            Family.DISK,
            Target.ANY,
            true,
            Parameter.of("step", 1, 10_000, 1, 2, 3, 4),
            (faultTargets, number) ->
                    new FaultAction.HangingDisk(faultTargets.first(), Math.toIntExact(number))),
    PAUSE_THREADS(
            Family.PAUSE,
            Target.ANY,
            true,
            Parameter.of("holdMillis", 1, 600_000, 100, 20, 1_000),
            (faultTargets, number) ->
                    new FaultAction.HeldThreads(faultTargets.order(), Math.toIntExact(number))),
    DISK_HANG_BACKGROUND(
            Family.DISK,
            Target.ANY,
            true,
            Parameter.of("step", 1, 10_000, 1, 2, 3, 4, 5, 6, 8, 12),
            (faultTargets, number) ->
                    new FaultAction.HangingDisk(
                            faultTargets.first(), Math.toIntExact(number), true)),
    DISK_WRITES_FAIL(
            Family.DISK,
            Target.ANY,
            true,
            faultTargets -> new FaultAction.FailedWrites(faultTargets.first())),
    RAFT_MAINTENANCE(
            Family.RAFT,
            Target.ANY,
            true,
            faultTargets -> new FaultAction.Maintenance(faultTargets.one())),
    /** A node gets connections, but its messages arrive only when the fault ends. */
    PACKETS_DEAF(Family.PACKETS, Target.ANY, true, FaultTargets::deaf);

    /** Groups of faults that users name on the command line. */
    public enum Family {
        PARTITION(3),
        KILL(2),
        PAUSE(3),
        CLOCK(1),
        PACKETS(1),
        DISK(1),
        RESOURCES(1),
        MEMBERSHIP(1),
        RAFT(1);

        /** The default families: nearly all systems support them, and they found the most bugs. */
        public static final List<Family> USUAL = List.of(PARTITION, KILL, PAUSE);

        /**
         * A plan contains each requested family at least once. Further faults are chosen by this
         * weight.
         */
        final int weight;

        Family(int weight) {
            this.weight = weight;
        }

        /** Name on the command line and in results. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final List<String> ANY_NODES = List.of("n1", "n2", "n3", "n4", "n5");

    private final Family family;
    private final Target target;
    private final boolean byNameOnly;
    private final @Nullable Parameter parameter;
    private final BiFunction<FaultTargets, Long, FaultAction> decision;

    FaultKind(Family family, Target target, Function<FaultTargets, FaultAction> decision) {
        this(family, target, false, decision);
    }

    FaultKind(
            Family family,
            Target target,
            boolean byNameOnly,
            Function<FaultTargets, FaultAction> decision) {
        this(
                family,
                target,
                byNameOnly,
                null,
                (faultTargets, number) -> decision.apply(faultTargets));
    }

    FaultKind(
            Family family,
            Target target,
            Parameter parameter,
            BiFunction<FaultTargets, Long, FaultAction> decision) {
        this(family, target, false, parameter, decision);
    }

    FaultKind(
            Family family,
            Target target,
            boolean byNameOnly,
            @Nullable Parameter parameter,
            BiFunction<FaultTargets, Long, FaultAction> decision) {
        this.family = family;
        this.target = target;
        this.byNameOnly = byNameOnly;
        this.parameter = parameter;
        this.decision = decision;
    }

    /**
     * Returns the action for the current state of the cluster.
     *
     * @param chosen the target, which decides the first node to select
     * @param order all members, in the order that the plan contains
     * @param view what is known about the cluster
     * @param parameters values from {@link #complete}
     */
    FaultAction resolve(
            Target chosen, List<String> order, View view, Map<String, Long> parameters) {
        return resolve(FaultTargets.of(order, view, chosen), parameters);
    }

    FaultAction resolve(FaultTargets faultTargets, Map<String, Long> parameters) {
        if (parameter == null) {
            return decision.apply(faultTargets, 0L);
        }
        Long number = parameters.get(parameter.name());
        return decision.apply(faultTargets, number == null ? parameter.usual() : number);
    }

    /** Returns what this kind does to a cluster of five nodes. */
    FaultAction example() {
        return resolve(ANY_NODES, null);
    }

    /** Whether this kind affects links, changes the voters or transfers leadership. */
    public boolean needsSeveralNodes() {
        return family == Family.PARTITION
                || family == Family.PACKETS
                || family == Family.MEMBERSHIP
                || this == RAFT_TRANSFER
                || this == RAFT_ASK_TRANSFER
                || this == DISK_SLOW_FOLLOWERS;
    }

    /**
     * Whether one of the two faults prevents the other: a paused process cannot shut down after
     * SIGTERM.
     */
    boolean defeats(FaultKind other) {
        return (isGentleEnd() && other.family == Family.PAUSE)
                || (other.isGentleEnd() && family == Family.PAUSE);
    }

    /** Whether it ends nodes with SIGTERM. */
    public boolean isGentleEnd() {
        return this == STOP_ONE
                || this == STOP_LEADER
                || this == RESTART_ALL
                || this == RESTART_ROLLING;
    }

    /**
     * Returns the action for the current state of the cluster, using this kind's default {@link
     * #target()}.
     */
    public FaultAction resolve(List<String> order, View view, Map<String, Long> parameters) {
        return resolve(target, order, view, parameters);
    }

    /** Like {@link #resolve(List, View, Map)}, with default parameters. */
    public FaultAction resolve(List<String> order, @Nullable String leader) {
        return resolve(order, View.ledBy(leader), Map.of());
    }

    /**
     * Adds the default values of missing parameters.
     *
     * @throws IllegalArgumentException if a parameter is unknown to this kind or out of range
     */
    public SortedMap<String, Long> complete(SortedMap<String, Long> given) {
        SortedMap<String, Long> all = new TreeMap<>();
        if (parameter != null) {
            all.put(parameter.name(), parameter.usual());
        }
        given.forEach((name, value) -> {
            if (parameter == null || !parameter.name().equals(name)) {
                throw new IllegalArgumentException(
                        label()
                                + " has no parameter '"
                                + name
                                + "'"
                                + (parameter == null ? "" : "; it has " + parameter.name()));
            }
            if (value < parameter.min() || value > parameter.max()) {
                throw new IllegalArgumentException(
                        name
                                + " must be "
                                + parameter.min()
                                + " to "
                                + parameter.max()
                                + ", got "
                                + value);
            }
            all.put(name, value);
        });
        return all;
    }

    /** Picks random values for a generated plan. */
    public SortedMap<String, Long> drawParameters(Random random) {
        SortedMap<String, Long> all = new TreeMap<>();
        if (parameter != null) {
            all.put(parameter.name(), parameter.draw(random));
        }
        return all;
    }

    /**
     * Picks random values whose times fit nodes with such elections.
     *
     * @param mustDepose whether a fault that holds messages back must hold all types
     */
    public SortedMap<String, Long> drawParameters(
            Random random, long electionMillis, boolean mustDepose) {
        SortedMap<String, Long> all = drawParameters(random);
        if (!mustDepose) {
            all.computeIfPresent(
                    FaultTargets.SELECTION.name(), (_, _) -> random.nextLong(2, 1_000_000));
        }
        all.computeIfPresent(
                FaultTargets.SYNC.name(),
                (_, _) -> Math.min(FaultTargets.SYNC.max(), electionMillis));
        for (Parameter time : List.of(FaultTargets.CATCH, FaultTargets.DELAY)) {
            all.computeIfPresent(
                    time.name(),
                    (_, usual) ->
                            Math.clamp(
                                    usual * electionMillis / FaultPlan.USUAL_ELECTION_MILLIS,
                                    time.min(),
                                    time.max()));
        }
        return all;
    }

    /** Parameters that a plan may set for this kind. Most kinds have none. */
    public List<Parameter> parameters() {
        return parameter == null ? List.of() : List.of(parameter);
    }

    public Family family() {
        return family;
    }

    /** The node that this kind selects first, unless the plan names another target. */
    public Target target() {
        return target;
    }

    /** Whether plans use this kind only if the user names it. Naming its family is not enough. */
    public boolean byNameOnly() {
        return byNameOnly;
    }

    /** Name in plans and histories, for example "partition-leader-alone". */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the kinds that a plan may use if the user names this family. */
    public static List<FaultKind> drawnOf(Family family) {
        return Stream.of(values())
                .filter(kind -> kind.family == family && !kind.byNameOnly)
                .toList();
    }

    /** Whether this kind selects the leader first, but is the same fault on any other node. */
    public boolean onlyPrefersLeader() {
        return Set.of(
                        PARTITION_FLAPPING,
                        RESTART_ROLLING,
                        PACKETS_LOSS_LINK,
                        PACKETS_DELAY_LINK,
                        RESOURCES_MEMORY)
                .contains(this);
    }

    /** Returns whether a member may get a new process, which must remember the old one's state. */
    public boolean restarts() {
        return family != Family.MEMBERSHIP && example().mayRestart();
    }

    public boolean cutsPower() {
        return example() instanceof FaultAction.LostWrites;
    }

    /** Returns the first kind that resolves to an action of this type. */
    public static FaultKind firstWith(FaultAction action) {
        return Stream.of(values())
                .filter(kind -> kind.example().getClass() == action.getClass())
                .findFirst()
                .orElseThrow();
    }

    /** Returns all kinds that select the leader first. */
    public static Set<FaultKind> forLeader() {
        return Stream.of(values())
                .filter(kind -> kind.target == Target.LEADER)
                .collect(Collectors.toSet());
    }

    /**
     * Returns the kinds that a cluster does not support, with the reason.
     *
     * @param reason returns why an action is impossible, or "" if it is possible
     */
    public static Map<FaultKind, String> impossible(Function<FaultAction, String> reason) {
        Map<FaultKind, String> impossible = new EnumMap<>(FaultKind.class);
        for (FaultKind kind : values()) {
            String why = reason.apply(kind.example());
            if (!why.isEmpty()) {
                impossible.put(kind, why);
            }
        }
        return impossible;
    }

    /** Returns the kinds that so few members would have to skip, with the reason. */
    public static Map<FaultKind, String> impossibleAmong(int memberCount) {
        return impossible(action ->
                switch (action) {
                    case FaultAction.LogDamage _ when memberCount < 3 ->
                            DamagedLogs.TOO_MANY + ", which takes three nodes";
                    case FaultAction.RemoveVoter _, FaultAction.ReplaceVoter _
                            when memberCount < 3 ->
                            "at least two members must stay";
                    case FaultAction.StartElection _ when memberCount < 2 -> "there is no follower";
                    default -> "";
                });
    }

    /**
     * @throws IllegalArgumentException if the label is unknown; the message lists all kinds
     */
    public static FaultKind ofLabel(String label) {
        return Stream.of(values())
                .filter(kind -> kind.label().equals(label))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "unknown fault '"
                                        + label
                                        + "'; choose from "
                                        + Stream.of(values()).map(FaultKind::label).toList()));
    }
}
