package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.harness.plan.coverage.Sometimes;

/**
 * Cuts the power of one simulated machine, at once or during a later write to the log. A power loss
 * ends the process, and may destroy its unsynced data.
 */
final class PowerSupply {
    /** The write during which a planned power loss happens. */
    enum During {
        NEXT_WRITE,
        FIRST_WRITE_TO_NEW_SEGMENT
    }

    /**
     * @param keptPercent share of the unsynced bytes that survives
     */
    private record PlannedCut(During during, int keptPercent) {}

    private final SimNode node;
    private final Census census;
    private @Nullable PlannedCut planned;

    /** What a planned power loss destroyed, until {@link #cutKeeping} reports it. */
    private SimDisk.@Nullable Loss unreported;

    /** Whether a power loss has left a part of a write on the disk since the last start. */
    private boolean torn;

    PowerSupply(SimNode node, Census census) {
        this.node = node;
        this.census = census;
    }

    /**
     * Cuts the power if the process runs.
     *
     * @param key random number that decides which unsynced data survives
     */
    void cut(long key) {
        if (node.isUp()) {
            lost(node.disk.losePower(key));
        }
    }

    /**
     * Cuts the power if the process runs.
     *
     * @param keptPercent share of the unsynced bytes that reached the disk
     * @return what was lost, now or in a planned power loss; null if the process was down for
     *     another reason
     */
    SimDisk.@Nullable Loss cutKeeping(int keptPercent) {
        SimDisk.Loss before = unreported;
        unreported = null;
        if (!node.isUp()) {
            return before;
        }
        SimDisk.Loss now = node.disk.losePowerKeeping(keptPercent);
        lost(now);
        return now;
    }

    void planCut(During during, int keptPercent) {
        planned = new PlannedCut(during, keptPercent);
    }

    void cancelCut() {
        planned = null;
    }

    /**
     * Cuts the power if that was planned for the write that has just begun. Returns whether it was.
     */
    boolean interruptsWrite(boolean startsSegment) {
        PlannedCut cut = planned;
        if (cut == null || (cut.during == During.FIRST_WRITE_TO_NEW_SEGMENT && !startsSegment)) {
            return false;
        }
        unreported = cutKeeping(cut.keptPercent);
        planned = null;
        return true;
    }

    /** Returns whether a power loss has torn a write since the last call. */
    boolean takeTornWrite() {
        boolean wasTorn = torn;
        torn = false;
        return wasTorn;
    }

    private void lost(SimDisk.Loss loss) {
        if (loss.writeCount() > 0) {
            census.reached(Sometimes.POWER_LOST_UNSYNCED);
        }
        if (loss.torn()) {
            torn = true;
            census.reached(Sometimes.WRITE_TORN);
        }
        node.die();
    }
}
