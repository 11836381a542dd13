package raft.harness.storms;

/** Decides how fast the clocks run, and how many clusters run side by side. */
final class Throttle {
    /** With less true time for an election, the work of the nodes causes most elections. */
    private static final long ELECTION_MILLIS_MIN = 60;

    private static final int SPEED_MAX = 500;
    private static final double BUSY_LOAD = 0.85;
    private static final double ROOM_LOAD_MAX = 0.75;
    private static final double FULL_LOAD = 0.97;

    /** The share of an election by which the machine may delay a write. */
    private static final double LAG_WANTED = 0.08;

    private static final double LAG_MAX = 0.2;
    private static final double HOPELESS_LAG = 0.3;

    private final long electionMillis;
    private final long calmWriteMillis;
    private int speedMax;
    private final int widthMax;
    private int speed;
    private int width;

    /**
     * @param calmWriteMillis how long a write takes at true speed
     * @param load the share of the processors that other programs keep busy
     */
    Throttle(long electionMillis, long calmWriteMillis, double load, int widthMax) {
        this.electionMillis = electionMillis;
        this.calmWriteMillis = calmWriteMillis;
        this.speedMax = Math.clamp(electionMillis / ELECTION_MILLIS_MIN, 1, SPEED_MAX);
        this.widthMax = widthMax;
        this.speed = load > BUSY_LOAD ? Math.ceilDiv(2 * speedMax, 3) : speedMax;
        this.width = Math.min(2, widthMax);
    }

    int speed() {
        return speed;
    }

    int width() {
        return width;
    }

    /** Returns the time of a write above which a storm at this speed is not worth its end. */
    long hopelessWriteMillis() {
        return calmWriteMillis + Math.round(HOPELESS_LAG * electionMillis);
    }

    /** Takes the load since the last storm ended. */
    void sawLoad(double load) {
        if (load < ROOM_LOAD_MAX) {
            width = Math.min(widthMax, width + 1);
        } else if (load > FULL_LOAD && width > 2) {
            width--;
        }
    }

    /**
     * Takes a storm's time for a write. What it has more than at true speed is the machine's delay.
     *
     * @return whether the nodes could follow their clocks
     */
    boolean sawWrites(int tried, long writeMillis) {
        double lag = Math.max(1, writeMillis - calmWriteMillis) / (double) electionMillis;
        double factor = writeMillis < 0 ? 0.5 : Math.clamp(Math.sqrt(LAG_WANTED / lag), 0.5, 1.3);
        speed =
                Math.clamp(
                        Math.round(factor > 1.2 ? Math.ceil(tried * factor) : tried * factor),
                        1,
                        speedMax);
        boolean hasFollowed = writeMillis >= 0 && lag <= LAG_MAX;
        if (!hasFollowed && tried <= 2) {
            width = Math.max(1, width - 1);
        }
        return tried == 1 || hasFollowed;
    }

    /** Takes a storm at this speed that failed although the machine was not to blame. */
    void wasTooFast(int tried) {
        speedMax = Math.clamp(tried * 2L / 3, 1, speedMax);
        speed = Math.clamp(tried / 2, 1, Math.min(speed, speedMax));
    }
}
