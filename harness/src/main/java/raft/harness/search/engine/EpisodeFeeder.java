package raft.harness.search.engine;

import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.ClockSkews;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Promise;
import raft.harness.plan.Scenario;
import raft.harness.plan.episodes.ClusterCapabilities;
import raft.harness.plan.episodes.Episode;
import raft.harness.plan.episodes.EpisodeCatalogue;
import raft.harness.plan.episodes.EpisodeSelector;
import raft.harness.plan.episodes.Probes;
import raft.harness.plan.episodes.SwarmTestingConfig;
import raft.harness.search.Deadline;
import raft.harness.search.EpisodeNames;
import raft.harness.search.SearchOptions;
import raft.harness.search.SearchStatistics;
import raft.harness.search.WarmScenarioFactory;
import raft.harness.search.warm.EpisodeSelectionInputs;
import raft.harness.search.warm.OptionalStoreFeature;
import raft.harness.search.warm.ScenarioRunner;

import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Hands one cluster its short fault sequences (episodes), and decides when the cluster retires.
 * Episodes with one seed form a storm. Most clusters retire as soon as their start has paid off,
 * because some bugs need an empty log. Others grow old.
 */
final class EpisodeFeeder implements ScenarioRunner.EpisodeSource {
    /** A cluster lives at least this many times as long as its start took. */
    static final int STARTS_PER_LIFE = 6;

    private static final int STARTS_PER_LONG_LIFE = 30;

    // A search that must repeat counts episodes and storms instead of seconds.
    private static final int EPISODES_PER_COUNTED_STORM = 12;
    private static final int COUNTED_STORMS_PER_LONG_LIFE = 3;

    final ClusterShapeRotation.Shape shape;

    private final SearchOptions options;
    private final EpisodeSelector agenda;
    private final ClusterShapeRotation rota;

    private final Set<Promise> waived;
    private final SearchBudget budget;
    private final SupportedStoreFeatures supportedStoreFeatures;
    private final SwarmTestingConfig swarm;
    private final Set<FaultKind> faults;

    /** The first cluster can lose power, but only in a simple case. */
    private final Set<FaultKind> simpleFaults;

    private final boolean cutsPower;

    private final boolean growsOld;
    private final Scenario empty;

    private EpisodeSelector.@Nullable Storm storm;
    private Deadline stormEnd = Deadline.after(Duration.ZERO);
    private double stormEndNodeSeconds;
    private long snapshotCount;
    private boolean playsSimpleCase;
    private int stormEndEpisodeCount = Integer.MAX_VALUE;
    private boolean isOnTrial;

    // The search reads these after the run.
    boolean hasNoFault;

    /** Null if the cluster has no trial, or has passed it. */
    @Nullable StoreFeatureTrial trial;

    @Nullable Episode lastEpisode;
    final EpisodeNames names = new EpisodeNames();
    private FaultPlan lastPlan = FaultPlan.NONE;
    private long beganNanos;
    private int stormCount;
    private int episodeCount;
    private int recoveredCount;

    EpisodeFeeder(
            ClusterShapeRotation.Shape shape,
            SearchOptions options,
            EpisodeSelector agenda,
            ClusterShapeRotation rota,
            Set<Promise> waived,
            Predicate<FaultKind> isAvoided,
            SearchBudget budget,
            SupportedStoreFeatures supportedStoreFeatures,
            ExecutionMode mode) {
        this.supportedStoreFeatures = supportedStoreFeatures;
        this.swarm =
                new SwarmTestingConfig(
                        options.seed(shape.number()) ^ (options.firstSeed() << Integer.SIZE));
        this.shape = shape;
        this.options = options;

        this.agenda = agenda;
        this.rota = rota;
        this.waived = Set.copyOf(waived);
        this.budget = budget;
        this.faults =
                options.allowed(
                        Sets.union(EpisodeCatalogue.faultsInRealTime(), options.namedDamage()));
        faults.removeIf(kind -> Promise.ruleOut(waived, kind));
        this.simpleFaults =
                Sets.newEnumSet(
                        Sets.filter(faults, kind -> kind.cutsPower() && shape.number() == 0),
                        FaultKind.class);
        // If the user has named the faults, every cluster has them.
        if (options.faults() == null) {
            faults.removeIf(isAvoided);
            faults.removeIf(kind -> kind.cutsPower() && !shape.cutsPower());
            faults.removeIf(kind ->
                    kind.family() == FaultKind.Family.MEMBERSHIP && !shape.changesMembers());
        }
        simpleFaults.addAll(faults);
        this.cutsPower = faults.stream().anyMatch(FaultKind::cutsPower);

        this.growsOld = shape.number() % 8 == 3;
        Scenario usual =
                WarmScenarioFactory.emptyCluster(
                        options.seed(shape.number()), shape.size(), options);
        // The simple cases, the tiny clusters and young Rafts get the usual load.
        boolean isPlain = shape.number() == 0 || shape.isExtra() || !agenda.playsSwarms();
        this.trial = isPlain ? null : supportedStoreFeatures.nextTrial(mode);
        this.empty =
                isPlain
                        ? usual
                        : usual.with(
                                usual.load()
                                        .with(supportedStoreFeatures.workload(swarm, trial, mode)));
    }

    /** Returns the cluster, with a plan that is still empty. */
    Scenario scenario() {
        return empty;
    }

    ScenarioRunner.Conditions conditions(boolean endsAtWrongAnswer, boolean playsOn) {
        return ScenarioRunner.Conditions.toTheEnd(waived)
                .withIf(
                        simpleFaults.stream().anyMatch(FaultKind::cutsPower),
                        ScenarioRunner.Condition.DISK_FAULTS)
                .withIf(
                        endsAtWrongAnswer && !playsOn,
                        ScenarioRunner.Condition.ENDS_AT_WRONG_ANSWER)
                .withIf(!playsOn, ScenarioRunner.Condition.ENDS_AT_BROKEN_RULE);
    }

    @Override
    public @Nullable Scenario next(EpisodeSelectionInputs progress) {
        StoreFeatureTrial open = trial;
        if (open != null && !isOnTrial) {
            isOnTrial = true;
            return open.episode(empty, progress);
        }
        if (open != null && !open.hasPassed(progress)) {
            return null;
        }
        if (open != null) {
            supportedStoreFeatures.pass(open);
            trial = null;
        }
        recoveredCount = episodeCount;
        learnFrom(progress);
        ClusterCapabilities cluster =
                progress.capabilities()
                        .within(
                                supportedStoreFeatures.hasPassed(OptionalStoreFeature.MAINTENANCE)
                                        ? faults
                                        : Sets.difference(
                                                faults, Set.of(FaultKind.RAFT_MAINTENANCE)));
        EpisodeSelector.Turn probe = Probes.after(lastPlan, episodeCount, cluster);
        if (probe != null) {
            return begin(probe, progress);
        }
        if (shape.isExtra()) {
            storm = Objects.requireNonNullElseGet(storm, EpisodeSelector::briefStorm);
            return nextEpisode(progress, cluster);
        }
        hasNoFault = cluster.faults().isEmpty();
        boolean goesOn =
                storm != null
                        && !stormEnd.hasPassed()
                        && episodeCount < stormEndEpisodeCount
                        && progress.nodeSeconds() <= stormEndNodeSeconds;
        Scenario next = goesOn ? nextEpisode(progress, cluster) : null;
        while (next == null && beginStorm(progress, cluster)) {
            next = nextEpisode(progress, cluster);
        }
        return next;
    }

    @Override
    public void recorded(HistoryEvent event) {
        if (trial != null && isOnTrial) {
            trial.recorded(event);
        }
    }

    /** Returns whether its {@link #trial} has begun. */
    boolean isOnTrial() {
        return isOnTrial;
    }

    private void learnFrom(EpisodeSelectionInputs progress) {
        supportedStoreFeatures.learnFrom(progress);
        long snapshots = progress.goals().count(CoverageGoal.SNAPSHOT);
        if (storm == null) {
            beganNanos = System.nanoTime();
        } else {
            agenda.ended(
                    storm, progress.goals(), progress.constellations(), snapshots > snapshotCount);
        }
        snapshotCount = snapshots;
        if (options.faults() == null) {
            rota.learnFrom(progress.capabilities());
        }
        if (rota.seemsMature(counts(progress))
                || progress.offered().contains(OptionalStoreFeature.MAINTENANCE)) {
            agenda.assumeMature();
        }
    }

    private @Nullable Scenario nextEpisode(
            EpisodeSelectionInputs progress, ClusterCapabilities cluster) {
        EpisodeSelector.Storm present = Objects.requireNonNull(storm);
        present.spareRestarts(!counts(progress) && !progress.affordsDirectedRestart());
        boolean restarts =
                (present.restarts() || cutsPower)
                        && (counts(progress) || progress.affordsRestart());
        EpisodeSelector.Turn turn = shape.isExtra() ? null : nextSimpleCase(present, progress);
        Duration maxOutage = options.maxOutage();
        if (turn == null && maxOutage != null && !shape.isExtra()) {
            turn = agenda.nextOutage(maxOutage, cluster);
        }
        if (turn == null) {
            turn = agenda.next(present, cluster, restarts);
        }
        if (turn == null) {
            return null;
        }
        episodeCount++;
        agenda.coverage().addTurn();
        lastEpisode = turn.episode();
        names.add(lastEpisode, turn.plan(), progress.faults());
        return begin(turn, progress);
    }

    private Scenario begin(EpisodeSelector.Turn turn, EpisodeSelectionInputs progress) {
        lastPlan = turn.plan();
        return WarmScenarioFactory.episode(
                empty,
                withSkews(turn.plan(), progress),
                progress.load(turn).with(empty.workload()));
    }

    private EpisodeSelector.@Nullable Turn nextSimpleCase(
            EpisodeSelector.Storm present, EpisodeSelectionInputs progress) {
        if (playsSimpleCase) {
            budget.endedCase();
        }
        ClusterCapabilities cluster = progress.capabilities().within(simpleFaults);
        EpisodeSelector.Turn turn = agenda.nextSimple(present, cluster);
        playsSimpleCase = turn != null;
        int leftCount = agenda.simpleCasesLeft(cluster);
        if (playsSimpleCase) {
            budget.beginsCase(shape.number(), 1 + leftCount);
        } else if (leftCount == 0) {
            budget.hasNoCase(shape.number());
        }
        return turn;
    }

    /**
     * Searches fill most of a night, so they must bring its wrong clocks. A jump disturbs an
     * episode less than a drift.
     */
    private FaultPlan withSkews(FaultPlan plan, EpisodeSelectionInputs progress) {
        Set<FaultKind> possible = progress.capabilities().faults();
        if (!options.isOfSeries()
                || !faults.contains(FaultKind.CLOCK_DRIFT)
                || !possible.contains(FaultKind.CLOCK_DRIFT)) {
            return plan;
        }
        FaultKind kind =
                possible.contains(FaultKind.CLOCK_JUMP)
                        ? FaultKind.CLOCK_JUMP
                        : FaultKind.CLOCK_DRIFT;
        long seed = (empty.options().seed() << Short.SIZE) + episodeCount;
        return new ClockSkews(seed, Set.of(kind), plan.electionMillis()).addToStorm(plan, 0);
    }

    private boolean beginStorm(EpisodeSelectionInputs progress, ClusterCapabilities cluster) {
        var next = storm != null && retires(progress) ? null : agenda.nextStorm(cluster);
        if (next == null) {
            return false;
        }
        if (cutsPower && storm == null) {
            next.beginWith(CoverageGoal.MAJORITY_RESTART);
        }

        next.playIn(progress.mode());
        next.share(swarm);
        storm = next;
        stormCount++;

        Duration time = options.time();
        boolean isTimed = time == null && !counts(progress);
        stormEnd = isTimed ? Deadline.after(stormTime(progress)) : budget.end();
        stormEndEpisodeCount =
                isTimed || time != null
                        ? Integer.MAX_VALUE
                        : episodeCount + EPISODES_PER_COUNTED_STORM;
        stormEndNodeSeconds =
                time == null ? Double.MAX_VALUE : progress.nodeSeconds() + time.toSeconds();
        return true;
    }

    /** In virtual time, a replay takes as long as its cluster has lived. */
    private Duration stormTime(EpisodeSelectionInputs progress) {
        return progress.mode().usesScheduler()
                ? Duration.ofMillis((long) (1e3 * STARTS_PER_LIFE * progress.startSeconds()))
                : WarmScenarioFactory.STORM_TIME_MAX;
    }

    private boolean counts(EpisodeSelectionInputs progress) {
        return options.repeatsIn(progress.mode());
    }

    private boolean retires(EpisodeSelectionInputs progress) {
        if (counts(progress)) {
            return !growsOld || stormCount >= COUNTED_STORMS_PER_LONG_LIFE;
        }
        double age = progress.startSeconds() + (System.nanoTime() - beganNanos) / 1e9;
        // An old cluster must leave most of the budget to the others.
        boolean staysLong =
                growsOld
                        && !progress.isWorn()
                        && (age < WarmScenarioFactory.STORM_TIME_MAX.toSeconds()
                                || age < budget.end().secondsLeft() / 10);
        int starts = staysLong ? STARTS_PER_LONG_LIFE : STARTS_PER_LIFE;
        boolean hasTimeForAnother =
                budget.end().secondsLeft() >= STARTS_PER_LIFE * progress.startSeconds();
        return episodeCount == 0 || (age >= starts * progress.startSeconds() && hasTimeForAnother);
    }

    SearchStatistics.ClusterWork work() {
        return new SearchStatistics.ClusterWork(
                shape.isExtra(), beganNanos, stormCount, episodeCount, recoveredCount);
    }
}
