package raft.harness.plan.episodes;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultPlan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * A simulated run that plays a few of the fault sequences which short random runs never pick. A run
 * depends only on its seed, so it cannot ask the {@link EpisodeSelector}. Instead, consecutive runs
 * of this kind go through these sequences round-robin.
 *
 * @param size the number of nodes
 * @param episodes by the ID of their first fault
 */
public record RoundRobinEpisodeRun(int size, FaultPlan plan, SortedMap<Long, Episode> episodes) {
    /** Nearly every episode is over after this time. */
    private static final long EPISODE_MILLIS = 8_000;

    /** Many programs cannot run with fewer nodes. */
    private static final int SIZE_MIN = 3;

    /**
     * Returns null if the cluster can play none of these episodes.
     *
     * @param number counts the tours of a search from 0
     * @param mayShrink whether it may use fewer nodes than {@code largest} has
     */
    public static @Nullable RoundRobinEpisodeRun of(
            long number, ClusterCapabilities largest, boolean mayShrink, long runMillis) {
        List<Episode> all = new ArrayList<>(EpisodeCatalogue.possibleOn(largest));
        all.removeAll(EpisodeCatalogue.weightedFor(largest));
        if (all.isEmpty()) {
            return null;
        }
        List<Episode> part =
                part(all, number, Math.clamp(runMillis / EPISODE_MILLIS, 1, all.size()));
        int size = largest.members().size();
        if (mayShrink) {
            int least = Math.max(SIZE_MIN, part.getLast().needs().nodesMin());
            size = new SplittableRandom(number).nextInt(least, size + 1);
        }
        PlanBuilder plan =
                new PlanBuilder(
                        number,
                        ClusterCapabilities.inVirtualTime(
                                largest.members().subList(0, size), largest.faults()));
        SortedMap<Long, Episode> episodes = new TreeMap<>();
        // Most episodes are so short that the run has time for them again, with other timings.
        for (Episode episode : Iterables.concat(part, part, part)) {
            episodes.put(plan.nextId(), episode);
            episode.write(plan);
            plan.rest();
        }
        return new RoundRobinEpisodeRun(size, plan.build(), episodes);
    }

    /**
     * Episodes that need many nodes share their tours, so that the others get small clusters too.
     */
    private static List<Episode> part(List<Episode> all, long number, int length) {
        int toursPerLap = Math.ceilDiv(all.size(), length);
        Random lap = new Random(number / toursPerLap);
        Collections.shuffle(all, lap);
        all.sort(Comparator.comparingInt(one -> one.needs().nodesMin()));
        List<List<Episode>> parts = new ArrayList<>(Lists.partition(all, length));
        Collections.shuffle(parts, lap);
        return parts.get(Math.floorMod(number, toursPerLap));
    }
}
