package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Promise;
import raft.harness.plan.Load;
import raft.harness.plan.Scenario;
import raft.harness.plan.episodes.ClusterCapabilities;
import raft.harness.plan.episodes.Episodes;
import raft.harness.plan.episodes.OutlineAgenda;
import raft.harness.plan.episodes.StormGenerator;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Hands storms to one cluster, with outlines between their episodes, and decides when the cluster
 * retires. Most retire as soon as their start has paid off, because some bugs need an empty log.
 * Others grow old.
 */
final class StormFeed implements Runner.EpisodeSource {
    /** A cluster lives at least this many times as long as its start took. */
    static final int STARTS_PER_LIFE = 6;

    private static final int STARTS_PER_LONG_LIFE = 30;

    /** Few requests go to each key, so that no later write covers a lost one. */
    private static final String WORKLOAD = "register:keys=3,per-key=16";

    private static final int CLIENTS = 24;
    private static final Duration STORM_TIME_MAX = Duration.ofSeconds(20);
    private static final int EPISODE_ELECTIONS_MAX = 100;

    private static final int OUTLINES_PER_STORM = 18;
    private static final int OUTLINES_PER_TINY_CLUSTER = 5;

    /** Outlines bring their own requests, which must find free clients. */
    private static final int REQUESTS_IN_OUTLINE = 4;

    /** What the clusters of a search share. */
    record Sources(StormGenerator storms, OutlineAgenda outlines, ClusterRota rota) {}

    final ClusterRota.Shape shape;

    private final SearchOptions options;
    private final OutlineAgenda agenda;
    private final ClusterRota rota;
    private final StormGenerator generator;
    private final Set<Promise> waived;
    private final Deadline budget;
    private final Set<FaultKind> faults;
    private final boolean cutsPower;

    private final boolean growsOld;
    private final Scenario empty;
    private StormGenerator.@Nullable EpisodeQueue storm;
    private Deadline stormEnd = Deadline.after(Duration.ZERO);
    private double stormEndNodeSeconds;
    private OutlineAgenda.@Nullable Turn outline;
    private int outlinesLeft;
    private double outlineCredit = 0.5;
    private long snapshotCount;

    // The search reads these after the run.
    boolean hasNoFault;
    private long beganNanos;
    private int stormCount;
    private int episodeCount;
    private int recoveredCount;

    StormFeed(
            ClusterRota.Shape shape,
            SearchOptions options,
            Sources sources,
            Set<Promise> waived,
            Deadline budget) {
        this.shape = shape;
        this.options = options;
        this.generator = sources.storms;
        this.agenda = sources.outlines;
        this.rota = sources.rota;
        this.waived = Set.copyOf(waived);
        this.budget = budget;
        this.faults = options.allowed(Episodes.faultsInRealTime());
        faults.removeIf(kind -> Promise.ruleOut(waived, kind));
        // If the user has named the faults, every cluster has them.
        if (options.faults == null) {
            faults.removeIf(kind -> kind.cutsPower() && !shape.cutsPower());
            faults.removeIf(
                    kind ->
                            kind.family() == FaultKind.Family.MEMBERSHIP
                                    && !shape.changesMembers());
        }
        this.cutsPower = faults.stream().anyMatch(FaultKind::cutsPower);

        this.growsOld = shape.number() % 8 == 3;
        this.empty = emptyCluster(options.seed(shape.number()), shape.size(), options);
    }

    static Scenario emptyCluster(long seed, int size, SearchOptions options) {
        Load load =
                new Load(
                        Objects.requireNonNullElse(options.workload, WORKLOAD),
                        Load.USUAL.rate(),
                        CLIENTS,
                        Load.USUAL.timeout());
        FaultPlan plan = new FaultPlan(List.of(), true, FaultPlan.USUAL_ELECTION_MILLIS);
        return Scenario.ofRealNodes(seed, options.members(size), plan, load)
                .lasting(STORM_TIME_MAX.toNanos());
    }

    /** Returns the cluster, with a plan that is still empty. */
    Scenario scenario() {
        return empty;
    }

    Runner.Conditions conditions(boolean endsAtWrongAnswer) {
        return new Runner.Conditions(waived, false, cutsPower, endsAtWrongAnswer);
    }

    @Override
    public @Nullable Scenario next(ClusterProgress progress) {
        recoveredCount = episodeCount;
        if (storm == null) {
            beganNanos = System.nanoTime();
        } else {
            generator.reached(storm, progress.goals(), progress.constellations());
        }
        long snapshots = progress.goals().count(CoverageGoal.SNAPSHOT);
        if (outline != null) {
            agenda.ended(outline, snapshots > snapshotCount);
        }
        snapshotCount = snapshots;
        if (options.faults == null) {
            rota.learnFrom(progress.capabilities());
        }
        ClusterCapabilities cluster = progress.capabilities().within(faults);
        if (shape.isExtra()) {
            return episodeCount < OUTLINES_PER_TINY_CLUSTER ? nextOutline(progress, cluster) : null;
        }
        hasNoFault = cluster.faults().isEmpty();
        boolean goesOn =
                !stormEnd.hasPassed()
                        && progress.nodeSeconds() <= stormEndNodeSeconds
                        && outlinesLeft > 0;
        while (goesOn || beginStorm(progress, cluster)) {
            outlineCredit +=
                    shape.changesMembers() ? 1 : rota.outlineShare(agenda.hasSeenSnapshot());
            Scenario next = outlineCredit >= 1 ? nextOutline(progress, cluster) : null;
            outlineCredit %= 1;
            next = next == null ? nextEpisode(progress, cluster) : next;
            // The chosen faults may allow no episode.
            next = next == null && options.faults != null ? nextOutline(progress, cluster) : next;
            if (next != null) {
                return next;
            }
            goesOn = false;
        }
        return null;
    }

    private @Nullable Scenario nextOutline(ClusterProgress progress, ClusterCapabilities cluster) {
        OutlineAgenda.Turn turn = agenda.next(cluster, options.faults == null);
        outline = turn;
        if (turn == null) {
            return null;
        }
        outlinesLeft--;
        episodeCount++;
        return episode(empty, turn.plan(), progress.calibration().load(REQUESTS_IN_OUTLINE, false));
    }

    private @Nullable Scenario nextEpisode(ClusterProgress progress, ClusterCapabilities cluster) {
        outline = null;
        StormGenerator.EpisodeQueue present = Objects.requireNonNull(storm);
        boolean restarts = (present.restarts() || cutsPower) && progress.affordsRestart();
        FaultPlan plan = present.next(restarts ? cluster : cluster.without(FaultKind::restarts));
        if (plan == null) {
            return null;
        }
        episodeCount++;
        return episode(
                empty,
                plan,
                progress.calibration().load(present.requestsPerElection(), present.isPatient()));
    }

    /** Returns a cluster's next scenario, with enough time for its faults. */
    static Scenario episode(Scenario cluster, FaultPlan plan, Load load) {
        long elections = (long) EPISODE_ELECTIONS_MAX * PlanParts.episodes(plan).size();
        long limitMillis =
                FaultPlan.stallMillis(plan.electionMillis()) + elections * plan.electionMillis();
        return cluster.with(plan).with(load).lasting(limitMillis * 1_000_000);
    }

    private boolean beginStorm(ClusterProgress progress, ClusterCapabilities cluster) {
        var next = storm != null && retires(progress) ? null : generator.next(cluster);
        if (next == null) {
            return false;
        }
        if (cutsPower && storm == null) {
            next.beginWith(CoverageGoal.MAJORITY_RESTART);
        }
        if (cluster.changesMembers() && storm == null) {
            next.beginWith(CoverageGoal.MEMBER_REMOVED);
        }
        storm = next;
        stormCount++;
        outlinesLeft = OUTLINES_PER_STORM;
        Duration time = options.time;
        stormEnd = time == null ? Deadline.after(STORM_TIME_MAX) : budget;
        stormEndNodeSeconds =
                time == null ? Double.MAX_VALUE : progress.nodeSeconds() + time.toSeconds();
        return true;
    }

    private boolean retires(ClusterProgress progress) {
        double age = progress.startSeconds() + (System.nanoTime() - beganNanos) / 1e9;
        // An old cluster must leave most of the budget to the others.
        boolean staysLong =
                growsOld
                        && !progress.isWorn()
                        && (age < STORM_TIME_MAX.toSeconds() || age < budget.secondsLeft() / 10);
        int starts = staysLong ? STARTS_PER_LONG_LIFE : STARTS_PER_LIFE;
        boolean hasTimeForAnother =
                budget.secondsLeft() >= STARTS_PER_LIFE * progress.startSeconds();
        return episodeCount == 0 || (age >= starts * progress.startSeconds() && hasTimeForAnother);
    }

    /** Returns when its first storm began, by {@link System#nanoTime}. */
    long beganNanos() {
        return beganNanos;
    }

    int stormCount() {
        return stormCount;
    }

    int episodeCount() {
        return episodeCount;
    }

    /** Returns how many episodes ended with a cluster that took writes. */
    int recoveredCount() {
        return recoveredCount;
    }
}
