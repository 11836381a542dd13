package raft.harness.search.replay;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.explain.report.SavedRun;
import raft.harness.faults.Promise;
import raft.harness.judge.FindingSignature;
import raft.harness.plan.FailureRate;
import raft.harness.plan.RequestedSettings;
import raft.harness.plan.SavedTestSettings;
import raft.harness.plan.Scenario;
import raft.harness.plan.Settings;
import raft.harness.plan.SimOptions;
import raft.harness.run.RunFolder;
import raft.harness.search.Deadline;
import raft.harness.search.ReplayMetadataSaver;
import raft.harness.search.RunPool;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.warm.ProcessRunner;
import raft.harness.subject.Subject;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Starts the replay of a saved run or file for the user. It chooses how to play the runs ({@link
 * PlanPlayer}) and how many, and keeps those that matter.
 */
public final class ReplayLauncher {

    private static final int USUAL_NODES = 5;

    /** With fast clocks, a round costs less than the start of its cluster. */
    private static final int ROUNDS_PER_CLUSTER = 3;

    private final SavedFailure source;
    private final ReplayOptions options;
    private final SearchListener listener;
    private final Set<Promise> waived;

    /** Each run makes itself the latest one, but most are deleted. */
    private @Nullable Path latest;

    private @Nullable ProcessRunner realTime;

    ReplayLauncher(SavedFailure source, ReplayOptions options, SearchListener listener) {
        this.source = source;
        this.options = options;
        this.listener = listener;
        this.latest = source.run() == null ? null : source.path();
        this.waived = Set.copyOf(Sets.union(source.waived(), options.project().waived()));
    }

    /**
     * @throws IOException with one sentence for the user
     * @throws IllegalArgumentException with one sentence, if the saved files do not fit the nodes
     */
    public static ReplayResult run(
            Subject subject, SavedFailure source, ReplayOptions options, SearchListener listener)
            throws IOException, InterruptedException {
        ReplayLauncher replayLauncher = new ReplayLauncher(source, options, listener);
        try {
            return replayLauncher.run(subject);
        } finally {
            replayLauncher.pointLatest();
        }
    }

    private ReplayResult run(Subject given) throws IOException, InterruptedException {
        boolean wantsScheduler =
                options.mode() == null ? source.wasScheduled() : options.mode().usesScheduler();
        Subject subject = wantsScheduler ? given.inVirtualTime(listener::tell) : given;
        List<String> members = members(subject);
        subject.prepare(members);
        ReplayBaseline baseline = ReplayBaseline.of(source, subject);
        FindingSignature finding = source.finding();
        listener.tell(
                subject.words(members)
                        + (finding == null ? "" : "; looking for " + finding.words()));
        if (source.hasFailed() || baseline.change().isCertain()) {
            listener.tell(baseline.change().words());
        }

        baseline.otherImages().forEach(listener::tell);
        Deadline end = options.budget() == null ? null : Deadline.after(options.budget());
        try (RunPool pool = new RunPool(listener);
                PlanPlayer player = player(subject, members, end);
                AimedSearch search = search(subject)) {
            ExecutionMode mode = player.mode();
            ReplayResult result =
                    new Replay(
                                    player,
                                    search,
                                    baseline,
                                    quota(mode, search != null, end),
                                    pool,
                                    listener)
                            .play(
                                    mode.repeatsExactly() ? SearchOptions.usualVirtualWidth() : 1,
                                    Deadline.NEVER);
            keep(result, subject, pool);
            if (result == null) {
                throw new IOException(
                        "interrupted before the first run had ended; let it finish, or raise"
                                + " --deadline");
            }
            return result;
        }
    }

    /** Plays only the exact run, in the original's environment. Returns null if it left nothing. */
    @Nullable RunResult playExact(Subject subject) throws IOException, InterruptedException {
        List<String> members = members(subject);
        subject.prepare(members);
        boolean restores = ReplayBaseline.of(source, subject).hasOtherEnvironment();
        try (RunPool pool = new RunPool(listener);
                PlanPlayer player = player(subject, members, null)) {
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

    /** Returns null unless the finding has come from episodes that a warm cluster can play. */
    private @Nullable AimedSearch search(Subject subject) throws IOException {
        if (subject.mode().usesScheduler() && source.hasEpisodes() && source.hasFailed()) {
            return AimedSearch.inVirtualTime(
                    runner(subject).apart(), source, searchOptions(subject));
        }
        if (subject.mode().usesScheduler() && source.isOfScheduledStorm()) {
            return AimedSearch.ofTest(runner(subject).apart(), source, searchOptions(subject));
        }
        if (subject.mode().repeatsExactly() || !source.isOfWarmSearch()) {
            return null;
        }
        SearchOptions search = searchOptions(subject);
        SavedFailure saved =
                SavedFailure.ofFindingPlan(Objects.requireNonNull(source.planFile()), search);
        return AimedSearch.inRealTime(sharedRunner(subject), saved, search);
    }

    List<String> members(Subject subject) throws IOException {
        if (source.scenarioFile() != null) {
            return Scenario.members(source.scenario().options());
        }
        if (!subject.nodes().isEmpty()) {
            return subject.nodes();
        }
        int count =
                IntStream.of(source.nodeCount(), options.nodes())
                        .filter(one -> one != 0)
                        .findFirst()
                        .orElse(USUAL_NODES);
        if (count < 1 || count > SearchOptions.NODES_MAX) {
            throw new IllegalArgumentException(
                    source.path()
                            + " has "
                            + count
                            + " nodes; it must have 1 to "
                            + SearchOptions.NODES_MAX);
        }
        return Scenario.members(SimOptions.defaults(1, count));
    }

    private PlanPlayer player(Subject subject, List<String> members, @Nullable Deadline end)
            throws IOException {
        Path plan = source.planFile();
        if (subject.mode().usesScheduler() && source.hasEpisodes()) {
            return new VirtualTimePlayer(
                    runner(subject),
                    source,
                    source.episodes(subject.nodes()),
                    subject.policy().waived(waived));
        }
        if (plan != null && !subject.mode().repeatsExactly() && source.suitsFastClocks()) {
            return withFastClocks(subject, plan, end);
        }
        if (source.scenarioFile() == null) {
            return new SavedTestPlayer(
                    subject, source, testSettings(subject, members), null, options, listener);
        }
        Scenario scenario = source.scenario();
        var scenarios = ScenarioVariations.of(source, subject, subject.policy().waived(waived));
        SavedRun run = source.run();
        RequestedSettings requestedSettings =
                RequestedSettings.NOTHING
                        .repeating(scenario)
                        .withFinding(source.finding())
                        .waiving(waived)
                        .withMaxOutage(source.maxOutage())
                        .withAvailability(run == null ? null : run.parameters().availability());
        var test =
                new SavedTestPlayer(
                        subject,
                        source,
                        Settings.of(
                                requestedSettings,
                                subject.policy(),
                                members,
                                scenario.options().seed()),
                        scenarios,
                        options,
                        listener);
        // A run in memory knows no waivers, and no limits on outages.
        boolean fitsMemory =
                subject.mode().runsInMemory()
                        && waived.isEmpty()
                        && requestedSettings.availability() == null
                        && requestedSettings.maxOutage() == null
                        && !source.brokeAvailability();
        return fitsMemory
                ? new SimulationPlayer(
                        new InMemoryPlayer(scenarios, source.showed(), subject.code()),
                        test,
                        run != null)
                : test;
    }

    private ProcessRunner runner(Subject subject) {
        return new ProcessRunner(
                subject,
                options.root(),
                options.context().inSearch(),
                source.maxOutage(),
                listener::tell);
    }

    /** In real time, later clusters need what the first one has measured and built. */
    private ProcessRunner sharedRunner(Subject subject) throws IOException {
        if (realTime == null) {
            realTime = runner(subject);
            realTime.buildImages();
        }
        return realTime;
    }

    private SearchOptions searchOptions(Subject subject) {
        SavedTestSettings test = source.settings();
        String workload = test == null ? options.project().workload() : test.workload();
        var builder = new SearchOptions.Builder(options.root());
        // A search chooses the keys of its registers itself.
        builder.workload =
                workload.replaceFirst(":.*", "").equals(Scenario.REGISTER) ? null : workload;
        builder.waived = waived;
        builder.maxOutage = source.maxOutage();
        return builder.build(subject);
    }

    private PlanPlayer withFastClocks(Subject subject, Path plan, @Nullable Deadline end)
            throws IOException {
        SearchOptions search = searchOptions(subject);
        SavedFailure saved = SavedFailure.ofFindingPlan(plan, search);
        return new FastClockPlayer(
                sharedRunner(subject),
                saved,
                search,
                ROUNDS_PER_CLUSTER,
                end == null ? Deadline.NEVER : end,
                false);
    }

    private Settings testSettings(Subject subject, List<String> members) {
        SavedTestSettings test = source.settings();
        SavedRun run = source.run();
        String unplanned = run == null ? null : run.unplannedFaults();
        RequestedSettings requestedSettings =
                (test == null ? options.project() : test.asked())
                        .waiving(waived)
                        .withMaxOutage(source.maxOutage());
        requestedSettings.check();
        try {
            requestedSettings =
                    unplanned != null
                            ? requestedSettings.withFaults(unplanned)
                            : subject.withPlan(
                                    requestedSettings,
                                    Objects.requireNonNull(source.planFile()),
                                    members);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return Settings.of(
                requestedSettings, subject.policy(), members, test == null ? 1 : test.seed());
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

    private void pointLatest() throws IOException {
        if (latest != null && Files.isSymbolicLink(options.root().resolve("latest"))) {
            RunFolder.pointLatest(options.root().toRealPath(), latest.toRealPath());
        }
    }
}
