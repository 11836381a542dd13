package raft.harness.search.warm;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.UnservedException;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.plan.FailureRate;
import raft.harness.plan.Load;
import raft.harness.plan.PlanFile;
import raft.harness.plan.ReproductionParameters;
import raft.harness.plan.RequestedSettings;
import raft.harness.plan.SavedNodeEnvironment;
import raft.harness.plan.Scenario;
import raft.harness.plan.Settings;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.run.Steering;
import raft.harness.search.EpisodeScript;
import raft.harness.search.Finding;
import raft.harness.search.ReplayMetadataSaver;
import raft.harness.search.RunHandle;
import raft.harness.search.RunResult;
import raft.harness.search.SubjectRun;
import raft.harness.subject.Programs;
import raft.harness.subject.Subject;
import raft.harness.support.files.FileTools;
import raft.harness.virtual.scheduled.ScheduledCluster;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs scenarios on real processes, in real or in virtual time. Its first run is like a single
 * test: it tests the client, and fits the load to the nodes. What the runs learn is in the {@link
 * ProgramProfile}.
 */
public final class ProcessRunner implements VirtualTimeRunner {
    private static final Duration CHECK_TIME = Duration.ofSeconds(30);

    private final Subject subject;
    private final Path root;
    private final SubjectRun.Context context;
    private final @Nullable Duration maxOutage;
    private final Consumer<String> notices;
    private final ProgramProfile profile;
    private volatile List<String> stalledStart = List.of();
    private final String searchId = RunParameters.newRunId();

    /** The search's own ID, and those of its runs. */
    private final Set<String> ids = Sets.newConcurrentHashSet(List.of(searchId));

    /**
     * @param root the folder of all runs
     * @param maxOutage see {@link RequestedSettings#maxOutage}
     * @param notices receives sentences for the user, on any thread
     */
    public ProcessRunner(
            Subject subject,
            Path root,
            SubjectRun.Context context,
            @Nullable Duration maxOutage,
            Consumer<String> notices) {
        this.maxOutage = maxOutage;
        this.subject = subject;
        this.root = root;
        this.context = context;
        this.notices = notices;
        this.profile = new ProgramProfile(subject.mode(), notices);
    }

    @Override
    public double startSeconds() {
        return profile.startSeconds();
    }

    @Override
    public List<String> stalledStart() {
        return startSeconds() > 0 ? List.of() : stalledStart;
    }

    @Override
    public double bootSeconds() {
        return profile.bootSeconds();
    }

    @Override
    public @Nullable RunResult run(
            Scenario first, EpisodeSource more, Conditions conditions, RunHandle handle)
            throws IOException, InterruptedException {
        return run(
                first,
                new WarmCluster(profile, first, more, conditions, handle),
                null,
                conditions,
                handle);
    }

    @Override
    public @Nullable RunResult play(
            EpisodeScript episodeScript, Conditions conditions, RunHandle handle)
            throws IOException, InterruptedException {
        Scenario first = episodeScript.scenarios().getFirst();
        var warm =
                new WarmCluster(
                        new ProgramProfile(subject.mode(), _ -> {}),
                        first,
                        EpisodeSource.NONE,
                        conditions,
                        handle);
        return run(first, warm, episodeScript, conditions, handle);
    }

    private @Nullable RunResult run(
            Scenario first,
            WarmCluster warm,
            @Nullable EpisodeScript episodeScript,
            Conditions conditions,
            RunHandle handle)
            throws IOException, InterruptedException {
        boolean isFirst = episodeScript == null && profile.calibration() == null;
        boolean testsClient = isFirst || (episodeScript != null && episodeScript.testsClient());
        SubjectRunDefaults policy =
                testsClient
                        ? policy()
                        : policy().with(SubjectRunDefaults.Trait.TESTS_CLIENT, false);
        List<String> members = Scenario.members(first.options());
        Settings settings =
                Settings.of(
                        requestedSettings(first, conditions, isFirst),
                        policy,
                        members,
                        first.options().seed());
        SubjectRun run = SubjectRun.planned(subject, settings, first.options(), null, context);
        List<Path> folders = new ArrayList<>();
        List<UnservedException> unserved = new ArrayList<>();
        VirtualTimeEpisodeDriver scheduled =
                profile.mode.usesScheduler()
                        ? new VirtualTimeEpisodeDriver(warm, first, episodeScript)
                        : null;
        SubjectRun.Starter starter =
                setup -> {
                    folders.add(setup.folder());
                    ids.add(setup.runId());
                    try {
                        Cluster cluster = warm.start(subject, setup);
                        if (episodeScript != null && episodeScript.intervention() != null) {
                            ((ScheduledCluster) cluster).intervene(episodeScript.intervention());
                        }
                        return cluster;
                    } catch (UnservedException e) {
                        unserved.add(e);
                        throw e;
                    }
                };
        try (warm) {
            Results results =
                    run.run(
                            policy,
                            starter,
                            supervision(
                                    warm,
                                    scheduled == null ? warm : scheduled,
                                    handle,
                                    episodeScript == null));
            if (unserved.stream()
                    .anyMatch(
                            one -> one.obstacle() == UnservedException.Obstacle.FAILED_ELECTIONS)) {
                stalledStart = results.reasons();
            }
            // A second try would only wait as long again.
            if (profile.startSeconds() == 0
                    && unserved.stream().anyMatch(one -> isLasting(one, warm))) {
                throw new IOException(String.join("; ", results.reasons()), unserved.getFirst());
            }
            if (warm.hasBegun() || !handle.isFinishing()) {
                if (scheduled != null) {
                    handle.setEndedAtLoop(scheduled.loopNanos() > 0);
                    PlanFile.keep(
                            ReproductionParameters.of(
                                    scheduled.played(), testsClient, scheduled.triggers()),
                            Iterables.getFirst(results.signatures(), null),
                            Path.of(results.run()).resolve(SavedRun.PLAN));
                }
                return new RunResult(
                        run.played(results),
                        conditions.waived(),
                        results,
                        subject.mode(),
                        warm.clock.topSpeed(),
                        warm.trueFromFault(),
                        handle.isAborted(),
                        warm.cost(),
                        /* isOfTest= */ false);
            }
        } catch (IOException | InterruptedException e) {
            if (warm.hasBegun() || !handle.isFinishing()) {
                throw e;
            }
        }
        for (Path folder : folders) {
            FileTools.deleteTree(folder);
        }
        return null;
    }

    /** Fast clocks and virtual time may spoil elections that work in real time. */
    private boolean isLasting(UnservedException unserved, WarmCluster warm) {
        return switch (unserved.obstacle()) {
            case SILENCE -> true;
            case FAILED_ELECTIONS -> !profile.mode.usesScheduler() && warm.clock.topSpeed() == 1;
            case MAYBE_NO_LEADER, OTHER -> false;
        };
    }

    @Override
    public ScenarioRunner apart() {
        return new ProcessRunner(subject, root, context, maxOutage, _ -> {});
    }

    @Override
    public VirtualTimeRunner inEnvironment(SavedNodeEnvironment saved) throws IOException {
        return new ProcessRunner(subject.inEnvironment(saved), root, context, maxOutage, notices);
    }

    @Override
    public Subject subject() {
        return subject;
    }

    @Override
    public void record(Finding finding) {
        ReplayMetadataSaver.keep(
                subject,
                finding.run().folder(),
                finding.signature(),
                new FailureRate(finding.failedCount(), finding.runCount()),
                finding.origin(),
                null);
    }

    @Override
    public void buildImages() throws IOException {
        try {
            subject.buildImages(searchId, root.toAbsolutePath(), notices);
        } catch (IOException | RuntimeException e) {
            cleanUp();
            throw e;
        }
    }

    private SubjectRunDefaults policy() {
        return subject instanceof Programs
                ? subject.policy()
                : subject.policy().with(SubjectRunDefaults.Trait.MEASURES_PACE, true);
    }

    @Override
    public void cleanUp() {
        subject.cleanUp(ids);
    }

    private RequestedSettings requestedSettings(
            Scenario scenario, Conditions conditions, boolean fitsLoad) {
        Load load = scenario.load();
        return new RequestedSettings(
                new RequestedSettings.Clients(
                        load.workload(),
                        fitsLoad ? null : load.rate(),
                        load.clients(),
                        fitsLoad ? null : load.timeout(),
                        Duration.ZERO,
                        null),
                RequestedSettings.NOTHING.withPlan(scenario.plan(), null).faults(),
                Duration.ofNanos(scenario.runNanos()),
                null,
                conditions.waived(),
                maxOutage);
    }

    private SubjectRun.Supervision supervision(
            WarmCluster warm, Steering steering, RunHandle handle, boolean tells) {
        var supervision = new SubjectRun.Supervision(root);
        supervision.checkTime = CHECK_TIME;
        supervision.events = warm::recorded;
        supervision.stopRequested = handle::isAborted;
        supervision.steering = steering;
        // The lines of the first start may show a mistake in the options.
        supervision.progress =
                line -> {
                    if (tells && profile.startSeconds() == 0 && !handle.isFinishing()) {
                        notices.accept(line);
                    }
                };
        return supervision;
    }
}
