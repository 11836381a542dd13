package raft.harness.search.warm;

import org.jspecify.annotations.Nullable;

import raft.harness.real.docker.engine.ContainerTimer;
import raft.harness.search.Deadline;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Measures the processor time of this process, its descendants and its containers. */
public final class ProcessTreeTimer implements ProcessorTimer {
    /** A look at all processes takes some milliseconds. */
    private static final Duration LAP_TIME = Duration.ofMillis(400);

    private final @Nullable ContainerTimer containers;
    private Deadline lapEnd = Deadline.after(LAP_TIME);
    private long containerNanos;

    /** What each process has used so far, by its ID. */
    private Map<Long, Duration> used = ofOwnProcesses();

    public ProcessTreeTimer(boolean hasContainers) throws IOException {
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

    @Override
    public boolean isDue() {
        return lapEnd.hasPassed();
    }

    @Override
    public double lapSeconds() {
        lapEnd = Deadline.after(LAP_TIME);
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
