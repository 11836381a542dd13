package raft.harness.real.docker;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.UpdateContainerCmd;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.MemoryStatsConfig;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;
import raft.harness.real.docker.ControlGroup.Fact;
import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.Pod;
import raft.harness.real.host.Limits;

import java.io.IOException;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;

/** The limits of a node's container. Use this class from one thread only. */
final class Quotas implements Limits {
    /** Lowest memory limit; with less, the node could not be restarted. */
    private static final long MEMORY_BYTES_MIN = 16L << 20;

    private final Engine engine;
    private final Pod pod;
    private final long memoryBytes;
    private final ControlGroup groups = new ControlGroup();
    private final Map<Long, Long> cpuPercent = new TreeMap<>();
    private final Map<Long, Long> memoryLimits = new TreeMap<>();
    private @Nullable HostConfig original;

    /**
     * @param memoryBytes the node's memory limit without a fault
     */
    Quotas(Engine engine, Pod pod, long memoryBytes) {
        this.engine = engine;
        this.pod = pod;
        this.memoryBytes = memoryBytes;
    }

    @Override
    public FaultOutcome limitCpu(long fault, int percent) {
        cpuPercent.put(fault, (long) percent);
        return applied(this::applyCpu);
    }

    @Override
    public FaultOutcome restoreCpu(long fault) {
        String throttled = throttled();
        if (cpuPercent.remove(fault) == null) {
            return found(Status.SKIPPED, "was not limited by this fault");
        }
        FaultOutcome outcome = applied(this::applyCpu);
        return throttled.isEmpty()
                ? outcome
                : new FaultOutcome(
                        outcome.status(),
                        java.util.List.of(outcome.evidence().getFirst(), pod.node() + throttled));
    }

    @Override
    public FaultOutcome limitMemory(long fault, long headroomBytes) {
        return applied(() -> {
            long limit = Math.max(MEMORY_BYTES_MIN, usedBytes() + headroomBytes);
            if (limit >= memoryBytes) {
                return found(
                        Status.SKIPPED,
                        "uses so much memory that the new limit would not be below its"
                                + " normal "
                                + (memoryBytes >> 20)
                                + " MB");
            }
            memoryLimits.put(fault, limit);
            return applyMemory();
        });
    }

    @Override
    public FaultOutcome restoreMemory(long fault) {
        if (memoryLimits.remove(fault) == null) {
            return found(Status.SKIPPED, "was not limited by this fault");
        }
        return applied(this::applyMemory);
    }

    @Override
    public FaultOutcome restoreAll() {
        if (cpuPercent.isEmpty() && memoryLimits.isEmpty()) {
            return found(Status.INSTALLED, "has its original limits");
        }
        cpuPercent.clear();
        memoryLimits.clear();
        return Findings.all(java.util.List.of(applied(this::applyCpu), applied(this::applyMemory)));
    }

    private interface Work {
        FaultOutcome run() throws IOException;
    }

    private FaultOutcome applied(Work work) {
        try {
            return work.run();
        } catch (IOException | RuntimeException e) {
            return found(
                    Status.INDETERMINATE,
                    "has unknown limits after an error: " + Engine.rootMessage(e));
        }
    }

    private FaultOutcome applyCpu() {
        CpuLimit usual = CpuLimit.of(original());
        CpuLimit limit =
                cpuPercent.values().stream()
                        .map(usual::loweredTo)
                        .min(Comparator.comparingLong(CpuLimit::quotaMicros))
                        .orElse(usual);
        limit.setIn(update()).exec();
        long quota = limit.quotaMicros();
        long seen = CpuLimit.of(host()).quotaMicros();
        OptionalLong kernel = number(Fact.CPU_QUOTA);
        boolean right = seen == quota && (kernel.isEmpty() || kernel.getAsLong() == quota);
        return found(
                right ? Status.INSTALLED : Status.INDETERMINATE,
                (quota < 0 ? "may use all CPUs" : "may use " + limit.percent() + " % of a CPU")
                        + "; Docker reports a CPU quota of "
                        + seen
                        + (kernel.isEmpty() ? "" : ", the kernel reports " + kernel.getAsLong()));
    }

    private FaultOutcome applyMemory() {
        long limit = memoryLimits.values().stream().mapToLong(l -> l).min().orElse(memoryBytes);
        long swap = Objects.requireNonNullElse(original().getMemorySwap(), 0L);
        long reservation = Objects.requireNonNullElse(original().getMemoryReservation(), 0L);
        update().withMemory(limit)
                .withMemorySwap(memoryLimits.isEmpty() && swap != 0 ? swap : limit)
                // An engine refuses a limit below the reservation. To it, 0 means no change.
                .withMemoryReservation(Math.min(reservation, limit))
                .exec();
        Long seen = host().getMemory();
        OptionalLong kernel = number(Fact.MEMORY_LIMIT);
        boolean right =
                seen != null
                        && seen == limit
                        && (kernel.isEmpty() || kernel.getAsLong() / 4096 == limit / 4096);
        return found(
                right ? Status.INSTALLED : Status.INDETERMINATE,
                "may use "
                        + (limit >> 10)
                        + " kB of memory; Docker reports a limit of "
                        + seen
                        + " bytes"
                        + (kernel.isEmpty() ? "" : ", the kernel reports " + kernel.getAsLong()));
    }

    private UpdateContainerCmd update() {
        return engine.commands().updateContainerCmd(pod.nodeContainer());
    }

    /** Returns the limits that the container had before the first fault. */
    private HostConfig original() {
        if (original == null) {
            original = host();
        }
        return original;
    }

    private HostConfig host() {
        HostConfig host = inspect().getHostConfig();
        if (host == null) {
            throw new IllegalStateException(
                    "the Docker daemon reports no limits for " + pod.nodeContainer());
        }
        return host;
    }

    private InspectContainerResponse inspect() {
        return engine.commands().inspectContainerCmd(pod.nodeContainer()).exec();
    }

    private long usedBytes() throws IOException {
        OptionalLong used = number(Fact.MEMORY_USED);
        if (used.isPresent()) {
            return used.getAsLong();
        }
        // The engine's statistics are slower, but they also come from an engine in a virtual
        // machine.
        MemoryStatsConfig memory = engine.statistics(pod.nodeContainer()).getMemoryStats();
        Long reported = memory == null ? null : memory.getUsage();
        if (reported == null || reported == 0) {
            throw new IOException("the Docker daemon does not report its memory use");
        }
        return reported;
    }

    private String throttled() {
        InspectContainerResponse seen = inspect();
        String statistics =
                groups.text(seen.getId(), seen.getState().getPidLong(), Fact.CPU_STATISTICS);
        for (String line : statistics.lines().toList()) {
            if (line.startsWith("nr_throttled ")) {
                return " was throttled " + line.substring(13) + " times since it started";
            }
        }
        return "";
    }

    private OptionalLong number(Fact fact) {
        InspectContainerResponse seen = inspect();
        return groups.number(seen.getId(), seen.getState().getPidLong(), fact);
    }

    private FaultOutcome found(Status status, String what) {
        return Findings.of(status, pod.node() + " " + what);
    }
}
