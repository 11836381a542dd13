package raft.harness.search.replay;

/**
 * How one run of a replay differs from the original.
 *
 * @param number 0 for the exact run. Each other kind counts its own runs from 1
 */
public record RunVariation(Kind kind, int number) {

    static final RunVariation EXACT = new RunVariation(Kind.EXACT, 0);
    static final RunVariation RESTORED = new RunVariation(Kind.RESTORED, 0);

    /** Runs with other faults get other seeds than the saved plan does. */
    private static final long FIRST_AIMED_SEED = 1_000_000;

    public enum Kind {
        EXACT,

        /** The exact run, with the paths and variables of the original. */
        RESTORED,

        OTHER_SEED,

        /** Another seed, and other faults of the same kinds. */
        OTHER_PLAN,

        /** A warm cluster of the {@link AimedSearch}. */
        SEARCH
    }

    boolean isExact() {
        return number == 0;
    }

    /** Returns whether it plays other faults than the saved ones. */
    boolean isAimed() {
        return kind == Kind.OTHER_PLAN || kind == Kind.SEARCH;
    }

    /** Returns what it adds to the original's seed. */
    long seedOffset() {
        return number + (isAimed() ? FIRST_AIMED_SEED : 0);
    }
}
