package raft.harness.search.replay;

import com.google.common.collect.Iterables;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.explain.report.SavedRun;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.FindingSignature;
import raft.harness.plan.FailureRate;
import raft.harness.run.RunFolder;
import raft.harness.search.Deadline;
import raft.harness.search.ReplayMetadataSaver;
import raft.harness.search.RunPool;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.kept.KeptFindings;
import raft.harness.search.warm.ProcessRunPool;
import raft.harness.subject.Subject;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Starts the replay of a saved run or file for the user. It chooses how many runs the {@link
 * ReplayPlayers} play, and keeps those that matter.
 */
public final class ReplayLauncher {

    /**
     * Where the violations of a replay go, and which of them the user has accepted.
     *
     * @param acceptsOwn see {@link ReplaySightings#acceptsOwn}
     */
    public record Judging(CommandRecord record, KeptFindings kept, boolean acceptsOwn) {}

    private final SavedFailure source;
    private final ReplayOptions options;
    private final SearchListener listener;
    private final ReplayPlayers players;

    /** Each run makes itself the latest one, but most are deleted. */
    private @Nullable Path latest;

    ReplayLauncher(SavedFailure source, ReplayOptions options, SearchListener listener) {
        this.source = source;
        this.options = options;
        this.listener = listener;
        this.latest = source.run() == null ? null : source.path();
        this.players = new ReplayPlayers(source, options, listener);
    }

    /**
     * @return null if it was stopped during its first run
     * @throws IOException with one sentence for the user
     * @throws IllegalArgumentException with one sentence, if the saved files do not fit the nodes
     */
    public static @Nullable ReplayResult run(
            Subject subject,
            SavedFailure source,
            ReplayOptions options,
            SearchListener listener,
            Judging judging)
            throws IOException, InterruptedException {
        ReplayLauncher replayLauncher = new ReplayLauncher(source, options, listener);
        try {
            return replayLauncher.run(subject, judging);
        } finally {
            pointLatest(options.root(), replayLauncher.latest);
        }
    }

    private @Nullable ReplayResult run(Subject given, Judging judging)
            throws IOException, InterruptedException {
        Subject subject = players.prepared(given);
        ReplayBaseline baseline = ReplayBaseline.of(source, subject);
        FindingSignature finding = source.finding();
        listener.tell(
                subject.words(players.members(subject))
                        + (finding == null ? "" : "; looking for " + finding.words()));
        if (source.hasFailed() || baseline.change().isCertain()) {
            listener.tell(baseline.change().words());
        }

        baseline.otherImages().forEach(listener::tell);
        Deadline end = options.budget() == null ? null : Deadline.after(options.budget());
        try (PlanPlayer player = players.player(subject, end);
                AimedSearch search = players.search(subject);
                ProcessRunPool clusters =
                        subject.mode().repeatsExactly() ? null : players.pool(subject);
                RunPool pool = clusters == null ? new RunPool(listener) : clusters) {
            ExecutionMode mode = player.mode();
            ReplayResult result =
                    new Replay(
                                    player,
                                    search,
                                    baseline,
                                    quota(mode, search != null, end),
                                    pool,
                                    listener)
                            .deciding(
                                    new ReplaySightings(
                                            judging.record,
                                            finding,
                                            judging.kept,
                                            judging.acceptsOwn),
                                    clusters)
                            .play(
                                    mode.repeatsExactly() ? SearchOptions.usualVirtualWidth() : 1,
                                    Deadline.NEVER);
            keep(result, subject, pool);
            if (result == null) {
                listener.print(
                        "NOT ENOUGH EVIDENCE: the replay was stopped before its first run had"
                                + " ended; let it finish, or raise --deadline.");
            }
            return result;
        }
    }

    /** Plays only the exact run, in the original's environment. Returns null if it left nothing. */
    @Nullable RunResult playExact(Subject subject) throws IOException, InterruptedException {
        subject.prepare(players.members(subject));
        boolean restores = ReplayBaseline.of(source, subject).hasOtherEnvironment();
        try (RunPool pool = new RunPool(listener);
                PlanPlayer player = players.player(subject, null)) {
            RunPool.Work work =
                    handle -> {
                        ReplayRun run =
                                player.play(
                                        restores ? RunVariation.RESTORED : RunVariation.EXACT,
                                        handle);
                        return run == null ? null : run.saved();
                    };
            return pool.await(pool.start(work, _ -> {}), () -> false, "");
        }
    }

    private FixConfirmationQuota quota(ExecutionMode mode, boolean isWarm, @Nullable Deadline end) {
        FixConfirmationQuota quota =
                source.hasFailed()
                        ? FixConfirmationQuota.of(mode, source.rate(), isWarm)
                        : FixConfirmationQuota.withoutFinding(mode);
        // In real time, a new cluster takes as long as the original did.
        SavedRun run = source.run();
        double seconds =
                run == null || isWarm || mode.repeatsExactly()
                        ? 0
                        : Math.max(0, run.results().seconds());
        return end == null || quota.needed().equals(FixEvidence.NONE)
                ? quota
                : quota.filling(() -> end.secondsLeft() > seconds);
    }

    /** Keeps the exact run and the chief one, which becomes the latest. */
    private void keep(@Nullable ReplayResult result, Subject subject, RunPool pool)
            throws IOException {
        List<ReplayRun> kept =
                result == null
                        ? List.of()
                        : Stream.of(result.exact(), result.chief()).distinct().toList();
        pool.keepOnly(kept.stream().map(ReplayRun::saved).filter(Objects::nonNull).toList());
        for (ReplayRun run : kept) {
            if (result != null && run.saved() != null) {
                boolean isChief = run.equals(result.chief());
                latest = run.saved().folder();
                Subject nodes =
                        run.variation().kind() == RunVariation.Kind.RESTORED
                                ? subject.inEnvironment(
                                        Objects.requireNonNull(source.environment()))
                                : subject;
                ReplayMetadataSaver.keep(
                        nodes,
                        latest,
                        isChief
                                ? result.chiefFinding()
                                : Iterables.getFirst(run.signatures(), null),
                        isChief ? result.chiefRate() : FailureRate.UNKNOWN,
                        result.origin(run),
                        source.path());
            }
        }
    }

    /** Makes a run the latest one, unless it is null or the folder of all runs has no such link. */
    public static void pointLatest(Path root, @Nullable Path run) throws IOException {
        if (run != null && Files.isSymbolicLink(root.resolve("latest"))) {
            RunFolder.pointLatest(root.toRealPath(), run.toRealPath());
        }
    }
}
