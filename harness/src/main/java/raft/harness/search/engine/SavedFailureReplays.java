package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;
import raft.harness.plan.RequestedSettings;
import raft.harness.search.Deadline;
import raft.harness.search.Finding;
import raft.harness.search.RunPool;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.replay.FastClockPlayer;
import raft.harness.search.replay.FixConfirmationQuota;
import raft.harness.search.replay.PlanPlayer;
import raft.harness.search.replay.Replay;
import raft.harness.search.replay.ReplayBaseline;
import raft.harness.search.replay.ReplayOptions;
import raft.harness.search.replay.ReplayPlayers;
import raft.harness.search.replay.ReplayResult;
import raft.harness.search.replay.ReplayRun;
import raft.harness.search.replay.SavedTestPlayer;
import raft.harness.search.replay.VirtualTimePlayer;
import raft.harness.search.warm.ProcessRunPool;
import raft.harness.subject.Subject;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Replays kept findings and the failures of earlier searches on real processes, each in the kind of
 * time, real or virtual, in which it was found.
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
    private final SearchListener listener;
    private final List<Finding> returned = new ArrayList<>();

    SavedFailureReplays(SearchOptions options, ProcessRunPool pool, SearchListener listener) {

        this.options = options;
        this.pool = pool;

        this.listener = listener;
    }

    /** Returns what the runs have shown, the most serious first. */
    List<Finding> returned() {
        return returned.stream().sorted(Comparator.comparing(Finding::kind)).toList();
    }

    /** See {@link SearchLoop#retry}. */
    @Nullable ReplayResult retry(SavedFailure saved, Deadline share, Deadline end)
            throws IOException, InterruptedException {
        boolean wantsScheduler =
                saved.isOfTest()
                        ? saved.wasScheduled() || options.demandsVirtualTime()
                        : saved.hasEpisodes();
        boolean isScheduled = wantsScheduler && pool.hasVirtualTime();
        Subject subject = (isScheduled ? pool.scheduled() : pool.real()).subject();
        try (SavedTestPlayer test = saved.isOfTest() ? testPlayer(saved, subject) : null) {
            PlanPlayer player = test != null ? test : warmPlayer(saved, isScheduled, share);
            FixConfirmationQuota quota =
                    isScheduled
                            ? BRIEF_IN_VIRTUAL_TIME.atMost(() -> !share.hasPassed())
                            : BRIEF_IN_REAL_TIME;
            // In real time, a cluster ends by itself after its share.
            Deadline last = isScheduled ? end : end.plus(RunPool.GRACE);
            ReplayResult result =
                    new Replay(
                                    player,
                                    null,
                                    ReplayBaseline.of(saved, subject),
                                    quota,
                                    pool,
                                    listener)
                            .play(isScheduled ? options.virtualWidth() : 1, last);
            if (result != null) {
                noteFindings(result);
                result.runs().stream()
                        .map(ReplayRun::saved)
                        .filter(Objects::nonNull)
                        .forEach(pool::countMessages);
            }
            return result;
        }
    }

    private SavedTestPlayer testPlayer(SavedFailure saved, Subject subject) throws IOException {
        var replay =
                new ReplayOptions(
                        options.root(),
                        options.context(),
                        null,
                        RequestedSettings.NOTHING.waiving(options.waived()),
                        options.nodes(),
                        null);
        return new ReplayPlayers(saved, replay, new SearchListener() {}).testPlayer(subject);
    }

    private PlanPlayer warmPlayer(SavedFailure saved, boolean isScheduled, Deadline share)
            throws IOException {
        if (isScheduled) {
            return new VirtualTimePlayer(
                    pool.scheduled(), saved, saved.episodes(options.names()), options.waived());
        }
        boolean hasStaleReads =
                returned.stream().anyMatch(one -> one.kind() == FindingKind.STALE_READ);
        return new FastClockPlayer(
                pool.real(), saved, options, ROUNDS_PER_CLUSTER, share, hasStaleReads);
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
}
