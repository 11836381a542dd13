package raft.harness.search.warm;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.GoalCounts;
import raft.harness.judge.FaultCounts;
import raft.harness.plan.Load;
import raft.harness.plan.episodes.ClusterCapabilities;
import raft.harness.plan.episodes.EpisodeSelector;

import java.util.Set;

/**
 * The state of a running cluster between two fault sequences, from which the search chooses the
 * next one.
 *
 * @param constellations see {@link raft.harness.cluster.MessageProgress#constellations}
 * @param nodeSeconds its age in the nodes' time
 * @param startSeconds the true time that its start took
 * @param affordsRestart whether restarts have left a part of their ration
 * @param affordsDirectedRestart the same for the larger ration of simple cases and outlines
 * @param isWorn whether it has lost more time by slowing down than a new start would cost
 * @param offered see {@link OptionalStoreFeature#offeredBy}
 */
public record EpisodeSelectionInputs(
        ClusterCapabilities capabilities,
        MeasuredTimers calibration,
        GoalCounts goals,
        Set<String> constellations,
        double nodeSeconds,
        double startSeconds,
        boolean affordsRestart,
        boolean affordsDirectedRestart,
        boolean isWorn,
        ExecutionMode mode,
        Set<OptionalStoreFeature> offered,
        boolean hasProvenLastFault,
        FaultCounts faults) {

    /** Only work costs time in virtual time, so half the requests give a quarter more episodes. */
    public Load load(EpisodeSelector.Turn turn) {
        return calibration.load(
                turn.requestsPerElection() / (mode.usesScheduler() ? 2 : 1), turn.isPatient());
    }
}
