package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Promise;
import raft.harness.plan.Load;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.plan.episodes.ClusterCapabilities;
import raft.harness.plan.episodes.Episodes;
import raft.harness.plan.episodes.StormGenerator;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Hands storms to one cluster, episode by episode, and decides when the cluster retires. Most
 * retire as soon as their start has paid off, because some bugs need an empty log. Others grow old.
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

    private final SearchOptions options;
    private final StormGenerator generator;
    private final Set<Promise> waived;
    private final Deadline budget;
    private final Set<FaultKind> faults;
    private final boolean cutsPower;
    private final boolean changesMembers;
    private final boolean growsOld;
    private final Scenario empty;
    private StormGenerator.@Nullable EpisodeQueue storm;
    private Deadline stormEnd = Deadline.after(Duration.ZERO);
    private double stormEndNodeSeconds;

    // The search reads these after the run.
    boolean hasNoFault;
    private long beganNanos;
    private int stormCount;
    private int episodeCount;
    private int recoveredCount;

    /**
     * @param number counts the clusters from 0. Their kinds take turns
     */
    StormFeed(
            int number,
            int size,
            SearchOptions options,
            StormGenerator generator,
            Set<Promise> waived,
            Deadline budget) {
        this.options = options;
        this.generator = generator;
        this.waived = Set.copyOf(waived);
        this.budget = budget;
        this.faults = options.allowed(Episodes.faultsInRealTime());
        faults.removeIf(kind -> kind.restarts() && waived.contains(Promise.DURABILITY));
        // Power losses make the start slow, and a change of members turns the rules about
        // majorities off.
        this.cutsPower = rations(FaultKind.Family.DISK, number % 5 == 1);
        this.changesMembers = rations(FaultKind.Family.MEMBERSHIP, number % 5 == 2);
        this.growsOld = number % 8 == 3;
        this.empty = emptyCluster(options.seed(number), size, options);
    }

    /** Returns whether this cluster has a family. If the user has named it, every cluster does. */
    private boolean rations(FaultKind.Family family, boolean isItsTurn) {
        faults.removeIf(kind -> kind.family() == family && !isItsTurn && options.faults == null);
        return faults.stream().anyMatch(kind -> kind.family() == family);
    }

    static Scenario emptyCluster(long seed, int size, SearchOptions options) {
        Load load =
                new Load(
                        Objects.requireNonNullElse(options.workload, WORKLOAD),
                        Load.USUAL.rate(),
                        CLIENTS,
                        Load.USUAL.timeout());
        FaultPlan plan = new FaultPlan(List.of(), true, FaultPlan.USUAL_ELECTION_MILLIS);
        return Scenario.ofRealNodes(
                        seed, Scenario.members(SimOptions.defaults(seed, size)), plan, load)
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
        ClusterCapabilities cluster = progress.capabilities().within(faults);
        hasNoFault = cluster.faults().isEmpty();
        boolean goesOn = !stormEnd.hasPassed() && progress.nodeSeconds() <= stormEndNodeSeconds;
        while (goesOn || beginStorm(progress, cluster)) {
            StormGenerator.EpisodeQueue present = Objects.requireNonNull(storm);
            boolean restarts =
                    (present.restarts() || cutsPower || changesMembers)
                            && progress.affordsRestart();
            FaultPlan plan =
                    present.next(restarts ? cluster : cluster.without(FaultKind::restarts));
            if (plan != null) {
                episodeCount++;
                return episode(
                        empty,
                        plan,
                        progress.calibration()
                                .load(present.requestsPerElection(), present.isPatient()));
            }
            goesOn = false;
        }
        return null;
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
        if (changesMembers && storm == null) {
            next.beginWith(CoverageGoal.MEMBER_REMOVED);
        }
        storm = next;
        stormCount++;
        Duration time = options.time;
        stormEnd = time == null ? Deadline.after(STORM_TIME_MAX) : budget;
        stormEndNodeSeconds =
                time == null ? Double.MAX_VALUE : progress.nodeSeconds() + time.toSeconds();
        return true;
    }

    private boolean retires(ClusterProgress progress) {
        double age = progress.startSeconds() + (System.nanoTime() - beganNanos) / 1e9;
        int starts = growsOld && !progress.isWorn() ? STARTS_PER_LONG_LIFE : STARTS_PER_LIFE;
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
