package raft.harness.plan.episodes;

import com.google.common.collect.Sets;

import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Plans whole runs that look for the rest of a known mistake, where each run needs a new cluster.
 * They have the kinds of fault of the saved plan. See {@link AimedEpisodes} for warm clusters.
 *
 * @param runMillis how long the clients of a run work
 */
public record AimedPlans(FaultPlan saved, List<String> members, long runMillis) {

    /** Returns in turn the saved faults with a swapped role, and a plan with fresh choices. */
    public FaultPlan plan(long seed, int number) {
        List<FaultPlan> swaps = RoleSwaps.of(saved);
        if (number % 2 == 1 && !swaps.isEmpty()) {
            return swaps.get(number / 2 % swaps.size());
        }
        FaultPlan fresh = saved.isStorm() ? storm(seed) : slots(seed);
        return fresh.faults().isEmpty() ? saved : fresh;
    }

    private FaultPlan storm(long seed) {
        Set<FaultKind> kinds =
                Sets.intersection(
                        saved.kinds(),
                        Sets.union(
                                FaultChoice.STORM_KINDS, EpisodeCatalogue.faultsWithFastClocks()));
        var cluster =
                new ClusterCapabilities(
                        members,
                        kinds,
                        saved.electionMillis(),
                        !saved.cues().isEmpty(),
                        knowsLeader());
        return EpisodeChainPlanner.test(seed, cluster, runMillis);
    }

    private FaultPlan slots(long seed) {
        List<String> nodes = new ArrayList<>(members);
        if (saved.needsSpare(members)) {
            nodes.add(FaultPlan.spareBeside(members));
        }
        FaultPlan fresh = FaultPlan.generate(seed, nodes, FaultChoice.ofPlan(saved), runMillis);
        return knowsLeader() ? fresh : fresh.withoutKnownLeader();
    }

    private boolean knowsLeader() {
        return saved.faults().stream().anyMatch(PlannedFault::needsLeader);
    }
}
