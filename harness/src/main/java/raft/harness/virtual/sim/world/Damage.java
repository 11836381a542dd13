package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.core.LogEnd;
import raft.core.NodeId;
import raft.core.Recovered;
import raft.harness.faults.DamagedLogs;
import raft.harness.judge.Rules;
import raft.harness.plan.coverage.Sometimes;
import raft.storage.CorruptLogException;
import raft.storage.Wal;

import java.io.IOException;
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
 * Raft could tell whether a committed entry is missing.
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
            return null;
        } catch (IOException | RuntimeException e) {
            world.watch.broken(Rules.RECOVERY, node, "would fail to read its damaged log: " + e);
            return null;
        }
        return allowed(
                node,
                () -> canElect(node, trial),
                () -> {
                    node.die(false, 0);
                    return node.damageDisk(damage);
                });
    }

    private static boolean hasIntactMarks(SimDisk disk, SimDisk damaged) {
        return disk.list().stream()
                .filter(name -> name.startsWith("mark"))
                .allMatch(
                        name ->
                                damaged.list().contains(name)
                                        && damaged.read(name).equals(disk.read(name)));
    }

    /** Runs {@code loss} if a majority of the logs stays intact, otherwise returns null. */
    @Nullable String wholeDisk(SimNode node, Supplier<String> loss) {
        return allowed(node, () -> false, loss);
    }

    /**
     * Allows nothing while an admin request is unread, because the members may be about to change.
     *
     * <p>Nor does it while another node uses a configuration that a later leader has dropped. That
     * node may need this one's vote, which is a known limit of our node (docs/limitations.md).
     */
    private @Nullable String allowed(SimNode node, BooleanSupplier anyway, Supplier<String> work) {
        if (world.nodeList().stream()
                .anyMatch(
                        one ->
                                one.hasUnreadAdminRequest()
                                        || one.shadow.hasMembersOverruledBy(node.shadow))) {
            return null;
        }
        return damagedLogs.damage(node.id.name(), configurations(), anyway, work);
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
                        .noneMatch(
                                one ->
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
