package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.coverage.Coverage;
import raft.harness.judge.CoverageTotals;
import raft.harness.judge.Judgment;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rules;
import raft.harness.plan.Scenario;
import raft.harness.shards.Shard;
import raft.harness.sim.NodeCode;
import raft.harness.sim.SimRun;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs many seeds on several threads. Each run stays on one thread and shares no state with others.
 */
public final class Campaign {

    private static final long PROGRESS_NANOS = 5_000_000_000L;
    private static final int UNKNOWN_NAMED_MAX = 10;

    private final NodeCode code;
    private final LongFunction<Scenario> scenarios;
    private final FailureSink failures;
    private final AtomicLong nextSeed;
    private final long lastSeed;
    private final long wantedCount;
    private final int step;
    private final long budgetNanos;
    private final BooleanSupplier stopped;
    private final long startNanos = System.nanoTime();

    private long seedCount;
    private long failureCount;

    /** Why the runs cannot test anything, or null. */
    private volatile @Nullable String error;

    private final List<Long> unknownSeeds = new ArrayList<>();
    private double simulatedSeconds;
    private @Nullable Coverage coverage;
    private CoverageTotals messages = CoverageTotals.NONE;

    /** Receives each failure when it is found, one at a time. */
    @FunctionalInterface
    public interface FailureSink {
        /** Returns whether to continue with further seeds. Failures may arrive in any order. */
        boolean failed(long seed, SimRun.Result result);
    }

    /**
     * @param unknownSeeds seeds whose check ended without a verdict
     * @param heapBytes heap in use, without objects created since the last garbage collection; 0 if
     *     the JVM does not report it
     * @param coverage the situations that occurred in any of the runs; null if no run has ended
     */
    public record Totals(
            long seedCount,
            long failureCount,
            List<Long> unknownSeeds,
            double simulatedSeconds,
            double seconds,
            long heapBytes,
            @Nullable Coverage coverage,
            CoverageTotals messages) {
        /** Returns the totals of two shards of the same search, which ran at the same time. */
        Totals plus(Totals other) {
            Coverage all = coverage == null ? other.coverage : coverage;
            if (coverage != null && other.coverage != null) {
                all = coverage.empty();
                all.add(coverage);
                all.add(other.coverage);
            }
            return new Totals(
                    seedCount + other.seedCount,
                    failureCount + other.failureCount,
                    Stream.concat(unknownSeeds.stream(), other.unknownSeeds.stream())
                            .sorted()
                            .toList(),
                    simulatedSeconds + other.simulatedSeconds,
                    Math.max(seconds, other.seconds),
                    Math.max(heapBytes, other.heapBytes),
                    all,
                    messages.plus(other.messages));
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
    }

    private Campaign(
            NodeCode code,
            long from,
            long count,
            Shard shard,
            Duration budget,
            BooleanSupplier stopped,
            LongFunction<Scenario> scenarios,
            FailureSink failures) {
        this.code = code;
        this.scenarios = scenarios;
        this.failures = failures;
        this.nextSeed = new AtomicLong(from + shard.number() - 1);
        this.step = shard.of();
        this.lastSeed = from + count - 1;
        this.wantedCount = runsOf(shard, count);
        this.stopped = stopped;
        this.budgetNanos = budget.isZero() ? Long.MAX_VALUE : budget.toNanos();
    }

    /**
     * Runs {@code count} seeds, or as many as fit into the budget.
     *
     * @param shard this process's share of the search. Each of n shards runs every n-th seed, so
     *     all shards start with low seeds.
     * @param budget real time after which no further seed starts; zero for no limit
     * @param stopped returns true if no further seed may start
     * @param scenarios maps a seed to its scenario
     * @param progress receives a short line every five seconds
     */
    public static Totals run(
            NodeCode code,
            long from,
            long count,
            Shard shard,
            Duration budget,
            int jobs,
            BooleanSupplier stopped,
            LongFunction<Scenario> scenarios,
            FailureSink failures,
            Consumer<String> progress)
            throws InterruptedException {
        Campaign campaign =
                new Campaign(code, from, count, shard, budget, stopped, scenarios, failures);
        try (ExecutorService workers = Executors.newFixedThreadPool(jobs)) {
            for (int i = 0; i < jobs; i++) {
                workers.execute(campaign::work);
            }
            workers.shutdown();
            try {
                while (!workers.awaitTermination(PROGRESS_NANOS, TimeUnit.NANOSECONDS)) {
                    progress.accept(campaign.progress());
                }
            } catch (InterruptedException e) {
                // Wait for the running seeds, but do not start more.
                campaign.nextSeed.set(campaign.lastSeed + 1);
                throw e;
            }
        }
        if (campaign.error != null) {
            throw new IllegalStateException(campaign.error);
        }
        return campaign.totals();
    }

    /**
     * Returns a shard's part of {@code count} runs. Integer.MAX_VALUE means that there is no limit.
     */
    static long runsOf(Shard shard, long count) {
        return count == Integer.MAX_VALUE
                ? count
                : (count - shard.number() + shard.of()) / shard.of();
    }

    private void work() {
        while (true) {
            long seed = nextSeed.getAndAdd(step);
            if (seed > lastSeed
                    || System.nanoTime() - startNanos > budgetNanos
                    || stopped.getAsBoolean()) {
                return;
            }
            SimRun.Result result;
            try {
                result = SimRun.run(scenarios.apply(seed), code, null);
            } catch (RuntimeException e) {
                // A failure of the simulator says nothing about the node, but it must be reported.
                result =
                        new SimRun.Result(
                                Judgment.violation(Rules.SIMULATOR, "the simulator failed: " + e),
                                0,
                                0,
                                0,
                                0,
                                List.of(),
                                null,
                                List.of(),
                                false,
                                null);
            }
            note(seed, result);
        }
    }

    private synchronized void note(long seed, SimRun.Result result) {
        seedCount++;
        simulatedSeconds += result.simulatedNanos() / 1e9;
        messages = messages.plus(CoverageTotals.of(result.messages()));
        Coverage reached = result.coverage();
        if (reached != null) {
            Coverage all = coverage == null ? reached.empty() : coverage;
            all.add(reached);
            coverage = all;
        }
        if (result.failed()) {
            failureCount++;
            if (!failures.failed(seed, result)) {
                nextSeed.set(lastSeed + 1);
            }
        } else if (result.judgment().outcome() == Outcome.UNKNOWN) {
            unknownSeeds.add(seed);
        } else if (result.judgment().outcome() == Outcome.ERROR) {
            error = result.judgment().words();
            nextSeed.set(lastSeed + 1);
        }
    }

    private synchronized String progress() {
        return progress(
                seedCount,
                wantedCount,
                failureCount,
                (System.nanoTime() - startNanos) / 1e9,
                budgetNanos / 1e9);
    }

    /**
     * @param wanted number of runs; Integer.MAX_VALUE if only the budget ends the search
     */
    static String progress(long done, long wanted, long failed, double seconds, double budget) {
        double left = Math.min(budget - seconds, seconds / done * (wanted - done));
        return done
                + (wanted < Integer.MAX_VALUE ? " of " + wanted : "")
                + " runs, "
                + failed
                + " failed"
                + (done == 0
                        ? ""
                        : left < 90
                                ? ", " + Math.max(0, Math.round(left)) + " s left"
                                : left < 5400
                                        ? ", " + Math.round(left / 60) + " min left"
                                        : ", " + Math.round(left / 3600) + " h left");
    }

    private synchronized Totals totals() {
        return new Totals(
                seedCount,
                failureCount,
                List.copyOf(unknownSeeds),
                simulatedSeconds,
                (System.nanoTime() - startNanos) / 1e9,
                heapBytes(),
                coverage,
                messages);
    }

    /**
     * Returns the heap in use, to reveal memory leaks. Objects created since the last garbage
     * collection do not count, because most of them are garbage.
     */
    private static long heapBytes() {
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
