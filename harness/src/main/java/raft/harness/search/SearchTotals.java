package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.CoverageGaps;
import raft.harness.judge.CoverageTotals;
import raft.harness.judge.FaultTotals;
import raft.harness.judge.Outcome;
import raft.harness.plan.coverage.Coverage;
import raft.harness.virtual.sim.SimRun;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The sums of some runs of a search.
 *
 * @param unknownSeeds seeds whose check ended without a verdict
 * @param heapBytes heap in use, without objects created since the last garbage collection; 0 if the
 *     JVM does not report it
 * @param coverage the situations that occurred in any of the runs; null if no run has ended
 */
public record SearchTotals(
        long seedCount,
        long failureCount,
        List<Long> unknownSeeds,
        double simulatedSeconds,
        double seconds,
        long heapBytes,
        @Nullable Coverage coverage,
        CoverageTotals messages,
        FaultTotals provenFaults) {
    public static final SearchTotals NONE =
            new SearchTotals(0, 0, List.of(), 0, 0, 0, null, CoverageTotals.NONE, FaultTotals.NONE);
    private static final int UNKNOWN_NAMED_MAX = 10;

    /**
     * @param seconds the age of the search at the end of this run
     */
    public static SearchTotals of(long seed, SimRun.Result run, double seconds) {
        return new SearchTotals(
                1,
                run.failed() ? 1 : 0,
                run.judgment().outcome() == Outcome.UNKNOWN ? List.of(seed) : List.of(),
                run.simulatedNanos() / 1e9,
                seconds,
                0,
                run.coverage(),
                CoverageTotals.of(run.messages()),
                run.provenFaults());
    }

    /** An accepted finding is no failure. */
    public SearchTotals withoutFailures() {
        return new SearchTotals(
                seedCount,
                0,
                unknownSeeds,
                simulatedSeconds,
                seconds,
                heapBytes,
                coverage,
                messages,
                provenFaults);
    }

    public SearchTotals withHeap() {
        return plus(
                new SearchTotals(
                        0,
                        0,
                        List.of(),
                        0,
                        0,
                        usedHeap(),
                        null,
                        CoverageTotals.NONE,
                        FaultTotals.NONE));
    }

    /** Returns the totals of two parts of the same search, which ran at the same time. */
    public SearchTotals plus(SearchTotals other) {
        Coverage all = coverage == null ? other.coverage : coverage;
        if (coverage != null && other.coverage != null) {
            all = coverage.empty();
            all.add(coverage);
            all.add(other.coverage);
        }
        return new SearchTotals(
                seedCount + other.seedCount,
                failureCount + other.failureCount,
                Stream.concat(unknownSeeds.stream(), other.unknownSeeds.stream()).sorted().toList(),
                simulatedSeconds + other.simulatedSeconds,
                Math.max(seconds, other.seconds),
                Math.max(heapBytes, other.heapBytes),
                all,
                messages.plus(other.messages),
                provenFaults.plus(other.provenFaults));
    }

    /** Returns null for our own node, whose state the simulation sees, and if no run has ended. */
    public @Nullable CoverageGaps gaps() {
        return coverage == null || coverage.isOfOwnNode()
                ? null
                : new CoverageGaps(messages, coverage.goals());
    }

    /** Returns what was found, as one line. */
    public String words() {
        return (failureCount == 0
                        ? "no violation in " + seedCount + " runs"
                        : failureCount + " of " + seedCount + " runs failed")
                + (unknownSeeds.isEmpty()
                        ? ""
                        : "; " + unknownSeeds.size() + " without a verdict" + named());
    }

    private String named() {
        String some =
                unknownSeeds.stream()
                        .limit(UNKNOWN_NAMED_MAX)
                        .map(String::valueOf)
                        .collect(Collectors.joining(", "));
        return " (seeds " + some + (unknownSeeds.size() > UNKNOWN_NAMED_MAX ? ", …)" : ")");
    }

    /**
     * Returns the heap in use, to reveal memory leaks. Objects created since the last garbage
     * collection do not count, because most of them are garbage.
     */
    private static long usedHeap() {
        long bytes = 0;
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            MemoryUsage afterCollection = pool.getCollectionUsage();
            if (pool.getType() != MemoryType.HEAP || afterCollection == null) {
                continue;
            }
            boolean young = pool.getName().contains("Eden") || pool.getName().contains("Survivor");
            bytes += (young ? afterCollection : pool.getUsage()).getUsed();
        }
        return bytes;
    }
}
