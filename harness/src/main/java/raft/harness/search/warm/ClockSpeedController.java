package raft.harness.search.warm;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * Decides how fast the clocks of one running cluster are.
 *
 * <p>Work does not get faster with the clocks, so writes seem slower to the nodes. The cruising
 * speed is the one at which this lag is a small part of an election. Three things hold the clocks
 * below it:
 *
 * <ul>
 *   <li>A node that starts gets the start speed. The clocks return in half the time of that start.
 *   <li>An episode that needs exact timing has a lower limit.
 *   <li>In an outage that no fault explains, the speed halves again and again. If that does not
 *       help, overload is not the cause, and the clocks return so that the stall costs little.
 * </ul>
 *
 * <p>All seconds are true ones.
 */
final class ClockSpeedController {
    /** The share of an election by which the machine may delay a write. */
    private static final double LAG_WANTED = 0.14;

    // The limits of one correction.
    private static final double FACTOR_MIN = 0.6;
    private static final double FACTOR_MAX = 1.6;

    /** A correction needs this many writes, or a third of them and a second. */
    private static final int WRITES = 15;

    /** A healthy cluster recovers sooner, even after a split vote. */
    private static final int OUTAGE_ELECTIONS = 5;

    private static final int ELECTIONS_PER_HALVING = 2;
    private static final double FACTOR_AFTER_OUTAGE = 0.8;

    private final MeasuredTimers measuredTimers;
    private final WriteLatencies writes;
    private final int startSpeed;
    private final double patienceSeconds;
    private double cruising;
    private int limit = Integer.MAX_VALUE;
    private double correctedAt;
    private double warmingSince;
    private double warmingSeconds;
    private @Nullable Double restartSince;
    private @Nullable Double outageSince;

    /**
     * @param cruising the first guess
     * @param patienceSeconds how long an overloaded cluster may need to recover
     */
    ClockSpeedController(
            MeasuredTimers measuredTimers,
            WriteLatencies writes,
            int startSpeed,
            double cruising,
            double patienceSeconds) {
        this.measuredTimers = measuredTimers;
        this.writes = writes;
        this.startSpeed = startSpeed;
        this.patienceSeconds = patienceSeconds;
        cruiseAt(cruising);
    }

    /** Returns half the speed at which the lag would be right if a write were only work. */
    static double firstGuess(MeasuredTimers measuredTimers) {
        return LAG_WANTED
                / 2
                * measuredTimers.electionMillis()
                / Math.max(1, measuredTimers.writeMillis());
    }

    double cruising() {
        return cruising;
    }

    private void cruiseAt(double speed) {
        cruising = Math.clamp(speed, 1, measuredTimers.speedMax());
    }

    void setLimit(int speed) {
        limit = speed;
    }

    /** Takes the end of a start, after which the nodes are still cold. */
    void started(double now, double tookSeconds) {
        warmingSince = now;
        warmingSeconds = tookSeconds / 2;
    }

    /** Returns the speed for this moment. See {@link raft.harness.run.Steering#look}. */
    int speed(double now, boolean isRestarting, long outageNanos) {
        double warmth = warmth(now, isRestarting);
        int halvings = halvings(now, outageNanos);
        if (warmth < 1 || halvings > 0) {
            forgetWrites(now);
        } else if (writes.count() >= (now - correctedAt < 1 ? WRITES : WRITES / 3)) {
            double lag =
                    Math.max(1, writes.quickMillis() - measuredTimers.writeMillis())
                            / measuredTimers.electionMillis();
            double factor = Math.clamp(Math.sqrt(LAG_WANTED / lag), FACTOR_MIN, FACTOR_MAX);
            // Quick writes below the cruising speed say nothing about it.
            if (factor < 1 || limited() == cruising) {
                cruiseAt(limited() * factor);
            }
            forgetWrites(now);
        }
        double cold = Math.min(startSpeed, limited());
        double speed = cold * Math.pow(limited() / cold, warmth) / Math.pow(2, halvings);
        return (int) Math.max(1, Math.round(speed));
    }

    private double limited() {
        return Math.min(cruising, limit);
    }

    private void forgetWrites(double now) {
        writes.clear();
        correctedAt = now;
    }

    /** Returns 0 while a node starts, and 1 when all are warm. */
    private double warmth(double now, boolean isRestarting) {
        if (isRestarting) {
            restartSince = Objects.requireNonNullElse(restartSince, now);
            return 0;
        }
        if (restartSince != null) {
            started(now, now - restartSince);
            restartSince = null;
        }
        return now - warmingSince >= warmingSeconds ? 1 : (now - warmingSince) / warmingSeconds;
    }

    private int halvings(double now, long outageNanos) {
        double excess = outageNanos / 1e6 / measuredTimers.electionMillis() - OUTAGE_ELECTIONS;
        if (excess < 0) {
            outageSince = null;
            return 0;
        }
        if (outageSince == null) {
            outageSince = now;
            cruiseAt(cruising * FACTOR_AFTER_OUTAGE);
        }
        return now - outageSince > patienceSeconds ? 0 : 1 + (int) (excess / ELECTIONS_PER_HALVING);
    }
}
