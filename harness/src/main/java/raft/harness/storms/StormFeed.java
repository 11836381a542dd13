package raft.harness.storms;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.AimedStorm;
import raft.harness.faults.AimedStorm.Episode;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Promise;
import raft.harness.plan.Load;
import raft.harness.plan.Scenario;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;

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
    private final boolean cutsPower;
    private final boolean growsOld;
    private final Scenario empty;
    private final Deque<Episode> episodes = new ArrayDeque<>();
    private StormGenerator.@Nullable Storm storm;
    private SplittableRandom random = new SplittableRandom(0);
    private Deadline stormEnd = Deadline.after(Duration.ZERO);
    private double stormEndNodeSeconds;

    // The search reads these after the run.
    private long beganNanos;
    private int stormCount;
    private int episodeCount;
    private int recoveredCount;

    /**
     * @param number counts the clusters from 0. Their kinds take turns
     */
    StormFeed(
            int number,
            SearchOptions options,
            StormGenerator generator,
            Set<Promise> waived,
            Deadline budget) {
        this.options = options;
        this.generator = generator;
        this.waived = Set.copyOf(waived);
        this.budget = budget;
        this.cutsPower = number % 5 == 1 && !waived.contains(Promise.DURABILITY);
        this.growsOld = number % 8 == 3;
        Load load =
                new Load(
                        Objects.requireNonNullElse(options.workload(), WORKLOAD),
                        Load.USUAL.rate(),
                        CLIENTS,
                        Load.USUAL.timeout());
        this.empty =
                Scenario.ofRealNodes(
                                options.seed(number),
                                number % 3 == 2
                                        ? options.sizes().getLast()
                                        : options.sizes().getFirst(),
                                new FaultPlan(List.of(), true, FaultPlan.USUAL_ELECTION_MILLIS),
                                load)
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
            generator.reached(storm, progress.constellations());
        }
        if (stormEnd.hasPassed() || progress.nodeSeconds() > stormEndNodeSeconds) {
            episodes.clear();
        }
        while (!episodes.isEmpty() || beginStorm(progress)) {
            StormGenerator.Storm present = Objects.requireNonNull(storm);
            boolean restarts =
                    (present.restarts() || cutsPower)
                            && progress.affordsRestart()
                            && !waived.contains(Promise.DURABILITY);
            FaultPlan plan =
                    AimedStorm.of(
                            random.nextLong(),
                            ground(progress.capabilities(), restarts),
                            List.of(episodes.removeFirst()));
            if (!plan.faults().isEmpty()) {
                episodeCount++;
                long limitMillis =
                        FaultPlan.stallMillis(plan.electionMillis())
                                + EPISODE_ELECTIONS_MAX * plan.electionMillis();
                return empty.with(plan)
                        .with(
                                progress.capabilities()
                                        .calibration()
                                        .load(present.requestsPerElection(), present.isPatient()))
                        .lasting(limitMillis * 1_000_000);
            }
        }
        return null;
    }

    private boolean beginStorm(ClusterProgress progress) {
        StormGenerator.Storm next =
                storm != null && retires(progress)
                        ? null
                        : generator.next(ground(progress.capabilities(), true).episodes());
        if (next == null) {
            return false;
        }
        if (cutsPower && storm == null) {
            episodes.add(Episode.BLACKOUT);
        }
        storm = next;
        stormCount++;
        episodes.addAll(next.episodes());
        random = new SplittableRandom(next.seed());
        Duration time = options.time();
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

    private AimedStorm.Ground ground(Capabilities can, boolean restarts) {
        Set<FaultKind> kinds = EnumSet.copyOf(AimedStorm.KINDS);
        kinds.retainAll(can.faults());
        kinds.removeIf(
                kind ->
                        (kind.restarts() && !restarts)
                                || (kind.family() == FaultKind.Family.DISK && !cutsPower));
        return new AimedStorm.Ground(
                Scenario.members(empty.options()),
                kinds,
                can.calibration().electionMillis(),
                can.isRaft(),
                can.knowsLeader());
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
