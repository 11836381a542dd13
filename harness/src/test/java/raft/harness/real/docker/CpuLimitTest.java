package raft.harness.real.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.HostConfig;

import org.junit.jupiter.api.Test;

final class CpuLimitTest {
    @Test
    void aFaultLeavesItsShareOfOneProcessor() {
        CpuLimit none = CpuLimit.of(new HostConfig().withCpuQuota(0L).withCpuPeriod(0L));

        assertThat(none).isEqualTo(new CpuLimit(-1, 100_000, false));
        assertThat(none.loweredTo(20)).isEqualTo(new CpuLimit(20_000, 100_000, false));
    }

    @Test
    void aLimitKeepsTheFormInWhichItWasCreated() {
        var cpus = new HostConfig().withNanoCPUs(500_000_000L);
        var quota = new HostConfig().withCpuQuota(25_000L).withCpuPeriod(50_000L);

        assertThat(CpuLimit.of(cpus).loweredTo(20)).isEqualTo(new CpuLimit(20_000, 100_000, true));
        assertThat(CpuLimit.of(quota).loweredTo(20)).isEqualTo(new CpuLimit(10_000, 50_000, false));
    }

    @Test
    void aFaultNeverRaisesALimit() {
        CpuLimit tenth = CpuLimit.of(new HostConfig().withNanoCPUs(100_000_000L));

        assertThat(tenth.loweredTo(50).percent()).isEqualTo(5);
        assertThat(tenth.loweredTo(10).percent()).isEqualTo(1);
    }
}
