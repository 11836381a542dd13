package raft.harness.search.replay;

import com.google.common.collect.Sets;

import raft.harness.faults.Cue;
import raft.harness.faults.FaultPlan;
import raft.harness.judge.FaultCounts;
import raft.harness.plan.FailureRate;
import raft.harness.plan.Scenario;
import raft.harness.search.PlanParts;
import raft.harness.search.SavedFailure;

import java.util.List;
import java.util.Set;

/**
 * The saved faults of a finding, as a warm cluster plays them again and again.
 *
 * @param start the scenario that starts such a cluster
 * @param episodes together, they can be one occasion
 * @param triggers the kinds of messages that must come while a fault waits for them
 * @param needsNewCluster whether only a cluster that has had no fault gives an occasion
 */
record SavedRound(
        Scenario start, List<Scenario> episodes, Set<Cue> triggers, boolean needsNewCluster) {

    /** Shrinking leaves at most so many episodes, unless it runs out of time. */
    private static final int SHRUNK_EPISODES_MAX = 6;

    /** The harm of an episode may show only in the next one. */
    private static final int LAST_EPISODES = 2;

    /**
     * A counted rate holds for the whole plan. Without one, the plan may be the whole life of a
     * cluster, and only its last episodes have led to the finding.
     *
     * @param script the first scenario stands for the start
     */
    static SavedRound of(List<Scenario> script, SavedFailure saved) {
        List<Scenario> all = script.subList(Math.min(1, script.size() - 1), script.size());
        List<Scenario> faulty = all.stream().filter(one -> !one.plan().faults().isEmpty()).toList();
        FailureRate rate = saved.rate();
        boolean isWhole =
                rate.wasMeasured() || (rate.runs() > 0 && faulty.size() <= SHRUNK_EPISODES_MAX);
        List<Scenario> episodes =
                faulty.isEmpty()
                        ? all
                        : isWhole
                                ? faulty
                                : PlanParts.last(
                                        upTo(saved.origin().lastFault(), faulty), LAST_EPISODES);
        return new SavedRound(
                script.getFirst(),
                episodes,
                episodes.stream()
                        .flatMap(one -> one.plan().cues().stream())
                        .filter(saved.triggers()::contains)
                        .collect(Sets.toImmutableEnumSet()),
                faulty.isEmpty() || saved.origin().firstEpisode());
    }

    /**
     * @param lastFault 0 for all
     */
    private static List<Scenario> upTo(int lastFault, List<Scenario> episodes) {
        int count = 0;
        for (int faults = 0;
                count < episodes.size() && (lastFault == 0 || faults < lastFault);
                count++) {
            faults += episodes.get(count).plan().faults().size();
        }
        return episodes.subList(0, count);
    }

    List<FaultPlan> plans() {
        return episodes.stream()
                .map(Scenario::plan)
                .filter(plan -> !plan.faults().isEmpty())
                .toList();
    }

    /** Returns whether a round with these faults was an occasion, if it was judged. */
    boolean wasReached(FaultCounts played) {
        return played.skipped() == 0
                && played.asked() == plans().stream().mapToInt(plan -> plan.faults().size()).sum()
                && played.triggers().containsAll(triggers);
    }
}
