package raft.harness.virtual.sim.world;

import raft.harness.faults.FaultAction;
import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;
import raft.node.NodeClock;

import java.util.ArrayList;
import java.util.List;

/**
 * The monotonic clock and the wall clock of one simulated machine, with their drift and their
 * faults. True time is the time of the simulation, and local time is what the monotonic clock
 * shows.
 */
final class SimClock implements NodeClock {
    private final SimCluster world;
    private final int driftPpm;

    /**
     * How much faster this machine's clock runs than true time. The next two fields say when this
     * rate began, in true and in local time.
     */
    private long ratePpm;

    private long rateSinceNanos;
    private long rateSinceLocalNanos;

    /** The active faults of the wall clock. Raft does not use that clock. */
    private final List<FaultAction.ClockJump> jumps = new ArrayList<>();

    private final List<FaultAction.ClockStrobe> strobes = new ArrayList<>();

    /** How far {@link #advanceTo} has moved the clock ahead, to make timers expire early. */
    private long aheadNanos;

    SimClock(SimCluster world, int number) {
        this.world = world;
        int most = world.options.process().driftPpmMax();
        long draw = Keyed.key(world.options.seed(), Purpose.DRIFT, number, 0, 0);
        // Clocks often run as fast or as slow as the settings allow, because mistakes about clock
        // drift show only then. A lease is in the greatest danger if its leader's clock is slow and
        // all others are fast.
        this.driftPpm =
                world.leasesAreOn() && number < world.options.nodeCount()
                        ? number == world.slowestNumber() ? -most : most
                        : switch (Keyed.below(Keyed.part(draw, 1), 4)) {
                            case 0 -> -most;
                            case 1, 2 -> most;
                            default -> (int) Keyed.between(draw, -most, most + 1L);
                        };
        this.ratePpm = driftPpm;
    }

    int driftPpm() {
        return driftPpm;
    }

    @Override
    public long nanoTime() {
        return localNanos(world.nowNanos());
    }

    @Override
    public long utcMillis() {
        return world.utcMillis();
    }

    private long localNanos(long nanos) {
        long since = nanos - rateSinceNanos;
        long millions = since / 1_000_000;
        return rateSinceLocalNanos
                + since
                + millions * ratePpm
                + since % 1_000_000 * ratePpm / 1_000_000
                + aheadNanos;
    }

    /** Returns a true time at which the local clock shows at least {@code local}. */
    long trueNanos(long local) {
        long since = local - aheadNanos - rateSinceLocalNanos;
        if (ratePpm == 0) {
            return rateSinceNanos + since;
        }
        long micros = since / (1_000_000 + ratePpm) + 1;
        return rateSinceNanos + micros * 1_000_000;
    }

    /**
     * Changes the speed of the clocks.
     *
     * @param percent the new speed, in percent of the usual one
     */
    void setRate(int percent) {
        rateSinceLocalNanos = nanoTime() - aheadNanos;
        rateSinceNanos = world.nowNanos();
        ratePpm = (1_000_000L + driftPpm) * percent / 100 - 1_000_000;
    }

    boolean hasUsualRate() {
        return ratePpm == driftPpm;
    }

    /** Moves the monotonic clock ahead until it shows at least {@code local}. */
    void advanceTo(long local) {
        aheadNanos += Math.max(0, local - nanoTime());
    }

    void inject(FaultAction.ClockJump jump) {
        jumps.add(jump);
    }

    void heal(FaultAction.ClockJump jump) {
        jumps.remove(jump);
    }

    void inject(FaultAction.ClockStrobe strobe) {
        strobes.add(strobe);
    }

    void heal(FaultAction.ClockStrobe strobe) {
        strobes.remove(strobe);
    }

    void resetWallClock() {
        jumps.clear();
        strobes.clear();
    }

    /** Returns the wall clock's error now, from jumps and strobes together. */
    long wallErrorMillis() {
        long millis = 0;
        for (FaultAction.ClockJump jump : jumps) {
            millis += jump.offsetMillis();
        }
        for (FaultAction.ClockStrobe strobe : strobes) {
            boolean forth =
                    world.nowNanos() / 1_000_000 % strobe.periodMillis()
                            < strobe.periodMillis() / 2;
            millis += forth ? strobe.offsetMillis() : 0;
        }
        return millis;
    }
}
