package raft.harness.search.replay;

import raft.harness.faults.FaultPlan;
import raft.harness.plan.PlanVariations;

import java.util.function.UnaryOperator;

/**
 * How one run of a replay differs from the original.
 *
 * @param number 0 for the exact run. It is added to the seed
 */
public record RunVariation(Kind kind, int number) {

    static final RunVariation EXACT = new RunVariation(Kind.EXACT, 0);
    static final RunVariation RESTORED = new RunVariation(Kind.RESTORED, 0);

    /** Nearby plans get other seeds than the saved plan does. */
    private static final int FIRST_NEARBY = 1_000_000;

    static RunVariation nearby(int index) {
        return new RunVariation(Kind.NEARBY, FIRST_NEARBY + index);
    }

    public enum Kind {
        EXACT,

        /** The exact run, with the paths and variables of the original. */
        RESTORED,

        OTHER_SEED,

        /** Another seed, with other times and nodes in the plan. */
        NEARBY
    }

    boolean isExact() {
        return number == 0;
    }

    /**
     * Returns the function that gives the plan of this run, or of each of its episodes.
     *
     * @param rounds how many plans each run takes
     */
    UnaryOperator<FaultPlan> plans(int rounds) {
        return kind == Kind.NEARBY
                ? new PlanVariations((long) number * rounds)::near
                : plan -> plan;
    }
}
