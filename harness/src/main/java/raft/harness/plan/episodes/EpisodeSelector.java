package raft.harness.plan.episodes;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.GoalCounts;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * Selects the fault sequence that a running cluster of a search gets next, from all {@link
 * EpisodeCatalogue}. Thread-safe.
 *
 * <p>The {@link SimpleEpisode}s come first. Then a share of the sequences comes in turn from the
 * {@link EpisodeRotation}, and the rest at random from the {@link CoverageGuidedMixer}. Random ones
 * find the bugs of new Raft implementations sooner, so the rotation gets a small share until the
 * implementation has shown the features of a mature one. A mature one also gets, between its turns,
 * the sequences of the cluster's {@link SwarmTestingConfig}, and those whose coverage goal is still
 * missing.
 */
public final class EpisodeSelector {
    public static final int SIMPLE_CASE_COUNT = SimpleEpisode.ALL.size();

    private static final double YOUNG_SHARE = 0.1;
    private static final double MATURE_SHARE = 0.8;
    private static final double EVEN_SHARE = 0.5;
    private static final double SWARM_SHARE = 0.35;
    private static final int TURNS_OF_BRIEF_STORM = 5;

    /** One of so many turns aims at a missing goal, once the first storms have had their chance. */
    private static final int TURNS_PER_AIMED_ONE = 6;

    private static final int STORMS_BEFORE_AIMING = 3;
    private static final int TURNS_PER_OUTAGE = 6;
    private static final int TURNS_PER_DAMAGE = 5;
    private static final Episode DAMAGED_FILE = new DamagedFile();

    /** The requests of a directed episode must find free clients. */
    private static final int REQUESTS_BESIDE_DIRECTED = 4;

    /**
     * An episode, with its faults and its load.
     *
     * @param isPatient whether clients wait for an answer through several elections
     */
    public record Turn(
            Episode episode, FaultPlan plan, int requestsPerElection, boolean isPatient) {

        /** A directed episode gets its own load. */
        static Turn of(
                Episode episode, FaultPlan plan, int requestsPerElection, boolean isPatient) {
            return episode.isDirected()
                    ? new Turn(episode, plan, REQUESTS_BESIDE_DIRECTED, false)
                    : new Turn(episode, plan, requestsPerElection, isPatient);
        }
    }

    /** An episode that should end with a snapshot, after this absence. */
    private record SnapshotTrial(EpisodeRotation.Place place, EventsMissedWhileAbsent absence) {}

    /** Some turns of one cluster. Each is planned when it comes, for the cluster as it is then. */
    public static final class Storm {
        private final int number;
        private final List<Episode> drawn;
        private final Deque<Episode> drawnLeft;
        private final SplittableRandom seeds;
        private int seriesTurnsLeft;
        private double seriesCredit = 0.5;
        private ExecutionMode mode = ExecutionMode.REAL;

        private boolean sparesRestarts;
        private @Nullable SnapshotTrial trial;
        private @Nullable SwarmTestingConfig swarm;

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

        private boolean holdsThreads() {
            return number % 3 == 2;
        }

        /**
         * Sets the mode. Virtual time has turns to spare, for drawn episodes and for the long
         * series.
         */
        public void playIn(ExecutionMode present) {
            mode = present;
        }

        /** While this holds, no episode restarts a node, unless there is no other fault. */
        public void spareRestarts(boolean spares) {
            sparesRestarts = spares;
        }

        /** Gives a share of its turns to the swarm of its cluster. */
        public void share(SwarmTestingConfig ofCluster) {
            swarm = ofCluster;
        }

        /** Adds an episode with this goal in front of the drawn ones. */
        public void beginWith(CoverageGoal goal) {
            EpisodeCatalogue.ALL.stream()
                    .filter(one -> one.goal() == goal)
                    .limit(1)
                    .forEach(drawnLeft::addFirst);
        }

        /**
         * Busy episodes get no more load than others, because the clocks would have to slow down.
         */
        private Turn turn(Episode episode, FaultPlan plan) {
            boolean isPatient = number % 2 == 0 ^ number % 8 >= 4;
            return Turn.of(
                    episode, plan, EpisodeChainPlanner.requestsPerElection(number), isPatient);
        }
    }

    private final PrimitiveIterator.OfLong stormSeeds;
    private final SplittableRandom random;

    /** How often each episode has ended a cluster with a finding that was known. */
    private final Multiset<Episode> repeaters = HashMultiset.create();

    private final boolean specializes;
    private final CoverageGuidedMixer mixer;
    private final EpisodeRotation rotation;
    private final SnapshotThresholdEstimator threshold = new SnapshotThresholdEstimator();
    private final PlayedEpisodeTally coverage = new PlayedEpisodeTally();
    private boolean isMature;

    /** Whether the Raft can transfer leadership, or the user has named only faults of swarms. */
    private boolean wantsSwarms;

    private int stormCount;
    private int outageChanceCount;

    /**
     * @param stormSeeds one for each storm
     * @param specializes whether a cluster with changes of members or with power losses plays only
     *     the series for those, because other clusters play the rest
     */
    public EpisodeSelector(
            long seed,
            PrimitiveIterator.OfLong stormSeeds,
            OutlinePosition start,
            boolean specializes) {
        this.stormSeeds = stormSeeds;
        // Neighbouring seeds must share no storm.
        this.random = new SplittableRandom(seed);
        this.specializes = specializes;
        this.mixer = new CoverageGuidedMixer(random.nextLong());
        this.rotation = new EpisodeRotation(start);
    }

    public synchronized boolean hasNextStorm() {
        return stormSeeds.hasNext();
    }

    /** Returns null if the search has had all its storms. */
    public synchronized @Nullable Storm nextStorm(ClusterCapabilities cluster) {
        if (!hasNextStorm()) {
            return null;
        }
        List<Episode> drawn =
                mixer.draw(stormCount, EpisodeCatalogue.drawnOn(withFastClocks(cluster)));
        return new Storm(
                stormCount++,
                stormSeeds.nextLong() ^ random.nextLong(),
                drawn,
                CoverageGuidedMixer.EPISODES);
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
        coverage.addPossible(EpisodeCatalogue.possibleOn(cluster));
        wantsSwarms |=
                cluster.faults().contains(FaultKind.RAFT_ASK_TRANSFER)
                        || Collections.disjoint(
                                cluster.faults(), EpisodeCatalogue.faultsOfScripts());
        ClusterCapabilities able =
                storm.sparesRestarts ? cluster.without(FaultKind::restarts) : cluster;
        ClusterCapabilities affordable = restarts ? able : cluster.without(FaultKind::restarts);
        Turn turn = nextDamage(storm, able);
        turn = turn != null ? turn : nextOfSwarm(storm, affordable);
        turn = turn != null ? turn : nextAimed(storm, able);
        turn = turn != null ? turn : nextScripted(storm, able, affordable);
        if (turn != null) {
            coverage.addPlayed(turn.episode);
        }
        return turn;
    }

    private @Nullable Turn nextDamage(Storm storm, ClusterCapabilities cluster) {
        boolean isDue =
                DAMAGED_FILE.isPossibleOn(cluster)
                        && (EpisodeCatalogue.DAMAGE.containsAll(cluster.faults())
                                || random.nextInt(TURNS_PER_DAMAGE) == 0);
        if (!isDue) {
            return null;
        }
        PlanBuilder plan = builder(cluster, random.nextLong());
        DAMAGED_FILE.write(plan);
        return storm.turn(DAMAGED_FILE, plan.build());
    }

    private @Nullable Turn nextOfSwarm(Storm storm, ClusterCapabilities cluster) {
        SwarmTestingConfig swarm = storm.swarm;
        if (swarm == null || !playsSwarms()) {
            return null;
        }
        // Fast clocks cannot race.
        ClusterCapabilities able =
                storm.mode.repeatsExactly()
                        ? cluster
                        : cluster.without(kind -> kind.family() == FaultKind.Family.CLOCK);
        Predicate<Episode> isWanted =
                one ->
                        one.isPossibleOn(able)
                                && (one.goal() != CoverageGoal.SNAPSHOT
                                        || threshold.hasSeenSnapshot()
                                        || !able.hearsRaft())
                                && (!specializes
                                        || one.needs().changesMembers() == able.changesMembers());
        EpisodeCatalogue.OF_SWARMS.forEach(
                group -> coverage.addPossible(group.stream().filter(isWanted).toList()));
        Episode episode = random.nextDouble() < SWARM_SHARE ? swarm.next(isWanted) : null;
        if (episode == null || isAvoided(episode)) {
            return null;
        }
        PlanBuilder plan = builder(able, random.nextLong());
        plan.favourites.retainAll(swarm.favourites);
        episode.write(plan);
        FaultPlan faults = probed(plan, episode);
        return faults.faults().isEmpty()
                ? null
                : new Turn(episode, faults, swarm.requestsPerElection(storm.mode), false);
    }

    private @Nullable Turn nextAimed(Storm storm, ClusterCapabilities cluster) {
        if (storm.swarm == null
                || !playsSwarms()
                || storm.number < STORMS_BEFORE_AIMING
                || (specializes && cluster.changesMembers())
                || random.nextInt(TURNS_PER_AIMED_ONE) > 0) {
            return null;
        }
        ClusterCapabilities able = storm.mode.repeatsExactly() ? cluster : withFastClocks(cluster);
        Episode episode = mixer.aim(EpisodeCatalogue.drawnOn(able));
        FaultPlan plan =
                episode == null || isAvoided(episode)
                        ? FaultPlan.NONE
                        : plan(episode, storm, able, random.nextLong());
        return episode == null || plan.faults().isEmpty() ? null : storm.turn(episode, plan);
    }

    /** Swarms halve the elections per minute, and the bugs of young Rafts need many elections. */
    public synchronized boolean playsSwarms() {
        return wantsSwarms || seemsMature();
    }

    private boolean seemsMature() {
        return isMature || threshold.hasSeenSnapshot();
    }

    private @Nullable Turn nextScripted(
            Storm storm, ClusterCapabilities cluster, ClusterCapabilities affordable) {
        storm.seriesCredit += seriesShare(storm, cluster);
        Turn turn = storm.seriesCredit >= 1 ? nextOfSeries(storm, cluster) : null;
        storm.seriesCredit %= 1;
        if (turn == null) {
            turn = nextDrawn(storm, withFastClocks(affordable));
        }
        // The faults that the user has chosen may allow no drawn episode.
        if (turn == null && !specializes) {
            turn = nextOfSeries(storm, cluster);
        }
        return turn;
    }

    /** Returns a turn that aims at {@code --max-outage}, if one is due; otherwise null. */
    public synchronized @Nullable Turn nextOutage(Duration limit, ClusterCapabilities cluster) {
        int number = outageChanceCount++;
        return number % TURNS_PER_OUTAGE == 0
                ? Probes.ofOutage(limit, number / TURNS_PER_OUTAGE, cluster)
                : null;
    }

    /** Returns a simple case that no cluster has played yet, or null. */
    public synchronized @Nullable Turn nextSimple(Storm storm, ClusterCapabilities cluster) {
        EpisodeRotation.Place place = rotation.nextSimple(cluster, !storm.sparesRestarts);
        if (place == null) {
            return null;
        }
        coverage.addPossible(EpisodeCatalogue.possibleOn(cluster));
        coverage.addPlayed(place.episode());
        return planned(place, storm, cluster);
    }

    /** Returns how many of the simple cases that this cluster can play have not begun yet. */
    public synchronized int simpleCasesLeft(ClusterCapabilities cluster) {
        return rotation.simpleCasesLeft(cluster).size();
    }

    /** Makes an episode rarer, because it has shown a known finding again. */
    public synchronized void avoid(Episode episode) {
        repeaters.add(episode);
    }

    private boolean isAvoided(Episode episode) {
        return random.nextInt(1 + 3 * repeaters.count(episode)) > 0;
    }

    private double seriesShare(Storm storm, ClusterCapabilities cluster) {
        if (storm.drawn.isEmpty() || (specializes && cluster.changesMembers())) {
            return 1;
        }
        if (!seemsMature()) {
            return YOUNG_SHARE;
        }
        return storm.mode.repeatsExactly() ? EVEN_SHARE : MATURE_SHARE;
    }

    private @Nullable Turn nextDrawn(Storm storm, ClusterCapabilities cluster) {
        while (!storm.drawnLeft.isEmpty()) {
            Episode episode = storm.drawnLeft.remove();
            if (episode.isPossibleOn(cluster)
                    && !cluster.faults().isEmpty()
                    && !isAvoided(episode)) {
                FaultPlan plan = plan(episode, storm, cluster, storm.seeds.nextLong());
                // Without its restarts, an episode may be left with nothing but late threads.
                boolean isEmpty =
                        plan.faults().isEmpty()
                                || (storm.sparesRestarts
                                        && plan.faults().stream()
                                                .allMatch(fault ->
                                                        fault.kind() == FaultKind.PAUSE_THREADS));
                if (!isEmpty) {
                    return storm.turn(episode, plan);
                }
            }
        }
        return null;
    }

    private @Nullable Turn nextOfSeries(Storm storm, ClusterCapabilities cluster) {
        EpisodeRotation.Place place;
        do {
            place = nextPlace(storm, cluster);
        } while (place != null && isAvoided(place.episode()));
        if (place == null) {
            return null;
        }
        storm.seriesTurnsLeft--;
        return planned(
                place, storm, place.episode().isDirected() ? cluster : withFastClocks(cluster));
    }

    private Turn planned(EpisodeRotation.Place place, Storm storm, ClusterCapabilities cluster) {
        Episode episode = place.episode();
        if (episode.goal() == CoverageGoal.SNAPSHOT && cluster.hearsRaft()) {
            storm.trial = new SnapshotTrial(place, threshold.absence());
        }
        return storm.turn(episode, plan(episode, storm, cluster, random.nextLong()));
    }

    private PlanBuilder builder(ClusterCapabilities cluster, long seed) {
        PlanBuilder plan = new PlanBuilder(seed, cluster);
        plan.snapshotAbsence =
                cluster.hearsRaft() ? threshold.absence() : SnapshotThresholdEstimator.BLIND_GUESS;
        return plan;
    }

    private FaultPlan plan(Episode episode, Storm storm, ClusterCapabilities cluster, long seed) {
        PlanBuilder plan = builder(cluster, seed);
        if (!(episode instanceof SimpleEpisode)) {
            plan.resets = plan.onceIn(4);
            // Late threads would spoil the timing of most outlines.
            if (storm.holdsThreads() && (!episode.isDirected() || plan.onceIn(3))) {
                plan.setClients(
                        plan.holdThreads(),
                        plan.onceIn(6) ? ClientPattern.BURST : ClientPattern.USUAL);
            }
        }
        episode.write(plan);
        return episode instanceof SimpleEpisode ? plan.build() : probed(plan, episode);
    }

    /**
     * Some harm needs a node that hears the others at once, so half of the plans stay as they are.
     * A young Raft without pre-votes needs the time for its elections, so it gets fewer probes.
     */
    private FaultPlan probed(PlanBuilder plan, Episode episode) {
        return plan.onceIn(playsSwarms() || plan.cluster.hasPreVote() ? 2 : 6)
                ? Probes.withDeafRestarts(plan.build(), episode, plan.cluster)
                : plan.build();
    }

    private EpisodeRotation.@Nullable Place nextPlace(Storm storm, ClusterCapabilities cluster) {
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
        // The outlines with restarts must keep their places in the whole list.
        return rotation.next(
                cluster, storm.sparesRestarts ? kind + "/no-restarts" : kind, isWanted, storm.mode);
    }

    private static ClusterCapabilities withFastClocks(ClusterCapabilities cluster) {
        return cluster.within(EpisodeCatalogue.faultsWithFastClocks());
    }

    /**
     * Takes what a storm's cluster has reached by the end of a turn.
     *
     * @param sawSnapshot whether a snapshot was sent in that turn
     */
    public synchronized void ended(
            Storm storm, GoalCounts goals, Set<String> constellations, boolean sawSnapshot) {
        coverage.addReached(goals.reached());
        coverage.addReached(constellations);
        if (!storm.drawn.isEmpty()) {
            mixer.reached(storm.drawn, goals, constellations);
        }
        SnapshotTrial trial = storm.trial;
        storm.trial = null;
        if (trial == null || !threshold.tried(trial.absence, sawSnapshot)) {
            return;
        }
        // Many Rafts have no snapshots, so the longest absences must not come before all else.
        if (trial.place.episode().isDirected()
                || threshold.absence().writes() < SnapshotThresholdEstimator.MAX) {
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

    public PlayedEpisodeTally coverage() {
        return coverage;
    }
}
