package raft.harness.search.replay;

import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.SavedRun;
import raft.harness.faults.Promise;
import raft.harness.plan.RequestedSettings;
import raft.harness.plan.SavedTestSettings;
import raft.harness.plan.Scenario;
import raft.harness.plan.Settings;
import raft.harness.plan.SimOptions;
import raft.harness.search.Deadline;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.warm.ProcessRunPool;
import raft.harness.search.warm.ProcessRunner;
import raft.harness.subject.Subject;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Chooses how the runs of a saved failure are played: as a test, on warm clusters, or in memory.
 */
public final class ReplayPlayers {
    private static final int USUAL_NODES = 5;

    /** With fast clocks, a round costs less than the start of its cluster. */
    private static final int ROUNDS_PER_CLUSTER = 3;

    private final SavedFailure source;
    private final ReplayOptions options;
    private final SearchListener listener;
    private final Set<Promise> waived;
    private @Nullable ProcessRunner realTime;

    public ReplayPlayers(SavedFailure source, ReplayOptions options, SearchListener listener) {
        this.source = source;
        this.options = options;
        this.listener = listener;
        this.waived = Set.copyOf(Sets.union(source.waived(), options.project().waived()));
    }

    /** Returns the nodes in the saved run's kind of time, ready to start. */
    public Subject prepared(Subject given) throws IOException, InterruptedException {
        boolean wantsScheduler =
                options.mode() == null ? source.wasScheduled() : options.mode().usesScheduler();
        Subject subject = wantsScheduler ? given.inVirtualTime(listener::tell) : given;
        subject.prepare(members(subject));
        return subject;
    }

    /** Returns null unless the finding has come from episodes that a warm cluster can play. */
    @Nullable AimedSearch search(Subject subject) throws IOException {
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

    /**
     * @param end null without a budget
     */
    public PlanPlayer player(Subject subject, @Nullable Deadline end) throws IOException {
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
        SavedTestPlayer test = testPlayer(subject);
        return fitsMemory(subject)
                ? new SimulationPlayer(
                        new InMemoryPlayer(variations(subject), source.showed(), subject.code()),
                        test,
                        source.run() != null)
                : test;
    }

    /** A run in memory knows no waivers, and no limits on outages. */
    public boolean fitsMemory(Subject subject) {
        return source.scenarioFile() != null
                && subject.mode().runsInMemory()
                && waived.isEmpty()
                && availability() == null
                && source.maxOutage() == null
                && !source.brokeAvailability();
    }

    private @Nullable Double availability() {
        SavedRun run = source.run();
        return run == null ? null : run.parameters().availability();
    }

    public SavedTestPlayer testPlayer(Subject subject) throws IOException {
        List<String> members = members(subject);
        if (source.scenarioFile() == null) {
            return new SavedTestPlayer(
                    subject, source, testSettings(subject, members), null, options, listener);
        }
        Scenario scenario = source.scenario();
        RequestedSettings requestedSettings =
                RequestedSettings.NOTHING
                        .repeating(scenario)
                        .withFinding(source.finding())
                        .waiving(waived)
                        .withMaxOutage(source.maxOutage())
                        .withAvailability(availability());
        return new SavedTestPlayer(
                subject,
                source,
                Settings.of(
                        requestedSettings, subject.policy(), members, scenario.options().seed()),
                variations(subject),
                options,
                listener);
    }

    private ScenarioVariations variations(Subject subject) {
        return ScenarioVariations.of(source, subject, subject.policy().waived(waived));
    }

    /**
     * Returns a pool for further warm clusters. They share what the player's clusters have
     * measured.
     */
    public ProcessRunPool pool(Subject subject) {
        ProcessRunner runner = realTime != null ? realTime : runner(subject);
        return new ProcessRunPool(runner, subject.mode().usesScheduler() ? runner : null, listener);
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

    public SearchOptions searchOptions(Subject subject) {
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
}
