package raft.harness.plan.episodes;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Works through the series of {@link Episodes}. Each has a list for each kind of cluster, and the
 * list with the fewest turns goes next. Timing is partly luck, so every third turn repeats an
 * episode from the head of its list. The counts of turns are the whole position, so a later search
 * can continue from them.
 */
final class SeriesRotation {
    /** An episode, and the name of its list. */
    record Place(Episode episode, String list) {}

    private final int shard;
    private final int shardCount;
    private final Map<String, Integer> turns;

    SeriesRotation(OutlinePosition start) {
        this.shard = start.shard();
        this.shardCount = start.shards();
        this.turns = new TreeMap<>(start.turns());
    }

    /**
     * Returns null if the cluster can play no wanted episode.
     *
     * @param kind clusters of one kind share their lists
     */
    @Nullable Place next(ClusterCapabilities cluster, String kind, Predicate<Episode> isWanted) {
        Place next = null;
        long leastCost = Long.MAX_VALUE;
        for (Episodes.Series series : Episodes.SERIES) {
            String name = series.name() + "/" + kind;
            List<Episode> list = series.on(cluster).stream().filter(isWanted).toList();
            long turn = turns.getOrDefault(name, 0);
            long cost = (turn + 1) * series.length();
            if (!list.isEmpty() && cost < leastCost) {
                leastCost = cost;
                next = new Place(episodeAt(turn, list), name);
            }
        }
        if (next != null) {
            turns.merge(next.list, 1, Integer::sum);
        }
        return next;
    }

    private Episode episodeAt(long turn, List<Episode> list) {
        // The repetitions go 0, 1, 0, 2, 0, 1, 0, 3.
        long place = turn % 3 == 2 ? Long.numberOfTrailingZeros(turn / 3 + 1) : turn - turn / 3;
        return list.get(Math.floorMod(place * shardCount + shard - 1, list.size()));
    }

    /** Gives a list its last turn back. */
    void repeat(Place place) {
        turns.merge(place.list, -1, Integer::sum);
    }

    OutlinePosition position() {
        return new OutlinePosition(shard, shardCount, new TreeMap<>(turns));
    }
}
