package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.real.docker.engine.ContainerTimer;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Measures the processor time of this process, its descendants and its containers. */
final class ProcessorTimer implements AutoCloseable {
    private final @Nullable ContainerTimer containers;
    private long containerNanos;

    /** What each process has used so far, by its ID. */
    private Map<Long, Duration> used = ofOwnProcesses();

    ProcessorTimer(boolean hasContainers) throws IOException {
        this.containers = hasContainers ? new ContainerTimer() : null;
    }

    private static Map<Long, Duration> ofOwnProcesses() {
        ProcessHandle self = ProcessHandle.current();
        Map<Long, Duration> times = new HashMap<>();
        for (ProcessHandle process : Stream.concat(Stream.of(self), self.descendants()).toList()) {
            process.info().totalCpuDuration().ifPresent(time -> times.put(process.pid(), time));
        }
        return times;
    }

    /**
     * Returns the time since the last call. Call it often, because a process that has ended shows
     * no time.
     */
    double lapSeconds() {
        Map<Long, Duration> before = used;
        used = ofOwnProcesses();
        long earlierNanos = containerNanos;
        containerNanos = containers == null ? 0 : containers.totalNanos();
        long nanos = containerNanos - earlierNanos;
        for (var process : used.entrySet()) {
            Duration earlier = before.getOrDefault(process.getKey(), Duration.ZERO);
            nanos += Math.max(0, process.getValue().minus(earlier).toNanos());
        }
        return nanos / 1e9;
    }

    @Override
    public void close() throws IOException {
        if (containers != null) {
            containers.close();
        }
    }
}
