package raft.harness.search;

import raft.harness.faults.FaultPlan;
import raft.harness.judge.FaultCounts;
import raft.harness.plan.episodes.Episode;
import raft.harness.plan.episodes.FindingOrigin;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** The names of the episodes that one cluster has got, for the origin of its finding. */
public final class EpisodeNames {

    private final Map<Long, String> byFault = new HashMap<>();

    /**
     * @param before the faults that the cluster has had until this episode
     */
    public void add(Episode episode, FaultPlan plan, FaultCounts before) {
        plan.faults()
                .forEach(fault -> byFault.put(before.asked() + fault.id(), episode.toString()));
    }

    /** Returns a finding of this cluster with its origin. */
    public Finding withOrigin(Finding seen) throws IOException {
        return seen.from(FindingOrigin.of(seen.episodes(), byFault));
    }
}
