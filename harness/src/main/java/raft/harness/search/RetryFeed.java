package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Promise;
import raft.harness.plan.Load;
import raft.harness.plan.Scenario;
import raft.harness.plan.episodes.StormPlanner;

import java.io.IOException;
import java.util.List;
import java.util.Set;

/** Plays the plans of a saved failure on a new cluster, several times and under each load. */
final class RetryFeed implements Runner.EpisodeSource {
    private static final int ROUNDS_MAX = 12;

    final Scenario empty;
    SavedFailure.Retry retry = SavedFailure.Retry.NO_TIME;

    private final SavedFailure saved;
    private final List<FaultPlan> plans;
    private final Set<Promise> waived;
    private final Deadline share;

    /** How many plans have been played to their end. */
    private int roundCount = -1;

    RetryFeed(SavedFailure saved, SearchOptions options, Deadline share) {
        Scenario scenario = saved.scenarios().getFirst();
        this.saved = saved;
        this.plans =
                saved.scenarios().stream()
                        .map(one -> PlanParts.only(one.plan(), one.plan().faults()))
                        .toList();
        this.waived = options.waived;
        this.share = share;
        this.empty = StormFeed.emptyCluster(saved.seed(), scenario.options().nodeCount(), options);
    }

    int roundCount() {
        return Math.max(0, roundCount);
    }

    Runner.Conditions conditions() {
        boolean hasDiskFaults =
                plans.stream()
                        .flatMap(plan -> plan.faults().stream())
                        .anyMatch(fault -> fault.kind().family() == FaultKind.Family.DISK);
        return new Runner.Conditions(waived, false, hasDiskFaults, saved.finding().staleRead());
    }

    @Override
    public @Nullable Scenario next(ClusterProgress progress) {
        if (++roundCount == ROUNDS_MAX * plans.size() || (roundCount > 0 && share.hasPassed())) {
            return null;
        }
        int turn = roundCount / plans.size();
        Load load =
                progress.calibration().load(StormPlanner.requestsPerElection(turn), turn % 2 == 0);
        return StormFeed.episode(empty, plans.get(roundCount % plans.size()), load);
    }

    /** Sets {@link #retry}, and returns what the run has shown, or null. */
    @Nullable Finding ended(RunResult run) throws IOException {
        Finding seen = Finding.of(run);
        if (seen != null && (!run.wasAborted() || seen.kind().countsAtAnySpeed)) {
            SavedFailure.Retry same =
                    seen.isCertain() ? SavedFailure.Retry.CAME_BACK : SavedFailure.Retry.SUSPECTED;
            retry =
                    seen.rule().equals(saved.finding().rule())
                            ? same
                            : SavedFailure.Retry.OTHER_FAILURE;
        } else if (!run.wasAborted() && (roundCount > 0 || !run.isComplete())) {
            boolean hadAllFaults =
                    run.results().faults().stream()
                            .noneMatch(fault -> fault.injected().equals("skipped"));
            retry =
                    run.isComplete() && hadAllFaults
                            ? saved.passed(run.results().messages(), waived)
                            : SavedFailure.Retry.UNCHECKED;
        }
        return seen;
    }
}
