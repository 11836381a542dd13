package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.core.LogEnd;
import raft.core.NodeId;
import raft.core.Recovered;
import raft.harness.faults.DamagedLogs;
import raft.harness.judge.Rules;
import raft.harness.plan.coverage.FaultOrCheckExemption;
import raft.harness.plan.coverage.Sometimes;
import raft.storage.CorruptLogException;
import raft.storage.Wal;

import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Decides which damage to a node's disk the cluster must survive.
 *
 * <p>It must survive if a majority of the logs stays intact. It must also survive if one intact
 * voter has every entry that the rest of a majority may have acknowledged. Without such a voter, no
 * Raft could tell whether a committed entry is missing. All other damage that is left out is a
 * {@link FaultOrCheckExemption} too.
 */
final class Damage {
    private final SimCluster world;
    private final DamagedLogs damagedLogs;

    Damage(SimCluster world) {
        this.world = world;
        this.damagedLogs = new DamagedLogs(name -> world.nodeNamed(name).isRepaired());
    }

    /**
     * Kills the node if it runs, and damages its files. Does nothing if the cluster need not
     * survive that, or if the node would rightly refuse to start.
     *
     * @param damage must do the same to a copy of the disk
     * @return what {@code damage} returned, or null if nothing was done
     */
    @Nullable String files(SimNode node, Function<SimDisk, String> damage) {
        if (node.shadow.logDamaged) {
            return null; // The node has not started since the last damage.
        }
        SimDisk copy = node.disk.copy();
        var _ = damage.apply(copy);
        Recovered trial;
        try {
            LoopGuard.reset();
            trial = Wal.read(copy);
        } catch (CorruptLogException e) {
            if (hasIntactMarks(node.disk, copy)) {
                world.watch.broken(
                        Rules.RECOVERY,
                        node,
                        "would refuse to start, although its mark is intact: " + e.getMessage());
            }
            world.census.reached(Sometimes.DAMAGE_REFUSED);
            return exempt(FaultOrCheckExemption.UNREADABLE_MARK);
        } catch (IOException | RuntimeException e) {
            world.watch.broken(Rules.RECOVERY, node, "would fail to read its damaged log: " + e);
            return null;
        }
        if (node.disk.isMarkLate()
                && !isOneBit(node.disk, copy)
                && !node.shadow.isCoveredBy(trial)) {
            return exempt(FaultOrCheckExemption.ERASED_RECORDS);
        }
        return allowed(
                node,
                Sometimes.DAMAGE_AFTER_DROPPED_CHANGE,
                () -> canElect(node, trial),
                () -> {
                    node.die();
                    return node.damageDisk(damage);
                });
    }

    private static boolean hasIntactMarks(SimDisk disk, SimDisk damaged) {
        return disk.list().stream()
                .filter(name -> name.startsWith("mark"))
                .allMatch(name ->
                        damaged.list().contains(name)
                                && damaged.read(name).equals(disk.read(name)));
    }

    private static boolean isOneBit(SimDisk disk, SimDisk damaged) {
        int bitCount = 0;
        for (String name : disk.list()) {
            if (!damaged.list().contains(name)
                    || damaged.read(name).limit() != disk.read(name).limit()) {
                return false;
            }
            BitSet difference = BitSet.valueOf(disk.read(name));
            difference.xor(BitSet.valueOf(damaged.read(name)));
            bitCount += difference.cardinality();
        }
        return bitCount <= 1;
    }

    /**
     * Runs {@code loss} if a majority of the logs stays intact, otherwise returns null.
     *
     * <p>It also does nothing while some node is down or does not know the newest configuration.
     * That node might not notice the empty disk, and would then count the member's vote.
     */
    @Nullable String wholeDisk(SimNode node, Supplier<String> loss) {
        long newest = world.watch.membersIndex();
        if (world.nodeList().stream()
                .anyMatch(one -> !one.isUnused() && !one.knowsMembers(newest))) {
            return exempt(FaultOrCheckExemption.EMPTY_DISK);
        }
        return allowed(node, Sometimes.DISK_LOST_AFTER_DROPPED_CHANGE, () -> false, loss);
    }

    /**
     * @param afterDroppedChange counted if another node uses members that this log has dropped
     */
    private @Nullable String allowed(
            SimNode node,
            Sometimes afterDroppedChange,
            BooleanSupplier anyway,
            Supplier<String> work) {
        if (world.nodeList().stream()
                .anyMatch(one -> one.life != null && one.life.loop.hasUnreadAdminRequest())) {
            return exempt(FaultOrCheckExemption.PENDING_CHANGE);
        }
        boolean hasDroppedChange =
                world.nodeList().stream()
                        .anyMatch(one -> one.shadow.hasMembersOverruledBy(node.shadow));
        String done = damagedLogs.damage(node.id.name(), configurations(), anyway, work);
        if (done == null) {
            return exempt(FaultOrCheckExemption.DAMAGED_MAJORITY);
        }
        if (hasDroppedChange) {
            world.census.reached(afterDroppedChange);
        }
        return done;
    }

    private @Nullable String exempt(FaultOrCheckExemption exemption) {
        world.census.used(exemption);
        return null;
    }

    /**
     * Returns the voters of the newest configuration in each node's log. Any of these
     * configurations may be active now.
     */
    private Set<List<String>> configurations() {
        return world.nodeList().stream()
                .filter(node -> !node.isUnused())
                .map(node -> node.shadow.voters().stream().map(NodeId::name).toList())
                .collect(Collectors.toSet());
    }

    /** Returns whether every log is intact or repaired. */
    boolean isEmpty() {
        return damagedLogs.isEmpty();
    }

    /** Returns whether these nodes may become the voters. A majority must have an intact log. */
    boolean allowsVoters(List<NodeId> voters) {
        return damagedLogs.allow(voters.stream().map(NodeId::name).toList());
    }

    /** Returns whether a majority would vote for an intact node, once {@code node} is damaged. */
    private boolean canElect(SimNode node, Recovered trial) {
        long membersIndex = world.watch.membersIndex();
        List<SimNode> voters =
                world.watch.members().voters().stream()
                        .map(id -> world.nodeNamed(id.name()))
                        .toList();
        List<SimNode> intact =
                voters.stream().filter(one -> one != node && one.shadow.isIntact()).toList();
        LogEnd best =
                intact.stream()
                        .filter(one -> one.shadow.membersIndex() == membersIndex)
                        .map(one -> one.shadow.durable.end())
                        .reduce(LogEnd.EMPTY, LogEnd::max);
        boolean settled =
                world.nodeList().stream()
                        .noneMatch(one ->
                                one.hasLostDisk()
                                        || one.shadow.memory.hasConfigurationFrom(
                                                world.watch.committedCount() + 1));
        if (!settled || best.index() == 0 || best.index() < membersIndex) {
            return false;
        }
        int votes = intact.size();
        for (SimNode voter : voters) {
            LogEnd lost = voter == node ? Shadow.knownEnd(trial) : voter.shadow.knownLoss;
            votes += lost != null && lost.compareTo(best) <= 0 ? 1 : 0;
        }
        if (votes > voters.size() / 2
                && intact.size() <= voters.size() / 2
                && trial.lostEntries()) {
            world.census.reached(Sometimes.MAJORITY_DAMAGED);
        }
        return votes > voters.size() / 2;
    }
}
