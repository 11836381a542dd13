package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.core.Message;
import raft.harness.cluster.Completion;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.DamagedLogs;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Link;
import raft.harness.judge.Rules;
import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;
import raft.harness.plan.SimulatedFaults;
import raft.harness.plan.coverage.FaultOrCheckExemption;
import raft.harness.plan.coverage.Sometimes;
import raft.harness.plan.links.ActiveLinkFaults;
import raft.harness.plan.links.ActiveLinkFaults.Passage;
import raft.harness.plan.links.HeldMessages;
import raft.harness.virtual.sim.world.PowerSupply.During;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;

/**
 * Injects and heals faults in the simulation, and collects the evidence for their effect. Several
 * faults may affect the same node or link, and each is healed separately.
 */
final class SimFaults {
    /** Time between two steps of a rolling restart. */
    private static final long ROLLING_STEP_NANOS = 300_000_000;

    /** Some faults interrupt a write or a sync. They wait this long for the node to start one. */
    private static final long WRITE_TIMEOUT_NANOS = 200_000_000;

    /**
     * If log segments are at most this large, a power loss may be delayed until the node starts a
     * new one. Larger segments rarely fill up within {@link #SEGMENT_TIMEOUT_NANOS}.
     */
    private static final int SMALL_SEGMENT_BYTES = 16 << 10;

    /** If the node starts no new log segment within this time, it loses power anyway. */
    private static final long SEGMENT_TIMEOUT_NANOS = 1_000_000_000;

    /** Size of a message without its entries. */
    private static final int MESSAGE_BYTES = 64;

    private final SimCluster world;
    private final List<SimNode> nodes;
    private final SimAdministration administration;

    private final ActiveLinkFaults linkFaults = new ActiveLinkFaults();
    private final HeldMessages<Delivery> holds = new HeldMessages<>(linkFaults, _ -> true);
    private final Set<Long> activeIds = new TreeSet<>();

    private long drawCount;

    /** Not null while the heal of a bare majority waits for it. */
    private @Nullable LiveMajority demand;

    private @Nullable LeaderChurn churn;

    /**
     * The injection or healing of a fault.
     *
     * @param injected whether the fault is injected; otherwise it is healed
     * @param step number of the step, from 0, if the fault needs several
     */
    record Change(ActiveFault fault, boolean injected, int step) {}

    /** A held message. Like one on its way, it is lost if either node gets another disk. */
    private record Delivery(SimNode from, SimNode to, Message message, int fromDisk, int toDisk) {
        boolean hasItsNodes() {
            return from.disk.number == fromDisk && to.disk.number == toDisk;
        }
    }

    SimFaults(SimCluster world, List<SimNode> nodes) {
        this.world = world;
        this.nodes = nodes;
        this.administration = new SimAdministration(world);
    }

    boolean demandsLiveness() {
        return demand != null;
    }

    /**
     * @param next loses messages from now on; null ends that
     */
    void churn(@Nullable LeaderChurn next) {
        churn = next;
    }

    /** See {@link SimAdministration#removesLost}. */
    boolean removesLost() {
        return administration.removesLost();
    }

    /** Heals all link, clock and disk faults at once. Reports no results. */
    void clear() {
        linkFaults.healAll();
        holds.healAll();
        activeIds.clear();
        demand = null;
        administration.clear();
        for (SimNode node : nodes) {
            node.trueTime();
            node.disk.works();
            node.latency.removeDelays();
            node.power.cancelCut();
        }
    }

    /** Adds a fault that the user injected by hand. {@link #change} will heal it. */
    void adopt(ActiveFault fault) {
        activeIds.add(fault.id());
    }

    // ---- Injecting and healing ----

    void change(Change change) {
        ActiveFault fault = change.fault;
        String impossible = impossible(change);
        if (!impossible.isEmpty()) {
            done(change, Status.SKIPPED, List.of(impossible));
            return;
        }
        if (fault.action() instanceof FaultAction.Membership
                || fault.action() instanceof FaultAction.AdminRequest
                || fault.action() instanceof FaultAction.RaftCommand) {
            administration.turn(change, nanos -> again(change, nanos, change.step + 1));
            return;
        }
        if (change.injected) {
            demand = null;
        } else if (awaitsMajority(change)) {
            again(change, LiveMajority.CHECK_EVERY_NANOS, change.step + 1);
            return;
        }
        List<String> evidence = new ArrayList<>();
        Status status = Status.INSTALLED;
        if (change.injected) {
            activeIds.add(fault.id());
            status = install(change, evidence);
            if (status == null) {
                return; // A later step reports the result.
            }
        } else if (activeIds.remove(fault.id())) {
            heal(fault, evidence);
        }
        done(change, status, evidence);
    }

    /**
     * Returns whether a bare majority must first show that it is live. That is demanded only while
     * it has no other fault.
     */
    private boolean awaitsMajority(Change heal) {
        if (!heal.fault.kind().equals(FaultKind.PARTITION_BARE_MAJORITY.label())
                || !(heal.fault.action() instanceof FaultAction.Cut cut)) {
            return false;
        }
        if (heal.step == 0 && activeIds.size() == 1 && activeIds.contains(heal.fault.id())) {
            demand = LiveMajority.beside(world, cut);
        }
        if (demand != null && demand.isDecided()) {
            demand = null;
        }
        return demand != null || !world.watch.holds();
    }

    private String impossible(Change change) {
        FaultAction action = change.fault.action();
        boolean endangersLease = action instanceof FaultAction.ClockDrift && world.leasesAreOn();
        if (change.injected && (endangersLease || action instanceof FaultAction.OldFile)) {
            world.census.used(
                    endangersLease
                            ? FaultOrCheckExemption.LEASE_DRIFT
                            : FaultOrCheckExemption.OLDER_COPY);
        }
        return endangersLease
                ? "leases are on, and a clock that drifts could make them unsafe"
                : SimulatedFaults.reason(action);
    }

    private void done(Change change, Status status, List<String> evidence) {
        world.complete(
                new Completion.FaultChange(
                        change.fault.id(), change.injected, new FaultOutcome(status, evidence)));
    }

    private void again(Change change, long nanos, int step) {
        world.time.plan(
                world.nowNanos() + nanos,
                Happening.Kind.FAULT_CHANGE,
                new Change(change.fault, change.injected, step));
    }

    /** Injects a fault, or runs one step of it. Returns null if more steps follow. */
    private @Nullable Status install(Change change, List<String> evidence) {
        ActiveFault fault = change.fault;
        switch (fault.action()) {
            case FaultAction.Cut(List<Link> links) -> {
                linkFaults.inject(fault, world.nowNanos());
                evidence.add(links.size() + " links drop every message");
            }
            case FaultAction.Flap(List<Link> links, long periodMillis) -> {
                linkFaults.inject(fault, world.nowNanos());
                evidence.add(
                        links.size()
                                + " links switch between cut and working every "
                                + periodMillis / 2
                                + " ms");
            }
            case FaultAction.Packets packets -> {
                linkFaults.inject(fault, world.nowNanos());
                if (packets instanceof FaultAction.PacketHold hold) {
                    holds.inject(fault, hold, world.nowNanos());
                }
                evidence.add("from now on: " + packets);
            }
            case FaultAction.Kill(List<String> names) ->
                    named(names).forEach(node -> evidence.add(world.supervisor.kill(node)));
            case FaultAction.Stop(List<String> names) ->
                    named(names).forEach(node -> evidence.add(world.supervisor.stop(node)));
            case FaultAction.Pause(List<String> names) ->
                    named(names).forEach(node -> evidence.add(pause(node)));
            case FaultAction.RollingRestart(List<String> names) -> {
                return roll(change, named(names), evidence);
            }
            case FaultAction.ClockJump jump -> clockJump(jump, true, evidence);
            case FaultAction.ClockStrobe strobe -> {
                for (SimNode node : named(strobe.nodes())) {
                    node.clock.inject(strobe);
                    evidence.add(
                            node.id
                                    + "'s wall clock jumps back and forth by "
                                    + strobe.offsetMillis()
                                    + " ms");
                }
            }
            case FaultAction.ClockDrift(List<String> names, int percent) -> {
                for (SimNode node : named(names)) {
                    node.setClockRate(percent);
                    evidence.add(node.id + "'s clocks run at " + percent + " % of the true rate");
                }
            }
            case FaultAction.ClockReset(List<String> names) -> {
                for (SimNode node : named(names)) {
                    node.clock.resetWallClock();
                    evidence.add(node.id + "'s wall clock is right");
                }
            }
            case FaultAction.BitFlip(List<String> names) -> {
                return damageLogs(names, SimDisk::flipOldBit, evidence);
            }
            case FaultAction.DamagedLogEnd(List<String> names, int zeroedBytes) -> {
                return damageLogs(
                        names,
                        (disk, key) ->
                                zeroedBytes == 0
                                        ? disk.flipLastRecord(key)
                                        : disk.zeroLogEnd(zeroedBytes),
                        evidence);
            }
            case FaultAction.CutFile _, FaultAction.OldFile _ ->
                    throw new IllegalStateException(FaultAction.ONLY_OTHER_STORES);
            case FaultAction.MissingLog(List<String> names) -> {
                return damageLogs(names, (disk, _) -> disk.deleteLog(), evidence);
            }
            case FaultAction.LostWrites(List<String> names, int keptPercent) -> {
                return losePower(change, named(names), keptPercent, evidence);
            }
            case FaultAction.FullDisk(List<String> names) -> {
                for (SimNode node : named(names)) {
                    node.disk.fullCount++;
                    evidence.add(node.id + "'s disk is full: no file can be created or extended");
                }
            }
            case FaultAction.SlowDisk(List<String> names, int syncMillis) -> {
                for (SimNode node : named(names)) {
                    node.latency.addDelay(syncMillis * 1_000_000L);
                    evidence.add(node.id + "'s syncs take " + syncMillis + " ms longer");
                }
            }
            case FaultAction.DiskErrors(List<String> names) -> {
                for (SimNode node : named(names)) {
                    node.disk.errorCount++;
                    evidence.add(node.id + "'s writes and syncs fail");
                }
            }
            case FaultAction.FailedSync(List<String> names) -> {
                return failSync(change, named(names), evidence);
            }
            case FaultAction.HeldThreads _,
                    FaultAction.HangingDisk _,
                    FaultAction.FailedWrites _,
                    FaultAction.CpuQuota _,
                    FaultAction.MemoryLimit _ ->
                    throw new IllegalStateException("not simulated: " + fault.action());
            case FaultAction.Membership _, FaultAction.RaftCommand _, FaultAction.AdminRequest _ ->
                    throw new IllegalStateException(
                            "a job of the administration: " + fault.action());
        }
        return Status.INSTALLED;
    }

    private void heal(ActiveFault fault, List<String> evidence) {
        switch (fault.action()) {
            case FaultAction.Cut(List<Link> links) -> {
                linkFaults.heal(fault);
                evidence.add(links.size() + " links work again");
            }
            case FaultAction.Flap _ -> evidence.add(healLinks(fault, "dropped"));
            case FaultAction.Packets _ -> {
                for (Delivery held : holds.heal(fault)) {
                    if (held.hasItsNodes()) {
                        world.network.arrive(held.from, held.to, held.message, world.nowNanos());
                    } else {
                        world.census.reached(Sometimes.MESSAGE_HELD_FOR_OLD_DISK);
                    }
                }
                evidence.add(healLinks(fault, "affected"));
            }
            case FaultAction.Kill(List<String> names) -> release(names, evidence);
            case FaultAction.Stop(List<String> names) -> release(names, evidence);
            case FaultAction.LostWrites(List<String> names, int keptPercent) ->
                    release(names, evidence);
            case FaultAction.Pause(List<String> names) ->
                    named(names).forEach(node -> evidence.add(endPause(node)));
            case FaultAction.ClockJump jump -> clockJump(jump, false, evidence);
            case FaultAction.ClockStrobe strobe -> {
                for (SimNode node : named(strobe.nodes())) {
                    node.clock.heal(strobe);
                    evidence.add(node.id + "'s wall clock does not jump any more");
                }
            }
            case FaultAction.ClockDrift(List<String> names, int percent) -> {
                for (SimNode node : named(names)) {
                    node.setClockRate(100);
                    evidence.add(node.id + "'s clocks run at their normal rate again");
                }
            }
            case FaultAction.FullDisk(List<String> names) -> {
                for (SimNode node : named(names)) {
                    node.disk.fullCount = Math.max(0, node.disk.fullCount - 1);
                    evidence.add(
                            node.id + "'s disk has room again; " + world.supervisor.start(node));
                }
            }
            case FaultAction.SlowDisk(List<String> names, int syncMillis) -> {
                for (SimNode node : named(names)) {
                    node.latency.addDelay(syncMillis * -1_000_000L);
                    evidence.add(node.id + "'s disk is as fast as before");
                }
            }
            case FaultAction.DiskErrors(List<String> names) -> {
                for (SimNode node : named(names)) {
                    node.disk.errorCount = Math.max(0, node.disk.errorCount - 1);
                    evidence.add(node.id + "'s disk works again; " + world.supervisor.start(node));
                }
            }
            case FaultAction.RollingRestart(List<String> names) -> evidence.add("nothing to heal");
            case FaultAction.ClockReset(List<String> names) -> evidence.add("nothing to heal");
            case FaultAction.LogDamage damage ->
                    named(damage.nodes())
                            .forEach(node -> evidence.add(world.supervisor.start(node)));
            case FaultAction.FailedSync(List<String> names) ->
                    named(names).forEach(node -> evidence.add(world.supervisor.start(node)));
            case FaultAction.HeldThreads _,
                    FaultAction.HangingDisk _,
                    FaultAction.FailedWrites _,
                    FaultAction.CpuQuota _,
                    FaultAction.MemoryLimit _ ->
                    throw new IllegalStateException("not simulated: " + fault.action());
            case FaultAction.Membership _, FaultAction.RaftCommand _, FaultAction.AdminRequest _ ->
                    throw new IllegalStateException(
                            "a job of the administration: " + fault.action());
        }
    }

    private List<SimNode> named(List<String> names) {
        return names.stream().map(world::nodeNamed).toList();
    }

    // ---- Links ----

    private String healLinks(ActiveFault fault, String verb) {
        return linkFaults.heal(fault) + " were " + verb + "; the links work again";
    }

    /**
     * Returns what the active faults do to a message. A message on a cut link reaches no other
     * fault, so it uses no bandwidth.
     *
     * @param draw random number of this message
     */
    Passage passage(SimNode from, SimNode to, Message message, long draw) {
        if ((demand != null && demand.separates(from, to))
                || (churn != null && churn.drops(to, message))) {
            return Passage.LOST;
        }
        Link link = new Link(from.id.name(), to.id.name());
        Passage passage =
                linkFaults.isCut(link)
                        ? Passage.LOST
                        : linkFaults.passage(
                                link,
                                bytes(message),
                                draw,
                                world.nowNanos(),
                                key -> corrupt(message, key));
        if (passage.isLost() || !holds.isActive()) {
            return passage;
        }
        String type = message.getClass().getSimpleName();
        Delivery delivery = new Delivery(from, to, message, from.disk.number, to.disk.number);
        return holds.passes(link, delivery, type, world.nowNanos()) ? passage : Passage.LOST;
    }

    private static long bytes(Message message) {
        long bytes = MESSAGE_BYTES;
        if (message instanceof Message.AppendEntries append) {
            for (var entry : append.entries()) {
                bytes += entry.sizeBytes();
            }
        }
        return bytes;
    }

    /** Checks that a node would reject the message if one of its bits were flipped. */
    private void corrupt(Message message, long key) {
        String accepted = Corruption.accepted(message, key);
        if (!accepted.isEmpty()) {
            world.watch.broken(Rules.CORRUPTION, accepted);
        }
    }

    // ---- Nodes ----

    private static String pause(SimNode node) {
        node.pause();
        return node.id + " is frozen";
    }

    private static String endPause(SimNode node) {
        node.endPause();
        return node.id + (node.isPaused() ? " is frozen" : " continues");
    }

    private void release(List<String> names, List<String> evidence) {
        for (SimNode node : named(names)) {
            world.supervisor.release(node);
            node.power.cancelCut();
            evidence.add(world.supervisor.start(node));
        }
    }

    /** Runs one step of a rolling restart. Even steps stop a node, odd steps start it again. */
    private @Nullable Status roll(Change change, List<SimNode> order, List<String> evidence) {
        int step = change.step;
        SimNode node = order.get(step / 2);
        if (step % 2 == 0) {
            world.supervisor.stop(node);
            again(change, ROLLING_STEP_NANOS, step + 1);
            return null;
        }
        world.supervisor.release(node);
        world.supervisor.start(node);
        if (step / 2 + 1 < order.size()) {
            again(change, ROLLING_STEP_NANOS, step + 1);
            return null;
        }
        evidence.add(order.size() + " nodes were stopped and started, one after the other");
        return Status.INSTALLED;
    }

    private void clockJump(FaultAction.ClockJump jump, boolean begins, List<String> evidence) {
        for (SimNode node : named(jump.nodes())) {
            if (begins) {
                node.clock.inject(jump);
            } else {
                node.clock.heal(jump);
            }
            evidence.add(
                    node.id
                            + "'s wall clock is wrong by "
                            + node.clock.wallErrorMillis()
                            + " ms; its monotonic clock is right");
        }
    }

    /**
     * Kills each node, damages its log and starts it again. Skips a node if the cluster could not
     * tolerate another damaged log.
     */
    private Status damageLogs(
            List<String> names, BiFunction<SimDisk, Long, String> damage, List<String> evidence) {
        Status status = Status.SKIPPED;
        for (SimNode node : named(names)) {
            if (!node.isUp()) {
                evidence.add(node.id + " is down already, so its log was left alone");
                continue;
            }
            long key = rotKey(node);
            String seen = world.damage.files(node, disk -> damage.apply(disk, key));
            evidence.add(
                    seen == null
                            ? node.id + "'s log was left alone: " + DamagedLogs.TOO_MANY
                            : node.id + " " + seen + "; " + world.supervisor.start(node));
            status = seen == null ? status : Status.INSTALLED;
        }
        return status;
    }

    private long rotKey(SimNode node) {
        return Keyed.key(world.options.seed(), Purpose.ROT, node.number, 1, ++drawCount);
    }

    /**
     * Makes nodes lose power in the middle of a write. If a node does not write in time, it loses
     * power anyway.
     */
    private @Nullable Status losePower(
            Change change, List<SimNode> concerned, int keptPercent, List<String> evidence) {
        if (change.step == 0) {
            long draw = Keyed.key(world.options.seed(), Purpose.CRASH, 0, 4, change.fault.id());
            boolean awaitsSegment =
                    world.options.disk().segmentBytes() <= SMALL_SEGMENT_BYTES
                            && Keyed.below(draw, 2) == 0;
            for (SimNode node : concerned) {
                world.supervisor.keepDown(node);
                node.power.planCut(
                        awaitsSegment ? During.FIRST_WRITE_TO_NEW_SEGMENT : During.NEXT_WRITE,
                        keptPercent);
            }
            again(change, awaitsSegment ? SEGMENT_TIMEOUT_NANOS : WRITE_TIMEOUT_NANOS, 1);
            return null;
        }
        for (SimNode node : concerned) {
            SimDisk.Loss loss = node.power.cutKeeping(keptPercent);
            node.power.cancelCut();
            evidence.add(
                    loss == null
                            ? node.id + " is down already"
                            : node.id
                                    + " lost power, which destroyed "
                                    + loss.writeCount()
                                    + " unsynced writes"
                                    + (loss.torn() ? ", one of them only in part" : ""));
        }
        return Status.INSTALLED;
    }

    /**
     * Makes the next fsync of each node fail. The fault has no effect on a node that does not sync
     * in time.
     */
    private @Nullable Status failSync(
            Change change, List<SimNode> concerned, List<String> evidence) {
        if (change.step == 0) {
            concerned.forEach(node -> node.disk.nextSyncFails = true);
            again(change, WRITE_TIMEOUT_NANOS, 1);
            return null;
        }
        Status status = Status.INSTALLED;
        for (SimNode node : concerned) {
            if (node.disk.nextSyncFails) {
                node.disk.nextSyncFails = false;
                status = Status.INDETERMINATE;
                evidence.add(node.id + " synced nothing, so no sync failed");
            } else {
                evidence.add(
                        node.id
                                + "'s sync failed and its unsynced data is lost; the node "
                                + (node.isUp() ? "kept running" : "stopped"));
            }
        }
        return status;
    }
}
