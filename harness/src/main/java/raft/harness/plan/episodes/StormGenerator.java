package raft.harness.plan.episodes;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.GoalCounts;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Chooses the storms of a search in real time, with feedback. Thread-safe.
 *
 * <p>The first storms have every episode once. Of the later ones, a third vary a storm that has
 * reached new states of the logs. Another third have only a few kinds of episode, and among them
 * one whose goal is still missing.
 */
public final class StormGenerator {
    private static final int EPISODES = 18;
    private static final int FRUITFUL_MAX = 8;
    private static final int PLAIN_STORMS = 3;

    /**
     * The episodes of one storm. Each is planned when its turn comes, for the cluster as it is
     * then.
     */
    public static final class EpisodeQueue {
        private final int number;
        private final List<Episode> all;
        private final Deque<Episode> left;
        private final SplittableRandom random;

        private EpisodeQueue(int number, long seed, List<Episode> all) {
            this.number = number;
            this.all = all;
            this.left = new ArrayDeque<>(all);
            this.random = new SplittableRandom(seed);
        }

        /** Returns the faults of the next possible episode, or null. */
        public @Nullable FaultPlan next(ClusterCapabilities whole) {
            ClusterCapabilities cluster = whole.within(Episodes.ownFaultsInRealTime());
            for (Episode episode = left.poll(); episode != null; episode = left.poll()) {
                FaultPlan plan = StormPlanner.repeating(episode, random.nextLong(), cluster, 0);
                if (episode.needs().areMetBy(cluster) && !plan.faults().isEmpty()) {

                    return plan;
                }
            }
            return null;
        }

        /** Busy episodes get no more than others, because the clocks would have to slow down. */
        public int requestsPerElection() {
            return StormPlanner.requestsPerElection(number);
        }

        /** Returns whether clients wait for an answer through several elections. */
        public boolean isPatient() {
            return number % 2 == 0 ^ number % 8 >= 4;
        }

        /** Restarts take much of the processor, so two of five storms have none. */
        public boolean restarts() {
            return number % 5 != 2 && number % 5 != 4;
        }

        /** Adds an episode with this goal at the front. */
        public void beginWith(CoverageGoal goal) {
            Episodes.ALL.stream()
                    .filter(one -> one.goal() == goal)
                    .limit(1)
                    .forEach(left::addFirst);
        }
    }

    private final PrimitiveIterator.OfLong seeds;
    private final Random random;
    private final List<EpisodeQueue> fruitful = new ArrayList<>();
    private final Set<String> seen = new HashSet<>();
    private final GoalCounts goals = new GoalCounts();
    private int count;

    /**
     * @param seeds one for each storm
     */
    public StormGenerator(long firstSeed, PrimitiveIterator.OfLong seeds) {
        this.seeds = seeds;
        this.random = new Random(firstSeed);
    }

    public synchronized boolean hasNext() {
        return seeds.hasNext();
    }

    /** Returns null if the search has had all its storms. */
    public synchronized @Nullable EpisodeQueue next(ClusterCapabilities cluster) {
        if (!hasNext()) {
            return null;
        }
        List<Episode> episodes =
                episodes(Episodes.possibleOn(cluster.within(Episodes.ownFaultsInRealTime())));
        return new EpisodeQueue(count++, seeds.nextLong(), episodes);
    }

    private List<Episode> episodes(List<Episode> possible) {
        if (count >= PLAIN_STORMS && !fruitful.isEmpty() && random.nextInt(3) == 0) {
            return anyOf(fruitful).all.stream()
                    .map(one -> random.nextInt(4) == 0 ? anyOf(possible) : one)
                    .toList();
        }
        List<Episode> chosen = new ArrayList<>(possible);
        Collections.shuffle(chosen, random);
        if (count >= PLAIN_STORMS && random.nextBoolean()) {
            chosen.stream().filter(this::isMissing).findFirst().ifPresent(chosen::addFirst);
            chosen = chosen.subList(0, Math.min(chosen.size(), 2 + random.nextInt(4)));
        }
        List<Episode> episodes = new ArrayList<>(chosen);
        while (episodes.size() < EPISODES) {
            episodes.add(anyOf(chosen));
        }
        return episodes;
    }

    private boolean isMissing(Episode episode) {
        return goals.isWatched(episode.goal()) && goals.count(episode.goal()) == 0;
    }

    private <T> T anyOf(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }

    /** Takes what a storm's cluster has reached so far. */
    public synchronized void reached(
            EpisodeQueue storm, GoalCounts counts, Set<String> constellations) {
        goals.addAll(counts);
        if (seen.addAll(constellations) && !fruitful.contains(storm)) {
            fruitful.add(storm);
        }
        if (fruitful.size() > FRUITFUL_MAX) {
            fruitful.removeFirst();
        }
    }

    public synchronized int stormCount() {
        return count;
    }

    public synchronized Set<String> constellations() {
        return Set.copyOf(seen);
    }
}
