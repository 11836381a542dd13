package raft.harness.storms;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.Promise;
import raft.harness.shards.Shard;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * What the user has asked of a search.
 *
 * @param sizes the members of a small and of a large cluster, which may be the same
 * @param workload null for the search's own
 * @param time after this much of the nodes' time, a storm begins no further episode; null for the
 *     search's own limit
 * @param count the number of storms of all shards together
 * @param widthMax the most clusters at a time
 * @param shrinking the least time for each finding; zero to leave its plan as it is
 */
public record SearchOptions(
        List<List<String>> sizes,
        @Nullable String workload,
        @Nullable Duration time,
        Set<Promise> waived,
        long firstSeed,
        long count,
        Shard shard,
        Duration budget,
        int widthMax,
        Duration shrinking,
        End end) {
    /** Which finding ends a search before its budget does. */
    public enum End {
        ANY_FINDING,
        /** One that no waived promise would take out of the way. */
        DEEP_FINDING,
        NO_FINDING
    }

    /** Returns whether the user has chosen the number of storms. */
    boolean hasCount() {
        return count < Integer.MAX_VALUE;
    }

    /** Returns a seed of this shard, counted from 0. */
    long seed(long number) {
        return firstSeed + shard.number() - 1 + number * shard.of();
    }
}
