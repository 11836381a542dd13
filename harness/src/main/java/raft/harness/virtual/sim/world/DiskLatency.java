package raft.harness.virtual.sim.world;

import raft.harness.plan.Keyed;

/** Decides how long the disk of one simulated machine takes for a sync or a snapshot. */
final class DiskLatency {
    /** A slow snapshot may take this many times as long as a normal one. */
    private static final int SNAPSHOT_SLOWNESS_MAX = 60;

    private static final long SNAPSHOT_NANOS_MAX = 1_000_000_000;

    private final SimCluster world;
    private final NodeRandom random;

    /** Extra time for every sync, from all active faults together. */
    private long extraSyncNanos;

    DiskLatency(SimCluster world, NodeRandom random) {
        this.world = world;
        this.random = random;
    }

    /** Makes every sync take longer. A negative value heals an earlier call. */
    void addDelay(long nanos) {
        extraSyncNanos += nanos;
    }

    void removeDelays() {
        extraSyncNanos = 0;
    }

    long fsyncNanos() {
        var model = world.options.disk();
        long draw = random.forSync();
        boolean slow = !world.quiet() && Keyed.permille(draw, model.slowPermille());
        return extraSyncNanos
                + Keyed.between(
                        Keyed.part(draw, 1),
                        model.fsyncMinNanos(),
                        slow ? model.slowMaxNanos() : model.fsyncMaxNanos());
    }

    /**
     * Returns how long the write of a snapshot takes: often much longer than a write to the log.
     */
    long snapshotNanos() {
        long nanos = 2 * fsyncNanos();
        long draw = random.forSnapshot();
        if (world.quiet() || Keyed.below(draw, 2) == 0) {
            return nanos;
        }
        long slow = nanos * (1 + Keyed.below(Keyed.part(draw, 1), SNAPSHOT_SLOWNESS_MAX));
        return Math.max(nanos, Math.min(slow, SNAPSHOT_NANOS_MAX));
    }
}
