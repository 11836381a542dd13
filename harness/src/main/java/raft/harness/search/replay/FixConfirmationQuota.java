package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.plan.FailureRate;

import java.util.function.BooleanSupplier;

/**
 * How many runs a replay needs to confirm a fix, after its exact repetition of the saved run.
 *
 * @param passesNeeded how many runs of the saved plan must pass to show a fix
 * @param nearbyNeeded how many runs of nearby plans a fix needs besides
 * @param assumedPeriod see {@link FailureRate#passesNeeded}
 * @param runsMax the most runs of the saved plan
 * @param budget null if only the counts decide
 */
public record FixConfirmationQuota(
        int passesNeeded,
        int nearbyNeeded,
        int assumedPeriod,
        int runsMax,
        @Nullable TimeLimit budget) {
    /**
     * @param hasTime says whether there is time for another run
     * @param isFilled whether runs go on beyond the counts
     */
    record TimeLimit(BooleanSupplier hasTime, boolean isFilled) {}

    private FixConfirmationQuota(
            int passesNeeded, int nearbyNeeded, int assumedPeriod, int runsMax) {
        this(passesNeeded, nearbyNeeded, assumedPeriod, runsMax, null);
    }

    /**
     * Half a fix fails less often than the bug did. So even a bug that always failed needs some
     * runs.
     */
    private static final FixConfirmationQuota IN_VIRTUAL_TIME =
            new FixConfirmationQuota(20, 30, 20, 200);

    /** Runs are costly here, and only a frequent failure is likely to be found at all. */
    private static final FixConfirmationQuota IN_REAL_TIME = new FixConfirmationQuota(5, 5, 5, 30);

    /** Returns the runs that can show a fix of a failure with this rate. */
    public static FixConfirmationQuota of(ExecutionMode mode, FailureRate before) {
        FixConfirmationQuota least = least(mode);
        return new FixConfirmationQuota(
                Math.max(least.passesNeeded, before.passesNeeded(least.assumedPeriod)),
                least.nearbyNeeded,
                least.assumedPeriod,
                least.runsMax);
    }

    /**
     * Returns the runs for a plan that has not failed. Only in real time may another run of it
     * differ.
     */
    static FixConfirmationQuota withoutFinding(ExecutionMode mode) {
        int count = mode.repeatsExactly() ? 0 : least(mode).passesNeeded;
        return new FixConfirmationQuota(count, 0, 1, count);
    }

    private static FixConfirmationQuota least(ExecutionMode mode) {
        return mode.repeatsExactly() ? IN_VIRTUAL_TIME : IN_REAL_TIME;
    }

    /** Returns a quota of at most so many runs of the saved plan, of which so many must pass. */
    public static FixConfirmationQuota brief(int passes, int runsMax) {
        return new FixConfirmationQuota(passes, 0, 1, runsMax);
    }

    /** Returns this quota, cut short if the time ends first. */
    public FixConfirmationQuota atMost(BooleanSupplier hasTime) {
        return new FixConfirmationQuota(
                passesNeeded, nearbyNeeded, assumedPeriod, runsMax, new TimeLimit(hasTime, false));
    }

    /** Returns this quota with as many runs as fit into the time. */
    public FixConfirmationQuota filling(BooleanSupplier hasTime) {
        return new FixConfirmationQuota(
                passesNeeded, nearbyNeeded, assumedPeriod, runsMax, new TimeLimit(hasTime, true));
    }

    /** Returns about how many runs it takes if all pass. */
    int total() {
        return Math.min(passesNeeded, runsMax) + nearbyNeeded;
    }
}
