package raft.harness.real.docker;

import com.github.dockerjava.api.command.UpdateContainerCmd;
import com.github.dockerjava.api.model.HostConfig;

import java.util.Objects;

/**
 * How much processor time a container may use in each period.
 *
 * @param quotaMicros -1 if it has no limit
 * @param isInCpus whether it was created with Compose's {@code cpus}. An engine then refuses to set
 *     its period or its quota
 */
record CpuLimit(long quotaMicros, long periodMicros, boolean isInCpus) {
    private static final long USUAL_PERIOD_MICROS = 100_000;

    /** The kernel takes no lower quota. */
    private static final long QUOTA_MICROS_MIN = 1_000;

    /** An engine counts in billionths of a processor. This many give a quota of one microsecond. */
    private static final long NANO_CPUS_PER_MICRO = 1_000_000_000 / USUAL_PERIOD_MICROS;

    static CpuLimit of(HostConfig host) {
        long quota = Objects.requireNonNullElse(host.getCpuQuota(), 0L);
        long period = Objects.requireNonNullElse(host.getCpuPeriod(), 0L);
        long nanoCpus = Objects.requireNonNullElse(host.getNanoCPUs(), 0L);
        // Podman reports a limit in both forms.
        if (nanoCpus > 0 && quota <= 0) {
            return new CpuLimit(nanoCpus / NANO_CPUS_PER_MICRO, USUAL_PERIOD_MICROS, true);
        }
        return new CpuLimit(
                quota > 0 ? quota : -1, period > 0 ? period : USUAL_PERIOD_MICROS, false);
    }

    /**
     * Returns the limit of a fault that leaves this share of one processor. If the container has no
     * more than that anyway, it is the share of its own limit.
     */
    CpuLimit loweredTo(long percent) {
        long quota = periodMicros * percent / 100;
        if (quotaMicros > 0 && quotaMicros <= quota) {
            quota = quotaMicros * percent / 100;
        }
        return new CpuLimit(Math.max(QUOTA_MICROS_MIN, quota), periodMicros, isInCpus);
    }

    long percent() {
        return quotaMicros * 100 / periodMicros;
    }

    UpdateContainerCmd setIn(UpdateContainerCmd update) {
        return isInCpus
                ? update.withNanoCPUs(quotaMicros * NANO_CPUS_PER_MICRO)
                : update.withCpuPeriod(periodMicros).withCpuQuota(quotaMicros);
    }
}
