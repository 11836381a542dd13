package raft.harness.plan.episodes;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultPlan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Decides which {@link Outline} a cluster plays next. Thread-safe.
 *
 * <p>Each operation has a list for each kind of cluster. The operation with the fewest turns goes
 * next. Timing is partly luck, so every third turn repeats an outline from the head of its list.
 * The counts of turns are the whole position, so a later search can continue from them.
 */
public final class OutlineAgenda {
    /** The first guess of how many writes a node must miss to need a snapshot. */
    private static final int SNAPSHOT_WRITES_MIN = 40;

    /** If a node has missed this many without getting a snapshot, the search gives up on them. */
    public static final int SNAPSHOT_WRITES_MAX = 640;

    /** Without readable messages, nothing corrects the guess. */
    private static final int SNAPSHOT_WRITES_BLIND = 160;

    /**
     * An outline that a cluster plays.
     *
     * @param list the list from which it comes
     * @param snapshotWrites 0 unless the messages should show a snapshot
     */
    public record Turn(Outline outline, FaultPlan plan, String list, int snapshotWrites) {}

    private final SplittableRandom seeds;
    private final int shardIndex;
    private final int shardCount;
    private final Map<String, Integer> turns;
    private final Map<String, Integer> lengths = new HashMap<>();
    private final SetMultimap<String, Outline> played = HashMultimap.create();

    private int snapshotWrites = SNAPSHOT_WRITES_MIN;
    private boolean hasSeenSnapshot;
    private boolean hasMissedLongest;

    public OutlineAgenda(long seed, OutlinePosition start) {
        this.seeds = new SplittableRandom(seed);
        this.shardIndex = start.shard() - 1;
        this.shardCount = start.shards();
        this.turns = new TreeMap<>(start.turns());
    }

    /**
     * Returns null if the cluster can play no outline.
     *
     * @param isSpecialized whether it should use only its changes of members or its power losses,
     *     because other clusters play the rest
     */
    public synchronized @Nullable Turn next(ClusterCapabilities cluster, boolean isSpecialized) {
        Map<String, List<Outline>> lists = lists(cluster, isSpecialized);
        lists.forEach((name, list) -> lengths.put(name, list.size()));
        var chosen =
                lists.entrySet().stream()
                        .min(
                                Comparator.comparingInt(
                                        list ->
                                                (turns.getOrDefault(list.getKey(), 0) + 1)
                                                        * list.getValue()
                                                                .getFirst()
                                                                .operation()
                                                                .length()))
                        .orElse(null);
        if (chosen == null) {
            return null;
        }
        long turn = turns.merge(chosen.getKey(), 1, Integer::sum) - 1L;
        // The repetitions go 0, 1, 0, 2, 0, 1, 0, 3.
        long place = turn % 3 == 2 ? Long.numberOfTrailingZeros(turn / 3 + 1) : turn - turn / 3;
        List<Outline> list = chosen.getValue();
        Outline outline = list.get(Math.floorMod(place * shardCount + shardIndex, list.size()));
        played.put(chosen.getKey(), outline);
        int writes = cluster.hearsRaft() ? snapshotWrites : SNAPSHOT_WRITES_BLIND;
        return new Turn(
                outline,
                OutlinePlanner.plan(outline, seeds.nextLong(), cluster, writes),
                chosen.getKey(),
                outline.operation().needsSnapshot() && cluster.hearsRaft() ? writes : 0);
    }

    private Map<String, List<Outline>> lists(ClusterCapabilities cluster, boolean isSpecialized) {
        Map<String, List<Outline>> lists = new LinkedHashMap<>();
        int size = cluster.members().size();
        boolean onlyMembers = isSpecialized && cluster.changesMembers();
        boolean onlyPower = isSpecialized && cluster.cutsPower() && size >= 3;
        // What a node has saved does not depend on the size.
        String kind = onlyPower ? "power" : Integer.toString(size);
        for (RaftOperation operation : RaftOperation.values()) {
            List<Outline> list = new ArrayList<>(Outline.of(operation, cluster));
            if (onlyMembers) {
                list.removeIf(_ -> !operation.changesMembers());
            } else if (onlyPower) {
                list.removeIf(one -> one.interruption() != Interruption.CRASH);
            }
            if (!list.isEmpty() && !(operation.needsSnapshot() && lacksSnapshots())) {
                lists.put(operation.name().toLowerCase(Locale.ROOT) + "/" + kind, list);
            }
        }
        return lists;
    }

    /** Takes the end of a turn. One that has missed its snapshot is repeated with more writes. */
    public synchronized void ended(Turn turn, boolean sawSnapshot) {
        hasSeenSnapshot |= sawSnapshot && turn.snapshotWrites > 0;
        if (sawSnapshot || turn.snapshotWrites < snapshotWrites) {
            return;
        }
        hasMissedLongest |= snapshotWrites == SNAPSHOT_WRITES_MAX;
        snapshotWrites =
                Math.min(
                        SNAPSHOT_WRITES_MAX,
                        hasSeenSnapshot ? snapshotWrites * 3 / 2 : snapshotWrites * 4);
        if (!hasMissedLongest) {
            turns.merge(turn.list, -1, Integer::sum);
        }
    }

    public synchronized boolean hasSeenSnapshot() {
        return hasSeenSnapshot;
    }

    /** Returns whether even the longest absence has led to no snapshot. */
    public synchronized boolean lacksSnapshots() {
        return hasMissedLongest && !hasSeenSnapshot;
    }

    public synchronized OutlinePosition position() {
        return new OutlinePosition(shardIndex + 1, shardCount, new TreeMap<>(turns));
    }

    /** Returns how many different outlines this search has played. */
    public synchronized int playedCount() {
        return played.size();
    }

    /** Returns how many outlines its clusters could have played. */
    public synchronized int knownCount() {
        return lengths.values().stream().mapToInt(length -> length).sum();
    }
}
