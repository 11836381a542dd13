package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.search.Deadline;
import raft.harness.search.Finding;
import raft.harness.search.RunPool;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.SearchStatistics;
import raft.harness.search.replay.AimedSearch;
import raft.harness.search.replay.FastClockPlayer;
import raft.harness.search.replay.FixConfirmationQuota;
import raft.harness.search.replay.PlanPlayer;
import raft.harness.search.replay.Replay;
import raft.harness.search.replay.ReplayBaseline;
import raft.harness.search.replay.ReplayResult;
import raft.harness.search.replay.ReplayRun;
import raft.harness.search.replay.VirtualTimePlayer;
import raft.harness.search.warm.ProcessRunPool;
import raft.harness.search.warm.ScenarioRunner;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Replays the failures of earlier searches on real processes, each in the kind of time, real or
 * virtual, in which it was found.
 */
final class SavedFailureReplays {

    /** A saved failure gets the exact run and six other seeds at the start of a search. */
    private static final FixConfirmationQuota BRIEF_IN_VIRTUAL_TIME =
            FixConfirmationQuota.brief(7, 7);

    /** A stale read may hide the failure from the first cluster. */
    private static final FixConfirmationQuota BRIEF_IN_REAL_TIME = FixConfirmationQuota.brief(1, 2);

    private static final int ROUNDS_PER_CLUSTER = 12;

    private final SearchOptions options;
    private final ProcessRunPool pool;
    private final SearchStatistics statistics;
    private final SearchListener listener;
    private final List<Finding> returned = new ArrayList<>();
    private final List<RunResult> errors = new ArrayList<>();

    SavedFailureReplays(
            SearchOptions options,
            ProcessRunPool pool,
            SearchStatistics statistics,
            SearchListener listener) {
        this.options = options;
        this.pool = pool;
        this.statistics = statistics;
        this.listener = listener;
    }

    /** Returns what the runs have shown, the most serious first. */
    List<Finding> returned() {
        return returned.stream().sorted(Comparator.comparing(Finding::kind)).toList();
    }

    /** Returns the runs of the user's own plan that ended with an error. */
    List<RunResult> errors() {
        return errors;
    }

    /** See {@link SearchLoop#retry}. */
    @Nullable ReplayResult retry(SavedFailure saved, Deadline share, Deadline end)
            throws IOException, InterruptedException {
        boolean isScheduled = saved.hasEpisodes() && pool.hasVirtualTime();
        boolean hasStaleReads =
                returned.stream().anyMatch(one -> one.kind() == FindingKind.STALE_READ);
        PlanPlayer player =
                isScheduled
                        ? new VirtualTimePlayer(
                                pool.scheduled(),
                                saved,
                                saved.episodes(options.names()),
                                options.waived())
                        : new FastClockPlayer(
                                pool.real(),
                                saved,
                                options,
                                ROUNDS_PER_CLUSTER,
                                share,
                                hasStaleReads);
        ScenarioRunner runner = isScheduled ? pool.scheduled() : pool.real();
        ReplayBaseline baseline = ReplayBaseline.of(saved, runner.subject());
        FixConfirmationQuota quota =
                options.plan() != null
                        ? FixConfirmationQuota.of(player.mode(), baseline.rate(), true)
                                .filling(() -> !share.hasPassed())
                        : isScheduled
                                ? BRIEF_IN_VIRTUAL_TIME.atMost(() -> !share.hasPassed())
                                : BRIEF_IN_REAL_TIME;
        // In real time, a cluster ends by itself after its share.
        Deadline last = isScheduled ? end : end.plus(RunPool.GRACE);
        ReplayResult result =
                new Replay(player, aimedSearch(saved, isScheduled), baseline, quota, pool, listener)
                        .play(isScheduled ? options.virtualWidth() : 1, last);
        if (result == null) {
            return null;
        }
        noteFindings(result);
        List<RunResult> runs =
                result.runs().stream().map(ReplayRun::saved).filter(Objects::nonNull).toList();
        if (options.plan() == null) {
            runs.forEach(pool::countMessages);
        } else {
            noteRuns(result, runs, result.evidence().occasions() + result.evidence().variants());
        }
        return result;
    }

    /** Only the user's own plan gets more than a brief try. */
    private @Nullable AimedSearch aimedSearch(SavedFailure saved, boolean isScheduled)
            throws IOException {
        if (options.plan() == null) {
            return null;
        }
        return isScheduled
                ? AimedSearch.inVirtualTime(pool.scheduled(), saved, options)
                : AimedSearch.inRealTime(pool.real(), saved, options);
    }

    /** The search confirms what only fast clocks have shown. */
    private void noteFindings(ReplayResult result) throws IOException {
        for (ReplayRun run : result.runs()) {
            RunResult saved = run.saved();
            FindingSignature finding = result.chiefFinding();
            if (saved != null
                    && run.equals(result.shown())
                    && finding != null
                    && saved.mode().repeatsExactly()) {
                // With a count, the search does not shrink it again.
                returned.add(
                        Finding.of(saved, finding)
                                .from(result.origin(run))
                                .seenIn(
                                        result.chiefRate().failures(),
                                        result.chiefRate().runs(),
                                        1));
            } else if (saved != null && run.shows(null)) {
                Stream.ofNullable(Finding.of(saved)).forEach(returned::add);
            }
        }
    }

    private void noteRuns(ReplayResult result, List<RunResult> saved, int roundCount) {
        statistics.addReplay(
                Math.max(roundCount, result.outcome() == Outcome.VIOLATION ? 1 : 0),
                saved,
                result.outcome() == Outcome.VALID);
        if (result.outcome() == Outcome.ERROR) {
            errors.add(saved.getFirst());
        }
    }
}
