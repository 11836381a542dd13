package raft.harness.search.triage;

import com.google.common.collect.Comparators;
import com.google.common.primitives.Ints;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.Results;
import raft.harness.explain.report.SavedRun;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.plan.FailureRate;
import raft.harness.plan.NodeImplementation;
import raft.harness.plan.SavedTestSettings;
import raft.harness.plan.Scenario;
import raft.harness.search.Deadline;
import raft.harness.search.Finding;
import raft.harness.search.LooseTestCases;
import raft.harness.search.ReplayMetadataSaver;
import raft.harness.search.RunPool;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFailure;
import raft.harness.search.SavedFinding;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.SeedRecorder;
import raft.harness.search.Shrinker;
import raft.harness.search.ShrunkRuns;
import raft.harness.search.ShrunkScenario;
import raft.harness.search.replay.FixConfirmationQuota;
import raft.harness.search.replay.PlanPlayer;
import raft.harness.search.replay.RepeatedTestCase;
import raft.harness.search.replay.Replay;
import raft.harness.search.replay.ReplayBaseline;
import raft.harness.search.replay.ReplayLauncher;
import raft.harness.search.replay.ReplayOptions;
import raft.harness.search.replay.ReplayPlayers;
import raft.harness.search.replay.ReplayResult;
import raft.harness.search.replay.ReplayRun;
import raft.harness.search.replay.SavedTestPlayer;
import raft.harness.search.warm.ProcessRunPool;
import raft.harness.subject.Subject;
import raft.harness.support.text.Plural;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.SimRun;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * Shrinks the saved failure of any test or search (docs/replay.md). It first repeats the failure,
 * and then plays smaller runs in the same way. The smallest run that fails is saved, and becomes
 * the latest one.
 */
public final class FailureShrinker {
    private static final Duration USUAL_TIME = Duration.ofMinutes(1);

    /** In real time, shrinking needs time for about so many runs as long as the original. */
    private static final int RUNS_IN_REAL_TIME = 6;

    private static final Duration REAL_TIME_MAX = Duration.ofMinutes(10);

    /** How often the failure is tried before shrinking gives up. */
    private static final int TRIES = 5;

    /**
     * @param recorded null if only the test case shows the finding, and no saved run
     * @param schedule the test case or the plan, which repeats it without the run's folder
     * @param before the size of the original, in words
     */
    public record Shrunk(
            SavedFinding finding,
            @Nullable Finding recorded,
            Path schedule,
            String before,
            String after,
            boolean isSmaller) {}

    private final SavedFailure source;
    private final ReplayOptions options;
    private final SearchListener listener;
    private final ReplayPlayers players;

    public FailureShrinker(SavedFailure source, ReplayOptions options, SearchListener listener) {
        this.source = source;
        this.options = options;
        this.listener = listener;
        this.players = new ReplayPlayers(source, options, listener);
    }

    /** Returns whether these nodes are known to differ from those that have failed. */
    public boolean hasProgramChanged(Subject given) throws IOException, InterruptedException {
        return ReplayBaseline.of(source, players.prepared(given)).change().isCertain();
    }

    /**
     * @return null if the failure does not show again
     * @throws IOException with one sentence for the user
     * @throws IllegalArgumentException with one sentence, if the saved files do not fit the nodes
     */
    public @Nullable Shrunk shrink(Subject given) throws IOException, InterruptedException {
        Subject subject = players.prepared(given);
        SavedRun original = source.run();
        // Each run makes itself the latest one, but most are deleted.
        Path latest = original == null ? null : original.folder();
        try {
            Shrunk shrunk = players.fitsMemory(subject) ? inMemory(subject) : onClusters(subject);
            if (shrunk != null && shrunk.finding.hasRun()) {
                latest = shrunk.finding.evidence();
                ShrunkRuns.note(latest, latest);
                if (original != null) {
                    ShrunkRuns.note(original.folder(), latest);
                }
            }
            return shrunk;
        } finally {
            ReplayLauncher.pointLatest(options.root(), latest);
        }
    }

    private @Nullable Shrunk inMemory(Subject subject) throws IOException, InterruptedException {
        NodeCode code = subject.code();
        NodeImplementation nodes = subject.choice().simulatedNodes();
        RepeatedTestCase repeated = RepeatedTestCase.of(source, code);
        Scenario whole = repeated.scenario();
        SimRun.Result failure = SimRun.run(whole, code, null);
        String difference = repeated.difference(failure, nodes);
        if (!difference.isEmpty()) {
            listener.tell(difference);
        }
        FindingSignature wanted = source.finding();
        if (!failure.failed() || (wanted != null && !wanted.isAmong(failure.signatures()))) {
            return null;
        }
        Path file = LooseTestCases.newFile(options.root(), whole.options().seed());
        int seconds = Ints.saturatedCast(announcedTime(subject).toSeconds());
        ShrunkScenario small =
                ShrunkScenario.of(whole, failure, code, nodes, seconds, listener::isStopped, file);
        if (!small.difference().isEmpty()) {
            listener.tell(small.secondRun());
        }
        FindingSignature signature = Objects.requireNonNull(failure.signature());
        SavedRun original = source.run();
        boolean isOfTest = original != null && !original.parameters().fromSearch();
        var recorder =
                new SeedRecorder(
                        subject,
                        options.root(),
                        isOfTest ? options.context() : options.context().inSearch());
        Finding recorded = recorder.record(file, signature);
        return new Shrunk(
                new SavedFinding(
                        signature,
                        List.of(),
                        small.result().judgment().words(),
                        1,
                        recorded == null ? file : recorded.run().folder()),
                recorded,
                file,
                Shrinker.size(whole),
                Shrinker.size(small.scenario()),
                !Shrinker.size(whole).equals(Shrinker.size(small.scenario())));
    }

    private @Nullable Shrunk onClusters(Subject subject) throws IOException, InterruptedException {
        try (PlanPlayer player = players.player(subject, null);
                ProcessRunPool pool = players.pool(subject)) {
            Finding best = null;
            try {
                Finding whole = shownAgain(subject, player, pool);
                if (whole == null) {
                    return null;
                }
                best = smallest(whole, subject, player, pool);
                Path folder = best.run().folder();
                Path scenario = folder.resolve(ScenarioFile.NAME);
                return new Shrunk(
                        best.saved(1),
                        best,
                        Files.exists(scenario) ? scenario : best.run().planFile(),
                        size(whole),
                        size(best),
                        isSmaller(best.run().results(), whole.run().results()));
            } finally {
                pool.keepOnly(best == null ? List.of() : List.of(best.run()));
            }
        }
    }

    /** Returns null if no run has shown the saved finding. */
    private @Nullable Finding shownAgain(Subject subject, PlanPlayer player, RunPool pool)
            throws IOException, InterruptedException {
        ReplayResult replay =
                new Replay(
                                player,
                                null,
                                ReplayBaseline.of(source, subject),
                                FixConfirmationQuota.brief(TRIES, TRIES),
                                pool,
                                listener)
                        .play(width(subject), Deadline.NEVER);
        if (replay == null) {
            return null;
        }
        RunResult first = replay.exact().saved();
        if (first != null && first.outcome() == Outcome.ERROR) {
            throw new IOException(String.join("; ", first.results().reasons()));
        }
        ReplayRun shown = replay.shown();
        RunResult run = shown == null ? null : shown.saved();
        FindingSignature signature = replay.chiefFinding();
        return run == null || signature == null
                ? null
                : Finding.of(run, signature).from(source.origin());
    }

    private Finding smallest(Finding whole, Subject subject, PlanPlayer player, ProcessRunPool pool)
            throws IOException, InterruptedException {
        Duration time = announcedTime(subject);
        var oracle =
                new ShrinkingOracle(
                        whole,
                        players.searchOptions(subject).usualWorkload(),
                        pool,
                        () -> width(subject),
                        time,
                        listener);
        if (player instanceof SavedTestPlayer test) {
            Finding best = oracle.smallestTest(new ShorterTests(test, whole));
            ReplayMetadataSaver.keepOfTest(
                    subject,
                    best.run().results(),
                    new FailureRate(best.failedCount(), best.runCount()));
            return best;
        }
        Finding best = oracle.smallest(/* hasBudget= */ true);
        pool.record(best);
        return subject.mode().repeatsExactly() && best.isFirstOfRun()
                ? new CounterfactualReplays(best, pool, listener, time.dividedBy(2)).run()
                : best;
    }

    private static int width(Subject subject) {
        return subject.mode().repeatsExactly() ? SearchOptions.usualVirtualWidth() : 1;
    }

    private Duration announcedTime(Subject subject) {
        Duration time = Objects.requireNonNullElseGet(options.budget(), () -> usualTime(subject));
        listener.tell(
                "shrinking for up to " + time.toSeconds() + " s; Ctrl-C keeps the smallest run");
        return time;
    }

    private Duration usualTime(Subject subject) {
        SavedTestSettings test = source.settings();
        if (subject.mode().repeatsExactly() || test == null || source.suitsFastClocks()) {
            return USUAL_TIME;
        }
        Duration needed = Duration.ofMillis(test.timeMillis()).multipliedBy(RUNS_IN_REAL_TIME);
        return Comparators.min(REAL_TIME_MAX, Comparators.max(USUAL_TIME, needed));
    }

    /** The lengths of two runs in real time always differ a little. */
    private static boolean isSmaller(Results part, Results whole) {
        return part.faults().size() < whole.faults().size() || part.seconds() + 1 < whole.seconds();
    }

    private static String size(Finding finding) {
        return String.format(
                Locale.ROOT,
                "%s in %.1f s",
                Plural.of(finding.run().results().faults().size(), "fault"),
                finding.run().results().seconds());
    }
}
