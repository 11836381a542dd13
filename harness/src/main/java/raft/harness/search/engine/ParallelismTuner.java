package raft.harness.search.engine;

/**
 * Decides how many clusters run side by side. While the processor has room, it tries one more, and
 * keeps it only if the search gets more done. Faults are timed on the nodes' clocks, so the sum of
 * the clocks' speeds measures that with little noise. Each failed try doubles the pause to the
 * next.
 */
final class ParallelismTuner {
    private static final double ROOM_LOAD_MAX = 0.8;
    private static final double FULL_LOAD = 0.97;
    private static final double GAIN_MIN = 1.1;
    private static final double WINDOW_SECONDS_MIN = 2;

    private final int widthMax;
    private int width = 1;
    private double windowSeconds;
    private double speedSum;
    private double loadSum;

    /** The throughput before the present try; 0 if there is no try. */
    private double before;

    private int pauseWindows = 2;
    private int windowsToWait;

    ParallelismTuner(int widthMax) {
        this.widthMax = widthMax;
    }

    int width() {
        return width;
    }

    /**
     * Takes a span in which {@link #width} clusters have played episodes.
     *
     * @param speed the sum of their clocks' speeds
     * @param load the share of the processors that was busy
     */
    void saw(double seconds, int speed, double load, double startSeconds) {
        windowSeconds += seconds;
        speedSum += seconds * speed;
        loadSum += seconds * load;
        if (windowSeconds >= Math.max(WINDOW_SECONDS_MIN, 2 * startSeconds)) {
            decide(speedSum / windowSeconds, loadSum / windowSeconds);
            windowSeconds = 0;
            speedSum = 0;
            loadSum = 0;
        }
    }

    private void decide(double throughput, double load) {
        boolean wasInVain = throughput < GAIN_MIN * before;
        before = 0;
        if (wasInVain || (load > FULL_LOAD && width > 2)) {
            width--;
            windowsToWait = pauseWindows;
            pauseWindows *= 2;
        } else if (--windowsToWait < 0 && load < ROOM_LOAD_MAX && width < widthMax) {
            width++;
            before = throughput;
        }
    }
}
