package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;

/**
 * A short fault sequence that aims at one class of bug. It runs in virtual and in real time. {@link
 * EpisodeCatalogue} lists them all.
 */
public abstract class Episode {
    private final CoverageGoal goal;
    private final EpisodeRequirements needs;

    Episode(CoverageGoal goal, EpisodeRequirements needs) {
        this.goal = goal;
        this.needs = needs;
    }

    /** Returns the situation that it must reach. */
    public final CoverageGoal goal() {
        return goal;
    }

    public final EpisodeRequirements needs() {
        return needs;
    }

    public boolean isPossibleOn(ClusterCapabilities cluster) {
        return needs.areMetBy(cluster);
    }

    /** Whether its faults bring their own requests. Its timing must then be exact. */
    boolean isDirected() {
        return false;
    }

    /** Whether it tests what a node has saved, so that a power loss shows more than a kill. */
    boolean prefersPowerLoss() {
        return false;
    }

    /** Returns its place in a series on so many nodes. The most promising ones have the lowest. */
    int rank(int size) {
        return 0;
    }

    abstract void write(PlanBuilder plan);

    @Override
    public String toString() {
        return getClass().getSimpleName();
    }
}
