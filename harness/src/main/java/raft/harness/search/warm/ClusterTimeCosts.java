package raft.harness.search.warm;

/** Keeps account of the wall-clock time of one cluster: its start, its restarts, and its age. */
final class ClusterTimeCosts {
    /** The share of a cluster's life that slow restarts may take. */
    private static final double RESTART_RATION = 0.1;

    /** The same with the restarts of simple cases and outlines, if the start was dear. */
    private static final double DIRECTED_RESTART_RATION = 1 / 3.0;

    private static final double DEAR_START_SECONDS = 5;

    /** A cluster whose start took longer must first play other episodes for half the difference. */
    private static final double EARLY_RESTART_SECONDS = 10;

    /** A restart that is this quick costs no more than another fault. */
    private static final double FREE_RESTART_SECONDS = 0.5;

    /** The speed is averaged over about this time. */
    private static final double SMOOTHING_SECONDS = 10;

    private final double startSeconds;
    private double lookedAt;
    private double restartSeconds;
    private double rationedSeconds;
    private double presentRestartSeconds;
    private double usualSpeed;
    private double bestSpeed;
    private double lostSeconds;

    ClusterTimeCosts(double startSeconds) {
        this.startSeconds = startSeconds;
        this.lookedAt = startSeconds;
    }

    /**
     * @param age the time since the start began
     */
    void look(double age, boolean isRestarting, double cruisingSpeed) {
        double passed = age - lookedAt;
        lookedAt = age;
        if (isRestarting) {
            presentRestartSeconds += passed;
            restartSeconds += passed;
        } else {
            rationedSeconds += Math.max(0, presentRestartSeconds - FREE_RESTART_SECONDS);
            presentRestartSeconds = 0;
        }
        usualSpeed += (cruisingSpeed - usualSpeed) * Math.min(1, passed / SMOOTHING_SECONDS);
        bestSpeed = Math.max(bestSpeed, usualSpeed);
        lostSeconds =
                usualSpeed == bestSpeed ? 0 : lostSeconds + passed * (1 - usualSpeed / bestSpeed);
    }

    double startSeconds() {
        return startSeconds;
    }

    double restartSeconds() {
        return restartSeconds;
    }

    boolean affordsRestart() {
        return rationedSeconds <= RESTART_RATION * (lookedAt - startSeconds);
    }

    boolean affordsDirectedRestart() {
        double waitSeconds = Math.max(0, startSeconds - EARLY_RESTART_SECONDS) / 2;
        return startSeconds < DEAR_START_SECONDS
                || rationedSeconds
                        <= DIRECTED_RESTART_RATION * (lookedAt - startSeconds - waitSeconds);
    }

    /** A growing log makes many programs slower. */
    boolean isWorn() {
        return lostSeconds > startSeconds;
    }
}
