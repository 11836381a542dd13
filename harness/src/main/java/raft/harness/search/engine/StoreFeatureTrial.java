package raft.harness.search.engine;

import raft.checker.history.HistoryEvent;
import raft.harness.cluster.Outcomes;
import raft.harness.explain.report.Results;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;
import raft.harness.plan.Load;
import raft.harness.plan.Scenario;
import raft.harness.plan.episodes.EpisodeChainPlanner;
import raft.harness.search.WarmScenarioFactory;
import raft.harness.search.warm.EpisodeSelectionInputs;
import raft.harness.search.warm.MeasuredTimers;
import raft.harness.search.warm.OptionalStoreFeature;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A short run without other faults that shows whether a store supports an {@link
 * OptionalStoreFeature}.
 */
final class StoreFeatureTrial {
    private static final int REQUESTS = 150;
    private static final int REQUESTS_PER_ELECTION = 40;

    /** A leader may change by itself, so a few writes may get no answer. */
    private static final int SUCCESSES_PER_UNKNOWN = 4;

    final OptionalStoreFeature optionalStoreFeature;
    private int successCount;
    private int unknownCount;
    private boolean wasUnsupported;

    StoreFeatureTrial(OptionalStoreFeature optionalStoreFeature) {
        this.optionalStoreFeature = optionalStoreFeature;
    }

    Scenario episode(Scenario cluster, EpisodeSelectionInputs progress) {
        MeasuredTimers measured = progress.calibration();
        if (optionalStoreFeature.isOfWorkload()) {
            Load load = measured.load(REQUESTS_PER_ELECTION, true).with(cluster.workload());
            return cluster.with(new FaultPlan(List.of(), true, measured.electionMillis()))
                    .with(load)
                    .lasting(Math.round(1e3 * REQUESTS / load.rate()) * 1_000_000);
        }
        PlannedFault request =
                new PlannedFault(
                                1,
                                FaultKind.RAFT_MAINTENANCE,
                                Trigger.TIME,
                                2 * measured.electionMillis(),
                                2 * measured.electionMillis() + 1,
                                progress.capabilities().members(),
                                new TreeMap<>())
                        .aimedAt(
                                progress.capabilities().knowsLeader() ? Target.LEADER : Target.ANY);
        return WarmScenarioFactory.episode(
                cluster,
                new FaultPlan(List.of(request), true, measured.electionMillis()),
                measured.load(EpisodeChainPlanner.requestsPerElection(0), true));
    }

    void recorded(HistoryEvent event) {
        if (event.f().equals("write")
                && event.process() != HistoryEvent.NEMESIS
                && optionalStoreFeature.isIn(event.value())) {
            wasUnsupported |= Outcomes.Ending.NOT_SUPPORTED.isIn(event.error());
            successCount += event.type() == HistoryEvent.Type.OK ? 1 : 0;
            unknownCount += event.type() == HistoryEvent.Type.INFO ? 1 : 0;
        }
    }

    /** Call it if the cluster has come to the end of the episode without a violation. */
    boolean hasPassed(EpisodeSelectionInputs progress) {
        return optionalStoreFeature.isOfWorkload()
                ? successCount > SUCCESSES_PER_UNKNOWN * unknownCount
                : progress.hasProvenLastFault();
    }

    /**
     * Returns whether the store has said in the run with these faults that it lacks the feature.
     */
    boolean isLacking(List<Results.FaultResult> faults) {
        return wasUnsupported
                || maintenance(faults).anyMatch(fault -> fault.injected().equals("skipped"));
    }

    /** Says what has failed in the run with these faults. */
    String failure(List<Results.FaultResult> faults) {
        return optionalStoreFeature.isOfWorkload()
                ? "%d succeeded, and %d got no answer".formatted(successCount, unknownCount)
                : maintenance(faults)
                        .flatMap(fault -> fault.injectEvidence().stream())
                        .findFirst()
                        .orElse("the cluster ended before it");
    }

    private static Stream<Results.FaultResult> maintenance(List<Results.FaultResult> faults) {
        return faults.stream()
                .filter(fault -> fault.kind().equals(FaultKind.RAFT_MAINTENANCE.label()));
    }
}
