package raft.harness.search.replay;

import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.explain.report.Results;
import raft.harness.faults.FaultPlan;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.plan.RequestedSettings;
import raft.harness.plan.SavedTestSettings;
import raft.harness.plan.Settings;
import raft.harness.plan.SimOptions;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.plan.episodes.AimedPlans;
import raft.harness.search.RunHandle;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchListener;
import raft.harness.search.SubjectRun;
import raft.harness.subject.Subject;
import raft.harness.support.files.FileTools;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Plays a saved test with its own settings. Each run is saved. */
public final class SavedTestPlayer implements PlanPlayer {

    private final Subject subject;
    private final SavedFailure source;
    private final Settings settings;
    private final @Nullable ScenarioVariations scenarios;
    private final ReplayOptions options;
    private final SearchListener listener;
    private final Set<String> runIds = Sets.newConcurrentHashSet();

    /**
     * Whether its runs go on after a wrong answer, as the original did or as another bug demands.
     */
    private volatile boolean playsOn;

    /**
     * @param scenarios null unless the lab delivers the nodes' messages
     */
    SavedTestPlayer(
            Subject subject,
            SavedFailure source,
            Settings settings,
            @Nullable ScenarioVariations scenarios,
            ReplayOptions options,
            SearchListener listener) {
        this.subject = subject;
        this.source = source;
        this.settings = settings;
        this.scenarios = scenarios;
        this.options = options;
        this.listener = listener;
        SavedTestSettings original = source.settings();
        this.playsOn = original != null && Boolean.TRUE.equals(original.playsOn());
    }

    @Override
    public ExecutionMode mode() {
        return subject.mode();
    }

    @Override
    public @Nullable ReplayRun play(RunVariation variation, RunHandle handle)
            throws IOException, InterruptedException {
        Settings varied = settings(variation);
        boolean hasPlayedOn = playsOn;
        RunResult saved = play(varied, variation, handle);
        if (saved != null && !hasPlayedOn && wasCutByOtherFinding(saved)) {
            playsOn = true;
            RunResult whole = play(varied, variation, handle);
            // In real time, the wrong answer may not come again, but it has happened.
            boolean isBetter = whole != null && !whole.signatures().isEmpty();
            var _ = ReplayRun.discard(isBetter ? saved : whole);
            saved = isBetter ? whole : saved;
        }
        return saved == null
                ? null
                : ReplayRun.of(
                        variation,
                        saved,
                        saved.results().withoutViolations() == Outcome.VALID
                                && !saved.mayHide(source.finding())
                                && (varied.asked().availability() != null
                                        || !source.brokeAvailability()));
    }

    private boolean wasCutByOtherFinding(RunResult run) {
        FindingSignature finding = source.finding();
        return finding != null
                && !mode().runsInMemory()
                && run.results().explanation() != null
                && !run.results().hasFinalPhase()
                && !finding.isAmong(run.signatures());
    }

    /**
     * Plays the test with a part of its faults, and for a shorter time.
     *
     * @param seedOffset what to add to the test's seed
     * @return null if the run was aborted
     */
    public @Nullable RunResult playPart(
            FaultPlan part, Duration time, int seedOffset, RunHandle handle)
            throws IOException, InterruptedException {
        Settings shorter =
                Settings.of(
                        settings.asked().withPlan(part, null).withTime(time),
                        subject.policy(),
                        settings.members(),
                        settings.seed() + seedOffset);
        return play(shorter, new RunVariation(RunVariation.Kind.OTHER_PLAN, 1), handle);
    }

    private @Nullable RunResult play(Settings varied, RunVariation variation, RunHandle handle)
            throws IOException, InterruptedException {
        Subject nodes =
                variation.kind() == RunVariation.Kind.RESTORED
                        ? subject.inEnvironment(Objects.requireNonNull(source.environment()))
                        : subject;
        List<String> members = settings.members();
        SimOptions simulation =
                scenarios == null
                        ? SimOptions.defaults(varied.seed(), members.size()).withNames(members)
                        : scenarios.saved().options().withSeed(varied.seed());
        var run =
                SubjectRun.planned(
                        nodes,
                        varied,
                        simulation,
                        variation.isExact() ? source.scenarioFile() : null,
                        options.context());
        var supervision = new SubjectRun.Supervision(options.root());
        supervision.progress = variation.equals(RunVariation.EXACT) ? listener::tell : _ -> {};
        supervision.stopRequested = handle::isAborted;
        SubjectRunDefaults policy =
                nodes.policyFor(varied)
                        .with(
                                SubjectRunDefaults.Trait.OWNS_PLAN,
                                !variation.isExact() && varied.plan() != null);
        if (playsOn) {
            policy = policy.with(SubjectRunDefaults.Trait.ENDS_AT_VIOLATION, false);
        }
        SavedTestSettings original = source.settings();
        if (original != null && !original.selfTest()) {
            policy = policy.with(SubjectRunDefaults.Trait.TESTS_CLIENT, false);
        }
        Results results =
                run.run(
                        policy,
                        setup -> {
                            runIds.add(setup.runId());
                            try (var _ = run.hasScenario() ? null : handle.starting.enter()) {
                                return nodes.start(setup);
                            }
                        },
                        supervision);
        if (handle.isAborted()) {
            FileTools.deleteTree(Path.of(results.run()));
            return null;
        }
        return RunResult.ofTest(run.played(results), varied.asked().waived(), results, mode());
    }

    private Settings settings(RunVariation variation) {
        long seed = settings.seed() + variation.seedOffset();
        return Settings.of(
                variation.isAimed() ? aimed(variation, seed) : reseeded(variation),
                subject.policy(),
                settings.members(),
                seed);
    }

    private RequestedSettings reseeded(RunVariation variation) {
        return variation.isExact() || settings.plan() == null
                ? settings.asked()
                : settings.asked().withPlan(settings.plan(), null);
    }

    /** The user has promised availability only under the saved faults. */
    private RequestedSettings aimed(RunVariation variation, long seed) {
        RequestedSettings asked = reseeded(variation).withAvailability(null);
        if (scenarios != null && mode().runsInMemory()) {
            return asked.repeating(scenarios.scenario(variation));
        }
        FaultPlan plan = settings.plan();
        return plan == null
                ? asked
                : asked.withPlan(
                        new AimedPlans(plan, settings.members(), settings.time().toMillis())
                                .plan(seed, variation.number()),
                        null);
    }

    @Override
    public String progress() {
        return "";
    }

    @Override
    public void close() {
        subject.cleanUp(runIds);
    }
}
