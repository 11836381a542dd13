package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;

/**
 * A short fault sequence that aims at one class of bug. It runs in virtual and in real time. Each
 * has a row in {@link Episodes}.
 */
public abstract class Episode {
    private final CoverageGoal goal;
    private final Requirements needs;

    Episode(CoverageGoal goal, Requirements needs) {
        this.goal = goal;
        this.needs = needs;
    }

    /** Returns the situation that it must reach. */
    public final CoverageGoal goal() {
        return goal;
    }

    public final Requirements needs() {
        return needs;
    }

    abstract void write(PlanBuilder plan);

    @Override
    public final String toString() {
        return getClass().getSimpleName();
    }
}
