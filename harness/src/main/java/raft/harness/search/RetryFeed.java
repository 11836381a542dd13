package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Promise;
import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Rules;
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

    private final SavedFailure saved;
    private final List<FaultPlan> plans;
    private final Set<Promise> waived;
    private final Deadline share;
    private final boolean endsAtWrongAnswer;
    private SavedFailure.Result result = SavedFailure.Result.NO_TIME;

    /** How many plans have been played to their end. */
    private int roundCount = -1;

    /**
     * @param hasStaleReads whether the nodes are known to have those, which would end the run
     *     before it can show a lost write
     */
    RetryFeed(SavedFailure saved, SearchOptions options, Deadline share, boolean hasStaleReads) {
        Scenario scenario = saved.scenarios().getFirst();
        this.saved = saved;
        this.plans =
                saved.scenarios().stream()
                        .map(one -> PlanParts.only(one.plan(), one.plan().faults()))
                        .toList();
        this.waived = options.waived();
        this.share = share;
        FindingSignature finding = saved.finding();
        this.endsAtWrongAnswer =
                finding.kind() == FindingKind.STALE_READ
                        || (Rules.named(finding.rule()).isOfHistory() && !hasStaleReads);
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
        return new Runner.Conditions(waived, false, hasDiskFaults, endsAtWrongAnswer, true);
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

    SavedFailure.Result result() {
        return result;
    }

    /** Sets {@link #result}, and returns what the run has shown, or null. */
    @Nullable Finding ended(RunResult run) throws IOException {
        Finding seen = Finding.of(run);
        if (seen != null && (!run.wasAborted() || seen.kind().countsAtAnySpeed())) {
            result = failed(seen);
        } else if (!run.wasAborted() && (roundCount > 0 || !run.isComplete())) {
            result = new SavedFailure.Result(passed(run), null);
        }
        return seen;
    }

    private SavedFailure.Result failed(Finding seen) throws IOException {
        if (saved.finding().isAmong(seen.run().results().signatures())) {
            return new SavedFailure.Result(
                    seen.isCertain() ? SavedFailure.Retry.CAME_BACK : SavedFailure.Retry.SUSPECTED,
                    null);
        }
        // Only a stale read lets the run go on, and hides no other violation.
        boolean wasWhole =
                seen.kind() == FindingKind.STALE_READ && !endsAtWrongAnswer && roundCount > 0;
        return new SavedFailure.Result(
                wasWhole ? passed(seen.run()) : SavedFailure.Retry.UNCHECKED, seen.signature());
    }

    private SavedFailure.Retry passed(RunResult run) {
        return run.hasTested(saved.finding())
                ? SavedFailure.Retry.PASSED
                : SavedFailure.Retry.UNCHECKED;
    }
}
