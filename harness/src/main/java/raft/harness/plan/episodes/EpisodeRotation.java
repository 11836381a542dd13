package raft.harness.plan.episodes;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Goes through the {@link SimpleEpisode}s, and then through the series of fault sequences in {@link
 * EpisodeCatalogue}, in turn. Each series has a list for each kind of cluster, and the list with
 * the fewest turns goes next. The seed orders the lists, but promising sequences tend to come
 * early. Timing is partly luck, so every third turn repeats a sequence from the head of its list.
 * The seed and the counts of turns are the whole position, so a later search can continue from
 * them.
 */
final class EpisodeRotation {
    /** The seed moves an episode back by up to so many ranks. */
    private static final double RANK_SPREAD = 2.5;

    /** An episode, and the name of its list. */
    record Place(Episode episode, String list) {}

    private final OutlinePosition start;
    private final Map<String, Integer> turns;

    EpisodeRotation(OutlinePosition start) {
        this.start = start;
        this.turns = new TreeMap<>(start.turns());
    }

    /**
     * Returns null if all that this cluster can play have had their turn.
     *
     * @param restarts false if the cases with restarts must wait
     */
    @Nullable Place nextSimple(ClusterCapabilities cluster, boolean restarts) {
        return simpleCasesLeft(cluster).stream()
                .filter(place ->
                        restarts
                                || !(place.episode instanceof SimpleEpisode simple
                                        && simple.restarts()))
                .findFirst()
                .map(this::taken)
                .orElse(null);
    }

    List<Place> simpleCasesLeft(ClusterCapabilities cluster) {
        return ordered(SimpleEpisode.ALL, OutlinePosition.SIMPLE, cluster).stream()
                .map(one -> new Place(one, OutlinePosition.SIMPLE + one))
                .filter(place -> turns.getOrDefault(place.list, 0) == 0)
                .toList();
    }

    /**
     * Returns null if the cluster can play no wanted episode.
     *
     * @param kind clusters of one kind share their lists
     */
    @Nullable Place next(
            ClusterCapabilities cluster,
            String kind,
            Predicate<Episode> isWanted,
            ExecutionMode mode) {
        Place next = null;
        double leastCost = Double.MAX_VALUE;
        for (EpisodeCatalogue.Series series : EpisodeCatalogue.SERIES) {
            String name = series.name() + "/" + kind;
            long turn = turns.getOrDefault(name, 0);
            int length = mode.repeatsExactly() ? series.length() : series.realLength();
            double cost = (turn + randomFor(name).nextDouble()) * length;
            List<Episode> list =
                    cost >= leastCost
                            ? List.of()
                            : ordered(series.episodes(), name, cluster).stream()
                                    .filter(isWanted)
                                    .toList();
            if (!list.isEmpty()) {
                leastCost = cost;
                next = new Place(episodeAt(turn, list, cluster.members().size()), name);
            }
        }
        return next == null ? null : taken(next);
    }

    private Place taken(Place place) {
        turns.merge(place.list, 1, Integer::sum);
        return place;
    }

    private SplittableRandom randomFor(String list) {
        return new SplittableRandom(
                new SplittableRandom(start.seed()).nextLong() + list.hashCode());
    }

    private List<Episode> ordered(List<Episode> all, String list, ClusterCapabilities cluster) {
        SplittableRandom random = randomFor(list).split();
        SortedMap<Double, Episode> byPlace = new TreeMap<>();
        all.forEach(one -> byPlace.put(place(one.rank(cluster.members().size()), random), one));
        return byPlace.values().stream().filter(one -> one.isPossibleOn(cluster)).toList();
    }

    /** A slow store gets only one or two turns of a list, so the best rank stays in front. */
    private static double place(int rank, SplittableRandom random) {
        return rank + random.nextDouble(rank == 0 ? 1 : RANK_SPREAD);
    }

    private Episode episodeAt(long turn, List<Episode> list, int size) {
        // The repetitions go 0, 1, 0, 2, 0, 1, 0, 3.
        long place = turn % 3 == 2 ? Long.numberOfTrailingZeros(turn / 3 + 1) : turn - turn / 3;
        boolean hasBetterHead = list.getFirst().rank(size) < list.getLast().rank(size);
        return list.get(
                Math.floorMod(
                        (hasBetterHead ? place : turn) * start.shards() + start.shard() - 1,
                        list.size()));
    }

    /** Gives a list its last turn back. */
    void repeat(Place place) {
        turns.merge(place.list, -1, Integer::sum);
    }

    OutlinePosition position() {
        return new OutlinePosition(
                start.seed(), start.shard(), start.shards(), new TreeMap<>(turns));
    }
}
