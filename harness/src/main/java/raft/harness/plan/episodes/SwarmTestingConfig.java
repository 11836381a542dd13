package raft.harness.plan.episodes;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.FaultKind;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The random subset of faults, groups of fault sequences and load that one cluster of a search
 * uses. A bug often needs much of one feature, and others would disturb it (Groce et al., Swarm
 * Testing, 2012).
 */
public final class SwarmTestingConfig {
    private static final double FAULT_SHARE = 0.5;
    private static final double GROUP_SHARE = 0.7;

    /** One hot key, mostly reads, and many keys that are written. */
    private static final List<String> WORKLOADS =
            List.of(
                    "register:keys=1,per-key=60",
                    "register:keys=3,per-key=16,reads=70",
                    "register:keys=20,per-key=8,reads=0");

    private static final List<Integer> REQUESTS_PER_ELECTION = List.of(4, 8, 30, 80);

    /** Real nodes must keep up with their clocks. */
    private static final int REAL_REQUESTS_MAX = 14;

    private final Random random;
    final Set<FaultKind> favourites = EnumSet.noneOf(FaultKind.class);
    private final List<List<Episode>> groups = new ArrayList<>();
    private final int requestsPerElection;
    private final @Nullable String workload;

    public SwarmTestingConfig(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        Stream.of(FaultKind.values())
                .filter(_ -> random.nextDouble() < FAULT_SHARE)
                .forEach(favourites::add);
        EpisodeCatalogue.OF_SWARMS.stream()
                .filter(_ -> random.nextDouble() < GROUP_SHARE)
                .forEach(groups::add);
        requestsPerElection = anyOf(REQUESTS_PER_ELECTION);
        workload = random.nextBoolean() ? anyOf(WORKLOADS) : null;
    }

    /** Returns its registers; null for the usual ones. */
    public @Nullable String workload() {
        return workload;
    }

    /** Draws whether it has an ingredient that not every store can take. */
    public boolean drawsIngredient() {
        return random.nextInt(3) == 0;
    }

    int requestsPerElection(ExecutionMode mode) {
        return mode.repeatsExactly()
                ? requestsPerElection
                : Math.min(requestsPerElection, REAL_REQUESTS_MAX);
    }

    /** Returns null if none of its episodes is wanted. */
    @Nullable Episode next(Predicate<Episode> isWanted) {
        List<List<Episode>> possible =
                groups.stream()
                        .map(group -> group.stream().filter(isWanted).toList())
                        .filter(group -> !group.isEmpty())
                        .toList();
        return possible.isEmpty() ? null : anyOf(anyOf(possible));
    }

    private <T> T anyOf(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }
}
