package raft.harness.plan.episodes;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.GoalCounts;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * Decides which of all {@link Episodes} a warm cluster plays next. Thread-safe.
 *
 * <p>A storm takes a share of its episodes from the {@link SeriesRotation}, and the others from the
 * {@link StormMixer}. Drawn episodes find the bugs of young Rafts sooner, so the series get a small
 * share until the Raft has shown the features of a mature one.
 */
public final class EpisodeAgenda {
    private static final double YOUNG_SHARE = 0.1;
    private static final double MATURE_SHARE = 0.8;
    private static final int TURNS_OF_BRIEF_STORM = 5;

    /** The requests of a directed episode must find free clients. */
    private static final int REQUESTS_BESIDE_DIRECTED = 4;

    /**
     * An episode, with its faults and its load.
     *
     * @param isPatient whether clients wait for an answer through several elections
     */
    public record Turn(
            Episode episode, FaultPlan plan, int requestsPerElection, boolean isPatient) {}

    /** An episode that should end with a snapshot, because a node misses so many writes. */
    private record SnapshotTrial(SeriesRotation.Place place, int writes) {}

    /** Some turns of one cluster. Each is planned when it comes, for the cluster as it is then. */
    public static final class Storm {
        private final int number;
        private final List<Episode> drawn;
        private final Deque<Episode> drawnLeft;
        private final SplittableRandom seeds;
        private int seriesTurnsLeft;
        private double seriesCredit = 0.5;
        private @Nullable SnapshotTrial trial;

        private Storm(int number, long seed, List<Episode> drawn, int seriesTurns) {
            this.number = number;
            this.drawn = drawn;
            this.drawnLeft = new ArrayDeque<>(drawn);
            this.seeds = new SplittableRandom(seed);
            this.seriesTurnsLeft = seriesTurns;
        }

        /** Restarts take much of the processor, so two of five storms draw none. */
        public boolean restarts() {
            return number % 5 != 2 && number % 5 != 4;
        }

        /** Adds an episode with this goal in front of the drawn ones. */
        public void beginWith(CoverageGoal goal) {
            Episodes.ALL.stream()
                    .filter(one -> one.goal() == goal)
                    .limit(1)
                    .forEach(drawnLeft::addFirst);
        }

        /**
         * Busy episodes get no more load than others, because the clocks would have to slow down.
         */
        private Turn turn(Episode episode, FaultPlan plan) {
            boolean isPatient = number % 2 == 0 ^ number % 8 >= 4;
            return episode.isDirected()
                    ? new Turn(episode, plan, REQUESTS_BESIDE_DIRECTED, false)
                    : new Turn(episode, plan, StormPlanner.requestsPerElection(number), isPatient);
        }
    }

    private final PrimitiveIterator.OfLong stormSeeds;
    private final SplittableRandom seriesSeeds;
    private final boolean specializes;
    private final StormMixer mixer;
    private final SeriesRotation rotation;
    private final SnapshotThreshold threshold = new SnapshotThreshold();
    private final EpisodeCoverage coverage = new EpisodeCoverage();
    private boolean isMature;
    private int stormCount;

    /**
     * @param stormSeeds one for each storm
     * @param specializes whether a cluster with changes of members or with power losses plays only
     *     the series for those, because other clusters play the rest
     */
    public EpisodeAgenda(
            long seed,
            PrimitiveIterator.OfLong stormSeeds,
            OutlinePosition start,
            boolean specializes) {
        this.stormSeeds = stormSeeds;
        this.seriesSeeds = new SplittableRandom(seed);
        this.specializes = specializes;
        this.mixer = new StormMixer(seed);
        this.rotation = new SeriesRotation(start);
    }

    public synchronized boolean hasNextStorm() {
        return stormSeeds.hasNext();
    }

    /** Returns null if the search has had all its storms. */
    public synchronized @Nullable Storm nextStorm(ClusterCapabilities cluster) {
        if (!hasNextStorm()) {
            return null;
        }
        List<Episode> drawn = mixer.draw(stormCount, Episodes.drawnOn(withFastClocks(cluster)));
        return new Storm(stormCount++, stormSeeds.nextLong(), drawn, StormMixer.EPISODES);
    }

    /** Returns a few turns of the series. They do not count as a storm of the search. */
    public static Storm briefStorm() {
        return new Storm(0, 0, List.of(), TURNS_OF_BRIEF_STORM);
    }

    /**
     * Returns null at the end of the storm.
     *
     * @param restarts whether a drawn episode may restart nodes
     */
    public synchronized @Nullable Turn next(
            Storm storm, ClusterCapabilities cluster, boolean restarts) {
        if (storm.seriesTurnsLeft == 0) {
            return null;
        }
        coverage.addPossible(Episodes.possibleOn(cluster));
        storm.seriesCredit += seriesShare(storm, cluster);
        Turn turn = storm.seriesCredit >= 1 ? nextOfSeries(storm, cluster) : null;
        storm.seriesCredit %= 1;
        if (turn == null) {
            turn =
                    nextDrawn(
                            storm,
                            withFastClocks(
                                    restarts ? cluster : cluster.without(FaultKind::restarts)));
        }
        // The faults that the user has chosen may allow no drawn episode.
        if (turn == null && !specializes) {
            turn = nextOfSeries(storm, cluster);
        }
        if (turn != null) {
            coverage.addPlayed(turn.episode);
        }
        return turn;
    }

    private double seriesShare(Storm storm, ClusterCapabilities cluster) {
        if (storm.drawn.isEmpty() || (specializes && cluster.changesMembers())) {
            return 1;
        }
        return isMature || threshold.hasSeenSnapshot() ? MATURE_SHARE : YOUNG_SHARE;
    }

    private static @Nullable Turn nextDrawn(Storm storm, ClusterCapabilities cluster) {
        while (!storm.drawnLeft.isEmpty()) {
            Episode episode = storm.drawnLeft.remove();
            FaultPlan plan = StormPlanner.repeating(episode, storm.seeds.nextLong(), cluster, 0);
            if (episode.isPossibleOn(cluster) && !plan.faults().isEmpty()) {
                return storm.turn(episode, plan);
            }
        }
        return null;
    }

    private @Nullable Turn nextOfSeries(Storm storm, ClusterCapabilities cluster) {
        SeriesRotation.Place place = nextPlace(cluster);
        if (place == null) {
            return null;
        }
        Episode episode = place.episode();
        PlanBuilder plan =
                new PlanBuilder(
                        seriesSeeds.nextLong(),
                        episode.isDirected() ? cluster : withFastClocks(cluster));
        plan.snapshotWrites =
                cluster.hearsRaft() ? threshold.writes() : SnapshotThreshold.BLIND_GUESS;
        episode.write(plan);
        if (episode.goal() == CoverageGoal.SNAPSHOT && cluster.hearsRaft()) {
            storm.trial = new SnapshotTrial(place, plan.snapshotWrites);
        }
        storm.seriesTurnsLeft--;
        return storm.turn(episode, plan.build());
    }

    private SeriesRotation.@Nullable Place nextPlace(ClusterCapabilities cluster) {
        int size = cluster.members().size();
        String kind = Integer.toString(size);
        Predicate<Episode> isWanted =
                one -> one.goal() != CoverageGoal.SNAPSHOT || !threshold.isOutOfReach();
        if (specializes && cluster.changesMembers()) {
            isWanted = one -> one.needs().changesMembers();
        } else if (specializes && cluster.cutsPower() && size >= 3) {
            isWanted = isWanted.and(Episode::prefersPowerLoss);
            // What a node has saved does not depend on the size.
            kind = "power";
        }
        return rotation.next(cluster, kind, isWanted);
    }

    private static ClusterCapabilities withFastClocks(ClusterCapabilities cluster) {
        return cluster.within(Episodes.faultsWithFastClocks());
    }

    /**
     * Takes what a storm's cluster has reached by the end of a turn.
     *
     * @param sawSnapshot whether a snapshot was sent in that turn
     */
    public synchronized void ended(
            Storm storm, GoalCounts goals, Set<String> constellations, boolean sawSnapshot) {
        if (!storm.drawn.isEmpty()) {
            mixer.reached(storm.drawn, goals, constellations);
        }
        SnapshotTrial trial = storm.trial;
        storm.trial = null;
        if (trial != null && threshold.tried(trial.writes, sawSnapshot)) {
            rotation.repeat(trial.place);
        }
    }

    /** Gives the series their larger share from now on. */
    public synchronized void assumeMature() {
        isMature = true;
    }

    /** Returns whether even the longest absence has led to no snapshot. */
    public synchronized boolean lacksSnapshots() {
        return threshold.isOutOfReach();
    }

    public synchronized OutlinePosition position() {
        return rotation.position();
    }

    public synchronized int stormCount() {
        return stormCount;
    }

    public synchronized Set<String> constellations() {
        return mixer.constellations();
    }

    public EpisodeCoverage coverage() {
        return coverage;
    }
}
