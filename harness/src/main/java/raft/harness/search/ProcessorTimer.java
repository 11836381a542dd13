package raft.harness.search;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Measures the processor time of this process and its descendants. */
final class ProcessorTimer {
    /** What each process has used so far, by its ID. */
    private Map<Long, Duration> used = ofOwnProcesses();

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
        long nanos = 0;
        for (var process : used.entrySet()) {
            Duration earlier = before.getOrDefault(process.getKey(), Duration.ZERO);
            nanos += Math.max(0, process.getValue().minus(earlier).toNanos());
        }
        return nanos / 1e9;
    }
}
