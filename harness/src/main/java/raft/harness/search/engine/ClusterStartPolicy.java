package raft.harness.search.engine;

import raft.harness.search.Deadline;
import raft.harness.search.RunPool;

import java.util.List;

/**
 * Decides when a search starts and ends its clusters. Real and virtual time each have their own
 * policy.
 */
interface ClusterStartPolicy {

    /** What a policy sees of the search, and can ask of it. */
    interface Clusters {
        List<RunPool.Job> running();

        RunPool.Job start(ClusterShapeRotation.Shape shape);

        /** Returns whether storms are left, and the time for another cluster. */
        boolean mayStart();

        /** Returns whether the first cluster has measured the nodes' timers, and begun a storm. */
        boolean hasStorm();

        boolean isConfirming();

        Deadline budget();

        /** Returns the age of the search. */
        double seconds();
    }

    /** Starts at most one cluster, and tells those to finish that should. */
    void adjust(Clusters clusters);

    /**
     * Returns how many starts must fit into the rest of the budget, or a new cluster does not pay.
     */
    int startsPerCluster(List<RunPool.Job> running);

    /** Returns how many replays of a finding may run at a time. */
    int replayWidth();

    /** Returns whether a cluster can go on after a violation, so that later ones can show. */
    boolean playsPastViolations();

    /** Says what the search does before its first storm. */
    String startWords();

    /** Returns what the line of progress adds about these clusters, or "". */
    default String clusterWords(List<RunPool.Job> running) {
        return "";
    }

    /** The search has spent the time until this age on something else. */
    default void resumeAt(double seconds) {}
}
