package raft.harness.virtual.sim.world;

import raft.harness.judge.Rules;
import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;
import raft.harness.plan.coverage.Sometimes;

/**
 * Kills the processes of simulated nodes, and starts them again once no fault keeps them down.
 * Several faults may keep the same node down, and each of them must release it.
 */
final class SimSupervisor {
    private final SimCluster world;

    /** Number of active faults that keep each node down, by the node's number. */
    private final int[] killCounts;

    private long drawCount;

    SimSupervisor(SimCluster world, int nodeCount) {
        this.world = world;
        this.killCounts = new int[nodeCount];
    }

    /** Prevents the next start of a node until {@link #release}. Does not end its process. */
    void keepDown(SimNode node) {
        killCounts[node.number]++;
    }

    /** Undoes one {@link #keepDown}. Does not start the node. */
    void release(SimNode node) {
        killCounts[node.number] = Math.max(0, killCounts[node.number] - 1);
    }

    /** Undoes every {@link #keepDown} of a node. Does not start it. */
    void releaseFully(SimNode node) {
        killCounts[node.number] = 0;
    }

    boolean keepsDown(SimNode node) {
        return killCounts[node.number] > 0;
    }

    /**
     * Kills a node, perhaps with a power loss, and keeps it down. Returns a text that says what
     * happened.
     */
    String kill(SimNode node) {
        long draw = Keyed.key(world.options.seed(), Purpose.CRASH, node.number, 0, ++drawCount);
        boolean losesPower = Keyed.below(draw, 100) < world.options.disk().powerLossPercent();
        keepDown(node);
        if (losesPower) {
            node.power.cut(Keyed.part(draw, 1));
        } else {
            node.die();
        }
        if (world.nodeList().stream().noneMatch(SimNode::isUp)) {
            world.census.reached(Sometimes.ALL_DOWN);
        }
        return node.id
                + (losesPower
                        ? " lost power and perhaps some unsynced data"
                        : " is no longer running");
    }

    /** Cuts a node's power, and keeps it down. */
    void cutPower(SimNode node) {
        keepDown(node);
        node.power.cut(Keyed.key(world.options.seed(), Purpose.CRASH, node.number, 1, ++drawCount));
    }

    /** Stops a node with SIGTERM, and keeps it down. A leader first hands over its leadership. */
    String stop(SimNode node) {
        keepDown(node);
        node.terminate();
        return node.id + " was told to stop";
    }

    /**
     * Starts a node unless another fault keeps it down. May first damage its files. Returns a text
     * that says what happened.
     */
    String start(SimNode node) {
        if (node.isUp() || keepsDown(node)) {
            return node.id + (node.isUp() ? " runs" : " is still kept down by another fault");
        }
        if (node.disk.isFaulty()) {
            return node.id
                    + (node.boot() ? " runs again" : " does not start: " + node.refusedToStart);
        }
        long draw = Keyed.key(world.options.seed(), Purpose.ROT, node.number, 0, ++drawCount);
        boolean rots = Keyed.below(draw, 100) < world.options.disk().rotPercent();
        String rot = rots ? world.damage.files(node, disk -> rot(disk, draw)) : null;
        if (!node.boot() && !node.disk.isFaulty()) {
            world.watch.broken(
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
}
