package raft.harness.sim;

import raft.harness.judge.Outcome;

import java.time.Duration;

/**
 * Finds a saved failure again. Another version of the simulation gives other events for the same
 * scenario, so a replay can miss a bug that is still there.
 *
 * @param scenario the run to show: the saved one, or a similar one that fails
 * @param note what the user must know about it, or ""
 * @param doubtful whether the run passes, but that says nothing about the saved failure
 * @param original what the saved run showed
 */
public record Reproduction(Scenario scenario, String note, boolean doubtful, Showed original) {
    private static final int SEEDS_MAX = 300;
    private static final Duration SEARCH = Duration.ofSeconds(10);

    public static Reproduction of(Scenario saved, Showed showed, NodeCode code) {
        if (!showed.isFailureElsewhere() || SimRun.run(saved, code, null).failed()) {
            return new Reproduction(saved, "", false, showed);
        }
        long endNanos = System.nanoTime() + SEARCH.toNanos();
        int tried = 0;
        do {
            long seed = saved.options().seed() + ++tried;
            Scenario near = saved.with(saved.options().withSeed(seed));
            if (SimRun.run(near, code, null).failed()) {
                return new Reproduction(
                        near,
                        showed.notReproduced()
                                + " The same scenario fails with the nearby seed "
                                + seed
                                + ", so that run is used.",
                        false,
                        showed);
            }
        } while (tried < SEEDS_MAX && System.nanoTime() - endNanos < 0);
        return new Reproduction(
                saved,
                showed.notReproduced()
                        + " "
                        + tried
                        + " nearby seeds pass too, but the bug may still be there; 'sim run'"
                        + " searches further.",
                true,
                showed);
    }

    /**
     * Returns what the user must know about a run of {@link #scenario}, or "" if it is the saved
     * run or a first one.
     */
    public String note(SimRun.Result replay, NodeChoice nodes) {
        return note.isEmpty() ? original.difference(replay, nodes) : note;
    }

    /** Returns the verdict for the user, given the verdict on {@link #scenario}. */
    public Outcome outcome(Outcome ofRun) {
        return doubtful ? Outcome.UNKNOWN : ofRun;
    }
}
