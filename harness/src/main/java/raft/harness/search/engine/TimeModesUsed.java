package raft.harness.search.engine;

import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ClusterKind;
import raft.harness.judge.FaultTotals;
import raft.harness.search.SearchResult;
import raft.harness.search.WarmSearchResults;

/**
 * Whether a search has run in virtual time, in real time, or in both.
 *
 * @param whyReal why it has left virtual time or never used it, as a clause after "because"; "" if
 *     there was no choice
 * @param nodeSeconds how long its clusters have run, on their own clocks
 * @param virtualFaults those that it has proven in virtual time. Null if real time was no choice,
 *     and in older nights
 */
public record TimeModesUsed(
        boolean virtual,
        boolean real,
        String whyReal,
        double nodeSeconds,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable FaultTotals virtualFaults) {
    /** Its field in the record of a search. */
    public static final String FIELD = "time";

    static TimeModesUsed of(SearchResult result, String whyReal) {
        WarmSearchResults clusters = result.clusters();
        // A search without clusters runs in memory, which is virtual time.

        return new TimeModesUsed(
                clusters == null || clusters.statistics().hasVirtualEpisode(),
                clusters != null && clusters.statistics().hasRealEpisode(),
                clusters == null ? "" : whyReal,
                result.totals().simulatedSeconds(),
                clusters == null || clusters.options().demandsVirtualTime()
                        ? null
                        : clusters.statistics().virtualFaults());
    }

    /**
     * @param cluster where the search ran. Nodes without sockets run in the simulator, which files
     *     also record as {@code virtual}
     */
    public String words(ClusterKind cluster) {
        if (virtual && !real && !cluster.hasPorts()) {
            return "the simulator";
        }
        if (!real) {
            return virtual ? "virtual time" : "it ended before its first fault schedule";
        }
        return (virtual ? "virtual and then real time" : "real time")
                + (whyReal.isEmpty() ? "" : ", because " + whyReal);
    }
}
