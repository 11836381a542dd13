package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.plan.FailureRate;

import java.util.function.BooleanSupplier;

/**
 * How much a replay must test to confirm a fix. Its exact run counts too.
 *
 * @param least what any failure needs, however frequent it was
 * @param assumedPeriod see {@link FailureRate#passesNeeded}
 * @param roundsMax how often it plays the saved faults at most
 * @param budget null if only the counts decide
 */
public record FixConfirmationQuota(
        FixEvidence least,
        FixEvidence needed,
        int assumedPeriod,
        int roundsMax,
        @Nullable TimeLimit budget) {
    /**
     * @param hasTime says whether there is time for more
     * @param isFilled whether the replay goes on beyond the counts
     */
    record TimeLimit(BooleanSupplier hasTime, boolean isFilled) {}

    private FixConfirmationQuota(int occasions, int variants, int assumedPeriod, int roundsMax) {
        this(
                new FixEvidence(occasions, variants),
                new FixEvidence(occasions, variants),
                assumedPeriod,
                roundsMax,
                null);
    }

    /**
     * Returns the least for any rate of failure. Half a fix fails less often than the bug did, so
     * even a bug that always failed needs some occasions. In real time all is costly, and only a
     * frequent failure is likely to be found at all.
     */
    private static FixConfirmationQuota usual(ExecutionMode mode, boolean isWarm) {
        if (mode.repeatsExactly()) {
            return isWarm
                    ? new FixConfirmationQuota(10, 54, 20, 1_000)
                    : new FixConfirmationQuota(20, 30, 20, 200);
        }
        return isWarm
                ? new FixConfirmationQuota(10, 24, 10, 100)
                : new FixConfirmationQuota(5, 5, 5, 30);
    }

    /**
     * Returns what can show a fix of a failure with this rate.
     *
     * @param isWarm whether there is an {@link AimedSearch}
     */
    public static FixConfirmationQuota of(ExecutionMode mode, FailureRate before, boolean isWarm) {
        FixConfirmationQuota usual = usual(mode, isWarm);
        int occasions = Math.max(usual.least.occasions(), before.passesNeeded(usual.assumedPeriod));
        return new FixConfirmationQuota(
                usual.least,
                new FixEvidence(occasions, usual.least.variants()),
                usual.assumedPeriod,
                usual.roundsMax,
                null);
    }

    /**
     * Returns the runs for a plan that has not failed. Only in real time may another run of it
     * differ.
     */
    static FixConfirmationQuota withoutFinding(ExecutionMode mode) {
        int count = mode.repeatsExactly() ? 0 : usual(mode, false).least.occasions();
        return brief(count, count);
    }

    /** Returns a quota of at most so many runs of the saved plan, of which so many must pass. */
    public static FixConfirmationQuota brief(int passes, int runsMax) {
        return new FixConfirmationQuota(passes, 0, 1, runsMax);
    }

    /** Returns this quota, cut short if the time ends first. */
    public FixConfirmationQuota atMost(BooleanSupplier hasTime) {
        return new FixConfirmationQuota(
                least, needed, assumedPeriod, roundsMax, new TimeLimit(hasTime, false));
    }

    /** Returns this quota with as much as fits into the time. */
    public FixConfirmationQuota filling(BooleanSupplier hasTime) {
        return new FixConfirmationQuota(
                least, needed, assumedPeriod, roundsMax, new TimeLimit(hasTime, true));
    }

    /** Returns whether it is for the question whether a mistake is gone in all its forms. */
    boolean checksFix() {
        return needed.variants() > 0;
    }
}
