package raft.harness.plan;

/** How many runs of one plan, with different seeds, have shown its finding. */
public record FailureRate(int failures, int runs) {

    public static final FailureRate UNKNOWN = new FailureRate(0, 0);

    /** If a bug that is still there passes more often than this, the passes show no fix. */
    private static final double CHANCE_MAX = 0.05;

    /** Returns whether the runs say how frequent the failure is. One failure may be luck. */
    public boolean wasMeasured() {
        return failures >= 2;
    }

    /**
     * Returns how many passes in a row chance does not explain.
     *
     * @param assumedPeriod unless the rate was measured, the plan is assumed to fail at most once
     *     in so many runs
     */
    public int passesNeeded(int assumedPeriod) {
        if (!wasMeasured()) {
            return (int) Math.ceil(Math.log(CHANCE_MAX) / Math.log1p(-1.0 / period(assumedPeriod)));
        }
        // Fisher's exact test: the chance that all failures fall among the earlier runs.
        int passes = 0;
        for (double chance = 1; chance > CHANCE_MAX; passes++) {
            chance *= (double) (runs + passes + 1 - failures) / (runs + passes + 1);
        }
        return passes;
    }

    /** Returns in how many runs one failure is assumed, if the rate was not measured. */
    public long period(int assumedPeriod) {
        // Runs without any failure put no lower bound on the rate.
        return Math.max(assumedPeriod, failures == 0 ? 10L * runs : runs);
    }

    boolean isPossible() {
        return failures >= 0 && failures <= runs && runs <= 1_000_000;
    }
}
