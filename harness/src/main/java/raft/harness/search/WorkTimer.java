package raft.harness.search;

import java.time.Duration;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures how long some work would take on an idle machine. While the machine is busy, only the
 * processor time of this process and its descendants counts.
 */
final class WorkTimer {
    /** With more load, the work may have to wait for a processor. */
    private static final double BUSY_LOAD = 0.7;

    private final DoubleSupplier load;
    private final LongSupplier nanoTime;
    private final Supplier<Map<Long, Long>> processorNanos;
    private Map<Long, Long> lastUsed;
    private long lastNanos;
    private long nanos;

    WorkTimer(DoubleSupplier load) {
        this(load, System::nanoTime, WorkTimer::ownProcesses);
    }

    /**
     * @param processorNanos what each process has used so far, by its ID
     */
    WorkTimer(
            DoubleSupplier load, LongSupplier nanoTime, Supplier<Map<Long, Long>> processorNanos) {
        this.load = load;
        this.nanoTime = nanoTime;
        this.processorNanos = processorNanos;
        this.lastUsed = processorNanos.get();
        this.lastNanos = nanoTime.getAsLong();
    }

    private static Map<Long, Long> ownProcesses() {
        ProcessHandle self = ProcessHandle.current();
        return Stream.concat(Stream.of(self), self.descendants())
                .collect(
                        Collectors.toMap(
                                ProcessHandle::pid,
                                process ->
                                        process.info()
                                                .totalCpuDuration()
                                                .orElse(Duration.ZERO)
                                                .toNanos(),
                                Math::max));
    }

    /** Returns the time so far. Call it often, because a process that has ended shows no time. */
    double seconds() {
        long now = nanoTime.getAsLong();
        Map<Long, Long> used = processorNanos.get();
        long worked =
                used.entrySet().stream()
                        .mapToLong(
                                one ->
                                        Math.max(
                                                0,
                                                one.getValue()
                                                        - lastUsed.getOrDefault(one.getKey(), 0L)))
                        .sum();
        nanos +=
                load.getAsDouble() > BUSY_LOAD
                        ? Math.min(worked, now - lastNanos)
                        : now - lastNanos;
        lastUsed = used;
        lastNanos = now;
        return nanos / 1e9;
    }
}
